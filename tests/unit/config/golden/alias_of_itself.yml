targets: &t [*t]
