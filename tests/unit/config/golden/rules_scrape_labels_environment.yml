targets:
  - system: pond
    name: home
    members: [a]
rules:
  scrape_labels:
    job: quorumwatch
    instance: env:QW_NO_SUCH_VARIABLE
