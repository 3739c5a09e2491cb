apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: quorumwatch-clusters
  namespace: quorumwatch
spec:
  template:
    spec:
      containers:
        - name: quorumwatch
          volumeMounts:
            - {name: redis, mountPath: /etc/quorumwatch/secrets/redis, readOnly: true}
      volumes:
        - name: redis
          secret: {secretName: redis, defaultMode: 0440}
