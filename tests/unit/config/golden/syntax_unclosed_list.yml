targets: [a, b
