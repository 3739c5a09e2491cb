groups:
  - name: compat
    rules:
      - alert: TargetDown
        expr: quorumwatch_probe_success{target=~"down|shared"} == 0
        for: 2s
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.target }} is unreachable"}
      - alert: TargetDownForLong
        expr: quorumwatch_probe_success{target="down"} == 0
        for: 1h
