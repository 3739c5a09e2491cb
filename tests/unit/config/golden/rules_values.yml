targets:
  - system: pond
    name: home
    members: [a]
rules:
  files: alerts/*.yml
  interval: 50ms
  query_offset: 5
  no_data: forget
  history: 48h
  scrape_labels: {job: q, a-b: x}
  external_url: monitor.example:10979
