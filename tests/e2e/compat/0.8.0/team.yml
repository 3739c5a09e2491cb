targets:
  - {system: mongodb, name: catalog, members: [192.0.2.1], labels: {team: shop}}
  - {system: opensearch, name: search, members: [192.0.2.1], labels: {team: shop}}
