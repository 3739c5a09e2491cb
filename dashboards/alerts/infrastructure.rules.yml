# What clusters stand on: Pacemaker, proxies, names, certificates, storage paths. Those about one host keep `instance`.
groups:
  - name: quorumwatch-infrastructure
    rules:
      # The daemons may be cut off from each other like the nodes. Where they are not, QuorumwatchSplitBrain proves it.
      - alert: QuorumwatchUnfencedTakeover
        expr: >-
          quorumwatch_pacemaker_unfenced_takeover == 1
          unless on (system, target, scope) quorumwatch_split_brain{kind="unfenced"} == 1
        labels: {severity: critical}
        annotations:
          summary: A resource may run on two nodes.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            {{ $labels.member }} has started {{ $labels.scope }}, which a lost node may still run: fencing is off.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchUnfencedTakeover

      # Fencing has a minute by default. A part without quorum fences nobody.
      - alert: QuorumwatchNodeUnclean
        expr: max without (instance, node, pod, member) (quorumwatch_pacemaker_unclean_nodes and quorumwatch_pacemaker_quorate == 1) > 0
        for: 90s
        labels: {severity: critical}
        annotations:
          summary: A lost node is not fenced.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            {{ $value }} nodes are lost and not fenced; their resources are not started elsewhere.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchNodeUnclean

      # Nodes that start one after the other have none for a while. A part that has it goes on: a warning.
      - alert: QuorumwatchPartitionWithoutQuorum
        expr: min without (instance, node, pod) (quorumwatch_pacemaker_quorate) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A node of Pacemaker has no quorum.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            {{ $labels.member }} is in a part without quorum, and starts nothing.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPartitionWithoutQuorum

      # Nobody notices it before the first failure.
      - alert: QuorumwatchFencingUnavailable
        expr: max without (instance, node, pod, member) (quorumwatch_pacemaker_fencing_ready) == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Pacemaker cannot fence.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            fencing is off, has failed, or none of its devices runs.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchFencingUnavailable

      # Longer than planned work takes.
      - alert: QuorumwatchMaintenanceForgotten
        expr: max without (instance, node, pod, member) (quorumwatch_pacemaker_maintenance_nodes) > 0
        for: 4h
        labels: {severity: warning}
        annotations:
          summary: Pacemaker has been in maintenance for hours.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            {{ $value }} nodes have been in maintenance for 4 hours; nothing on them is monitored or failed over.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMaintenanceForgotten

      # Not where all servers are disabled or nobody ever came. For one_up, QuorumwatchNoLeader tells it.
      - alert: QuorumwatchBackendDown
        expr: >-
          max without (instance, node, pod) (quorumwatch_backend_usable_servers) == 0
          and on (system, target, member, backend) quorumwatch_backend_expected_servers{expect!="one_up"} > 0
        for: 45s
        labels: {severity: critical}
        annotations:
          summary: A backend has no usable server.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            {{ $labels.backend }} of {{ $labels.member }} has no usable server.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchBackendDown

      # Fewer than half, or with all_up fewer than all; a deployment passes sooner.
      - alert: QuorumwatchBackendDegraded
        expr: >-
          max without (instance, node, pod) (quorumwatch_backend_usable_servers > 0) < max without (instance, node, pod, expect) (
          quorumwatch_backend_expected_servers{expect="all_up"} or quorumwatch_backend_expected_servers / 2)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A backend has too few usable servers.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            {{ $labels.backend }} of {{ $labels.member }} has only {{ $value }} usable servers.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchBackendDegraded

      # Sessions even out within minutes after a restart.
      - alert: QuorumwatchBackendUneven
        expr: max without (instance, node, pod) (quorumwatch_backend_imbalance_ratio) >= 2
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: One server of a backend gets far more than its share.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            a server of {{ $labels.backend }} at {{ $labels.member }} has {{ $value | printf "%.0f" }} times the load of the others, by weight.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchBackendUneven

      # The proxy goes on sending to it, so nothing else ends it.
      - alert: QuorumwatchBackendFailing
        expr: max without (instance, node, pod) (quorumwatch_backend_failure_ratio) > 0.5
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: A server passes its checks and fails its requests.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            a server of {{ $labels.backend }} at {{ $labels.member }} is up and fails {{ $value | humanizePercentage }} of its requests.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchBackendFailing

      # The value is what is proved, so no `for`.
      - alert: QuorumwatchDnsBehind
        expr: >-
          max without (instance, node, pod) (quorumwatch_dns_behind_seconds)
          > on (system, target, name) group_left () max by (system, target, name) (quorumwatch_dns_failover_budget_seconds) + 10
        labels: {severity: critical}
        annotations:
          summary: A name still leads to the old address.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            {{ $labels.member }} has given an old address for {{ $labels.name }} for {{ $value | humanizeDuration }}.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDnsBehind

      # It is told before it matters.
      - alert: QuorumwatchDnsTtlTooLong
        expr: max without (instance, node, pod) (quorumwatch_dns_ttl_seconds > quorumwatch_dns_failover_budget_seconds)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A name may be cached for longer than a fail-over may take.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            an old address of {{ $labels.name }} may be cached for {{ $value | humanizeDuration }}.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDnsTtlTooLong

      # A tenth of its life, and two days at most: certificates that live for an hour are well.
      - alert: QuorumwatchCertificateExpires
        expr: >-
          min without (instance, node, pod) (quorumwatch_certificate_expiry_seconds < clamp_max(quorumwatch_certificate_lifetime_seconds / 10, 172800))
          unless on (system, target) quorumwatch_certificate_refused_seconds{reason="expired"} > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: A certificate is about to end, or has.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            the certificate of {{ $labels.member }} ({{ $labels.part }}) has {{ $value | humanizeDuration }} left.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCertificateExpires

      # By the certificate's own habit, and until the alert above takes over.
      - alert: QuorumwatchCertificateOverdue
        expr: >-
          min without (instance, node, pod) (quorumwatch_certificate_expiry_seconds < quorumwatch_certificate_renewal_seconds
          >= clamp_max(quorumwatch_certificate_lifetime_seconds / 10, 172800))
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A certificate should have been renewed by now.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            the certificate of {{ $labels.member }} ({{ $labels.part }}) has {{ $value | humanizeDuration }} left, and is overdue.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCertificateOverdue

      # A clock that is behind ends its refusal by itself: only where that is more than 15 minutes away.
      - alert: QuorumwatchCertificateRefused
        expr: max without (instance, node, pod) (quorumwatch_certificate_refused_seconds{reason="expired"} > 0 or quorumwatch_certificate_refused_seconds > 900)
        labels: {severity: critical}
        annotations:
          summary: A member's clock makes it refuse a good certificate.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            by the clock of {{ $labels.member }} a certificate that is good by ours is {{ $labels.reason }}. Its next handshake fails.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCertificateRefused

      # Members are reloaded one after the other.
      - alert: QuorumwatchCertificateNotLoaded
        expr: max without (instance, node, pod) (quorumwatch_certificate_file_newer) == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: A renewed certificate is not served.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            {{ $labels.member }} serves an older certificate than its file has: reload or restart it.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCertificateNotLoaded

      # Controllers switch within 30 s; until then only standby paths are left.
      - alert: QuorumwatchPathsLost
        expr: quorumwatch_multipath_usable_paths == quorumwatch_multipath_standby_paths
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: A storage device has no path that carries I/O.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            {{ $labels.map }} has no active path; its I/O hangs or fails.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPathsLost

      # A controller's restart passes sooner.
      - alert: QuorumwatchPathsDegraded
        expr: quorumwatch_multipath_usable_paths > 0 < quorumwatch_multipath_expected_paths
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A storage device has lost paths.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            {{ $labels.map }} has only {{ $value }} usable paths.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPathsDegraded

      # Three times, and not three paths of one portal at once.
      - alert: QuorumwatchPathsFlap
        expr: >-
          changes(quorumwatch_multipath_path_faults_total[10m]) > 2
          and increase(quorumwatch_multipath_path_faults_total[10m]) > quorumwatch_multipath_expected_paths
        labels: {severity: warning}
        annotations:
          summary: Paths of a storage device fail again and again.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            paths of {{ $labels.map }} have failed {{ $value }} times in 10 minutes.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPathsFlap
