apiVersion: v1
data:
  quorumwatch.yml: |
    alerting:
      external_labels:
        daemon: env:QUORUMWATCH_NODE
      relabel:
      - regex: QuorumwatchHostUnreachable;warning
        replacement: ""
        source_labels:
        - alertname
        - severity
        target_label: daemon
      - regex: QuorumwatchWatchdog
        replacement: nodes
        source_labels:
        - alertname
        target_label: workload
      watchdog: true
    metrics: essential
    placement:
      peers:
      - _http-metrics._tcp.quorumwatch.watch.svc.cluster.local
    reflector:
      listen:
      - 0.0.0.0:10862
    rules:
      external_url: http://127.0.0.1:10979
      scrape_labels:
        container: quorumwatch
        endpoint: http-metrics
        instance: env:QUORUMWATCH_INSTANCE
        job: quorumwatch
        namespace: watch
        node: env:QUORUMWATCH_NODE
        pod: env:QUORUMWATCH_POD
    targets:
    - name: host
      system: host
    - members:
      - _stamp._udp.quorumwatch.watch.svc.cluster.local
      name: mesh
      system: nodes
immutable: true
kind: ConfigMap
metadata:
  annotations:
    argocd.argoproj.io/sync-options: PruneLast=true
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/instance: quorumwatch
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: quorumwatch
    app.kubernetes.io/version: VERSION
    helm.sh/chart: quorumwatch-VERSION
  name: quorumwatch-HASH
  namespace: watch
---
apiVersion: v1
data:
  quorumwatch.yml: |
    alerting:
      external_labels:
        daemon: env:QUORUMWATCH_NODE
      relabel:
      - regex: QuorumwatchHostUnreachable;warning
        replacement: ""
        source_labels:
        - alertname
        - severity
        target_label: daemon
      - regex: QuorumwatchWatchdog
        replacement: nodes
        source_labels:
        - alertname
        target_label: workload
      watchdog: true
    metrics: essential
    placement:
      peers:
      - _http-metrics._tcp.quorumwatch.watch.svc.cluster.local
    reflector:
      listen:
      - 0.0.0.0:10862
    rules:
      external_url: http://127.0.0.1:10979
      scrape_labels:
        container: quorumwatch
        endpoint: http-metrics
        instance: env:QUORUMWATCH_INSTANCE
        job: quorumwatch
        namespace: watch
        node: env:QUORUMWATCH_NODE
        pod: env:QUORUMWATCH_POD
    targets:
    - name: host
      system: host
    - members:
      - _stamp._udp.quorumwatch.watch.svc.cluster.local
      name: mesh
      system: nodes
kind: ConfigMap
metadata:
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-weight: '-1'
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/instance: quorumwatch
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: quorumwatch
    app.kubernetes.io/version: VERSION
    helm.sh/chart: quorumwatch-VERSION
  name: quorumwatch-check-config
  namespace: watch
---
apiVersion: v1
data:
  quorumwatch.yml: |
    alerting:
      external_labels:
        daemon: env:QUORUMWATCH_POD
      relabel:
      - regex: QuorumwatchHostUnreachable;warning
        replacement: ""
        source_labels:
        - alertname
        - severity
        target_label: daemon
      watchdog: true
    placement:
      node_daemons:
      - _http-metrics._tcp.quorumwatch.watch.svc.cluster.local
      peers:
      - _http-metrics._tcp.quorumwatch-clusters.watch.svc.cluster.local
    rules:
      external_url: http://127.0.0.1:10979
      scrape_labels:
        container: quorumwatch
        endpoint: http-metrics
        instance: env:QUORUMWATCH_INSTANCE
        job: quorumwatch
        namespace: watch
        node: env:QUORUMWATCH_NODE
        pod: env:QUORUMWATCH_POD
    targets:
    - members:
      - 127.0.0.1:1
      name: sessions
      password_file: /etc/quorumwatch/secrets/redis/password
      system: redis
    - members:
      - _stamp._udp.quorumwatch.watch.svc.cluster.local
      name: mesh
      system: nodes
immutable: true
kind: ConfigMap
metadata:
  annotations:
    argocd.argoproj.io/sync-options: PruneLast=true
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/instance: quorumwatch
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: quorumwatch-clusters
    app.kubernetes.io/version: VERSION
    helm.sh/chart: quorumwatch-VERSION
  name: quorumwatch-clusters-HASH
  namespace: watch
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/instance: quorumwatch
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: quorumwatch
    app.kubernetes.io/version: VERSION
    helm.sh/chart: quorumwatch-VERSION
  name: quorumwatch
  namespace: watch
spec:
  selector:
    matchLabels:
      app.kubernetes.io/instance: quorumwatch
      app.kubernetes.io/name: quorumwatch
  template:
    metadata:
      annotations:
        kubectl.kubernetes.io/default-container: quorumwatch
      labels:
        app.kubernetes.io/instance: quorumwatch
        app.kubernetes.io/name: quorumwatch
    spec:
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
            - matchExpressions:
              - key: eks.amazonaws.com/compute-type
                operator: NotIn
                values:
                - fargate
              - key: type
                operator: NotIn
                values:
                - virtual-kubelet
      automountServiceAccountToken: false
      containers:
      - args:
        - run
        - --config.file=/etc/quorumwatch/config/quorumwatch.yml
        - --web.listen-address=0.0.0.0:10979
        - --storage.path=/var/lib/quorumwatch
        - --log.level=info
        - --log.format=logfmt
        - --web.disable-reload
        env:
        - name: QUORUMWATCH_POD
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        - name: QUORUMWATCH_NODE
          valueFrom:
            fieldRef:
              fieldPath: spec.nodeName
        - name: QUORUMWATCH_POD_IP
          valueFrom:
            fieldRef:
              fieldPath: status.podIP
        - name: QUORUMWATCH_INSTANCE
          value: $(QUORUMWATCH_POD_IP):10979
        image: quorumwatch:VERSION
        imagePullPolicy: IfNotPresent
        livenessProbe:
          failureThreshold: 3
          httpGet:
            path: /-/healthy
            port: http-metrics
            scheme: HTTP
          periodSeconds: 10
          timeoutSeconds: 5
        name: quorumwatch
        ports:
        - containerPort: 10979
          name: http-metrics
          protocol: TCP
        - containerPort: 10862
          name: stamp
          protocol: UDP
        readinessProbe:
          failureThreshold: 3
          httpGet:
            path: /-/ready
            port: http-metrics
            scheme: HTTP
          periodSeconds: 5
          timeoutSeconds: 5
        resources:
          limits:
            memory: 256Mi
          requests:
            cpu: 50m
            memory: 64Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          privileged: false
          readOnlyRootFilesystem: true
        startupProbe:
          failureThreshold: 60
          httpGet:
            path: /-/healthy
            port: http-metrics
            scheme: HTTP
          initialDelaySeconds: 10
          periodSeconds: 2
          timeoutSeconds: 5
        volumeMounts:
        - mountPath: /etc/quorumwatch/config
          name: config
          readOnly: true
        - mountPath: /var/lib/quorumwatch
          name: state
      enableServiceLinks: false
      nodeSelector:
        kubernetes.io/os: linux
      securityContext:
        fsGroup: 65532
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
        sysctls:
        - name: net.ipv4.ping_group_range
          value: 65532 65532
      serviceAccountName: quorumwatch
      terminationGracePeriodSeconds: 10
      tolerations:
      - effect: NoSchedule
        operator: Exists
      volumes:
      - configMap:
          name: quorumwatch-HASH
        name: config
      - emptyDir:
          sizeLimit: 256Mi
        name: state
  updateStrategy:
    rollingUpdate:
      maxUnavailable: 10%
    type: RollingUpdate
---
apiVersion: batch/v1
kind: Job
metadata:
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/instance: quorumwatch
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: quorumwatch
    app.kubernetes.io/version: VERSION
    helm.sh/chart: quorumwatch-VERSION
  name: quorumwatch-check
  namespace: watch
spec:
  activeDeadlineSeconds: 270
  backoffLimit: 0
  template:
    metadata:
      annotations:
        linkerd.io/inject: disabled
      labels:
        app.kubernetes.io/instance: quorumwatch
        app.kubernetes.io/name: quorumwatch-check
        sidecar.istio.io/inject: 'false'
    spec:
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
            - matchExpressions:
              - key: eks.amazonaws.com/compute-type
                operator: NotIn
                values:
                - fargate
              - key: type
                operator: NotIn
                values:
                - virtual-kubelet
      automountServiceAccountToken: false
      containers:
      - args:
        - check
        - --config.file=/etc/quorumwatch/config/quorumwatch.yml
        env:
        - name: QUORUMWATCH_POD
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        - name: QUORUMWATCH_NODE
          valueFrom:
            fieldRef:
              fieldPath: spec.nodeName
        - name: QUORUMWATCH_POD_IP
          valueFrom:
            fieldRef:
              fieldPath: status.podIP
        - name: QUORUMWATCH_INSTANCE
          value: $(QUORUMWATCH_POD_IP):10979
        image: quorumwatch:VERSION
        imagePullPolicy: IfNotPresent
        name: check
        resources:
          limits:
            memory: 256Mi
          requests:
            cpu: 50m
            memory: 64Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          privileged: false
          readOnlyRootFilesystem: true
        volumeMounts:
        - mountPath: /etc/quorumwatch/config
          name: config
          readOnly: true
      enableServiceLinks: false
      nodeSelector:
        kubernetes.io/os: linux
      restartPolicy: Never
      securityContext:
        fsGroup: 65532
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      tolerations:
      - effect: NoSchedule
        operator: Exists
      - effect: NoExecute
        key: node.kubernetes.io/not-ready
        value: never
      - effect: NoExecute
        key: node.kubernetes.io/unreachable
        value: never
      volumes:
      - configMap:
          name: quorumwatch-check-config
        name: config
  ttlSecondsAfterFinished: 3600
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/instance: quorumwatch
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: quorumwatch
    app.kubernetes.io/version: VERSION
    helm.sh/chart: quorumwatch-VERSION
  name: quorumwatch
  namespace: watch
spec:
  egress:
  - ports:
    - port: 53
      protocol: UDP
    - port: 53
      protocol: TCP
  - ports:
    - port: 10862
      protocol: UDP
    to:
    - podSelector:
        matchLabels:
          app.kubernetes.io/instance: quorumwatch
          app.kubernetes.io/name: quorumwatch
  - ports:
    - port: 10979
      protocol: TCP
    to:
    - podSelector:
        matchLabels:
          app.kubernetes.io/instance: quorumwatch
          app.kubernetes.io/name: quorumwatch
  ingress:
  - from:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: monitoring
    - podSelector:
        matchLabels:
          app.kubernetes.io/instance: quorumwatch
          app.kubernetes.io/name: quorumwatch
    - namespaceSelector: {}
      podSelector:
        matchExpressions:
        - key: app.kubernetes.io/name
          operator: In
          values:
          - prometheus
          - prometheus-agent
    ports:
    - port: http-metrics
      protocol: TCP
  - from:
    - podSelector:
        matchLabels:
          app.kubernetes.io/instance: quorumwatch
          app.kubernetes.io/name: quorumwatch
    ports:
    - port: stamp
      protocol: UDP
  - from:
    - podSelector:
        matchLabels:
          app.kubernetes.io/instance: quorumwatch
          app.kubernetes.io/name: quorumwatch-clusters
    ports:
    - port: http-metrics
      protocol: TCP
    - port: stamp
      protocol: UDP
  podSelector:
    matchLabels:
      app.kubernetes.io/instance: quorumwatch
      app.kubernetes.io/name: quorumwatch
  policyTypes:
  - Ingress
  - Egress
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/instance: quorumwatch
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: quorumwatch-clusters
    app.kubernetes.io/version: VERSION
    helm.sh/chart: quorumwatch-VERSION
  name: quorumwatch-clusters
  namespace: watch
spec:
  egress:
  - ports:
    - port: 53
      protocol: UDP
    - port: 53
      protocol: TCP
  - ports:
    - port: 10862
      protocol: UDP
  - ports:
    - port: 10979
      protocol: TCP
  ingress:
  - from:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: monitoring
    - podSelector: {}
    - namespaceSelector: {}
      podSelector:
        matchExpressions:
        - key: app.kubernetes.io/name
          operator: In
          values:
          - prometheus
          - prometheus-agent
    ports:
    - port: http-metrics
      protocol: TCP
  podSelector:
    matchLabels:
      app.kubernetes.io/instance: quorumwatch
      app.kubernetes.io/name: quorumwatch-clusters
  policyTypes:
  - Ingress
  - Egress
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/instance: quorumwatch
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: quorumwatch
    app.kubernetes.io/version: VERSION
    helm.sh/chart: quorumwatch-VERSION
  name: quorumwatch-clusters
  namespace: watch
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/instance: quorumwatch
      app.kubernetes.io/name: quorumwatch-clusters
  unhealthyPodEvictionPolicy: AlwaysAllow
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/instance: quorumwatch
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: quorumwatch
    app.kubernetes.io/version: VERSION
    helm.sh/chart: quorumwatch-VERSION
  name: quorumwatch
  namespace: watch
spec:
  jobLabel: app.kubernetes.io/name
  podMetricsEndpoints:
  - interval: 15s
    path: /metrics
    port: http-metrics
    relabelings:
    - action: replace
      sourceLabels:
      - __meta_kubernetes_pod_node_name
      targetLabel: node
    - action: replace
      sourceLabels:
      - __meta_kubernetes_pod_node_name
      targetLabel: daemon
    scheme: http
    scrapeTimeout: 10s
  selector:
    matchLabels:
      app.kubernetes.io/instance: quorumwatch
      app.kubernetes.io/name: quorumwatch
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/instance: quorumwatch
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: quorumwatch-clusters
    app.kubernetes.io/version: VERSION
    helm.sh/chart: quorumwatch-VERSION
  name: quorumwatch-clusters
  namespace: watch
spec:
  jobLabel: app.kubernetes.io/name
  podMetricsEndpoints:
  - interval: 15s
    path: /metrics
    port: http-metrics
    relabelings:
    - action: replace
      sourceLabels:
      - __meta_kubernetes_pod_node_name
      targetLabel: node
    - action: replace
      sourceLabels:
      - __meta_kubernetes_pod_name
      targetLabel: daemon
    - action: replace
      replacement: quorumwatch
      targetLabel: job
    scheme: http
    scrapeTimeout: 10s
  selector:
    matchLabels:
      app.kubernetes.io/instance: quorumwatch
      app.kubernetes.io/name: quorumwatch-clusters
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/instance: quorumwatch
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: quorumwatch
    app.kubernetes.io/version: VERSION
    helm.sh/chart: quorumwatch-VERSION
    release: kube-prometheus-stack
  name: quorumwatch-scrapes
  namespace: watch
spec: <dashboards/alerts/scrapes.rules.yml>
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/instance: quorumwatch
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: quorumwatch
    app.kubernetes.io/version: VERSION
    helm.sh/chart: quorumwatch-VERSION
  name: quorumwatch
  namespace: watch
spec:
  clusterIP: None
  ipFamilies:
  - IPv4
  ipFamilyPolicy: SingleStack
  ports:
  - name: http-metrics
    port: 10979
    protocol: TCP
    targetPort: http-metrics
  - name: stamp
    port: 10862
    protocol: UDP
    targetPort: stamp
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/instance: quorumwatch
    app.kubernetes.io/name: quorumwatch
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/instance: quorumwatch
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: quorumwatch-clusters
    app.kubernetes.io/version: VERSION
    helm.sh/chart: quorumwatch-VERSION
  name: quorumwatch-clusters
  namespace: watch
spec:
  clusterIP: None
  ipFamilies:
  - IPv4
  ipFamilyPolicy: SingleStack
  ports:
  - name: http-metrics
    port: 10979
    protocol: TCP
    targetPort: http-metrics
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/instance: quorumwatch
    app.kubernetes.io/name: quorumwatch-clusters
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/instance: quorumwatch
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: quorumwatch
    app.kubernetes.io/version: VERSION
    helm.sh/chart: quorumwatch-VERSION
  name: quorumwatch-web
  namespace: watch
spec:
  ipFamilies:
  - IPv4
  ipFamilyPolicy: SingleStack
  ports:
  - name: http
    port: 10979
    protocol: TCP
    targetPort: http-metrics
  selector:
    app.kubernetes.io/instance: quorumwatch
    app.kubernetes.io/name: quorumwatch-clusters
---
apiVersion: v1
automountServiceAccountToken: false
kind: ServiceAccount
metadata:
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/instance: quorumwatch
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: quorumwatch
    app.kubernetes.io/version: VERSION
    helm.sh/chart: quorumwatch-VERSION
  name: quorumwatch
  namespace: watch
---
apiVersion: v1
automountServiceAccountToken: false
kind: ServiceAccount
metadata:
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/instance: quorumwatch
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: quorumwatch-clusters
    app.kubernetes.io/version: VERSION
    helm.sh/chart: quorumwatch-VERSION
  name: quorumwatch-clusters
  namespace: watch
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/instance: quorumwatch
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: quorumwatch-clusters
    app.kubernetes.io/version: VERSION
    helm.sh/chart: quorumwatch-VERSION
  name: quorumwatch-clusters
  namespace: watch
spec:
  minReadySeconds: 75
  podManagementPolicy: Parallel
  replicas: 3
  selector:
    matchLabels:
      app.kubernetes.io/instance: quorumwatch
      app.kubernetes.io/name: quorumwatch-clusters
  serviceName: quorumwatch-clusters
  template:
    metadata:
      annotations:
        kubectl.kubernetes.io/default-container: quorumwatch
      labels:
        app.kubernetes.io/instance: quorumwatch
        app.kubernetes.io/name: quorumwatch-clusters
    spec:
      automountServiceAccountToken: false
      containers:
      - args:
        - run
        - --config.file=/etc/quorumwatch/config/quorumwatch.yml
        - --web.listen-address=0.0.0.0:10979
        - --storage.path=/var/lib/quorumwatch
        - --log.level=info
        - --log.format=logfmt
        - --web.disable-reload
        env:
        - name: QUORUMWATCH_POD
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        - name: QUORUMWATCH_NODE
          valueFrom:
            fieldRef:
              fieldPath: spec.nodeName
        - name: QUORUMWATCH_POD_IP
          valueFrom:
            fieldRef:
              fieldPath: status.podIP
        - name: QUORUMWATCH_INSTANCE
          value: $(QUORUMWATCH_POD_IP):10979
        image: quorumwatch:VERSION
        imagePullPolicy: IfNotPresent
        livenessProbe:
          failureThreshold: 3
          httpGet:
            path: /-/healthy
            port: http-metrics
            scheme: HTTP
          periodSeconds: 10
          timeoutSeconds: 5
        name: quorumwatch
        ports:
        - containerPort: 10979
          name: http-metrics
          protocol: TCP
        readinessProbe:
          failureThreshold: 3
          httpGet:
            path: /-/ready
            port: http-metrics
            scheme: HTTP
          periodSeconds: 5
          timeoutSeconds: 5
        resources:
          limits:
            memory: 256Mi
          requests:
            cpu: 50m
            memory: 64Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          privileged: false
          readOnlyRootFilesystem: true
        startupProbe:
          failureThreshold: 60
          httpGet:
            path: /-/healthy
            port: http-metrics
            scheme: HTTP
          initialDelaySeconds: 10
          periodSeconds: 2
          timeoutSeconds: 5
        volumeMounts:
        - mountPath: /etc/quorumwatch/config
          name: config
          readOnly: true
        - mountPath: /etc/quorumwatch/secrets/redis
          name: secret-0
          readOnly: true
        - mountPath: /var/lib/quorumwatch
          name: state
      enableServiceLinks: false
      nodeSelector:
        kubernetes.io/os: linux
      securityContext:
        fsGroup: 65532
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
        sysctls:
        - name: net.ipv4.ping_group_range
          value: 65532 65532
      serviceAccountName: quorumwatch-clusters
      terminationGracePeriodSeconds: 10
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/instance: quorumwatch
            app.kubernetes.io/name: quorumwatch-clusters
        maxSkew: 1
        nodeTaintsPolicy: Honor
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: DoNotSchedule
      - labelSelector:
          matchLabels:
            app.kubernetes.io/instance: quorumwatch
            app.kubernetes.io/name: quorumwatch-clusters
        maxSkew: 1
        nodeTaintsPolicy: Honor
        topologyKey: topology.kubernetes.io/zone
        whenUnsatisfiable: ScheduleAnyway
      volumes:
      - configMap:
          name: quorumwatch-clusters-HASH
        name: config
      - name: secret-0
        secret:
          defaultMode: 288
          secretName: redis
  volumeClaimTemplates:
  - apiVersion: v1
    kind: PersistentVolumeClaim
    metadata:
      name: state
    spec:
      accessModes:
      - ReadWriteOnce
      resources:
        requests:
          storage: 1Gi
      storageClassName: fast
