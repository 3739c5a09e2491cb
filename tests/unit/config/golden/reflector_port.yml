targets: []
reflector: {listen: ["10.0.0.1:0"]}
