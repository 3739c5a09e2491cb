targets: []
reflector: {listen: ["::1]:862"]}
