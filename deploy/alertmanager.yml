# Alertmanager configuration for quorumwatch. Keep quorumwatch.tmpl in the same directory. Replace the webhooks with your own
# integrations (see the examples at the end), then test each route with `quorumwatch test-alert TARGET`.
templates: [quorumwatch.tmpl]

route:
  # Alerts that match no entry of `&receivers` below, including all warnings.
  receiver: tickets
  # `cluster` is the usual external label of a site. If you use another one, replace `cluster` in every `group_by`.
  # Do not add `daemon`, `instance`, `node`, `pod` or `sender`: each daemon's copy of an alert would page separately.
  # Keep `worsened`: it starts a new group when the harm outgrows a page that you may have acknowledged.
  group_by: [cluster, system, target, worsened]
  # Warnings wait for related alerts, and for the copies of other daemons. Pages have a shorter wait below.
  group_wait: 10s
  # Do not shorten this. It is also the timeout of a notification, and each further Alertmanager of a cluster waits 15 s longer
  # before it notifies. With a shorter interval, that Alertmanager pages again after the recovery.
  group_interval: 1m
  repeat_interval: 4h
  routes:
    # The watchdog always fires. The dead man's switch should page you after 5 minutes without a notification.
    - matchers: ['alertname="QuorumwatchWatchdog"']
      receiver: dead-mans-switch
      repeat_interval: 1m
      routes:
        # Daemons that probe only their nodes must not feed the switch of the daemons that probe the clusters.
        - {matchers: ['workload="nodes"'], receiver: nodes-dead-mans-switch}

    # Each route below is a group of its own, and `&receivers` then selects its receiver. A pager does not ring again for an
    # acknowledged group, so different kinds of damage stay apart: a split brain that follows an outage must page again.

    # A pause of a daemon affects all its targets.
    - matchers: ['alertname="QuorumwatchRoundsMissed"']
      group_by: [cluster]
      routes: &receivers
        # Add one route per team here. `labels: {team: payments}` on a target sets the label.
        - matchers: ['team="payments"']
          receiver: payments-tickets
          routes:
            - {matchers: ['severity="critical"'], receiver: payments-pager, group_wait: 2s}
        - {matchers: ['severity="critical"'], receiver: pager, group_wait: 2s}
    # All warnings of a target. A test alert stays apart, so that it is delivered at once.
    - matchers: ['alertname=~"Quorumwatch.+"', 'alertname!="QuorumwatchTestAlert"', 'severity!="critical"', 'target!=""']
      routes: *receivers
    # Split brain. Sentinel replaces an isolated primary, so for Redis that is the same fault.
    - matchers: ['alertname=~"Quorumwatch(SplitBrain|SplitBrainAcrossDaemons|IsolatedLeader|DivergedWrites)"', 'system="redis"']
      routes: *receivers
    - matchers: ['alertname=~"Quorumwatch(SplitBrain|SplitBrainAcrossDaemons|GroupSplit|MetadataSplit|UnfencedTakeover|DivergedWrites)"']
      routes: *receivers
    # Lost or inconsistent data.
    - matchers: ['alertname=~"Quorumwatch(ClusterReset|ClusterIdentitySplit|EpochRegression|MemberDiverged)"']
      routes: *receivers
    # Redis serves clients without the Sentinels' quorum, so this is not an outage.
    - matchers: ['alertname=~"Quorumwatch(QuorumLost|NoFailOver)"', 'system="redis"']
      routes: *receivers
    # An outage of the whole cluster. Each daemon can see a different symptom.
    - matchers:
        - alertname=~"Quorumwatch(QuorumLost|NoMajority|NoLeader|IsolatedLeader|TargetDown|WritesFailing|ReadsFailing|CommitsHang|AlarmActive|LocksUnavailable)"
        - scope=""
      routes: *receivers
    # An outage of some locks, shards or partitions, which must not absorb a later outage of the whole cluster.
    - matchers:
        - alertname=~"Quorumwatch(QuorumLost|NoLeader|IsolatedLeader|CommitsHang|SlotsUnserved|RangesUnavailable|PartitionsLeaderless|PartitionsUnderMinIsr)"
      routes: *receivers
    - matchers: ['alertname=~"Quorumwatch(ClockSkewed|ClocksApart)"']
      routes: *receivers
    # The hosts of a lost rack are found within a minute, and share one notification.
    - {matchers: ['kind="lost_together"'], group_by: [cluster], group_wait: 1m, routes: *receivers}
    # Slow or lossy paths between several hosts, such as those of two sites.
    - {matchers: ['kind="several_paths"'], group_by: [cluster], routes: *receivers}
    # A host or its network. These causes have no `system` or `target` label.
    - matchers: ['alertname=~"Quorumwatch(HostPartitioned|HostUnreachable|MonitorIsolated|LinkFault)"']
      group_by: [cluster, host]
      routes: *receivers
    # Any other alert.
    - group_by: [cluster, alertname, system, target, host, worsened]
      routes: *receivers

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
