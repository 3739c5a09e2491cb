targets: []
# café
