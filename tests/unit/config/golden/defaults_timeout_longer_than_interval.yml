defaults: {interval: 1s, timeout: 2s}
targets: []
