targets: []
: x
