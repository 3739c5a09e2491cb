apiVersion: v1
data:
  quorumwatch.yml: |
    # The DaemonSet measures only its nodes and the network between them.
    targets:
      - {system: host, name: host}
      - {system: nodes, name: mesh, members: [_stamp._udp.quorumwatch.quorumwatch.svc.cluster.local]}
    reflector: {listen: ["0.0.0.0:10862"]}
    placement: {peers: [_http-metrics._tcp.quorumwatch.quorumwatch.svc.cluster.local]}
    metrics: essential
    alerting:
      # Only the replicas feed the dead man's switch.
      watchdog: false
      external_labels:
        # As on the alerts of Prometheus, because routes and silences may match them.
        prometheus: monitoring/kube-prometheus-stack-prometheus
        job: quorumwatch
        namespace: quorumwatch
        container: quorumwatch
        endpoint: http-metrics
      # All daemons share one warning about a dead host, because each late copy would repeat its notification.
      relabel:
        - {source_labels: [alertname, severity], regex: "QuorumwatchHostUnreachable;warning", target_label: daemon, replacement: ""}
    rules:
      external_url: http://127.0.0.1:10979
    alertmanagers:
      - url: http://alertmanager-kube-prometheus-stack-alertmanager-0.alertmanager-operated.monitoring.svc:9093
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/name: quorumwatch
  name: quorumwatch-HASH
  namespace: quorumwatch
---
apiVersion: v1
data:
  quorumwatch.yml: |
    # Add your clusters here. Keep the mesh, through which the replicas locate faults.
    targets:
      - {system: nodes, name: mesh, members: [_stamp._udp.quorumwatch.quorumwatch.svc.cluster.local]}
      - system: redis
        name: sessions
        # List each Pod, not a load-balanced Service.
        members:
          - sessions-0.sessions.shop.svc:6379
          - sessions-1.sessions.shop.svc:6379
          - sessions-2.sessions.shop.svc:6379
        password_file: /etc/quorumwatch/secrets/redis/password
      - system: kafka
        name: events
        bootstrap: [events-kafka-bootstrap.shop.svc:9092]
    placement:
      peers: [_http-metrics._tcp.quorumwatch-clusters.quorumwatch.svc.cluster.local]
      node_daemons: [_http-metrics._tcp.quorumwatch.quorumwatch.svc.cluster.local]
    alerting:
      external_labels:
        # By default, a replica would have the same name as its node's daemon.
        daemon: env:QUORUMWATCH_POD
        # As on the alerts of Prometheus, because routes and silences may match them.
        prometheus: monitoring/kube-prometheus-stack-prometheus
        job: quorumwatch
        namespace: quorumwatch
        container: quorumwatch
        endpoint: http-metrics
      # All daemons share one warning about a dead host, because each late copy would repeat its notification.
      relabel:
        - {source_labels: [alertname, severity], regex: "QuorumwatchHostUnreachable;warning", target_label: daemon, replacement: ""}
    rules:
      external_url: http://127.0.0.1:10979
    alertmanagers:
      - url: http://alertmanager-kube-prometheus-stack-alertmanager-0.alertmanager-operated.monitoring.svc:9093
kind: ConfigMap
metadata:
  name: quorumwatch-clusters-HASH
  namespace: quorumwatch
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/name: quorumwatch
  name: quorumwatch
  namespace: quorumwatch
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: quorumwatch
  template:
    metadata:
      annotations:
        kubectl.kubernetes.io/default-container: quorumwatch
      labels:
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
apiVersion: v1
kind: Namespace
metadata:
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/name: quorumwatch
    pod-security.kubernetes.io/enforce: restricted
    pod-security.kubernetes.io/warn: restricted
  name: quorumwatch
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/name: quorumwatch
  name: quorumwatch
  namespace: quorumwatch
spec:
  ingress:
  - from:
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
  - from:
    - podSelector:
        matchLabels:
          app.kubernetes.io/name: quorumwatch
    ports:
    - port: stamp
      protocol: UDP
  - from:
    - podSelector:
        matchLabels:
          app.kubernetes.io/name: quorumwatch-clusters
    ports:
    - port: http-metrics
      protocol: TCP
    - port: stamp
      protocol: UDP
  podSelector:
    matchLabels:
      app.kubernetes.io/name: quorumwatch
  policyTypes:
  - Ingress
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: quorumwatch-clusters
  namespace: quorumwatch
spec:
  ingress:
  - from:
    - podSelector: {}
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: monitoring
    ports:
    - port: http-metrics
      protocol: TCP
  podSelector:
    matchLabels:
      app.kubernetes.io/name: quorumwatch-clusters
  policyTypes:
  - Ingress
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: quorumwatch-clusters
  namespace: quorumwatch
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: quorumwatch-clusters
  unhealthyPodEvictionPolicy: AlwaysAllow
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  labels:
    app.kubernetes.io/name: quorumwatch
    release: kube-prometheus-stack
  name: quorumwatch
  namespace: quorumwatch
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
      app.kubernetes.io/name: quorumwatch
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  labels:
    app.kubernetes.io/name: quorumwatch-clusters
    release: kube-prometheus-stack
  name: quorumwatch-clusters
  namespace: quorumwatch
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
      app.kubernetes.io/name: quorumwatch-clusters
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  labels:
    app.kubernetes.io/name: quorumwatch
    release: kube-prometheus-stack
  name: quorumwatch-scrapes
  namespace: quorumwatch
spec: <dashboards/alerts/scrapes.rules.yml>
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/name: quorumwatch
  name: quorumwatch
  namespace: quorumwatch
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
    app.kubernetes.io/name: quorumwatch
---
apiVersion: v1
kind: Service
metadata:
  name: quorumwatch-clusters
  namespace: quorumwatch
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
    app.kubernetes.io/name: quorumwatch-clusters
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/name: quorumwatch
  name: quorumwatch-web
  namespace: quorumwatch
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
    app.kubernetes.io/name: quorumwatch-clusters
---
apiVersion: v1
automountServiceAccountToken: false
kind: ServiceAccount
metadata:
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/name: quorumwatch
  name: quorumwatch
  namespace: quorumwatch
---
apiVersion: v1
automountServiceAccountToken: false
kind: ServiceAccount
metadata:
  name: quorumwatch-clusters
  namespace: quorumwatch
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: quorumwatch-clusters
  namespace: quorumwatch
spec:
  minReadySeconds: 75
  podManagementPolicy: Parallel
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: quorumwatch-clusters
  serviceName: quorumwatch-clusters
  template:
    metadata:
      annotations:
        kubectl.kubernetes.io/default-container: quorumwatch
      labels:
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
        - mountPath: /etc/quorumwatch/secrets/redis
          name: redis
          readOnly: true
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
      serviceAccountName: quorumwatch-clusters
      terminationGracePeriodSeconds: 10
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/name: quorumwatch-clusters
        maxSkew: 1
        nodeTaintsPolicy: Honor
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: DoNotSchedule
      - labelSelector:
          matchLabels:
            app.kubernetes.io/name: quorumwatch-clusters
        maxSkew: 1
        nodeTaintsPolicy: Honor
        topologyKey: topology.kubernetes.io/zone
        whenUnsatisfiable: ScheduleAnyway
      volumes:
      - name: redis
        secret:
          defaultMode: 288
          secretName: redis
      - configMap:
          name: quorumwatch-clusters-HASH
        name: config
      - emptyDir:
          sizeLimit: 1Gi
        name: state
