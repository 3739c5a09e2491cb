targets: []
rule: {files: [alerts/*.rules.yml]}
groups: []
