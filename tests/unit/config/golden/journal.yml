targets: []
journal:
  max_age: 10m
  max_bytes: 1000
  max_files: 3
