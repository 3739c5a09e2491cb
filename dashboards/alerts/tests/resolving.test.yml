# An alert in the present tense resolves within 30 s of the repair, unless the fault is intermittent.
rule_files: [../daemon.rules.yml, ../databases.rules.yml]
evaluation_interval: 5s
tests:
  - name: flow control that ends after 15 minutes
    interval: 5s
    input_series:
      - {series: 'quorumwatch_galera_flow_control_paused_seconds_total{system="mysql",target="steady",member="a",severity="critical"}', values: "0+4x180 720x30"}
      - {series: 'quorumwatch_galera_flow_control_paused_seconds_total{system="mysql",target="bursts",member="a",severity="critical"}', values: "0+5x5 30x5 30+5x5 60x5 60+5x5 90x5 90+5x5 120x5 120+5x5 150x5 150+5x5 180x5 180+5x5 210x5 210+5x5 240x5 240+5x5 270x5 270+5x5 300x5 300+5x5 330x5 330+5x5 360x5 360+5x5 390x5 390+5x5 420x5 420+5x5 450x5 450+5x5 480x5 480+5x5 510x5 510+5x5 540x5"}
    promql_expr_test:
      - expr: count by (alertname, target, severity) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="QuorumwatchFlowControl",target="steady",severity="warning"}', value: 1}
          - {labels: '{alertname="QuorumwatchFlowControl",target="bursts",severity="warning"}', value: 1}
      - expr: count by (alertname, target, severity) (ALERTS{alertstate="firing"})
        eval_time: 15m25s
        exp_samples:
          - {labels: '{alertname="QuorumwatchFlowControl",target="bursts",severity="warning"}', value: 1}
      - expr: count by (alertname, target, severity) (ALERTS{alertstate="firing"})
        eval_time: 15m55s
        exp_samples:
          - {labels: '{alertname="QuorumwatchFlowControl",target="bursts",severity="warning"}', value: 1}
