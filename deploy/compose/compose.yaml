# quorumwatch with Prometheus, Alertmanager and Grafana. docs/install.md explains how to use it.
# The ports are published on loopback only, because only Grafana has authentication.
name: quorumwatch

services:
  quorumwatch:
    build:
      context: ../..
      dockerfile: deploy/image/Dockerfile
    # The label `daemon` of the alerts. Give each daemon its own name, here and in prometheus.yml.
    hostname: quorumwatch
    command:
      - run
      - --config.file=/etc/quorumwatch/config/quorumwatch.yml
      - --web.listen-address=:10979
      - --storage.path=/var/lib/quorumwatch
    ports: ["127.0.0.1:10979:10979"]
    volumes:
      - ./quorumwatch:/etc/quorumwatch/config:ro
      - quorumwatch:/var/lib/quorumwatch
    extra_hosts: ["host.docker.internal:host-gateway"]
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    restart: unless-stopped

  prometheus:
    image: prom/prometheus:v3.5.0
    # The shipped rules link to a host name that only the containers can resolve. Keep the replacement equal to
    # `rules.external_url` in quorumwatch.yml.
    entrypoint:
      - sh
      - -ec
      - |
        cd /etc/prometheus
        rm -rf rules
        mkdir rules
        cp shipped-rules/*.rules.yml rules
        sed -i 's|http://quorumwatch:10979|http://localhost:10979|g' rules/*.rules.yml
        exec prometheus "$$@"
      - prometheus
    command:
      - --config.file=/etc/prometheus/prometheus.yml
      - --storage.tsdb.path=/prometheus
      - --web.external-url=http://localhost:9090
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - ./prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ../../dashboards/alerts:/etc/prometheus/shipped-rules:ro
      - prometheus:/prometheus
    restart: unless-stopped

  alertmanager:
    image: prom/alertmanager:v0.28.1
    command:
      - --config.file=/etc/alertmanager/alertmanager.yml
      - --storage.path=/alertmanager
      - --web.external-url=http://localhost:9093
      - --cluster.listen-address=
    ports: ["127.0.0.1:9093:9093"]
    volumes:
      - ../alertmanager.yml:/etc/alertmanager/alertmanager.yml:ro
      - ../quorumwatch.tmpl:/etc/alertmanager/quorumwatch.tmpl:ro
      - alertmanager:/alertmanager
    restart: unless-stopped

  grafana:
    image: grafana/grafana:12.1.0
    # The dashboards need the same replacement as the rules.
    entrypoint:
      - sh
      - -ec
      - |
        copies=/var/lib/grafana/quorumwatch
        rm -rf "$$copies"
        mkdir "$$copies"
        cp /etc/grafana/shipped-dashboards/*.json "$$copies"
        sed -i 's|http://quorumwatch:10979|http://localhost:10979|g' "$$copies"/*.json
        exec /run.sh
    environment:
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /var/lib/grafana/quorumwatch/overview.json
    ports: ["127.0.0.1:3000:3000"]
    volumes:
      - ./grafana/datasources.yml:/etc/grafana/provisioning/datasources/quorumwatch.yml:ro
      - ./grafana/dashboards.yml:/etc/grafana/provisioning/dashboards/quorumwatch.yml:ro
      - ../../dashboards/grafana:/etc/grafana/shipped-dashboards:ro
      - grafana:/var/lib/grafana
    restart: unless-stopped

volumes:
  quorumwatch:
  prometheus:
  alertmanager:
  grafana:
