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
          - exp_labels: {severity: "critical", target: "broken", system: "pacemaker", member: "n1", scope: "vip", fault: "pacemaker broken: split brain"}
            exp_annotations:
              description: "pacemaker broken: the resource \"vip\" may be running on two nodes. n1 has started it, but fencing is disabled, so it may also still run on a lost node."
              first_step: "Check whether the lost node is running. If both nodes run the resource, power off the one that clients do not use. Compare their data before it rejoins."
              host: ""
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
          - exp_labels: {severity: "critical", target: "broken", system: "pacemaker", fault: "pacemaker broken: node unclean"}
            exp_annotations:
              description: "pacemaker broken: 1 node is lost and has not been fenced. Pacemaker will not start the resources of an unclean node elsewhere."
              first_step: "Check whether the unclean node still serves clients. Power it off only if the other nodes can take over. Run `stonith_admin --confirm` only when you are certain that it is off."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchNodeUnclean"
              summary: "Pacemaker node is unclean (lost and not fenced)."
  - name: QuorumwatchFencingUnavailable
    interval: 1m
    input_series:
      - {series: 'quorumwatch_pacemaker_fencing_ready{system="pacemaker",member="n1",target="broken"}', values: "0x20"}
      - {series: 'quorumwatch_pacemaker_fencing_ready{system="pacemaker",member="n1",target="fine"}', values: "1x20"}
    alert_rule_test:
      - alertname: QuorumwatchFencingUnavailable
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", target: "broken", system: "pacemaker", fault: "pacemaker broken: warnings"}
            exp_annotations:
              description: "pacemaker broken: Pacemaker cannot fence a lost node: fencing is disabled, has failed or has no running device. After a network partition, resources may run twice or not at all."
              first_step: "Repair or add the fence device. Enable fencing only after that, because Pacemaker starts no resource if fencing is enabled without a device."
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
          - exp_labels: {severity: "warning", target: "broken", system: "pacemaker", fault: "pacemaker broken: warnings"}
            exp_annotations:
              description: "pacemaker broken: 2 nodes have been in maintenance mode for 4 hours. Resources in maintenance mode are neither monitored nor failed over."
              first_step: "Find out whether the maintenance is over. Check that the resources run where the cluster expects them before you turn maintenance mode off."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchMaintenanceForgotten"
              summary: "Pacemaker has been in maintenance mode for more than 4 hours."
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
          - exp_labels: {severity: "warning", target: "broken", system: "haproxy", member: "n1", backend: "web", fault: "haproxy broken: warnings"}
            exp_annotations:
              description: "haproxy broken: the backend \"web\" on n1 has only 1 usable server."
              first_step: "Start the servers that are down. If they were retired, disable them in the proxy."
              host: ""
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
          - exp_labels: {severity: "warning", target: "broken", system: "haproxy", member: "n1", backend: "web", fault: "haproxy broken: warnings"}
            exp_annotations:
              description: "haproxy broken: a server of the backend \"web\" on n1 has 3 times the load of the other servers, adjusted for weight, so its requests may be slow."
              first_step: "Check whether the other servers have reached `maxconn`. If old connections cause the imbalance, make the clients reconnect."
              host: ""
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
          - exp_labels: {severity: "warning", target: "broken", system: "haproxy", member: "n1", backend: "web", fault: "haproxy broken: warnings"}
            exp_annotations:
              description: "haproxy broken: a server of the backend \"web\" on n1 fails 100% of its requests, and the proxy keeps using it."
              first_step: "If the other servers are healthy, disable the failing server in the proxy. Then read its log."
              host: ""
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
          - exp_labels: {severity: "critical", target: "broken", system: "dns", member: "n1", name: "db.example", fault: "dns broken: dns behind"}
            exp_annotations:
              cause: ""
              description: "dns broken: n1 has returned a stale address for \"db.example\" for 1 minute 30 seconds. Its clients may connect to the wrong server."
              first_step: "Check the record of \"db.example\" on the primary DNS server, and update it if it is wrong. If it is correct, flush the name or transfer the zone on n1."
              host: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchDnsBehind"
              summary: "DNS name still resolves to the old address."
  - name: a backup server that works warns once, and one that fails every request does not warn
    interval: 1m
    input_series:
      - {series: 'quorumwatch_backend_usable_servers{system="haproxy",member="n1",backend="web",target="works"}', values: "1x20"}
      - {series: 'quorumwatch_backend_expected_servers{system="haproxy",member="n1",backend="web",target="works",expect="automatic"}', values: "4x20"}
      - {series: 'quorumwatch_backend_on_backup{system="haproxy",member="n1",backend="web",target="works"}', values: "1x20"}
      - {series: 'quorumwatch_backend_failure_ratio{system="haproxy",member="n1",backend="web",target="works"}', values: "0x20"}
      - {series: 'quorumwatch_backend_all_requests_failing{system="haproxy",member="n1",backend="web",target="works"}', values: "0x20"}
      - {series: 'quorumwatch_backend_usable_servers{system="haproxy",member="n1",backend="web",target="fails"}', values: "1x20"}
      - {series: 'quorumwatch_backend_expected_servers{system="haproxy",member="n1",backend="web",target="fails",expect="automatic"}', values: "4x20"}
      - {series: 'quorumwatch_backend_on_backup{system="haproxy",member="n1",backend="web",target="fails"}', values: "1x20"}
      - {series: 'quorumwatch_backend_failure_ratio{system="haproxy",member="n1",backend="web",target="fails"}', values: "1x20"}
      - {series: 'quorumwatch_backend_all_requests_failing{system="haproxy",member="n1",backend="web",target="fails"}', values: "1x20"}
      - {series: 'quorumwatch_backend_on_backup{system="haproxy",member="n1",backend="web",target="fine"}', values: "0x20"}
    alert_rule_test:
      - alertname: QuorumwatchBackendOnBackup
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", system: "haproxy", target: "works", member: "n1", backend: "web", fault: "haproxy works: warnings"}
            exp_annotations:
              description: "haproxy works: the backend \"web\" on n1 has no usable regular server, so its backup servers receive all requests."
              first_step: "Check whether the backup servers provide the service or only a maintenance page. Start the regular servers, or roll back their latest deployment."
              host: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchBackendOnBackup"
              summary: "Load balancer backend has only backup servers left."
      - alertname: QuorumwatchBackendDegraded
        eval_time: 20m
        exp_alerts: []
      - alertname: QuorumwatchBackendFailing
        eval_time: 20m
        exp_alerts: []
  - name: a missing name is not also stale
    interval: 1m
    input_series:
      - {series: 'quorumwatch_dns_name_missing{system="dns",name="db",target="broken"}', values: "1x20"}
      - {series: 'quorumwatch_dns_behind_seconds{system="dns",name="db",target="broken",member="r"}', values: "0+60x20"}
      - {series: 'quorumwatch_dns_failover_budget_seconds{system="dns",name="db",target="broken"}', values: "30x20"}
      - {series: 'quorumwatch_dns_name_missing{system="dns",name="db",target="fine"}', values: "0x19 1"}
    alert_rule_test:
      - alertname: QuorumwatchDnsBehind
        eval_time: 20m
        exp_alerts: []
  - name: QuorumwatchDnsServersDisagree
    interval: 1m
    input_series:
      - {series: 'quorumwatch_dns_authoritative_conflict{system="dns",name="db",target="broken"}', values: "1x20"}
      - {series: 'quorumwatch_dns_behind_seconds{system="dns",name="db",target="broken",member="a"}', values: "0x20"}
      - {series: 'quorumwatch_dns_authoritative_conflict{system="dns",name="db",target="known"}', values: "1x20"}
      - {series: 'quorumwatch_dns_behind_seconds{system="dns",name="db",target="known",member="a"}', values: "0+60x20"}
      - {series: 'quorumwatch_dns_authoritative_conflict{system="dns",name="db",target="fine"}', values: "0x15 1x5"}
    alert_rule_test:
      - alertname: QuorumwatchDnsServersDisagree
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", system: "dns", target: "broken", name: "db", fault: "dns broken: warnings"}
            exp_annotations:
              description: "dns broken: the authoritative servers return entirely different answers for \"db\". The address that a client gets depends on the server that its resolver queries."
              first_step: "Find out which answer is correct. Then fix the record on the primary DNS server, increase the serial and reload the zone."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchDnsServersDisagree"
              summary: "Authoritative DNS servers return different answers."
  - name: QuorumwatchCertificateInvalid
    interval: 1m
    input_series:
      - {series: 'quorumwatch_certificate_invalid{system="certificates",member="n0",reason="wrong_name",target="api"}', values: "1x20"}
      - {series: 'quorumwatch_certificate_invalid{system="certificates",member="n1",reason="untrusted",target="api"}', values: "1x20"}
      - {series: 'quorumwatch_certificate_invalid{system="certificates",member="n2",reason="not_yet_valid",target="api"}', values: "1x20"}
      - {series: 'quorumwatch_certificate_invalid{system="certificates",member="n3",reason="expired",target="api"}', values: "1x20"}
      - {series: 'quorumwatch_certificate_invalid{system="certificates",member="fine",reason="untrusted",target="api"}', values: "0x20"}
    alert_rule_test:
      - alertname: QuorumwatchCertificateInvalid
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "critical", system: "certificates", target: "api", member: "n0", reason: "wrong_name", fault: "certificates api: certificate invalid"}
            exp_annotations:
              description: "certificates api: clients that verify the certificate of n0 cannot connect, because it is for another name."
              first_step: "Compare the names in the certificate of n0 with the name that clients use. If the certificate was just replaced and the previous one is still valid, restore it."
              host: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchCertificateInvalid"
              summary: "Clients reject a TLS certificate."
          - exp_labels: {severity: "critical", system: "certificates", target: "api", member: "n1", reason: "untrusted", fault: "certificates api: certificate invalid"}
            exp_annotations:
              description: "certificates api: clients that verify the certificate of n1 cannot connect, because it has no valid chain to a trusted CA."
              first_step: "Check that n1 sends its full certificate chain, and that clients trust the CA. If the certificate was just replaced and the previous one is still valid, restore it."
              host: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchCertificateInvalid"
              summary: "Clients reject a TLS certificate."
          - exp_labels: {severity: "critical", system: "certificates", target: "api", member: "n2", reason: "not_yet_valid", fault: "certificates api: certificate invalid"}
            exp_annotations:
              description: "certificates api: clients that verify the certificate of n2 cannot connect, because it is not valid yet."
              first_step: "Compare the start date of the certificate of n2 with the current time. If the certificate was just replaced and the previous one is still valid, restore it."
              host: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchCertificateInvalid"
              summary: "Clients reject a TLS certificate."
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
          - exp_labels: {severity: "warning", target: "broken", system: "dns", name: "db.example", fault: "dns broken: warnings"}
            exp_annotations:
              description: "dns broken: after a failover, clients may keep using the old address of \"db.example\" for 5 minutes, which is longer than `failover_budget` allows. Nothing fails at present."
              first_step: "Lower the TTL of the record. If this delay is acceptable, increase `failover_budget` instead."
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
          - exp_labels: {severity: "critical", target: "broken", system: "etcd", member: "n1", part: "leaf", fault: "etcd broken: certificate expires"}
            exp_annotations:
              description: "etcd broken: the certificate of n1 expires in 1 day. After that, connections that depend on it fail."
              first_step: "Renew the certificate of n1 and reload the server. If the CA changes, all clients and servers must trust the new CA first."
              host: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchCertificateExpires"
              summary: "TLS certificate has expired or expires soon."
  - name: An expired CA in a bundle may be retired
    interval: 1m
    input_series:
      - {series: 'quorumwatch_certificate_expiry_seconds{system="certificates",member="ca.pem",part="authority",target="bundle"}', values: "-3600x20"}
      - {series: 'quorumwatch_certificate_lifetime_seconds{system="certificates",member="ca.pem",part="authority",target="bundle"}', values: "7776000x20"}
    alert_rule_test:
      - alertname: QuorumwatchCertificateExpires
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "critical", target: "bundle", system: "certificates", member: "ca.pem", part: "authority", fault: "certificates bundle: certificate expires"}
            exp_annotations:
              description: "certificates bundle: a CA certificate of ca.pem expired 1 hour ago, so connections that depend on it fail."
              first_step: "Renew the certificate of ca.pem and reload the server. If the CA changes, all clients and servers must trust the new CA first. If this CA is retired and nothing depends on it, remove it from the bundle instead."
              host: ""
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
          - exp_labels: {severity: "warning", target: "broken", system: "etcd", member: "n1", part: "leaf", fault: "etcd broken: warnings"}
            exp_annotations:
              description: "etcd broken: the certificate of n1 expires in 12 days, and should have been renewed by now."
              first_step: "Find out why the renewal has not happened. Renew the certificate, and reload the server."
              host: ""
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
          - exp_labels: {severity: "critical", target: "broken", system: "etcd", member: "n1", reason: "expired", fault: "etcd broken: certificate refused"}
            exp_annotations:
              cause: ""
              description: "etcd broken: the next TLS handshake of n1 will fail. By its clock, a certificate is expired, although it is valid by the clock of the quorumwatch host."
              first_step: "Check the time service on the host of n1, for example with `chronyc tracking`. Do not step the clock under a running database."
              host: ""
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
          - exp_labels: {severity: "warning", target: "broken", system: "certificates", member: "n1", fault: "certificates broken: warnings"}
            exp_annotations:
              description: "certificates broken: n1 still serves an old certificate, although its certificate file has been renewed. Connections will fail when the old one expires."
              first_step: "Reload the server. If that needs a restart, restart one member at a time, and move the leadership away first."
              host: ""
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
          - exp_labels: {severity: "critical", target: "broken", system: "multipath", map: "mpatha", fault: "multipath broken: paths lost"}
            exp_annotations:
              description: "multipath broken: the device \"mpatha\" has no active path, so its I/O hangs or fails."
              first_step: "Run `multipath -ll` on the host, and restore one path of \"mpatha\". Do not disable queueing, because that fails all queued I/O."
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
          - exp_labels: {severity: "warning", target: "broken", system: "multipath", map: "mpatha", fault: "multipath broken: warnings"}
            exp_annotations:
              description: "multipath broken: the device \"mpatha\" has lost redundancy, and has only 1 usable path left."
              first_step: "Run `multipath -ll` on the host to find the failed paths. Repair their link, or log in to their portal again."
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
          - exp_labels: {severity: "warning", target: "broken", system: "multipath", map: "mpatha", fault: "multipath broken: warnings"}
            exp_annotations:
              description: "multipath broken: paths of the device \"mpatha\" have failed 3 times in the last 10 minutes. I/O can pause at each failure."
              first_step: "Run `multipath -ll` on the host, and check the error counters and the MTU of the failing link. Disable that link only if the other paths are healthy."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchPathsFlap"
              summary: "Multipath device had flapping paths in the last 10 minutes."
  - name: the warnings of a load balancer are folded under the dead host of its servers
    interval: 1m
    input_series:
      - {series: 'quorumwatch:folded:warning{system="haproxy",target="a",member="p",kind="redundancy",cause="host_unreachable",host="h"}', values: "1x9 stale"}
      - {series: 'quorumwatch_backend_on_backup{system="haproxy",target="a",member="p",backend="api"}', values: "1x20"}
      - {series: 'quorumwatch_backend_usable_servers{system="haproxy",target="a",member="p",backend="web"}', values: "1x20"}
      - {series: 'quorumwatch_backend_expected_servers{system="haproxy",target="a",member="p",backend="web",expect="all_up"}', values: "2x20"}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 9m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="QuorumwatchBackendOnBackup"}', value: 1}
          - {labels: '{alertname="QuorumwatchBackendDegraded"}', value: 1}
