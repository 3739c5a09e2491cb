defaults: {intervall: 5s, retries: 3}
targets: []
