apiVersion: v1
data:
  quorumwatch.yml: |
    # The mesh of the nodes and what each sees of itself. An overlay replaces this file (overlays/operator). Both DNS names contain
    # the namespace and the cluster's domain.
    targets:
      - {system: host, name: host}
      - system: nodes
        name: mesh
        members: [_stamp._udp.quorumwatch.quorumwatch.svc.cluster.local]
    reflector: {listen: ["0.0.0.0:10862"]}
    # The Pods copy each other's alert state and look up each other's incidents.
    placement: {peers: [_http-metrics._tcp.quorumwatch.quorumwatch.svc.cluster.local]}
    alerting:
      # All daemons share one warning about a dead host, because each late copy would repeat its notification.
      relabel:
        - {source_labels: [alertname, severity], regex: "QuorumwatchHostUnreachable;warning", target_label: daemon, replacement: ""}
    rules:
      # Links in alerts open through `kubectl port-forward`. With an Ingress for the Service quorumwatch-web, put its URL here.
      external_url: http://127.0.0.1:10979
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/name: quorumwatch
  name: quorumwatch-HASH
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
      dnsPolicy: ClusterFirstWithHostNet
      enableServiceLinks: false
      hostNetwork: true
      initContainers:
      - command:
        - chown
        - '65532'
        - /var/lib/quorumwatch
        image: quorumwatch:VERSION
        imagePullPolicy: IfNotPresent
        name: set-owner
        resources:
          limits:
            memory: 256Mi
          requests:
            cpu: 50m
            memory: 64Mi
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
        kubernetes.io/os: linux
      priorityClassName: system-node-critical
      securityContext:
        fsGroup: 65532
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: quorumwatch
      terminationGracePeriodSeconds: 10
      tolerations:
      - effect: NoSchedule
        operator: Exists
      volumes:
      - hostPath:
          path: /var/lib/quorumwatch
          type: DirectoryOrCreate
        name: state
      - configMap:
          name: quorumwatch-HASH
        name: config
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
    pod-security.kubernetes.io/enforce: privileged
    pod-security.kubernetes.io/warn: privileged
  name: quorumwatch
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
    app.kubernetes.io/name: quorumwatch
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
