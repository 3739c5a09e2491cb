# An alert that reads quorumwatch_problem fires while that gauge is 2, with the labels and the texts of its own subject. The daemon's tests
# cover its threshold and its wait. Each other alert fires on the fault, and stays inactive when the system is healthy or its state is
# unknown (a stale series).
rule_files: [../round_trip.rules.yml]
evaluation_interval: 1m
tests:
  - name: QuorumwatchPacketLoss
    interval: 1m
    input_series:
      - {series: 'quorumwatch_problem{code="packet_loss",system="nodes",target="broken",member="n2",method="stamp",direction="any",team="a",instance="a:10979",node="n",pod="p"}', values: "1 2 stale"}
      - {series: 'quorumwatch_problem_info{code="packet_loss",system="nodes",target="broken",member="n2",method="stamp",direction="any",team="a",instance="a:10979",node="n",pod="p",text="about 1% or more of the packets to n2 are lost (stamp).",first_step="Check whether other paths to the member also lose packets."}', values: "0.02x1 stale"}
      - {series: 'quorumwatch_problem{code="packet_loss",system="nodes",target="broken",member="n2",method="icmp",direction="any",team="a",instance="a:10979",node="n",pod="p"}', values: "1x2"}
      - {series: 'quorumwatch_problem_info{code="packet_loss",system="nodes",target="broken",member="n2",method="icmp",direction="any",team="a",instance="a:10979",node="n",pod="p",text="another subject."}', values: "0.04x2"}
      - {series: 'quorumwatch_member_up{system="nodes",target="broken",member="n2",host="node-7"}', values: "1x2"}
    alert_rule_test:
      - {alertname: QuorumwatchPacketLoss, eval_time: 0m, exp_alerts: []}
      - alertname: QuorumwatchPacketLoss
        eval_time: 1m
        exp_alerts:
          - exp_labels: {direction: "any", instance: "a:10979", member: "n2", method: "stamp", node: "n", pod: "p", severity: "warning", system: "nodes", target: "broken", team: "a", fault: "nodes broken: warnings"}
            exp_annotations:
              description: "nodes broken: about 1% or more of the packets to n2 are lost (stamp)."
              effects: ""
              first_step: "Check whether other paths to the member also lose packets."
              host: "node-7"
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchPacketLoss"
              summary: "Packet loss on the network path to a member."
      - {alertname: QuorumwatchPacketLoss, eval_time: 2m, exp_alerts: []}
  - name: QuorumwatchHeavyPacketLoss
    interval: 1m
    input_series:
      - {series: 'quorumwatch_problem{code="heavy_packet_loss",system="nodes",target="broken",member="n2",method="stamp",team="a",instance="a:10979",node="n",pod="p"}', values: "1 2 stale"}
      - {series: 'quorumwatch_problem_info{code="heavy_packet_loss",system="nodes",target="broken",member="n2",method="stamp",team="a",instance="a:10979",node="n",pod="p",text="more than 20% of the packets to n2 are lost (stamp).",first_step="Check the network interfaces and links."}', values: "0.4x1 stale"}
      - {series: 'quorumwatch_problem{code="heavy_packet_loss",system="nodes",target="broken",member="n2",method="icmp",team="a",instance="a:10979",node="n",pod="p"}', values: "1x2"}
      - {series: 'quorumwatch_problem_info{code="heavy_packet_loss",system="nodes",target="broken",member="n2",method="icmp",team="a",instance="a:10979",node="n",pod="p",text="another subject."}', values: "0.8x2"}
      - {series: 'quorumwatch_member_up{system="nodes",target="broken",member="n2",host="node-7"}', values: "1x2"}
    alert_rule_test:
      - {alertname: QuorumwatchHeavyPacketLoss, eval_time: 0m, exp_alerts: []}
      - alertname: QuorumwatchHeavyPacketLoss
        eval_time: 1m
        exp_alerts:
          - exp_labels: {instance: "a:10979", member: "n2", method: "stamp", node: "n", pod: "p", severity: "warning", system: "nodes", target: "broken", team: "a", fault: "nodes broken: warnings"}
            exp_annotations:
              description: "nodes broken: more than 20% of the packets to n2 are lost (stamp)."
              effects: ""
              first_step: "Check the network interfaces and links."
              host: "node-7"
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchHeavyPacketLoss"
              summary: "Packet loss to a member exceeded 20% in the last minute."
      - {alertname: QuorumwatchHeavyPacketLoss, eval_time: 2m, exp_alerts: []}
  - name: QuorumwatchElectionMarginLow
    interval: 1m
    input_series:
      - {series: 'quorumwatch_election_timeout_margin_ratio{system="etcd",target="broken",member="n2",method="mesh"}', values: "0.8x10"}
      - {series: 'quorumwatch_election_timeout_margin_ratio{system="etcd",target="fine",member="n2",method="mesh"}', values: "20x10"}
      - {series: 'quorumwatch_election_timeout_margin_ratio{system="etcd",target="tuned",member="n2",method="peer_probe"}', values: "1x10"}
      - {series: 'quorumwatch_election_timeout_margin_ratio{system="etcd",target="unknown",member="n2",method="mesh"}', values: "0.8 stale"}
      - {series: 'quorumwatch_member_rtt_seconds{system="etcd",target="broken",member="n1",peer="n2",source="mesh"}', values: "0.125x10"}
      - {series: 'quorumwatch_member_rtt_seconds{system="etcd",target="broken",member="n1",peer="n3",source="mesh"}', values: "0.5x10"}
    alert_rule_test:
      - alertname: QuorumwatchElectionMarginLow
        eval_time: 3m
        exp_alerts:
          - exp_labels: {member: "n2", method: "mesh", severity: "warning", system: "etcd", target: "broken", fault: "etcd broken: warnings"}
            exp_annotations:
              description: "etcd broken: elections can happen although nothing has failed, because the round-trip time between n2 and the other members is too long. The election timeout is only 80% of the recommended 10 round trips. A round trip from n1 to n2 takes 120ms."
              host: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchElectionMarginLow"
              first_step: "Check the member for CPU starvation, and its link for saturation. If the members are far apart, raise the election timeout on all of them."
              summary: "The round-trip time between members is too long for the election timeout."
  - name: QuorumwatchHeartbeatMarginLow
    interval: 1m
    input_series:
      - {series: 'quorumwatch_heartbeat_margin_ratio{system="etcd",target="broken",member="n2",method="mesh"}', values: "0.5x10"}
      - {series: 'quorumwatch_heartbeat_margin_ratio{system="etcd",target="fine",member="n2",method="mesh"}', values: "20x10"}
      - {series: 'quorumwatch_heartbeat_margin_ratio{system="etcd",target="unknown",member="n2",method="mesh"}', values: "0.5 stale"}
    alert_rule_test:
      - alertname: QuorumwatchHeartbeatMarginLow
        eval_time: 3m
        exp_alerts:
          - exp_labels: {member: "n2", method: "mesh", severity: "warning", system: "etcd", target: "broken", fault: "etcd broken: warnings"}
            exp_annotations:
              description: "etcd broken: the round-trip time between n2 and the other members is longer than the heartbeat interval, which makes needless elections more likely."
              host: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchHeartbeatMarginLow"
              first_step: "Check the member for CPU starvation, and its link for saturation. If the members are far apart, raise the heartbeat interval on all of them."
              summary: "The round-trip time between members exceeds the heartbeat interval."
  - name: QuorumwatchRoundTripSlow
    interval: 1m
    input_series:
      - {series: 'quorumwatch_rtt_slow{system="nodes",target="broken",member="n2",method="stamp",part="wire"}', values: "1x10"}
      - {series: 'quorumwatch_rtt_seconds{system="nodes",target="broken",member="n2",method="stamp"}', values: "0.002 0.0943x9"}
      - {series: 'quorumwatch_rtt_slow{system="nodes",target="fine",member="n2",method="stamp",part="wire"}', values: "0x10"}
      - {series: 'quorumwatch_rtt_slow{system="nodes",target="unknown",member="n2",method="stamp",part="wire"}', values: "1 stale"}
      - {series: 'quorumwatch_rtt_slow{system="nodes",target="ours",member="n2",method="stamp",part="self"}', values: "1x10"}
      - {series: 'quorumwatch_rtt_slow{system="nodes",target="dead",member="n2",method="stamp",part="peer"}', values: "1x10"}
      - {series: 'quorumwatch_member_up{system="nodes",target="dead",member="n2"}', values: "0x10"}
    alert_rule_test:
      - alertname: QuorumwatchRoundTripSlow
        eval_time: 6m
        exp_alerts:
          - exp_labels: {member: "n2", method: "stamp", part: "wire", severity: "warning", system: "nodes", target: "broken", fault: "nodes broken: warnings"}
            exp_annotations:
              description: "nodes broken: for 5 minutes, round trips to n2 have been slow, because of a delay in the network. The delay is now 94ms. Its lowest recent value was 2ms."
              host: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchRoundTripSlow"
              first_step: "Check the path to n2 for saturation or a changed route."
              summary: "A round-trip time or a response time has increased."
  - name: QuorumwatchRoundTripSlow reports a lasting rise between members once, and not a constant distance
    interval: 1m
    input_series:
      - {series: 'quorumwatch_member_rtt_seconds{system="etcd",target="risen",member="n1",peer="n2",source="peer_probe"}', values: "0.15x10"}
      - {series: 'quorumwatch_member_rtt_baseline_seconds{system="etcd",target="risen",member="n1",peer="n2",source="peer_probe"}', values: "0.002x10"}
      - {series: 'quorumwatch_member_rtt_seconds{system="etcd",target="risen",member="n2",peer="n1",source="peer_probe"}', values: "0.14x10"}
      - {series: 'quorumwatch_member_rtt_baseline_seconds{system="etcd",target="risen",member="n2",peer="n1",source="peer_probe"}', values: "0.002x10"}
      - {series: 'quorumwatch_member_rtt_seconds{system="etcd",target="distant",member="n1",peer="n2",source="peer_probe"}', values: "0.09x10"}
      - {series: 'quorumwatch_member_rtt_baseline_seconds{system="etcd",target="distant",member="n1",peer="n2",source="peer_probe"}', values: "0.08x10"}
      - {series: 'quorumwatch_member_rtt_seconds{system="etcd",target="local",member="n1",peer="n2",source="peer_probe"}', values: "0.005x10"}
      - {series: 'quorumwatch_member_rtt_baseline_seconds{system="etcd",target="local",member="n1",peer="n2",source="peer_probe"}', values: "0.0003x10"}
      - {series: 'quorumwatch_member_rtt_seconds{system="etcd",target="brief",member="n1",peer="n2",source="peer_probe"}', values: "0.15x3 0.002x6"}
      - {series: 'quorumwatch_member_rtt_baseline_seconds{system="etcd",target="brief",member="n1",peer="n2",source="peer_probe"}', values: "0.002x10"}
      - {series: 'quorumwatch_member_rtt_seconds{system="etcd",target="explained",member="n1",peer="n2",source="peer_probe"}', values: "0.15x10"}
      - {series: 'quorumwatch_member_rtt_baseline_seconds{system="etcd",target="explained",member="n1",peer="n2",source="peer_probe"}', values: "0.002x10"}
      - {series: 'quorumwatch:folded:warning{system="etcd",target="explained",member="n2",kind="latency",cause="bad_path",host="h",peer="g"}', values: "10x10"}
      # The diagnosis has moved from one path of the host to its whole link.
      - {series: 'quorumwatch:folded:warning{system="etcd",target="explained",member="n2",kind="latency",cause="bad_path",host="h"}', values: "10x10"}
      - {series: 'quorumwatch_rtt_slow{system="redis",target="busy",member="n2",method="redis",part="wire"}', values: "1x10"}
    alert_rule_test:
      - alertname: QuorumwatchRoundTripSlow
        eval_time: 7m
        exp_alerts:
          - exp_labels: {part: "members", severity: "warning", system: "etcd", target: "risen", fault: "etcd risen: warnings"}
            exp_annotations:
              description: "etcd risen: for 5 minutes, the round-trip time between members has been more than twice as long as usual. It is now 150ms from n1 to n2. The usual time of this pair is 2ms."
              host: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchRoundTripSlow"
              first_step: "Check the path between these members for saturation or a changed route, and both hosts for CPU starvation."
              summary: "A round-trip time or a response time has increased."
          - exp_labels: {member: "n2", method: "redis", part: "wire", severity: "warning", system: "redis", target: "busy", fault: "redis busy: warnings"}
            exp_annotations:
              description: "redis busy: for 5 minutes, n2 has responded to the daemon more slowly than at its best in the last hour. The response time includes the network and the server's own work."
              host: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchRoundTripSlow"
              first_step: "Check the member's load, and the path from the daemon to the member."
              summary: "A round-trip time or a response time has increased."
  - name: QuorumwatchRoundTripSlow ignores estimates, and does not blame a path that the mesh measures as fast
    interval: 1m
    input_series:
      - {series: 'quorumwatch_member_rtt_seconds{system="etcd",target="throttled",member="n1",peer="n2",source="peer_probe"}', values: "0.05x10"}
      - {series: 'quorumwatch_member_rtt_baseline_seconds{system="etcd",target="throttled",member="n1",peer="n2",source="peer_probe"}', values: "0.001x10"}
      - {series: 'quorumwatch_member_rtt_seconds{system="etcd",target="throttled",member="n2",peer="n1",source="mesh"}', values: "0.001x10"}
      - {series: 'quorumwatch_member_rtt_baseline_seconds{system="etcd",target="throttled",member="n2",peer="n1",source="mesh"}', values: "0.001x10"}
      - {series: 'quorumwatch_member_rtt_seconds{system="etcd",target="other-network",member="n1",peer="n2",source="peer_probe"}', values: "0.001x10"}
      - {series: 'quorumwatch_member_rtt_baseline_seconds{system="etcd",target="other-network",member="n1",peer="n2",source="peer_probe"}', values: "0.001x10"}
      - {series: 'quorumwatch_member_rtt_seconds{system="etcd",target="other-network",member="n1",peer="n2",source="mesh"}', values: "0.2x10"}
      - {series: 'quorumwatch_member_rtt_baseline_seconds{system="etcd",target="other-network",member="n1",peer="n2",source="mesh"}', values: "0.001x10"}
      - {series: 'quorumwatch_member_rtt_seconds{system="consul",target="estimated",member="n1",peer="n2",source="coordinates"}', values: "0.08x10"}
      - {series: 'quorumwatch_member_rtt_baseline_seconds{system="consul",target="estimated",member="n1",peer="n2",source="coordinates"}', values: "0.001x10"}
      - {series: 'quorumwatch_member_rtt_seconds{system="consul",target="measured",member="n1",peer="n2",source="coordinates"}', values: "0.3x10"}
      - {series: 'quorumwatch_member_rtt_baseline_seconds{system="consul",target="measured",member="n1",peer="n2",source="coordinates"}', values: "0.001x10"}
      - {series: 'quorumwatch_member_rtt_seconds{system="consul",target="measured",member="n1",peer="n2",source="mesh"}', values: "0.2x10"}
      - {series: 'quorumwatch_member_rtt_baseline_seconds{system="consul",target="measured",member="n1",peer="n2",source="mesh"}', values: "0.001x10"}
      - {series: 'quorumwatch_election_timeout_margin_ratio{system="consul",target="estimated",member="n1",method="coordinates"}', values: "0.5x10"}
    alert_rule_test:
      - {alertname: QuorumwatchElectionMarginLow, eval_time: 7m, exp_alerts: []}
      - alertname: QuorumwatchRoundTripSlow
        eval_time: 7m
        exp_alerts:
          - exp_labels: {part: "members", severity: "warning", system: "etcd", target: "throttled", fault: "etcd throttled: warnings"}
            exp_annotations:
              description: "etcd throttled: for 5 minutes, the round-trip time between members has been more than twice as long as usual. It is now 50ms from n1 to n2. The usual time of this pair is 1ms."
              host: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchRoundTripSlow"
              first_step: "The network is fast: the mesh measures 1ms between the hosts of n1 and n2. Check the members for CPU starvation, such as an exhausted CPU limit. If the cluster uses another network than the mesh, check that too."
              summary: "A round-trip time or a response time has increased."
          - exp_labels: {part: "members", severity: "warning", system: "consul", target: "measured", fault: "consul measured: warnings"}
            exp_annotations:
              description: "consul measured: for 5 minutes, the round-trip time between members has been more than twice as long as usual. It is now 200ms from n1 to n2. The usual time of this pair is 1ms."
              host: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchRoundTripSlow"
              first_step: "Check the path between these members for saturation or a changed route, and both hosts for CPU starvation."
              summary: "A round-trip time or a response time has increased."
  - name: QuorumwatchRoundTripSlow reports a starved peer, but not a busy one
    interval: 1m
    input_series:
      - {series: 'quorumwatch_rtt_slow{system="nodes",target="mesh",member="busy",method="stamp",part="peer"}', values: "1x10"}
      - {series: 'quorumwatch_rtt_peer_held_seconds{system="nodes",target="mesh",member="busy",method="stamp"}', values: "0.002x10"}
      - {series: 'quorumwatch_rtt_slow{system="nodes",target="mesh",member="starved",method="stamp",part="peer"}', values: "1x10"}
      - {series: 'quorumwatch_rtt_peer_held_seconds{system="nodes",target="mesh",member="starved",method="stamp"}', values: "0.05x10"}
    promql_expr_test:
      - expr: count by (member) (ALERTS{alertname="QuorumwatchRoundTripSlow", alertstate="firing"})
        eval_time: 6m
        exp_samples: [{labels: '{member="starved"}', value: 1}]
  - name: QuorumwatchMethodDegraded
    interval: 1m
    input_series:
      - {series: 'quorumwatch_rtt_method_degraded{system="nodes",target="broken",member="n2",method="tcp_info"}', values: "1x20"}
      - {series: 'quorumwatch_rtt_method_degraded{system="nodes",target="silent",member="n2",method="icmp"}', values: "1x20"}
      - {series: 'quorumwatch_mesh_reflector_up{system="nodes",target="silent",member="n2"}', values: "0x20"}
      - {series: 'quorumwatch_rtt_method_degraded{system="nodes",target="fine",member="n2",method="tcp_info"}', values: "0x20"}
      - {series: 'quorumwatch_rtt_method_degraded{system="nodes",target="unknown",member="n2",method="tcp_info"}', values: "1 stale"}
    alert_rule_test:
      - alertname: QuorumwatchMethodDegraded
        eval_time: 16m
        exp_alerts:
          - exp_labels: {member: "n2", method: "tcp_info", severity: "info", system: "nodes", target: "broken", fault: "nodes broken: warnings"}
            exp_annotations:
              description: "nodes broken: the round-trip time to n2 is measured with tcp_info, which is less precise than the configured method. Clients are not affected."
              first_step: "Read the daemon's log, which shows the setting that would enable a better method."
              host: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchMethodDegraded"
              summary: "Round-trip time is measured with a less accurate method than configured."
  - name: QuorumwatchTcpRetransmits
    interval: 1m
    input_series:
      - {series: 'quorumwatch_tcp_retransmits_total{system="host",target="broken",peer="10.0.0.2",port_class="etcd"}', values: "0+60x20"}
      - {series: 'quorumwatch_tcp_retransmits_total{system="host",target="fine",peer="10.0.0.2",port_class="etcd"}', values: "0+1x20"}
      - {series: 'quorumwatch_tcp_retransmits_total{system="host",target="unknown",peer="10.0.0.2",port_class="etcd"}', values: "0 stale"}
      - {series: 'quorumwatch_tcp_segments_sent_total{system="host",target="broken",peer="10.0.0.2",port_class="etcd"}', values: "0+1000x20"}
      - {series: 'quorumwatch_tcp_segments_sent_total{system="host",target="fine",peer="10.0.0.2",port_class="etcd"}', values: "0+1000x20"}
      - {series: 'quorumwatch_tcp_segments_sent_total{system="host",target="unknown",peer="10.0.0.2",port_class="etcd"}', values: "0 stale"}
      - {series: 'quorumwatch_tcp_retransmits_total{system="host",target="repaired"}', values: "0+300x8 2400x11"}
      - {series: 'quorumwatch_tcp_segments_sent_total{system="host",target="repaired"}', values: "0+1000x20"}
      - {series: 'quorumwatch_tcp_retransmits_total{instance="a",system="host",target="explained"}', values: "0+60x20"}
      - {series: 'quorumwatch_tcp_retransmits_total{instance="cut-off",system="host",target="explained"}', values: "0+60x20"}
      - {series: 'quorumwatch_tcp_segments_sent_total{instance="a",system="host",target="explained"}', values: "0+1000x20"}
      - {series: 'quorumwatch_tcp_segments_sent_total{instance="cut-off",system="host",target="explained"}', values: "0+1000x20"}
      - {series: 'quorumwatch:folded:reported{instance="a",cause="bad_path"}', values: "1x20"}
      - {series: 'quorumwatch:folded:reported{instance="cut-off",cause="monitor_isolated"}', values: "1x20"}
      - {series: 'quorumwatch_tcp_spurious_retransmits_total{system="host",target="broken",peer="10.0.0.2",port_class="etcd"}', values: "0+40x20"}
      - {series: 'quorumwatch_tcp_retransmits_total{system="host",target="busy"}', values: "0+60x20"}
      - {series: 'quorumwatch_tcp_spurious_retransmits_total{system="host",target="busy"}', values: "0+59x20"}
      - {series: 'quorumwatch_tcp_segments_sent_total{system="host",target="busy"}', values: "0+1000x20"}
      - {series: 'quorumwatch_tcp_retransmits_total{system="host",target="few",peer="10.0.0.2",port_class="etcd"}', values: "0+1x20"}
      - {series: 'quorumwatch_tcp_segments_sent_total{system="host",target="few",peer="10.0.0.2",port_class="etcd"}', values: "0+2x20"}
    alert_rule_test:
      - alertname: QuorumwatchTcpRetransmits
        eval_time: 11m
        exp_alerts:
          - exp_labels: {peer: "10.0.0.2", port_class: "etcd", severity: "warning", system: "host", target: "broken", fault: "host broken: warnings"}
            exp_annotations:
              description: "The host of quorumwatch retransmitted 6% of its TCP segments to 10.0.0.2 in the last 5 minutes, so its etcd connections are slow."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchTcpRetransmits"
              first_step: "Check the path to 10.0.0.2 with `ping`, with both small and large packets."
              summary: "The TCP retransmission rate to a peer was high in the last 5 minutes."
