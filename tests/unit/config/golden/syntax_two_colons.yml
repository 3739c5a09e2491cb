targets: a: b
