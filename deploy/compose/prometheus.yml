global:
  scrape_interval: 15s
  evaluation_interval: 15s

# The shipped rules, which compose.yaml copies here.
# If you add `rules.overrides` to quorumwatch.yml, load the output of `quorumwatch rules` instead.
rule_files: [/etc/prometheus/rules/*.rules.yml]

alerting:
  alertmanagers:
    - static_configs: [{targets: ["alertmanager:9093"]}]

scrape_configs:
  - job_name: quorumwatch
    static_configs: [{targets: ["quorumwatch:10979"], labels: {daemon: quorumwatch}}]
