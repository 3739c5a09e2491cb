# Each alert fires on the fault, and stays inactive when the system is healthy.
rule_files: [../infrastructure.rules.yml]
evaluation_interval: 1m
tests:
  - name: QuorumwatchUnfencedTakeover
    interval: 1m
    input_series:
      - {series: 'quorumwatch_pacemaker_unfenced_takeover{system="pacemaker",member="n1",scope="vip",target="broken"}', values: "1x20"}
      - {series: 'quorumwatch_pacemaker_unfenced_takeover{system="pacemaker",member="n1",scope="vip",target="fine"}', values: "0x20"}
    alert_rule_test:
      - alertname: QuorumwatchUnfencedTakeover
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "critical", target: "broken", system: "pacemaker", member: "n1", scope: "vip"}
            exp_annotations:
              description: "pacemaker broken: n1 has started vip, which may still be running on a lost node because fencing is disabled."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchUnfencedTakeover"
              summary: "Pacemaker resource may be running on two nodes (takeover without fencing)."
  - name: QuorumwatchNodeUnclean
    interval: 1m
    input_series:
      - {series: 'quorumwatch_pacemaker_unclean_nodes{system="pacemaker",member="n1",target="broken"}', values: "1x20"}
      - {series: 'quorumwatch_pacemaker_unclean_nodes{system="pacemaker",member="n1",target="fine"}', values: "2x20"}
      - {series: 'quorumwatch_pacemaker_quorate{system="pacemaker",member="n1",target="broken"}', values: "1x20"}
      - {series: 'quorumwatch_pacemaker_quorate{system="pacemaker",member="n1",target="fine"}', values: "0x20"}
    alert_rule_test:
      - alertname: QuorumwatchNodeUnclean
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "critical", target: "broken", system: "pacemaker"}
            exp_annotations:
              description: "pacemaker broken: 1 node(s) are lost and have not been fenced. Their resources will not be started elsewhere."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchNodeUnclean"
              summary: "Pacemaker node is unclean (lost and not fenced)."
  - name: QuorumwatchPartitionWithoutQuorum
    interval: 1m
    input_series:
      - {series: 'quorumwatch_pacemaker_quorate{system="pacemaker",member="n1",target="broken"}', values: "0x20"}
      - {series: 'quorumwatch_pacemaker_quorate{system="pacemaker",member="n1",target="fine"}', values: "1x20"}
    alert_rule_test:
      - alertname: QuorumwatchPartitionWithoutQuorum
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "broken", system: "pacemaker", member: "n1"}
            exp_annotations:
              description: "pacemaker broken: n1 is in a partition without quorum and will not start resources."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchPartitionWithoutQuorum"
              summary: "Pacemaker node is in a partition without quorum."
  - name: QuorumwatchFencingUnavailable
    interval: 1m
    input_series:
      - {series: 'quorumwatch_pacemaker_fencing_ready{system="pacemaker",member="n1",target="broken"}', values: "0x20"}
      - {series: 'quorumwatch_pacemaker_fencing_ready{system="pacemaker",member="n1",target="fine"}', values: "1x20"}
    alert_rule_test:
      - alertname: QuorumwatchFencingUnavailable
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "broken", system: "pacemaker"}
            exp_annotations:
              description: "pacemaker broken: fencing is disabled, has failed, or has no running device."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchFencingUnavailable"
              summary: "Pacemaker fencing (STONITH) is unavailable."
  - name: QuorumwatchMaintenanceForgotten
    interval: 1m
    input_series:
      - {series: 'quorumwatch_pacemaker_maintenance_nodes{system="pacemaker",member="n1",target="broken"}', values: "2x250"}
      - {series: 'quorumwatch_pacemaker_maintenance_nodes{system="pacemaker",member="n1",target="fine"}', values: "2x200 0x60"}
    alert_rule_test:
      - alertname: QuorumwatchMaintenanceForgotten
        eval_time: 250m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "broken", system: "pacemaker"}
            exp_annotations:
              description: "pacemaker broken: 2 node(s) have been in maintenance mode for 4 hours. Their resources are neither monitored nor failed over."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchMaintenanceForgotten"
              summary: "Pacemaker has been in maintenance mode for more than 4 hours."
  - name: QuorumwatchBackendDown
    interval: 1m
    input_series:
      - {series: 'quorumwatch_backend_usable_servers{system="haproxy",member="n1",backend="web",target="broken"}', values: "0x20"}
      - {series: 'quorumwatch_backend_usable_servers{system="haproxy",member="n1",backend="web",target="fine"}', values: "0x20"}
      - {series: 'quorumwatch_backend_expected_servers{system="haproxy",member="n1",backend="web",expect="automatic",target="broken"}', values: "2x20"}
      - {series: 'quorumwatch_backend_expected_servers{system="haproxy",member="n1",backend="web",expect="automatic",target="fine"}', values: "0x20"}
    alert_rule_test:
      - alertname: QuorumwatchBackendDown
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "critical", target: "broken", system: "haproxy", member: "n1", backend: "web"}
            exp_annotations:
              description: "haproxy broken: backend web on n1 has no usable server."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchBackendDown"
              summary: "Load balancer backend has no usable server."
  - name: QuorumwatchBackendDegraded
    interval: 1m
    input_series:
      - {series: 'quorumwatch_backend_usable_servers{system="haproxy",member="n1",backend="web",target="broken"}', values: "1x20"}
      - {series: 'quorumwatch_backend_usable_servers{system="haproxy",member="n1",backend="web",target="fine"}', values: "1x20"}
      - {series: 'quorumwatch_backend_expected_servers{system="haproxy",member="n1",backend="web",expect="automatic",target="broken"}', values: "10x20"}
      - {series: 'quorumwatch_backend_expected_servers{system="haproxy",member="n1",backend="web",expect="automatic",target="fine"}', values: "2x20"}
    alert_rule_test:
      - alertname: QuorumwatchBackendDegraded
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "broken", system: "haproxy", member: "n1", backend: "web"}
            exp_annotations:
              description: "haproxy broken: backend web on n1 has only 1 usable server(s)."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchBackendDegraded"
              summary: "Load balancer backend has too few usable servers."
  - name: QuorumwatchBackendUneven
    interval: 1m
    input_series:
      - {series: 'quorumwatch_backend_imbalance_ratio{system="haproxy",member="n1",backend="web",target="broken"}', values: "3x20"}
      - {series: 'quorumwatch_backend_imbalance_ratio{system="haproxy",member="n1",backend="web",target="fine"}', values: "1.1x20"}
    alert_rule_test:
      - alertname: QuorumwatchBackendUneven
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "broken", system: "haproxy", member: "n1", backend: "web"}
            exp_annotations:
              description: "haproxy broken: a server in backend web on n1 has 3 times the load of the other servers, adjusted for weight."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchBackendUneven"
              summary: "Load balancer backend is unevenly loaded."
  - name: QuorumwatchBackendFailing
    interval: 1m
    input_series:
      - {series: 'quorumwatch_backend_failure_ratio{system="haproxy",member="n1",backend="web",target="broken"}', values: "1x20"}
      - {series: 'quorumwatch_backend_failure_ratio{system="haproxy",member="n1",backend="web",target="fine"}', values: "0.1x20"}
    alert_rule_test:
      - alertname: QuorumwatchBackendFailing
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "broken", system: "haproxy", member: "n1", backend: "web"}
            exp_annotations:
              description: "haproxy broken: a server in backend web on n1 is marked up but fails 100% of its requests."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchBackendFailing"
              summary: "Backend server passes health checks but fails requests."
  - name: QuorumwatchDnsBehind
    interval: 1m
    input_series:
      - {series: 'quorumwatch_dns_behind_seconds{system="dns",member="n1",name="db.example",target="broken"}', values: "90x20"}
      - {series: 'quorumwatch_dns_behind_seconds{system="dns",member="n1",name="db.example",target="fine"}', values: "35x20"}
      - {series: 'quorumwatch_dns_failover_budget_seconds{system="dns",member="n1",name="db.example",target="broken"}', values: "30x20"}
      - {series: 'quorumwatch_dns_failover_budget_seconds{system="dns",member="n1",name="db.example",target="fine"}', values: "30x20"}
    alert_rule_test:
      - alertname: QuorumwatchDnsBehind
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "critical", target: "broken", system: "dns", member: "n1", name: "db.example"}
            exp_annotations:
              description: "dns broken: n1 has been returning a stale address for db.example for 1m 30s."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchDnsBehind"
              summary: "DNS name still resolves to the old address."
  - name: QuorumwatchDnsTtlTooLong
    interval: 1m
    input_series:
      - {series: 'quorumwatch_dns_ttl_seconds{system="dns",name="db.example",target="broken"}', values: "300x20"}
      - {series: 'quorumwatch_dns_ttl_seconds{system="dns",name="db.example",target="fine"}', values: "30x20"}
      - {series: 'quorumwatch_dns_failover_budget_seconds{system="dns",name="db.example",target="broken"}', values: "30x20"}
      - {series: 'quorumwatch_dns_failover_budget_seconds{system="dns",name="db.example",target="fine"}', values: "30x20"}
    alert_rule_test:
      - alertname: QuorumwatchDnsTtlTooLong
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "broken", system: "dns", name: "db.example"}
            exp_annotations:
              description: "dns broken: after a failover, the old address of db.example may stay cached for 5m 0s."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchDnsTtlTooLong"
              summary: "DNS TTL exceeds the failover budget."
  - name: QuorumwatchCertificateExpires
    interval: 1m
    input_series:
      - {series: 'quorumwatch_certificate_expiry_seconds{system="etcd",member="n1",part="leaf",target="broken"}', values: "86400x20"}
      - {series: 'quorumwatch_certificate_expiry_seconds{system="etcd",member="n1",part="leaf",target="fine"}', values: "32400x20"}
      - {series: 'quorumwatch_certificate_lifetime_seconds{system="etcd",member="n1",part="leaf",target="broken"}', values: "7776000x20"}
      - {series: 'quorumwatch_certificate_lifetime_seconds{system="etcd",member="n1",part="leaf",target="fine"}', values: "86400x20"}
    alert_rule_test:
      - alertname: QuorumwatchCertificateExpires
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "critical", target: "broken", system: "etcd", member: "n1", part: "leaf"}
            exp_annotations:
              description: "etcd broken: the certificate of n1 (leaf) has 1d 0h 0m 0s of validity left."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchCertificateExpires"
              summary: "TLS certificate has expired or expires soon."
  - name: QuorumwatchCertificateOverdue
    interval: 1m
    input_series:
      - {series: 'quorumwatch_certificate_expiry_seconds{system="etcd",member="n1",part="leaf",target="broken"}', values: "1036800x20"}
      - {series: 'quorumwatch_certificate_expiry_seconds{system="etcd",member="n1",part="leaf",target="fine"}', values: "1555200x20"}
      - {series: 'quorumwatch_certificate_renewal_seconds{system="etcd",member="n1",part="leaf",target="broken"}', values: "1814400x20"}
      - {series: 'quorumwatch_certificate_renewal_seconds{system="etcd",member="n1",part="leaf",target="fine"}', values: "864000x20"}
      - {series: 'quorumwatch_certificate_lifetime_seconds{system="etcd",member="n1",part="leaf",target="broken"}', values: "7776000x20"}
      - {series: 'quorumwatch_certificate_lifetime_seconds{system="etcd",member="n1",part="leaf",target="fine"}', values: "7776000x20"}
    alert_rule_test:
      - alertname: QuorumwatchCertificateOverdue
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "broken", system: "etcd", member: "n1", part: "leaf"}
            exp_annotations:
              description: "etcd broken: the certificate of n1 (leaf) should have been renewed by now and expires in 12d 0h 0m 0s."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchCertificateOverdue"
              summary: "TLS certificate renewal is overdue."
  - name: QuorumwatchCertificateRefused
    interval: 1m
    input_series:
      - {series: 'quorumwatch_certificate_refused_seconds{system="etcd",member="n1",reason="expired",target="broken"}', values: "86400x20"}
      - {series: 'quorumwatch_certificate_refused_seconds{system="etcd",member="n1",reason="expired",target="fine"}', values: "0x20"}
    alert_rule_test:
      - alertname: QuorumwatchCertificateRefused
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "critical", target: "broken", system: "etcd", member: "n1", reason: "expired"}
            exp_annotations:
              description: "etcd broken: a certificate that is valid by the quorumwatch host's clock is expired by the clock of n1. The member's next TLS handshake will fail."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchCertificateRefused"
              summary: "Clock skew makes a member reject a valid TLS certificate."
  - name: QuorumwatchCertificateNotLoaded
    interval: 1m
    input_series:
      - {series: 'quorumwatch_certificate_file_newer{system="certificates",member="n1",target="broken"}', values: "1x70"}
      - {series: 'quorumwatch_certificate_file_newer{system="certificates",member="n1",target="fine"}', values: "1x30 0x40"}
    alert_rule_test:
      - alertname: QuorumwatchCertificateNotLoaded
        eval_time: 70m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "broken", system: "certificates", member: "n1"}
            exp_annotations:
              description: "certificates broken: n1 serves an older certificate than the one in its certificate file. Reload or restart the member."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchCertificateNotLoaded"
              summary: "Renewed TLS certificate has not been loaded."
  - name: QuorumwatchPathsLost
    interval: 1m
    input_series:
      - {series: 'quorumwatch_multipath_usable_paths{system="multipath",map="mpatha",target="broken"}', values: "0x20"}
      - {series: 'quorumwatch_multipath_usable_paths{system="multipath",map="mpatha",target="fine"}', values: "8x20"}
      - {series: 'quorumwatch_multipath_standby_paths{system="multipath",map="mpatha",target="broken"}', values: "0x20"}
      - {series: 'quorumwatch_multipath_standby_paths{system="multipath",map="mpatha",target="fine"}', values: "4x20"}
    alert_rule_test:
      - alertname: QuorumwatchPathsLost
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "critical", target: "broken", system: "multipath", map: "mpatha"}
            exp_annotations:
              description: "multipath broken: mpatha has no active path, so its I/O hangs or fails."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchPathsLost"
              summary: "Multipath device has no active path."
  - name: QuorumwatchPathsDegraded
    interval: 1m
    input_series:
      - {series: 'quorumwatch_multipath_usable_paths{system="multipath",map="mpatha",target="broken"}', values: "1x20"}
      - {series: 'quorumwatch_multipath_usable_paths{system="multipath",map="mpatha",target="fine"}', values: "8x20"}
      - {series: 'quorumwatch_multipath_expected_paths{system="multipath",map="mpatha",target="broken"}', values: "2x20"}
      - {series: 'quorumwatch_multipath_expected_paths{system="multipath",map="mpatha",target="fine"}', values: "8x20"}
    alert_rule_test:
      - alertname: QuorumwatchPathsDegraded
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "broken", system: "multipath", map: "mpatha"}
            exp_annotations:
              description: "multipath broken: mpatha has only 1 usable path(s)."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchPathsDegraded"
              summary: "Multipath device has lost paths."
  - name: QuorumwatchPathsFlap
    interval: 1m
    input_series:
      - {series: 'quorumwatch_multipath_path_faults_total{system="multipath",map="mpatha",target="broken"}', values: "0x14 1 2 3 3 3 3"}
      - {series: 'quorumwatch_multipath_path_faults_total{system="multipath",map="mpatha",target="fine"}', values: "0x14 2x6"}
      - {series: 'quorumwatch_multipath_expected_paths{system="multipath",map="mpatha",target="broken"}', values: "2x20"}
      - {series: 'quorumwatch_multipath_expected_paths{system="multipath",map="mpatha",target="fine"}', values: "2x20"}
    alert_rule_test:
      - alertname: QuorumwatchPathsFlap
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "broken", system: "multipath", map: "mpatha"}
            exp_annotations:
              description: "multipath broken: paths of mpatha have failed 3 times in the last 10 minutes."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchPathsFlap"
              summary: "Multipath device has flapping paths."
