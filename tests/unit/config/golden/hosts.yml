hosts:
  db-1: [10.0.2.1, db-1.internal]
  db-2: [10.0.2.2, 10.0.2.1]
  db-3: [10.0.2.3:5432]
  db-4: []
  db 5: [10.0.2.5]
causes: {explain: false}
targets: []
