apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: quorumwatch
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: quorumwatch}
  updateStrategy:
    type: RollingUpdate
    rollingUpdate: {maxUnavailable: 10%}
  template:
    metadata:
      labels: {app.kubernetes.io/name: quorumwatch}
      annotations:
        kubectl.kubernetes.io/default-container: quorumwatch
    spec:
      serviceAccountName: quorumwatch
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
          # Echo requests without a capability, for this group alone.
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
            # The daemon names itself and its machine after QUORUMWATCH_NODE. rules.scrape_labels can use all four.
            - {name: QUORUMWATCH_POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: QUORUMWATCH_NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
            - {name: QUORUMWATCH_POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            - {name: QUORUMWATCH_INSTANCE, value: "$(QUORUMWATCH_POD_IP):10979"}
          ports:
            - {name: http-metrics, containerPort: 10979, protocol: TCP}
            - {name: stamp, containerPort: 10862, protocol: UDP}
          # The delay lets the first probe round finish before the readiness probe starts.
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
          # No limit of CPU: a throttled daemon measures its own throttling.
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
          configMap: {name: quorumwatch}
        - name: state
          emptyDir: {sizeLimit: 256Mi}
      nodeSelector: {kubernetes.io/os: linux}
      # Where no DaemonSet can run, its Pods would stay pending.
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
              - matchExpressions:
                  - {key: eks.amazonaws.com/compute-type, operator: NotIn, values: [fargate]}
                  - {key: type, operator: NotIn, values: [virtual-kubelet]}
      # Control plane nodes are part of the mesh too.
      tolerations:
        - {effect: NoSchedule, operator: Exists}
