global:
  scrape_interval: 15s
  evaluation_interval: 15s

# The daemon sends its own alerts, so Prometheus only watches the daemon. compose.yaml copies the file here.
rule_files: [/etc/prometheus/rules/scrapes.rules.yml]

alerting:
  alertmanagers:
    - static_configs: [{targets: ["alertmanager:9093"]}]

scrape_configs:
  - job_name: quorumwatch
    static_configs: [{targets: ["quorumwatch:10979"], labels: {daemon: quorumwatch}}]
