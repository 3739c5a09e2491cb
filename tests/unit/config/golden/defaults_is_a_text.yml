defaults: fast
targets: []
