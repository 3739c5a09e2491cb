targets:
  - {}
  - system: pond
  - name: home
