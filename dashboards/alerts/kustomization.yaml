# Written by deploy/kubernetes/render. The rule files as a ConfigMap: Kustomize reads no file outside its own folder.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
configMapGenerator:
  - name: quorumwatch-rules
    files:
      - clock.rules.yml
      - consumers.rules.yml
      - daemon.rules.yml
      - databases.rules.yml
      - infrastructure.rules.yml
      - leadership.rules.yml
      - queues.rules.yml
      - replication.rules.yml
      - round_trip.rules.yml
      - scrapes.rules.yml
      - service.rules.yml
