targets: []
targets: []
