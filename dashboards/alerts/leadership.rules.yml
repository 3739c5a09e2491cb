# Who leads. Every rule uses what is proven (quorumwatch_split_brain, counted epochs), never sum(is_leader) > 1, which
# fired in 50 to 64 % of clean fail-overs when it was measured at a poll of 5 s.
groups:
  - name: quorumwatch-leadership
    rules:
      # Two leaders that both take writes lose data from the first moment on: no `for`.
      - alert: QuorumwatchSplitBrain
        expr: quorumwatch_split_brain{kind="unfenced"} == 1
        labels: {severity: critical}
        annotations:
          summary: Two leaders take writes at the same time.
          description: >-
            {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: two members are proven to lead at the same instant, and nothing keeps the older
            one from taking writes. What one of them accepts will be lost.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchSplitBrain

      # A wiped disk, a restored backup: members of one name, two clusters that may each elect.
      - alert: QuorumwatchClusterIdentitySplit
        expr: quorumwatch_split_brain{kind="identity"} == 1
        labels: {severity: critical}
        annotations:
          summary: Members of one target belong to different clusters.
          description: >-
            {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: members name different cluster identities, so that each side may elect its own
            leader and go its own way.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchClusterIdentitySplit

      # A standby can neither elect nor be written to. One that is kept from before an upgrade stays for days, on purpose:
      # a warning, and only when a copy would long have been made anew.
      - alert: QuorumwatchMembersOfAnotherCluster
        expr: quorumwatch_members_of_another_cluster > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: A standby belongs to another cluster than its leader.
          description: >-
            {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: {{ $value }} of its members belong to another cluster, perhaps the one from before an
            upgrade, and get nothing that the leader writes.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchMembersOfAnotherCluster

      # A deposed raft leader cannot commit, so this harms nobody but the clients that hang on it. 30 s are 15 times
      # etcd's longest grace (two election time-outs of 1 s).
      - alert: QuorumwatchStaleLeader
        expr: quorumwatch_split_brain{kind="fenced"} == 1
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: A deposed leader does not know that it is deposed.
          description: >-
            {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: an older leader has claimed to lead beside the newer one for more than 30 s. It
            cannot commit, but clients that stay with it get no answer or an old one.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchStaleLeader

      # The limit is what a fail-over of this cluster, shard or lock takes by design, and 15 s. Older daemons tell none: 45 s
      # suit the slowest of the defaults, Redis Sentinel's 30 s.
      - alert: QuorumwatchNoLeader
        expr: >-
          quorumwatch_leader_absent_seconds > quorumwatch_leader_absent_limit_seconds
          or (quorumwatch_leader_absent_seconds > 45 unless quorumwatch_leader_absent_limit_seconds)
        labels: {severity: critical}
        annotations:
          summary: Nobody leads.
          description: >-
            {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: nobody has been known to lead for {{ $value | humanizeDuration }}; {{ if $labels.scope }}its work is not done{{ else }}writes fail{{ end }}.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchNoLeader

      # More than 10 a minute: leadership changes faster than clients can follow.
      - alert: QuorumwatchElectionStorm
        expr: quorumwatch_leader_elections_recent{window="1m"} > 10
        labels: {severity: critical}
        annotations:
          summary: Leadership changes more than ten times a minute.
          description: >-
            {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: {{ $value }} elections in the last minute. Look at the round trips and the disks of
            its members before anything else.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchElectionStorm

      # Planned ones (a transfer, a switch-over) do not count; three within a quarter of an hour are no single crash.
      - alert: QuorumwatchUnplannedElections
        expr: sum without (cause) (increase(quorumwatch_leader_elections_total{cause=~"unplanned|failed"}[15m])) > 2.5
        labels: {severity: warning}
        annotations:
          summary: Leaders are lost again and again.
          description: >-
            {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: about {{ $value | printf "%.0f" }} elections in 15 minutes that nobody asked for.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchUnplannedElections

      # An epoch never goes backwards but by a restored backup, a wiped disk or another cluster under the same name.
      - alert: QuorumwatchEpochRegression
        expr: increase(quorumwatch_leader_epoch_regressions_total[30m]) > 0
        labels: {severity: critical}
        annotations:
          summary: A member's epoch went backwards.
          description: >-
            {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: an epoch went backwards within the last 30 minutes: a restored backup, a wiped disk
            or another cluster.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchEpochRegression

      - alert: QuorumwatchQuorumLost
        expr: quorumwatch_quorum_failures_tolerated < 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: Too few voters can act together.
          description: >-
            {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: fewer voters are alive and reach each other than a majority needs. Nothing can be
            committed, and no Sentinel can fail over.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchQuorumLost

      # A single voter tolerates nothing by design, and so do two; the alert is for clusters that could tolerate more.
      - alert: QuorumwatchQuorumAtRisk
        expr: quorumwatch_quorum_failures_tolerated == 0 and quorumwatch_quorum_members > 2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The next failure stops the cluster.
          description: "{{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: no further voter may fail, for more than 5 minutes now."
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchQuorumAtRisk

      - alert: QuorumwatchLeaderViewsDisagree
        expr: quorumwatch_leader_views > 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Members do not agree on who leads.
          description: "{{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: members name {{ $value }} different leaders in the newest epoch."
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchLeaderViewsDisagree

      # CKQUORUM of every Sentinel that answers, or all of them in tilt, which ends by itself after 30 s. Where too few can
      # act together QuorumwatchQuorumLost tells it: one fault is one page.
      - alert: QuorumwatchNoFailOver
        expr: >-
          (max without (member) (quorumwatch_sentinel_quorum_reachable) == 0
          or min without (member) (quorumwatch_sentinel_tilt) == 1)
          unless on (system, target) quorumwatch_quorum_failures_tolerated < 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No Sentinel can fail over.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: no Sentinel reaches enough others, or all are in tilt. The primary may be well, but
            nobody will replace it when it fails.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchNoFailOver

      # etcd raises it itself and takes no writes until somebody acts: no `for`.
      - alert: QuorumwatchAlarmActive
        expr: max without (member) (quorumwatch_alarm_active) == 1
        labels: {severity: critical}
        annotations:
          summary: The cluster has raised an alarm and refuses writes.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: the alarm {{ $labels.alarm }} is active. NOSPACE: the database has reached its quota;
            CORRUPT: members hold different data. Nothing can be written until it is disarmed.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchAlarmActive

      # Slots count from when their master is suspected. A replica takes over within seconds of that, and tries again after a minute.
      - alert: QuorumwatchSlotsUnserved
        expr: quorumwatch_slots_unserved > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: Slots of a Redis Cluster have no master.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: {{ $value }} of 16384 slots have no living master; their keys can be neither read nor written.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchSlotsUnserved

      # Gossip spreads news within seconds, and Consul's agents exchange all they know every 30 s: this is four times that.
      - alert: QuorumwatchGossipViewsDiffer
        expr: max without (member) (quorumwatch_gossip_disputed_members) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Servers do not agree on which nodes live.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: {{ $value }} nodes are alive for one server and not for another. Their services
            may not be found, and their locks are lost.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchGossipViewsDiffer

      # The signal has waited for the lock's time-to-live already, unless two lead: no `for`.
      - alert: QuorumwatchLeaderWithoutLock
        expr: quorumwatch_leader_without_lock == 1
        labels: {severity: critical}
        annotations:
          summary: An instance leads without its lock.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: {{ $labels.member }} says that it leads and does not hold {{ $labels.scope }}.
            Stop it: its work may be done twice.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchLeaderWithoutLock

      # Only where a target names `progress`, whose reference asks for a value that moves within 5 minutes.
      - alert: QuorumwatchLeaderStalled
        expr: quorumwatch_leader_stalled_seconds > 300
        labels: {severity: critical}
        annotations:
          summary: A leader does no work.
          description: >-
            {{ $labels.system }} {{ $labels.target }}{{ with $labels.scope }} {{ . }}{{ end }}: {{ $labels.member }} says that it leads, and
            its progress has stood still for {{ $value | humanizeDuration }}.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchLeaderStalled

      # More than 5 %, and three at least: of 30 attempts, an election of the store may cost one or two.
      - alert: QuorumwatchLockCanaryFails
        expr: >-
          increase(quorumwatch_lock_canary_failures_total[15m]) / increase(quorumwatch_lock_canary_attempts_total[15m]) > 0.05
          and increase(quorumwatch_lock_canary_failures_total[15m]) > 2.5
        labels: {severity: warning}
        annotations:
          summary: Locks cannot be taken in time.
          description: >-
            {{ $labels.system }} {{ $labels.target }}: {{ $value | humanizePercentage }} of the attempts to take and give back a lock failed
            in the last 15 minutes.
          runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchLockCanaryFails
