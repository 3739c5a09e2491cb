targets: []
reflector: {listen: ["10.0.0.1", "::", "[::1]:8620", "node-1:862"]}
