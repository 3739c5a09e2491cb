# Infrastructure that clusters depend on: Pacemaker, proxies, DNS, certificates and storage paths. Alerts about one host keep `instance`.
# Rules that start with `max without (code` are generated, and only Prometheus evaluates them (README.md).
groups:
  - name: quorumwatch-infrastructure
    rules:
      # Rules named quorumwatch:scraped:* hold pages while scrapes are missing. Only Prometheus evaluates them (README.md).
      - record: quorumwatch:scraped:infrastructure_problem
        expr: >-
          quorumwatch_problem{code=~"clone_stopped|backend_down|name_missing"} == 2
          or quorumwatch:scraped:infrastructure_problem
          and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
      - record: quorumwatch:scraped:infrastructure_text
        expr: >-
          quorumwatch_problem_info{code=~"clone_stopped|backend_down|name_missing"}
          or ignoring (text, first_step, severity) quorumwatch:scraped:infrastructure_text
          and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)

      # The daemons may be partitioned just like the nodes. When they are not, QuorumwatchSplitBrain proves the fault.
      - record: quorumwatch:scraped:unfenced_takeover
        expr: >-
          quorumwatch_pacemaker_unfenced_takeover == 1 unless on (instance, system, target, scope) quorumwatch_split_brain{kind="unfenced"} == 1
          or quorumwatch:scraped:unfenced_takeover
          and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
      - alert: QuorumwatchUnfencedTakeover
        expr: quorumwatch:scraped:unfenced_takeover
        labels:
          severity: critical
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}split brain{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
        annotations:
          summary: Pacemaker resource may be running on two nodes (takeover without fencing).
          description: >-
            {{ $labels.system }} {{ $labels.target }}: the resource "{{ $labels.scope }}" may be running on two nodes. {{ $labels.member }} has
            started it, but fencing is disabled, so it may also still run on a lost node.
            {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='pacemaker_unfenced_takeover',member=%q,scope=%q}"
            $labels.system $labels.target $labels.member $labels.scope | query | sortByLabel "reason" }} The lost node is
            {{ . | first | label "reason" }}.{{ end }}
          first_step: >-
            Check whether the lost node is running. If both nodes run the resource, power off the one that clients do not use.
            Compare their data before it rejoins.
          host: &host >-
            {{ range printf "topk(1, quorumwatch_member_up{system=%q,target=%q,member=%q})" $labels.system $labels.target $labels.member | query -}}
            {{ if ne .Labels.host (stripPort .Labels.member) }}{{ .Labels.host }}{{ end }}{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchUnfencedTakeover

      # The default fencing timeout is 1 minute. A partition without quorum does not fence.
      - record: quorumwatch:scraped:node_unclean
        expr: >-
          quorumwatch_pacemaker_unclean_nodes and quorumwatch_pacemaker_quorate == 1 or quorumwatch:scraped:node_unclean
          and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
      - alert: QuorumwatchNodeUnclean
        expr: max without (instance, node, pod, member) (quorumwatch:scraped:node_unclean) > 0
        for: 90s
        labels:
          severity: critical
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}node unclean{{ if $labels.target }}{{ if $labels.host }} on {{ $labels.host }}{{ end }}{{ end }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
        annotations:
          summary: Pacemaker node is unclean (lost and not fenced).
          description: >-
            {{ $labels.system }} {{ $labels.target }}: {{ if eq $value 1.0 }}1 node is lost and has{{ else }}{{ $value }} nodes are lost and
            have{{ end }} not been fenced
            {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='pacemaker_unclean_nodes'}"
            $labels.system $labels.target | query | sortByLabel "reason" }}: {{ . | first | label "reason" }}{{ end }}. Pacemaker will not start the
            resources of an unclean node elsewhere.
          first_step: >-
            Check whether the unclean node still serves clients. Power it off only if the other nodes can take over.
            Run `stonith_admin --confirm` only when you are certain that it is off.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchNodeUnclean

      - alert: QuorumwatchCloneStopped
        expr: max without (code, instance, node, pod) (quorumwatch:scraped:infrastructure_problem{code="clone_stopped"}) == 2
        labels:
          severity: critical
          fault: '{{ $labels.system }} {{ $labels.target }}: clone stopped{{ if $labels.host }} on {{ $labels.host }}{{ end }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
        annotations:
          summary: Pacemaker clone is not running on any node.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            {{ range printf "topk(1, quorumwatch:scraped:infrastructure_text{code='clone_stopped',system=%q,target=%q,scope=%q,daemon=%q})"
            $labels.system $labels.target $labels.scope $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          first_step: >-
            {{ range printf "topk(1, quorumwatch:scraped:infrastructure_text{code='clone_stopped',system=%q,target=%q,scope=%q,daemon=%q})"
            $labels.system $labels.target $labels.scope $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
          members: >-
            {{ range printf "topk(1, quorumwatch_problem_members_info{code='clone_stopped',system=%q,target=%q,scope=%q,daemon=%q})"
            $labels.system $labels.target $labels.scope $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          resolution: >-
            {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='clone_stopped',system=%q,target=%q,scope=%q,daemon=%q})"
            $labels.system $labels.target $labels.scope $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCloneStopped

      # Only a warning, because a partition with quorum keeps running.
      - alert: QuorumwatchPartitionWithoutQuorum
        expr: max without (code, instance, node, pod) (quorumwatch_problem{code="member_without_quorum"}) == 2
        labels:
          severity: warning
          fault: '{{ $labels.system }} {{ $labels.target }}: warnings{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
        annotations:
          summary: Pacemaker node is in a partition without quorum.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            {{ range printf "topk(1, quorumwatch_problem_info{code='member_without_quorum',system=%q,target=%q,member=%q,daemon=%q})"
            $labels.system $labels.target $labels.member $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          first_step: >-
            {{ range printf "topk(1, quorumwatch_problem_info{code='member_without_quorum',system=%q,target=%q,member=%q,daemon=%q})"
            $labels.system $labels.target $labels.member $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
          resolution: >-
            {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='member_without_quorum',system=%q,target=%q,member=%q,daemon=%q})"
            $labels.system $labels.target $labels.member $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPartitionWithoutQuorum

      # Without this alert, the problem goes unnoticed until the first node failure.
      - alert: QuorumwatchFencingUnavailable
        expr: max without (instance, node, pod, member) (quorumwatch_pacemaker_fencing_ready) == 0
        for: 15m
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}fencing unavailable{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
        annotations:
          summary: Pacemaker fencing (STONITH) is unavailable.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: Pacemaker cannot fence a lost node:
            {{ with printf "quorumwatch_fault_info{system=%q,target=%q,what='pacemaker_fencing_ready'}"
            $labels.system $labels.target | query | sortByLabel "reason" }}{{ . | first | label "reason" }}{{ else }}fencing is disabled, has failed
            or has no running device{{ end }}. After a network partition, resources may run twice or not at all.
          first_step: >-
            Repair or add the fence device. Enable fencing only after that, because Pacemaker starts no resource if fencing is enabled without a
            device.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchFencingUnavailable

      # 4 hours is longer than planned maintenance takes.
      - alert: QuorumwatchMaintenanceForgotten
        expr: max without (instance, node, pod, member) (quorumwatch_pacemaker_maintenance_nodes) > 0
        for: 4h
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}maintenance forgotten{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
        annotations:
          summary: Pacemaker has been in maintenance mode for more than 4 hours.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: {{ if eq $value 1.0 }}1 node has{{ else }}{{ $value }} nodes have{{ end }} been in maintenance
            mode for 4 hours
            {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='pacemaker_maintenance_nodes'}"
            $labels.system $labels.target | query | sortByLabel "reason" }}: {{ . | first | label "reason" }}{{ end }}. Resources in maintenance mode
            are neither monitored nor failed over.
          first_step: >-
            Find out whether the maintenance is over. Check that the resources run where the cluster expects them before you turn maintenance mode
            off.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMaintenanceForgotten

      - alert: QuorumwatchBackendDown
        expr: max without (code, instance, node, pod) (quorumwatch:scraped:infrastructure_problem{code="backend_down"}) == 2
        labels:
          severity: critical
          fault: '{{ $labels.system }} {{ $labels.target }}: backend down{{ if $labels.host }} on {{ $labels.host }}{{ end }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
        annotations:
          summary: Load balancer backend cannot serve requests.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            {{ range printf "topk(1, quorumwatch:scraped:infrastructure_text{code='backend_down',system=%q,target=%q,member=%q,backend=%q,daemon=%q})"
            $labels.system $labels.target $labels.member $labels.backend $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          first_step: >-
            {{ range printf "topk(1, quorumwatch:scraped:infrastructure_text{code='backend_down',system=%q,target=%q,member=%q,backend=%q,daemon=%q})"
            $labels.system $labels.target $labels.member $labels.backend $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
          members: >-
            {{ range printf "topk(1, quorumwatch_problem_members_info{code='backend_down',system=%q,target=%q,member=%q,backend=%q,daemon=%q})"
            $labels.system $labels.target $labels.member $labels.backend $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          resolution: >-
            {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='backend_down',system=%q,target=%q,member=%q,backend=%q,daemon=%q})"
            $labels.system $labels.target $labels.member $labels.backend $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchBackendDown

      # Only a warning, because a backup server may be a full replacement. One that returns 503 raises QuorumwatchBackendDown.
      - alert: QuorumwatchBackendOnBackup
        expr: >-
          max without (instance, node, pod) (quorumwatch_backend_on_backup
          unless on (instance, system, target, member) (quorumwatch:folded:warning{kind="redundancy", cause="host_unreachable"}
          unless on (system, target, member) ALERTS{alertname="QuorumwatchBackendOnBackup", alertstate="firing"})) == 1
          unless on (system, target, member, backend) (quorumwatch_backend_all_requests_failing == 1
          unless on (system, target, member, backend) ALERTS{alertname="QuorumwatchBackendOnBackup", alertstate="firing"})
        for: 1m
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}backend on backup{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
        annotations:
          summary: Load balancer backend has only backup servers left.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: the backend "{{ $labels.backend }}" on {{ $labels.member }} has no usable regular server, so
            its backup servers receive all requests.
            {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='backend_usable_servers',member=%q,backend=%q}"
            $labels.system $labels.target $labels.member $labels.backend | query | sortByLabel "reason" }}
            {{ $servers := . | first | label "reason" }}The server{{ if match "^[^ ]+,|^[^ ]+ and " $servers }}s{{ end }} {{ $servers }}.{{ end }}
          first_step: >-
            Check whether the backup servers provide the service or only a maintenance page. Start the regular servers, or roll back their latest
            deployment.
          host: *host
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchBackendOnBackup

      # Fewer than half of the servers, or fewer than all with all_up. A deployment takes less than 5 minutes.
      - alert: QuorumwatchBackendDegraded
        expr: >-
          max without (instance, node, pod) (quorumwatch_backend_usable_servers)
          < max without (instance, node, pod, expect) (
          quorumwatch_backend_expected_servers{expect="all_up"} or quorumwatch_backend_expected_servers / 2)
          unless on (system, target, member, backend) ((quorumwatch_backend_usable_servers == 0
          or quorumwatch_backend_on_backup == 1 or quorumwatch_backend_all_requests_failing == 1
          or quorumwatch_backend_usable_servers and on (instance, target, member)
          quorumwatch:folded:warning{kind="redundancy", cause="host_unreachable"})
          unless on (system, target, member, backend) ALERTS{alertname="QuorumwatchBackendDegraded", alertstate="firing"})
        for: 5m
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}backend degraded{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
        annotations:
          summary: Load balancer backend has too few usable servers.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: the backend "{{ $labels.backend }}" on {{ $labels.member }} has only {{ $value }} usable
            server{{ if ne $value 1.0 }}s{{ end }}.
            {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='backend_usable_servers',member=%q,backend=%q}"
            $labels.system $labels.target $labels.member $labels.backend | query | sortByLabel "reason" }}
            {{ $servers := . | first | label "reason" }}The server{{ if match "^[^ ]+,|^[^ ]+ and " $servers }}s{{ end }} {{ $servers }}.{{ end }}
          first_step: >-
            Start the servers that are down. If they were retired, disable them in the proxy.
          host: *host
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchBackendDegraded

      # Sessions even out within minutes after a restart.
      - alert: QuorumwatchBackendUneven
        expr: max without (instance, node, pod) (quorumwatch_backend_imbalance_ratio) >= 2
        for: 10m
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}backend uneven{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
        annotations:
          summary: Load balancer backend is unevenly loaded.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: a server of the backend "{{ $labels.backend }}" on {{ $labels.member }} has
            {{ $value | printf "%.2g" | humanize }} times the load of the other servers, adjusted for weight, so its requests may be slow.
            {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='backend_imbalance_ratio',member=%q,backend=%q}"
            $labels.system $labels.target $labels.member $labels.backend | query | sortByLabel "reason" }} Server
            {{ . | first | label "reason" }}.{{ end }}
          first_step: >-
            Check whether the other servers have reached `maxconn`. If old connections cause the imbalance, make the clients reconnect.
          host: *host
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchBackendUneven

      # The proxy keeps sending requests to the server, so the fault does not clear by itself.
      - alert: QuorumwatchBackendFailing
        expr: >-
          max without (instance, node, pod) (quorumwatch_backend_failure_ratio) > 0.5
          unless on (system, target, member, backend) (quorumwatch_backend_all_requests_failing == 1
          unless on (system, target, member, backend) ALERTS{alertname="QuorumwatchBackendFailing", alertstate="firing"})
        for: 2m
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}backend failing{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
        annotations:
          summary: Backend server passes health checks but fails requests.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: a server of the backend "{{ $labels.backend }}" on {{ $labels.member }} fails
            {{ $value | printf "%.2g" | humanizePercentage }} of its requests, and the proxy keeps using it.
            {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='backend_failure_ratio',member=%q,backend=%q}"
            $labels.system $labels.target $labels.member $labels.backend | query | sortByLabel "reason" }} Server
            {{ . | first | label "reason" }}.{{ end }}
          first_step: >-
            If the other servers are healthy, disable the failing server in the proxy. Then read its log.
          host: *host
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchBackendFailing

      - alert: QuorumwatchDnsNameMissing
        expr: max without (code, instance, node, pod) (quorumwatch:scraped:infrastructure_problem{code="name_missing"}) == 2
        labels:
          severity: critical
          fault: '{{ $labels.system }} {{ $labels.target }}: dns name missing{{ if $labels.host }} on {{ $labels.host }}{{ end }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
        annotations:
          summary: DNS name does not resolve.
          description: >-
            {{ $labels.system }} {{ $labels.target }}:
            {{ range printf "topk(1, quorumwatch:scraped:infrastructure_text{code='name_missing',system=%q,target=%q,name=%q,daemon=%q})"
            $labels.system $labels.target $labels.name $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          first_step: >-
            {{ range printf "topk(1, quorumwatch:scraped:infrastructure_text{code='name_missing',system=%q,target=%q,name=%q,daemon=%q})"
            $labels.system $labels.target $labels.name $labels.daemon | query }}{{ .Labels.first_step }}{{ end }}
          members: >-
            {{ range printf "topk(1, quorumwatch_problem_members_info{code='name_missing',system=%q,target=%q,name=%q,daemon=%q})"
            $labels.system $labels.target $labels.name $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          resolution: >-
            {{ range printf "topk(1, quorumwatch_problem_resolution_info{code='name_missing',system=%q,target=%q,name=%q,daemon=%q})"
            $labels.system $labels.target $labels.name $labels.daemon | query }}{{ .Labels.text }}{{ end }}
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDnsNameMissing

      # No `for`, because the value is already a proven duration.
      - record: quorumwatch:scraped:dns_behind
        expr: >-
          quorumwatch_dns_behind_seconds > on (instance, system, target, name) group_left () max by (instance, system, target, name) (quorumwatch_dns_failover_budget_seconds) + 10
          unless on (instance, system, target, name) quorumwatch_dns_name_missing == 1 or quorumwatch:scraped:dns_behind
          and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
      - alert: QuorumwatchDnsBehind
        expr: max without (instance, node, pod) (quorumwatch:scraped:dns_behind)
        labels:
          severity: critical
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}dns behind{{ if $labels.target }}{{ if $labels.host }} on {{ $labels.host }}{{ end }}{{ end }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
        annotations:
          summary: DNS name still resolves to the old address.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: {{ $labels.member }} has returned a stale address for "{{ $labels.name }}" for
            {{ $value | printf "%.0f" | humanizeDuration | reReplaceAll `^-?(\d[dhm] [1-9]\d?.|\d+.).*` "$1" | reReplaceAll "s" " seconds"
            | reReplaceAll `m\b` " minutes" | reReplaceAll `h\b` " hours" | reReplaceAll `d\b` " days" | reReplaceAll `\b(1 \w+)s` "$1" }}
            {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='dns_behind_seconds',member=%q,name=%q}"
            $labels.system $labels.target $labels.member $labels.name | query | sortByLabel "reason" }}:
            {{ . | first | label "reason" | reReplaceAll "; stale for.*" "" }}{{ end }}. Its clients may connect to the wrong server.
          cause: >-
            {{ range printf "quorumwatch_dns_failover_age_seconds{system=%q,target=%q,name=%q} < %f + 120" $labels.system $labels.target $labels.name $value | query
            }}The
            target that the name follows failed over
            {{ .Value | printf "%.0f" | humanizeDuration | reReplaceAll `^-?(\d[dhm] [1-9]\d?.|\d+.).*` "$1" | reReplaceAll "s" " seconds"
            | reReplaceAll `m\b` " minutes" | reReplaceAll `h\b` " hours" | reReplaceAll `d\b` " days" | reReplaceAll `\b(1 \w+)s` "$1" }}
            ago.{{ end }}
          first_step: >-
            Check the record of "{{ $labels.name }}" on the primary DNS server, and update it if it is wrong. If it is correct, flush the name or
            transfer the zone on {{ $labels.member }}.
          host: *host
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDnsBehind

      # For servers whose SOA serials do not show which one is stale. Zone transfers take less than 10 minutes.
      - alert: QuorumwatchDnsServersDisagree
        expr: >-
          max without (instance, node, pod) (quorumwatch_dns_authoritative_conflict) == 1
          unless on (system, target, name) ((quorumwatch_dns_behind_seconds > 0 or quorumwatch_dns_name_missing == 1)
          unless on (system, target, name) ALERTS{alertname="QuorumwatchDnsServersDisagree", alertstate="firing"})
        for: 10m
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}dns servers disagree{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
        annotations:
          summary: Authoritative DNS servers return different answers.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: the authoritative servers return entirely different answers for "{{ $labels.name }}"
            {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='dns_authoritative_conflict',name=%q}"
            $labels.system $labels.target $labels.name | query | sortByLabel "reason" }}: {{ . | first | label "reason" }}{{ end }}. The address that
            a client gets depends on the server that its resolver queries.
          first_step: >-
            Find out which answer is correct. Then fix the record on the primary DNS server, increase the serial and reload the zone.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDnsServersDisagree

      # Warns before a failover is affected.
      - alert: QuorumwatchDnsTtlTooLong
        expr: max without (instance, node, pod) (quorumwatch_dns_ttl_seconds > quorumwatch_dns_failover_budget_seconds)
        for: 15m
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}dns ttl too long{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
        annotations:
          summary: DNS TTL exceeds the failover budget.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: after a failover, clients may keep using the old address of "{{ $labels.name }}" for
            {{ $value | printf "%.0f" | humanizeDuration | reReplaceAll `^-?(\d[dhm] [1-9]\d?.|\d+.).*` "$1" | reReplaceAll "s" " seconds"
            | reReplaceAll `m\b` " minutes" | reReplaceAll `h\b` " hours" | reReplaceAll `d\b` " days" | reReplaceAll `\b(1 \w+)s` "$1" }},
            which is longer than `failover_budget` allows. Nothing fails at present.
          first_step: >-
            Lower the TTL of the record. If this delay is acceptable, increase `failover_budget` instead.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDnsTtlTooLong

      # 10% of the certificate's lifetime and at most 2 days, so that healthy 1-hour certificates do not fire.
      - record: quorumwatch:scraped:certificate_expires
        expr: >-
          quorumwatch_certificate_expiry_seconds < clamp_max(quorumwatch_certificate_lifetime_seconds / 10, 172800)
          unless on (instance, system, target) quorumwatch_certificate_refused_seconds{reason="expired"} > 0
          or quorumwatch:scraped:certificate_expires
          and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
      - alert: QuorumwatchCertificateExpires
        expr: min without (instance, node, pod) (quorumwatch:scraped:certificate_expires)
        for: 2m
        labels:
          severity: critical
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}certificate expires{{ if $labels.target }}{{ if $labels.host }} on {{ $labels.host }}{{ end }}{{ end }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
        annotations:
          summary: TLS certificate has expired or expires soon.
          description: >-
            {{ $time := $value | printf "%.0f" | humanizeDuration | reReplaceAll `^-?(\d[dhm] [1-9]\d?.|\d+.).*` "$1" | reReplaceAll "s" " seconds"
            | reReplaceAll `m\b` " minutes" | reReplaceAll `h\b` " hours" | reReplaceAll `d\b` " days" | reReplaceAll `\b(1 \w+)s` "$1" -}}
            {{ $labels.system }} {{ $labels.target }}: {{ if eq $labels.part "authority" }}a CA{{ else }}the{{ end }} certificate
            {{ if eq $labels.part "file" }}in{{ else }}of{{ end }} {{ $labels.member }} {{ if lt $value 0.0 }}expired {{ $time }} ago, so connections that
            depend on it fail.
            {{- else }}expires in {{ $time }}. After that, connections that depend on it fail.{{ end }}
          first_step: >-
            Renew the certificate of {{ $labels.member }} and reload the server. If the CA changes, all clients and servers must trust the new
            CA first.
            {{- if eq $labels.part "authority" }} If this CA is retired and nothing depends on it, remove it from the bundle instead.{{ end }}
          host: *host
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCertificateExpires

      # QuorumwatchCertificateExpires covers expired certificates. Members are checked every minute.
      - record: quorumwatch:scraped:certificate_invalid
        expr: >-
          quorumwatch_certificate_invalid{reason!="expired"} or quorumwatch:scraped:certificate_invalid
          and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
      - alert: QuorumwatchCertificateInvalid
        expr: max without (instance, node, pod) (quorumwatch:scraped:certificate_invalid) == 1
        for: 90s
        labels:
          severity: critical
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}certificate invalid{{ if $labels.target }}{{ if $labels.host }} on {{ $labels.host }}{{ end }}{{ end }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
        annotations:
          summary: Clients reject a TLS certificate.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: clients that verify the certificate of {{ $labels.member }} cannot connect, because it
            {{ if eq $labels.reason "wrong_name" }}is for another name{{ else if eq $labels.reason "untrusted" }}has no valid chain to a trusted
            CA{{ else }}is not valid yet{{ end }}
            {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='certificate_invalid',member=%q}"
            $labels.system $labels.target $labels.member | query | sortByLabel "reason" }}: {{ . | first | label "reason" }}{{ end }}.
          first_step: >-
            {{ if eq $labels.reason "wrong_name" }}Compare the names in the certificate of {{ $labels.member }} with the name that clients use.
            {{- else if eq $labels.reason "untrusted" }}Check that {{ $labels.member }} sends its full certificate chain, and that clients trust the CA.
            {{- else }}Compare the start date of the certificate of {{ $labels.member }} with the current time.{{ end }}
            If the certificate was just replaced and the previous one is still valid, restore it.
          host: *host
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCertificateInvalid

      # Based on when this certificate is usually renewed. Fires until QuorumwatchCertificateExpires takes over.
      - alert: QuorumwatchCertificateOverdue
        expr: >-
          min without (instance, node, pod) (quorumwatch_certificate_expiry_seconds < quorumwatch_certificate_renewal_seconds
          >= clamp_max(quorumwatch_certificate_lifetime_seconds / 10, 172800))
        for: 15m
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}certificate overdue{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
        annotations:
          summary: TLS certificate renewal is overdue.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: {{ if eq $labels.part "authority" }}a CA{{ else }}the{{ end }} certificate
            {{ if eq $labels.part "file" }}in{{ else }}of{{ end }} {{ $labels.member }} expires in
            {{ $value | printf "%.0f" | humanizeDuration | reReplaceAll `^-?(\d[dhm] [1-9]\d?.|\d+.).*` "$1" | reReplaceAll "s" " seconds"
            | reReplaceAll `m\b` " minutes" | reReplaceAll `h\b` " hours" | reReplaceAll `d\b` " days" | reReplaceAll `\b(1 \w+)s` "$1" }},
            and should have been renewed by now.
          first_step: >-
            Find out why the renewal has not happened. Renew the certificate, and reload the server.
          host: *host
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCertificateOverdue

      # A member whose clock is behind accepts the certificate eventually, so that case fires only if the wait exceeds 15 minutes.
      - record: quorumwatch:scraped:certificate_refused
        expr: >-
          (quorumwatch_certificate_refused_seconds{reason="expired"} > 0 or quorumwatch_certificate_refused_seconds > 900)
          unless on (instance, system, target, member) (quorumwatch:folded:critical{kind="clock"}
          unless on (system, target, member) ALERTS{alertname="QuorumwatchCertificateRefused", alertstate="firing"})
          or quorumwatch:scraped:certificate_refused
          and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
      - alert: QuorumwatchCertificateRefused
        expr: max without (instance, node, pod) (quorumwatch:scraped:certificate_refused)
        # Leaves time for QuorumwatchHostClockSkewed to fire first.
        for: 15s
        labels:
          severity: critical
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}certificate refused{{ if $labels.target }}{{ if $labels.host }} on {{ $labels.host }}{{ end }}{{ end }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
        annotations:
          summary: Clock skew makes a member reject a valid TLS certificate.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: the next TLS handshake of {{ $labels.member }} will fail. By its clock, a certificate is
            {{ $labels.reason | reReplaceAll "_" " " }}, although it is valid by the clock of
            {{ or $labels.daemon $externalLabels.daemon "the quorumwatch host" }}.
          cause: >-
            {{ range printf "count by (reason) (quorumwatch_cause_info{system=%q,target=%q,cause='clock_skewed'})"
            $labels.system $labels.target | query | sortByLabel "reason" }}{{ .Labels.reason }} {{ end }}
          first_step: >-
            Check the time service on the host of {{ $labels.member }}, for example with `chronyc tracking`.
            Do not step the clock under a running database.
          host: *host
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCertificateRefused

      # Allows time to reload the members one at a time.
      - alert: QuorumwatchCertificateNotLoaded
        expr: max without (instance, node, pod) (quorumwatch_certificate_file_newer) == 1
        for: 1h
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}certificate not loaded{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
        annotations:
          summary: Renewed TLS certificate has not been loaded.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: {{ $labels.member }} still serves an old certificate, although its certificate file has been
            renewed. Connections will fail when the old one expires.
            {{- with printf "quorumwatch_fault_info{system=%q,target=%q,what='certificate_file_newer',member=%q}"
            $labels.system $labels.target $labels.member | query | sortByLabel "reason" }} The file is {{ . | first | label "reason" }}.{{ end }}
          first_step: >-
            Reload the server. If that needs a restart, restart one member at a time, and move the leadership away first.
          host: *host
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCertificateNotLoaded

      # Controllers fail over within 30 s. Until then, only standby paths remain.
      - record: quorumwatch:scraped:paths_lost
        expr: >-
          quorumwatch_multipath_usable_paths == quorumwatch_multipath_standby_paths or quorumwatch:scraped:paths_lost
          and on (job, instance) (quorumwatch:daemon:start unless quorumwatch:daemon:start == process_start_time_seconds)
      - alert: QuorumwatchPathsLost
        expr: quorumwatch:scraped:paths_lost
        for: 30s
        labels:
          severity: critical
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}paths lost{{ if $labels.target }}{{ if $labels.host }} on {{ $labels.host }}{{ end }}{{ end }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
        annotations:
          summary: Multipath device has no active path.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: the device
            "{{ $labels.map }}"{{ with or $labels.node $labels.daemon $externalLabels.daemon $labels.instance }} on {{ . }}{{ end }} has no active
            path, so its I/O hangs or fails.
          first_step: >-
            Run `multipath -ll` on the host, and restore one path of "{{ $labels.map }}". Do not disable queueing, because that fails all queued I/O.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPathsLost

      # A controller restart takes less than 5 minutes.
      - alert: QuorumwatchPathsDegraded
        expr: quorumwatch_multipath_usable_paths > 0 < quorumwatch_multipath_expected_paths
        for: 5m
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}paths degraded{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
        annotations:
          summary: Multipath device has lost paths.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: the device
            "{{ $labels.map }}"{{ with or $labels.node $labels.daemon $externalLabels.daemon $labels.instance }} on {{ . }}{{ end }} has lost
            redundancy, and has only {{ $value }} usable path{{ if ne $value 1.0 }}s{{ end }} left.
          first_step: >-
            Run `multipath -ll` on the host to find the failed paths. Repair their link, or log in to their portal again.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPathsDegraded

      # Requires 3 separate failures. Three paths of one portal that fail together do not count.
      - alert: QuorumwatchPathsFlap
        expr: >-
          changes(quorumwatch_multipath_path_faults_total[10m]) > 2
          and increase(quorumwatch_multipath_path_faults_total[10m]) > quorumwatch_multipath_expected_paths
        labels:
          severity: warning
          fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}paths flap{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
        annotations:
          summary: Multipath device had flapping paths in the last 10 minutes.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: paths of the device
            "{{ $labels.map }}"{{ with or $labels.node $labels.daemon $externalLabels.daemon $labels.instance }} on {{ . }}{{ end }} have failed
            {{ $value }} times in the last 10 minutes. I/O can pause at each failure.
          first_step: >-
            Run `multipath -ll` on the host, and check the error counters and the MTU of the failing link. Disable that link only if the other paths
            are healthy.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchPathsFlap
