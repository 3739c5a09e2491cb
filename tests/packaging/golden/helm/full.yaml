apiVersion: v1
data:
  ca.crt: written by hand
kind: ConfigMap
metadata:
  name: orders-ca
  namespace: watch
---
apiVersion: v1
data:
  quorumwatch.yml: |
    alerting:
      external_labels:
        cluster: example
      mode: shadow
      prometheus:
        url: http://prometheus-operated.monitoring.svc:9090
      relabel:
      - regex: QuorumwatchHostUnreachable;warning
        replacement: ""
        source_labels:
        - alertname
        - severity
        target_label: daemon
      - regex: (.*)
        replacement: $1
        source_labels:
        - severity
        target_label: priority
    alertmanagers:
    - url: http://alertmanager-0.alertmanager-operated.monitoring.svc:9093
    defaults:
      interval: 2s
      timeout: 1500ms
    placement:
      password_file: env:POSTGRES_PASSWORD
      peers:
      - _http-metrics._tcp.quorum-watch.watch.svc.cluster.example
      tls:
        ca_file: /etc/ssl/orders/ca.crt
        server_name: quorumwatch
      username: peers
    reflector:
      listen:
      - 0.0.0.0:20862
      - '[::]:20862'
      packets_per_second: 5000
    rules:
      external_url: https://127.0.0.1:20979
      interval: 10s
      runbook_url: https://runbooks.example/quorumwatch/
      scrape_labels:
        container: quorumwatch
        endpoint: http-metrics
        instance: env:QUORUMWATCH_INSTANCE
        job: watch
        namespace: watch
        node: env:QUORUMWATCH_NODE
        pod: env:QUORUMWATCH_POD
    targets:
    - members:
      - 10.0.0.1:2379
      - 10.0.0.2:2379
      - 10.0.0.3:2379
      name: control-plane
      placement: one_node
      system: etcd
      tls:
        ca_file: /etc/quorumwatch/secrets/etcd-client/ca.crt
        cert_file: /etc/quorumwatch/secrets/etcd-client/tls.crt
        key_file: /etc/quorumwatch/secrets/etcd-client/tls.key
    - members:
      - sessions-0.sessions.shop.svc:6379
      name: sessions
      password_file: /etc/quorumwatch/secrets/redis/password
      placement: one_node
      system: redis
    - members:
      - 10.0.2.1:5432
      name: orders
      password_file: env:POSTGRES_PASSWORD
      placement: one_node
      system: postgres
      tls:
        ca_file: /etc/ssl/orders/ca.crt
      username: monitor
    - bootstrap:
      - 10.0.3.1:9092
      groups:
        include:
        - orders-.*
        - '{{ .Values.port }}'
      name: events
      placement: one_node
      series_limit: 1000000
      system: kafka
    - interval: 10s
      members:
      - _stamp._udp.quorum-watch.watch.svc.cluster.example
      methods:
      - stamp
      name: mesh
      packets: 20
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
    app.kubernetes.io/name: watch
    app.kubernetes.io/version: VERSION
    helm.sh/chart: quorumwatch-VERSION
  name: quorum-watch-HASH
  namespace: watch
---
apiVersion: v1
data:
  port: '20979'
kind: ConfigMap
metadata:
  name: quorum-watch-notes
  namespace: watch
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/instance: quorumwatch
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: watch
    app.kubernetes.io/version: VERSION
    helm.sh/chart: quorumwatch-VERSION
  name: quorum-watch
  namespace: watch
spec:
  selector:
    matchLabels:
      app.kubernetes.io/instance: quorumwatch
      app.kubernetes.io/name: watch
  template:
    metadata:
      annotations:
        example.com/note: '2'
        kubectl.kubernetes.io/default-container: quorumwatch
      labels:
        app.kubernetes.io/instance: quorumwatch
        app.kubernetes.io/name: watch
        example.com/tier: watch
    spec:
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
            - matchExpressions:
              - key: example.com/virtual
                operator: DoesNotExist
      automountServiceAccountToken: false
      containers:
      - args:
        - run
        - --config.file=/etc/quorumwatch/config/quorumwatch.yml
        - --web.listen-address=[::]:20979
        - --web.config.file=/etc/quorumwatch/web/web-config.yml
        - --storage.path=/var/lib/quorumwatch
        - --log.level=debug
        - --log.format=json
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
          value: $(QUORUMWATCH_POD_IP):20979
        - name: POSTGRES_PASSWORD
          valueFrom:
            secretKeyRef:
              key: password
              name: postgres
        image: registry.example/team/quorumwatch@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
        imagePullPolicy: Always
        livenessProbe:
          failureThreshold: 6
          initialDelaySeconds: 5
          periodSeconds: 20
          tcpSocket:
            port: http-metrics
          timeoutSeconds: 10
        name: quorumwatch
        ports:
        - containerPort: 20979
          name: http-metrics
          protocol: TCP
        - containerPort: 20862
          name: stamp
          protocol: UDP
        readinessProbe:
          failureThreshold: 2
          initialDelaySeconds: 1
          periodSeconds: 2
          tcpSocket:
            port: http-metrics
          timeoutSeconds: 2
        resources:
          limits:
            memory: 1Gi
          requests:
            cpu: 100m
            memory: 128Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          privileged: false
          readOnlyRootFilesystem: true
        startupProbe:
          failureThreshold: 60
          initialDelaySeconds: 10
          periodSeconds: 2
          tcpSocket:
            port: http-metrics
          timeoutSeconds: 5
        volumeMounts:
        - mountPath: /etc/quorumwatch/config
          name: config
          readOnly: true
        - mountPath: /etc/quorumwatch/web
          name: web
          readOnly: true
        - mountPath: /etc/quorumwatch/secrets/etcd-client
          name: secret-0
          readOnly: true
        - mountPath: /etc/quorumwatch/secrets/redis
          name: secret-1
          readOnly: true
        - mountPath: /etc/ssl/orders
          name: orders-ca
          readOnly: true
        - mountPath: /var/lib/quorumwatch
          name: state
      enableServiceLinks: false
      imagePullSecrets:
      - name: registry
      initContainers:
      - command:
        - chown
        - '1000650000'
        - /var/lib/quorumwatch
        image: registry.example/team/quorumwatch@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
        imagePullPolicy: Always
        name: set-owner
        resources:
          limits:
            memory: 1Gi
          requests:
            cpu: 100m
            memory: 128Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            add:
            - CHOWN
            drop:
            - ALL
          privileged: false
          readOnlyRootFilesystem: true
          runAsNonRoot: false
          runAsUser: 0
        volumeMounts:
        - mountPath: /var/lib/quorumwatch
          name: state
      nodeSelector:
        example.com/watched: 'true'
        kubernetes.io/os: linux
      priorityClassName: system-node-critical
      securityContext:
        fsGroup: 1000650000
        runAsGroup: 1000650000
        runAsNonRoot: true
        runAsUser: 1000650000
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: watcher
      terminationGracePeriodSeconds: 30
      tolerations:
      - operator: Exists
      volumes:
      - configMap:
          name: quorum-watch-HASH
        name: config
      - name: web
        secret:
          defaultMode: 288
          secretName: web
      - name: secret-0
        secret:
          defaultMode: 288
          secretName: etcd-client
      - name: secret-1
        secret:
          defaultMode: 288
          secretName: redis
      - configMap:
          name: orders-ca
        name: orders-ca
      - hostPath:
          path: /var/lib/quorumwatch
          type: DirectoryOrCreate
        name: state
  updateStrategy:
    rollingUpdate:
      maxUnavailable: 10%
    type: RollingUpdate
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/instance: quorumwatch
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: watch
    app.kubernetes.io/version: VERSION
    helm.sh/chart: quorumwatch-VERSION
  name: quorum-watch
  namespace: watch
spec:
  egress:
  - ports:
    - port: 53
      protocol: UDP
    - port: 53
      protocol: TCP
  - ports:
    - port: 20862
      protocol: UDP
    to:
    - podSelector:
        matchLabels:
          app.kubernetes.io/instance: quorumwatch
          app.kubernetes.io/name: watch
  - ports:
    - port: 20979
      protocol: TCP
    to:
    - podSelector:
        matchLabels:
          app.kubernetes.io/instance: quorumwatch
          app.kubernetes.io/name: watch
  - ports:
    - port: 2379
      protocol: TCP
    to:
    - ipBlock:
        cidr: 10.0.0.0/16
  ingress:
  - from:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: monitoring
      podSelector:
        matchLabels:
          app.kubernetes.io/name: prometheus
    - podSelector:
        matchLabels:
          app.kubernetes.io/instance: quorumwatch
          app.kubernetes.io/name: watch
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: monitoring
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
          app.kubernetes.io/name: watch
    ports:
    - port: stamp
      protocol: UDP
  podSelector:
    matchLabels:
      app.kubernetes.io/instance: quorumwatch
      app.kubernetes.io/name: watch
  policyTypes:
  - Ingress
  - Egress
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/instance: quorumwatch
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: watch
    app.kubernetes.io/version: VERSION
    helm.sh/chart: quorumwatch-VERSION
    release: kube-prometheus-stack
  name: quorum-watch
  namespace: watch
spec:
  jobLabel: app.kubernetes.io/name
  podMetricsEndpoints:
  - basicAuth:
      password:
        key: password
        name: web-user
      username:
        key: name
        name: web-user
    interval: 30s
    path: /metrics
    port: http-metrics
    relabelings:
    - action: replace
      sourceLabels:
      - __meta_kubernetes_pod_node_name
      targetLabel: node
    scheme: https
    scrapeTimeout: 20s
    tlsConfig:
      ca:
        configMap:
          key: ca.crt
          name: web-ca
      serverName: quorumwatch
  selector:
    matchLabels:
      app.kubernetes.io/instance: quorumwatch
      app.kubernetes.io/name: watch
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/instance: quorumwatch
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: watch
    app.kubernetes.io/version: VERSION
    helm.sh/chart: quorumwatch-VERSION
    release: kube-prometheus-stack
  name: quorum-watch-scrapes
  namespace: monitoring
spec: <dashboards/alerts/scrapes.rules.yml>
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/instance: quorumwatch
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: watch
    app.kubernetes.io/version: VERSION
    helm.sh/chart: quorumwatch-VERSION
  name: quorum-watch
  namespace: watch
spec:
  clusterIP: None
  ipFamilies:
  - IPv4
  - IPv6
  ipFamilyPolicy: RequireDualStack
  ports:
  - name: http-metrics
    port: 20979
    protocol: TCP
    targetPort: http-metrics
  - name: stamp
    port: 20862
    protocol: UDP
    targetPort: stamp
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/instance: quorumwatch
    app.kubernetes.io/name: watch
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/instance: quorumwatch
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: watch
    app.kubernetes.io/version: VERSION
    helm.sh/chart: quorumwatch-VERSION
  name: quorum-watch-web
  namespace: watch
spec:
  ipFamilies:
  - IPv4
  - IPv6
  ipFamilyPolicy: RequireDualStack
  ports:
  - name: https
    port: 20979
    protocol: TCP
    targetPort: http-metrics
  selector:
    app.kubernetes.io/instance: quorumwatch
    app.kubernetes.io/name: watch
---
apiVersion: v1
automountServiceAccountToken: false
kind: ServiceAccount
metadata:
  annotations:
    example.com/owner: storage
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/instance: quorumwatch
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: watch
    app.kubernetes.io/version: VERSION
    helm.sh/chart: quorumwatch-VERSION
  name: watcher
  namespace: watch
