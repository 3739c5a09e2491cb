# What `record` gives a real Prometheus, and tests/unit/web/api/api_rules_test.cpp our own engine.
groups:
- name: g
  rules:
  - alert: Behind
    expr: lag > 0
    for: 4s
    labels: {severity: page, copy: 'v-{{ $labels.member }}'}
    annotations: {summary: '{{ $labels }} {{ $value }} {{ $labels.nope }} {{ $value | humanize }}'}
  - {alert: Quiet, expr: vector(1) < 0, annotations: {description: '{{ $value }}'}}
  - {alert: Always, expr: '1', annotations: {description: no template}}
  - {record: 'lag:max', expr: max(lag), labels: {of: all}}
