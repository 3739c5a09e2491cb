# The alerts whose severity is the level of their cause. Two daemons report each cause, and must yield one alert.
rule_files: [../daemon.rules.yml]
evaluation_interval: 15s
tests:
  - name: QuorumwatchLinkFault warns
    interval: 15s
    input_series:
      - {series: 'quorumwatch_cause_level{cause="link_fault",host="g",peer="h",instance="1",node="n1",pod="p1"}', values: "1x9 stale"}
      - {series: 'quorumwatch_cause_level{cause="link_fault",host="g",peer="h",instance="2",node="n2",pod="p2"}', values: "1x9 stale"}
      - {series: 'quorumwatch_cause_info{system="etcd",target="a",cause="link_fault",host="g",peer="h",instance="1",reason="The network path between g and h loses packets."}', values: "1x9 stale"}
      - {series: 'quorumwatch_cause_info{system="etcd",target="a",cause="link_fault",host="g",peer="h",instance="2",reason="The network path between g and h loses packets."}', values: "1x9 stale"}
      - {series: 'quorumwatch_cause_info{system="redis",target="b",cause="link_fault",host="g",peer="h",instance="2",reason="The network path between g and h loses packets."}', values: "1x9 stale"}
      - {series: 'quorumwatch_cause_info{system="etcd",target="other",cause="link_fault",host="g",peer="i",reason="Another fault."}', values: "1x9"}
    alert_rule_test:
      - {alertname: QuorumwatchLinkFault, eval_time: 45s, exp_alerts: []}
      - alertname: QuorumwatchLinkFault
        eval_time: 60s
        exp_alerts:
          - exp_labels: {severity: warning, cause: link_fault, host: g, peer: h}
            exp_annotations:
              description: "The network path between g and h loses packets. Affected targets: etcd a, redis b."
              first_step: "Check the network interfaces for errors, drops and saturation on g and h. If there is a split brain, follow that runbook before you repair the network."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchLinkFault"
              summary: "A network path is cut, unstable or degraded."
      - {alertname: QuorumwatchLinkFault, eval_time: 165s, exp_alerts: []}
  - name: QuorumwatchLinkFault pages if any daemon finds the cause critical
    interval: 15s
    input_series:
      - {series: 'quorumwatch_cause_level{cause="link_fault",host="g",peer="h",instance="1",node="n1",pod="p1"}', values: "1x9 stale"}
      - {series: 'quorumwatch_cause_level{cause="link_fault",host="g",peer="h",instance="2",node="n2",pod="p2"}', values: "2x9 stale"}
      - {series: 'quorumwatch_cause_info{system="etcd",target="a",cause="link_fault",host="g",peer="h",instance="1",reason="The network path between g and h loses packets."}', values: "1x9 stale"}
      - {series: 'quorumwatch_cause_info{system="etcd",target="a",cause="link_fault",host="g",peer="h",instance="2",reason="The network path between g and h loses packets."}', values: "1x9 stale"}
      - {series: 'quorumwatch_cause_info{system="redis",target="b",cause="link_fault",host="g",peer="h",instance="2",reason="The network path between g and h loses packets."}', values: "1x9 stale"}
      - {series: 'quorumwatch_cause_info{system="etcd",target="other",cause="link_fault",host="g",peer="i",reason="Another fault."}', values: "1x9"}
    alert_rule_test:
      - {alertname: QuorumwatchLinkFault, eval_time: 15s, exp_alerts: []}
      - alertname: QuorumwatchLinkFault
        eval_time: 30s
        exp_alerts:
          - exp_labels: {severity: critical, cause: link_fault, host: g, peer: h}
            exp_annotations:
              description: "The network path between g and h loses packets. Affected targets: etcd a, redis b."
              first_step: "Check the network interfaces for errors, drops and saturation on g and h. If there is a split brain, follow that runbook before you repair the network."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchLinkFault"
              summary: "A network path loses more than 20% of its packets."
      - {alertname: QuorumwatchLinkFault, eval_time: 165s, exp_alerts: []}
  - name: QuorumwatchDiskFault warns
    interval: 15s
    input_series:
      - {series: 'quorumwatch_cause_level{cause="disk_fault",host="h",instance="1",node="n1",pod="p1"}', values: "1x9 stale"}
      - {series: 'quorumwatch_cause_level{cause="disk_fault",host="h",instance="2",node="n2",pod="p2"}', values: "1x9 stale"}
      - {series: 'quorumwatch_cause_info{system="etcd",target="a",cause="disk_fault",host="h",instance="1",reason="A disk of host h is full."}', values: "1x9 stale"}
      - {series: 'quorumwatch_cause_info{system="etcd",target="a",cause="disk_fault",host="h",instance="2",reason="A disk of host h is full."}', values: "1x9 stale"}
      - {series: 'quorumwatch_cause_info{system="redis",target="b",cause="disk_fault",host="h",instance="2",reason="A disk of host h is full."}', values: "1x9 stale"}
      - {series: 'quorumwatch_cause_info{system="etcd",target="other",cause="disk_fault",host="g",reason="Another fault."}', values: "1x9"}
    alert_rule_test:
      - {alertname: QuorumwatchDiskFault, eval_time: 45s, exp_alerts: []}
      - alertname: QuorumwatchDiskFault
        eval_time: 60s
        exp_alerts:
          - exp_labels: {severity: warning, cause: disk_fault, host: h}
            exp_annotations:
              description: "A disk of host h is full. Affected targets: etcd a, redis b."
              first_step: "Check the free space and the kernel log on h, and extend the disk if it is full. Never delete a WAL or transaction log manually."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchDiskFault"
              summary: "A disk is faulty on a host that runs no leader."
      - {alertname: QuorumwatchDiskFault, eval_time: 165s, exp_alerts: []}
  - name: QuorumwatchDiskFault pages if any daemon finds the cause critical
    interval: 15s
    input_series:
      - {series: 'quorumwatch_cause_level{cause="disk_fault",host="h",instance="1",node="n1",pod="p1"}', values: "1x9 stale"}
      - {series: 'quorumwatch_cause_level{cause="disk_fault",host="h",instance="2",node="n2",pod="p2"}', values: "2x9 stale"}
      - {series: 'quorumwatch_cause_info{system="etcd",target="a",cause="disk_fault",host="h",instance="1",reason="A disk of host h is full."}', values: "1x9 stale"}
      - {series: 'quorumwatch_cause_info{system="etcd",target="a",cause="disk_fault",host="h",instance="2",reason="A disk of host h is full."}', values: "1x9 stale"}
      - {series: 'quorumwatch_cause_info{system="redis",target="b",cause="disk_fault",host="h",instance="2",reason="A disk of host h is full."}', values: "1x9 stale"}
      - {series: 'quorumwatch_cause_info{system="etcd",target="other",cause="disk_fault",host="g",reason="Another fault."}', values: "1x9"}
    alert_rule_test:
      - {alertname: QuorumwatchDiskFault, eval_time: 15s, exp_alerts: []}
      - alertname: QuorumwatchDiskFault
        eval_time: 30s
        exp_alerts:
          - exp_labels: {severity: critical, cause: disk_fault, host: h}
            exp_annotations:
              description: "A disk of host h is full. The leaders on this host may be unable to write. Affected targets: etcd a, redis b."
              first_step: "Check the free space and the kernel log on h, and extend the disk if it is full. Never delete a WAL or transaction log manually."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchDiskFault"
              summary: "A disk is faulty on a host that runs a leader."
      - {alertname: QuorumwatchDiskFault, eval_time: 165s, exp_alerts: []}
  - name: QuorumwatchProbingBlocked warns
    interval: 15s
    input_series:
      - {series: 'quorumwatch_cause_level{cause="resolver_failing",instance="1",node="n1",pod="p1"}', values: "1x9 stale"}
      - {series: 'quorumwatch_cause_level{cause="resolver_failing",instance="2",node="n2",pod="p2"}', values: "1x9 stale"}
      - {series: 'quorumwatch_cause_info{system="etcd",target="a",cause="resolver_failing",instance="1",reason="The DNS servers do not respond to quorumwatch."}', values: "1x9 stale"}
      - {series: 'quorumwatch_cause_info{system="etcd",target="a",cause="resolver_failing",instance="2",reason="The DNS servers do not respond to quorumwatch."}', values: "1x9 stale"}
      - {series: 'quorumwatch_cause_info{system="redis",target="b",cause="resolver_failing",instance="2",reason="The DNS servers do not respond to quorumwatch."}', values: "1x9 stale"}
      - {series: 'quorumwatch_cause_info{system="etcd",target="other",cause="login_rejected",reason="Another fault."}', values: "1x9"}
    alert_rule_test:
      - {alertname: QuorumwatchProbingBlocked, eval_time: 105s, exp_alerts: []}
      - alertname: QuorumwatchProbingBlocked
        eval_time: 120s
        exp_alerts:
          - exp_labels: {severity: warning, cause: resolver_failing}
            exp_annotations:
              description: "The DNS servers do not respond to quorumwatch. Most members are still probed. Affected targets: etcd a, redis b."
              first_step: "Check the DNS servers that the quorumwatch host uses. Do not fail over because of this alert."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchProbingBlocked"
              summary: "quorumwatch may soon be unable to probe its targets."
      - {alertname: QuorumwatchProbingBlocked, eval_time: 165s, exp_alerts: []}
  - name: QuorumwatchProbingBlocked pages if any daemon finds the cause critical
    interval: 15s
    input_series:
      - {series: 'quorumwatch_cause_level{cause="resolver_failing",instance="1",node="n1",pod="p1"}', values: "1x9 stale"}
      - {series: 'quorumwatch_cause_level{cause="resolver_failing",instance="2",node="n2",pod="p2"}', values: "2x9 stale"}
      - {series: 'quorumwatch_cause_info{system="etcd",target="a",cause="resolver_failing",instance="1",reason="The DNS servers do not respond to quorumwatch."}', values: "1x9 stale"}
      - {series: 'quorumwatch_cause_info{system="etcd",target="a",cause="resolver_failing",instance="2",reason="The DNS servers do not respond to quorumwatch."}', values: "1x9 stale"}
      - {series: 'quorumwatch_cause_info{system="redis",target="b",cause="resolver_failing",instance="2",reason="The DNS servers do not respond to quorumwatch."}', values: "1x9 stale"}
      - {series: 'quorumwatch_cause_info{system="etcd",target="other",cause="login_rejected",reason="Another fault."}', values: "1x9"}
    alert_rule_test:
      - {alertname: QuorumwatchProbingBlocked, eval_time: 0s, exp_alerts: []}
      - alertname: QuorumwatchProbingBlocked
        eval_time: 15s
        exp_alerts:
          - exp_labels: {severity: critical, cause: resolver_failing}
            exp_annotations:
              description: "The DNS servers do not respond to quorumwatch. The state of at least one cluster is unknown. Affected targets: etcd a, redis b."
              first_step: "Check the DNS servers that the quorumwatch host uses. Do not fail over because of this alert."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchProbingBlocked"
              summary: "quorumwatch cannot probe its targets."
      - {alertname: QuorumwatchProbingBlocked, eval_time: 165s, exp_alerts: []}
  - name: each team gets its own alert, and a page replaces the warning
    interval: 15s
    input_series:
      - {series: 'quorumwatch_cause_level{cause="login_rejected",team="x"}', values: "1x9 2x8"}
      - {series: 'quorumwatch_cause_level{cause="login_rejected",team="y"}', values: "1x9 2x8"}
    promql_expr_test:
      - expr: count by (alertname, severity, team) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="QuorumwatchProbingBlocked",severity="warning",team="x"}', value: 1}
          - {labels: '{alertname="QuorumwatchProbingBlocked",severity="warning",team="y"}', value: 1}
      - expr: count by (alertname, severity, team) (ALERTS{alertstate="firing"})
        eval_time: 2m45s
        exp_samples:
          - {labels: '{alertname="QuorumwatchProbingBlocked",severity="critical",team="x"}', value: 1}
          - {labels: '{alertname="QuorumwatchProbingBlocked",severity="critical",team="y"}', value: 1}
