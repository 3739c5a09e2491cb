defaults: {interval: 5s}
