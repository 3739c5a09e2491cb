apiVersion: 1
providers:
  - name: quorumwatch
    folder: quorumwatch
    type: file
    options: {path: /var/lib/grafana/quorumwatch}
