# How far replicas are behind. Lag in seconds comes from our own history of the leader's positions, so that it needs no
# foreign clock, is 0 while nothing is written and grows while a replica is cut off.
# `instance`, `node` and `pod` are taken away: whichever daemon asks the target (placement: one_node), the alert is the same.
groups:
  - name: quorumwatch-replication
    rules:
      - alert: QuorumwatchReplicationLinkDown
        expr: min without (instance, node, pod) (quorumwatch_replication_link_up) == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: A replica has lost its leader.
          description: >-
            {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: {{ $labels.member }} receives nothing from its leader for more than a minute. A
            fail-over to it would lose what was written since.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchReplicationLinkDown

      # 30 s of writes are what most teams accept to lose at most; the second step is where catching up takes long.
      - alert: QuorumwatchReplicationLag
        expr: max without (instance, node, pod) (quorumwatch_replication_lag_seconds) > 30
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: A replica is more than 30 s behind.
          description: "{{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: {{ $labels.member }} is {{ $value | humanizeDuration }} behind its leader."
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchReplicationLag
      - alert: QuorumwatchReplicationLagLong
        expr: max without (instance, node, pod) (quorumwatch_replication_lag_seconds) > 600
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A replica is more than 10 minutes behind.
          description: >-
            {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: {{ $labels.member }} is {{ $value | humanizeDuration }} behind its leader; it may
            need to be built anew.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchReplicationLagLong

      - alert: QuorumwatchDivergedWrites
        expr: max without (instance, node, pod) (quorumwatch_split_brain_diverged_bytes) > 0
        labels: {severity: critical}
        annotations:
          summary: A deposed leader holds writes that its successor has not.
          description: >-
            {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: {{ $value | humanize1024 }}B were written by the older of two leaders only. They are
            lost once it follows the newer one: save them first.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDivergedWrites

      # PostgreSQL only. Commits that nobody waits for (synchronous_commit=local) do not hang, however few standbys are there.
      - alert: QuorumwatchCommitsHang
        expr: max without (instance, node, pod) (quorumwatch_postgres_commits_hanging) > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: Commits wait for synchronous standbys in vain.
          description: >-
            postgres {{ $labels.target }}: {{ $value }} commits of {{ $labels.member }} wait for synchronous standbys that are not there or
            do not answer.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchCommitsHang
      - alert: QuorumwatchSlotLost
        expr: max without (instance, node, pod) (quorumwatch_postgres_slot_lost) == 1
        labels: {severity: critical}
        annotations:
          summary: Log that a replication slot needs is gone.
          description: >-
            postgres {{ $labels.target }}: slot {{ $labels.slot }} of {{ $labels.member }} has lost log that it needs; its receiver must be
            built anew.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchSlotLost
      # Only what pg_monitor cures: some hosted services grant the other parts to nobody. 15 minutes are enough to set a role up.
      - alert: QuorumwatchReplicationHidden
        expr: max without (instance, node, pod, member, part) (quorumwatch_postgres_hidden{part=~"receiver|senders"}) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The monitor's role may not see replication.
          description: >-
            postgres {{ $labels.target }}: the monitor's role lacks pg_monitor, so broken links and commits that hang may go unnoticed.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchReplicationHidden
      # An unused slot keeps log until the disk is full; 10 GiB is past any restart.
      - alert: QuorumwatchSlotHoldsLog
        expr: max without (instance, node, pod) (quorumwatch_postgres_slot_retained_bytes) > 10737418240 and on (system, target, member, slot) quorumwatch_postgres_slot_active == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A replication slot that nobody uses keeps log.
          description: >-
            postgres {{ $labels.target }}: slot {{ $labels.slot }} of {{ $labels.member }} keeps {{ $value | humanize1024 }}B of log, and
            nobody receives from it.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchSlotHoldsLog
