# The keys that the release added to those of 0.4.0. Only `quorumwatch check` reads this file.
targets:
  - system: kafka
    name: a
    bootstrap: [a.example]
    controller_pods:
      kubernetes: {namespace: shop, selector: strimzi.io/controller-role=true}
