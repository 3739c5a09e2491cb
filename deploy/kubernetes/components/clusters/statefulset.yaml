apiVersion: apps/v1
kind: StatefulSet
metadata: {name: quorumwatch-clusters, namespace: quorumwatch}
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: quorumwatch-clusters}
  serviceName: quorumwatch-clusters
  replicas: 2
  # A replica on a failed node must not keep the others from starting.
  podManagementPolicy: Parallel
  # Before the next replica stops, the new one must be in DNS and have a copy of its alert state.
  minReadySeconds: 75
  template:
    metadata:
      labels: {app.kubernetes.io/name: quorumwatch-clusters}
      annotations:
        kubectl.kubernetes.io/default-container: quorumwatch
    spec:
      serviceAccountName: quorumwatch-clusters
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 10
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
        sysctls:
          - {name: net.ipv4.ping_group_range, value: "65532 65532"}
      containers:
        - name: quorumwatch
          image: quorumwatch
          imagePullPolicy: IfNotPresent
          args:
            - run
            - --config.file=/etc/quorumwatch/config/quorumwatch.yml
            - --web.listen-address=0.0.0.0:10979
            - --storage.path=/var/lib/quorumwatch
            - --log.level=info
            - --log.format=logfmt
            - --web.disable-reload
          env:
            - {name: QUORUMWATCH_POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: QUORUMWATCH_NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
            - {name: QUORUMWATCH_POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            - {name: QUORUMWATCH_INSTANCE, value: "$(QUORUMWATCH_POD_IP):10979"}
          ports:
            - {name: http-metrics, containerPort: 10979, protocol: TCP}
          startupProbe:
            httpGet: {path: /-/healthy, port: http-metrics, scheme: HTTP}
            initialDelaySeconds: 10
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 60
          livenessProbe:
            httpGet: {path: /-/healthy, port: http-metrics, scheme: HTTP}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 3
          readinessProbe:
            httpGet: {path: /-/ready, port: http-metrics, scheme: HTTP}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 3
          resources:
            requests: {cpu: 50m, memory: 64Mi}
            limits: {memory: 256Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            privileged: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: config, mountPath: /etc/quorumwatch/config, readOnly: true}
            - {name: state, mountPath: /var/lib/quorumwatch}
      volumes:
        - name: config
          configMap: {name: quorumwatch-clusters}
        - name: state
          emptyDir: {sizeLimit: 1Gi}
      nodeSelector: {kubernetes.io/os: linux}
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          maxSkew: 1
          nodeTaintsPolicy: Honor
          labelSelector: {matchLabels: {app.kubernetes.io/name: quorumwatch-clusters}}
        - topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          maxSkew: 1
          nodeTaintsPolicy: Honor
          labelSelector: {matchLabels: {app.kubernetes.io/name: quorumwatch-clusters}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: quorumwatch-clusters, namespace: quorumwatch}
spec:
  maxUnavailable: 1
  # Replicas that cannot start must not block the drain of a node. Needs Kubernetes 1.27.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {app.kubernetes.io/name: quorumwatch-clusters}
