targets: *nobody
