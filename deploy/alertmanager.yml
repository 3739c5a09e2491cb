# Alertmanager configuration for quorumwatch. Keep quorumwatch.tmpl in the same directory. Replace the webhooks with your own
# integrations (see the examples at the end), then test each route with `quorumwatch test-alert TARGET`.
templates: [quorumwatch.tmpl]

route:
  receiver: tickets
  # The label `fault` names an alert's fault, such as `postgres orders: outage`. `cluster` is the usual label of a site.
  # Do not add `daemon` or `instance`: each daemon's copy of an alert would page separately.
  group_by: [cluster, fault]
  group_wait: 10s
  # Do not shorten this. With a shorter interval, the second Alertmanager of a cluster pages again after the recovery.
  group_interval: 1m
  repeat_interval: 4h
  routes:
    # The heartbeat. The dead man's switch should page you after 5 minutes without it. Daemons that probe only their nodes have their own.
    - matchers: ['alertname="QuorumwatchWatchdog"']
      receiver: dead-mans-switch
      repeat_interval: 1m
      routes: [{matchers: ['workload="nodes"'], receiver: nodes-dead-mans-switch}]
    - matchers: ['fault!=""', 'kind!="lost_together"']
      routes: &receivers
        # Add two such routes for each team. `labels: {team: payments}` on a target sets the label.
        - {matchers: ['team="payments"', 'severity="critical"'], receiver: payments-pager, group_wait: 2s}
        - {matchers: ['team="payments"'], receiver: payments-tickets}
        - {matchers: ['severity="critical"'], receiver: pager, group_wait: 2s}
    # The hosts of a lost rack are found within a minute.
    - {matchers: ['fault!=""'], group_wait: 1m, routes: *receivers}
    # An alert without the label, such as one from a rule of your own in Prometheus, never joins the page of another alert.
    - {group_by: [cluster, alertname, system, target, scope, host, worsened], routes: *receivers}

receivers:
  - name: pager
    webhook_configs: [{url: "https://hooks.example/pager"}]
  - name: tickets
    webhook_configs: [{url: "https://hooks.example/tickets"}]
  - name: payments-pager
    webhook_configs: [{url: "https://hooks.example/payments-pager"}]
  - name: payments-tickets
    webhook_configs: [{url: "https://hooks.example/payments-tickets"}]
  - name: dead-mans-switch
    webhook_configs: [{url: "https://hooks.example/dead-mans-switch", send_resolved: false}]
  - name: nodes-dead-mans-switch
    webhook_configs: [{url: "https://hooks.example/nodes-dead-mans-switch", send_resolved: false}]

  # Examples that no route uses yet. Name one as a route's `receiver`, or move its settings to a receiver above.
  - name: pagerduty
    pagerduty_configs:
      # The integration key of an Events API v2 integration.
      - routing_key_file: /etc/alertmanager/secrets/pagerduty-key
        description: '{{ template "quorumwatch.title" . }}'
        severity: '{{ template "quorumwatch.severity" . }}'
        client: quorumwatch
        client_url: '{{ template "quorumwatch.link" . }}'
        # These keys replace Alertmanager's default list of all labels and annotations.
        details: {firing: '{{ template "quorumwatch.text" . }}', resolved: ''}
  - name: slack
    slack_configs:
      # The URL of an incoming webhook.
      - api_url_file: /etc/alertmanager/secrets/slack-url
        send_resolved: true
        fallback: '{{ template "quorumwatch.title" . }}'
        title: '{{ template "quorumwatch.title" . }}'
        title_link: '{{ template "quorumwatch.link" . }}'
        text: '{{ template "quorumwatch.slack.text" . }}'
        # Otherwise Slack reads * and _ in the text as formatting.
        mrkdwn_in: [pretext]
  - name: email
    email_configs:
      - to: on-call@example.com
        from: alertmanager@example.com
        smarthost: smtp.example.com:587
        auth_username: alertmanager
        auth_password_file: /etc/alertmanager/secrets/smtp-password
        send_resolved: true
        headers: {Subject: '{{ template "quorumwatch.title" . }}'}
        text: '{{ template "quorumwatch.text" . }}'
        # Without this, Alertmanager adds its default HTML part, which mail clients show instead.
        html: ''
