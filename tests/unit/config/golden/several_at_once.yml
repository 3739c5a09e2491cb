# all of them in one run, in the order of the file
defaults: {interval: 50ms, timeout: 5}
target: []
targets:
  - system: pond
    nmae: home
    members: [a, {b: c}]
    ducks: nine
    timout: 1s
  - system: pnod
    name: away
    anything: goes
  - system: lake
    name: big
    interval: 2s
    timeout: 3s
    frozen: yes
groups: {files: [x.yml]}
