# Each alert: it fires for what is broken, not for what is fine, and not for what is unknown (a series that ended).
rule_files: [../replication.rules.yml]
evaluation_interval: 1m
tests:
  - name: QuorumwatchReplicationLinkDown
    interval: 1m
    input_series:
      - {series: 'quorumwatch_replication_link_up{system="postgres",target="broken",member="db2:5432"}', values: "0x10"}
      - {series: 'quorumwatch_replication_link_up{system="postgres",target="fine",member="db2:5432"}', values: "1x10"}
      - {series: 'quorumwatch_replication_link_up{system="postgres",target="unknown",member="db2:5432"}', values: "0 stale"}
    alert_rule_test:
      - alertname: QuorumwatchReplicationLinkDown
        eval_time: 2m
        exp_alerts:
          - exp_labels: {member: "db2:5432", severity: "warning", system: "postgres", target: "broken"}
            exp_annotations:
              description: "postgres broken: db2:5432 receives nothing from its leader for more than a minute. A fail-over to it would lose what was written since."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchReplicationLinkDown"
              summary: "A replica has lost its leader."
  - name: QuorumwatchReplicationLag
    interval: 1m
    input_series:
      - {series: 'quorumwatch_replication_lag_seconds{system="postgres",target="broken",member="db2:5432"}', values: "90x10"}
      - {series: 'quorumwatch_replication_lag_seconds{system="postgres",target="fine",member="db2:5432"}', values: "30x10"}
      - {series: 'quorumwatch_replication_lag_seconds{system="postgres",target="unknown",member="db2:5432"}', values: "90 stale"}
    alert_rule_test:
      - alertname: QuorumwatchReplicationLag
        eval_time: 2m
        exp_alerts:
          - exp_labels: {member: "db2:5432", severity: "warning", system: "postgres", target: "broken"}
            exp_annotations:
              description: "postgres broken: db2:5432 is 1m 30s behind its leader."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchReplicationLag"
              summary: "A replica is more than 30 s behind."
  - name: QuorumwatchReplicationLagLong
    interval: 1m
    input_series:
      - {series: 'quorumwatch_replication_lag_seconds{system="postgres",target="broken",member="db2:5432"}', values: "3600x10"}
      - {series: 'quorumwatch_replication_lag_seconds{system="postgres",target="fine",member="db2:5432"}', values: "599x10"}
      - {series: 'quorumwatch_replication_lag_seconds{system="postgres",target="unknown",member="db2:5432"}', values: "3600 stale"}
    alert_rule_test:
      - alertname: QuorumwatchReplicationLagLong
        eval_time: 2m
        exp_alerts:
          - exp_labels: {member: "db2:5432", severity: "critical", system: "postgres", target: "broken"}
            exp_annotations:
              description: "postgres broken: db2:5432 is 1h 0m 0s behind its leader; it may need to be built anew."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchReplicationLagLong"
              summary: "A replica is more than 10 minutes behind."
  - name: QuorumwatchDivergedWrites
    interval: 1m
    input_series:
      - {series: 'quorumwatch_split_brain_diverged_bytes{system="redis",target="broken"}', values: "4096x10"}
      - {series: 'quorumwatch_split_brain_diverged_bytes{system="redis",target="fine"}', values: "0x10"}
      - {series: 'quorumwatch_split_brain_diverged_bytes{system="redis",target="unknown"}', values: "4096 stale"}
    alert_rule_test:
      - alertname: QuorumwatchDivergedWrites
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: "critical", system: "redis", target: "broken"}
            exp_annotations:
              description: "redis broken: 4kiB were written by the older of two leaders only. They are lost once it follows the newer one: save them first."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchDivergedWrites"
              summary: "A deposed leader holds writes that its successor has not."
  - name: QuorumwatchCommitsHang
    interval: 1m
    input_series:
      - {series: 'quorumwatch_postgres_commits_hanging{system="postgres",target="broken",member="db1:5432"}', values: "3x10"}
      - {series: 'quorumwatch_postgres_commits_hanging{system="postgres",target="fine",member="db1:5432"}', values: "0x10"}
      - {series: 'quorumwatch_postgres_commits_hanging{system="postgres",target="unknown",member="db1:5432"}', values: "3 stale"}
    alert_rule_test:
      - alertname: QuorumwatchCommitsHang
        eval_time: 1m
        exp_alerts:
          - exp_labels: {member: "db1:5432", severity: "critical", system: "postgres", target: "broken"}
            exp_annotations:
              description: "postgres broken: 3 commits of db1:5432 wait for synchronous standbys that are not there or do not answer."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchCommitsHang"
              summary: "Commits wait for synchronous standbys in vain."
  - name: QuorumwatchReplicationHidden
    interval: 1m
    input_series:
      - {series: 'quorumwatch_postgres_hidden{system="postgres",target="broken",member="db1:5432",part="senders"}', values: "1x20"}
      - {series: 'quorumwatch_postgres_hidden{system="postgres",target="broken",member="db2:5432",part="receiver"}', values: "1x20"}
      - {series: 'quorumwatch_postgres_hidden{system="postgres",target="fine",member="db1:5432",part="history"}', values: "1x20"}
      - {series: 'quorumwatch_postgres_hidden{system="postgres",target="unknown",member="db1:5432",part="senders"}', values: "1x9 stale"}
    alert_rule_test:
      - alertname: QuorumwatchReplicationHidden
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: "warning", system: "postgres", target: "broken"}
            exp_annotations:
              description: "postgres broken: the monitor's role lacks pg_monitor, so broken links and commits that hang may go unnoticed."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchReplicationHidden"
              summary: "The monitor's role may not see replication."
  - name: QuorumwatchSlotLost
    interval: 1m
    input_series:
      - {series: 'quorumwatch_postgres_slot_lost{system="postgres",target="broken",member="db1:5432",slot="s"}', values: "1x10"}
      - {series: 'quorumwatch_postgres_slot_lost{system="postgres",target="fine",member="db1:5432",slot="s"}', values: "0x10"}
      - {series: 'quorumwatch_postgres_slot_lost{system="postgres",target="unknown",member="db1:5432",slot="s"}', values: "1 stale"}
    alert_rule_test:
      - alertname: QuorumwatchSlotLost
        eval_time: 1m
        exp_alerts:
          - exp_labels: {member: "db1:5432", severity: "critical", slot: "s", system: "postgres", target: "broken"}
            exp_annotations:
              description: "postgres broken: slot s of db1:5432 has lost log that it needs; its receiver must be built anew."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchSlotLost"
              summary: "Log that a replication slot needs is gone."
  - name: QuorumwatchSlotHoldsLog
    interval: 1m
    input_series:
      - {series: 'quorumwatch_postgres_slot_retained_bytes{system="postgres",target="broken",member="db1:5432",slot="s"}', values: "21474836480x10"}
      - {series: 'quorumwatch_postgres_slot_retained_bytes{system="postgres",target="fine",member="db1:5432",slot="s"}', values: "1024x10"}
      - {series: 'quorumwatch_postgres_slot_retained_bytes{system="postgres",target="unknown",member="db1:5432",slot="s"}', values: "21474836480 stale"}
      - {series: 'quorumwatch_postgres_slot_active{system="postgres",target="broken",member="db1:5432",slot="s"}', values: "0x10"}
      - {series: 'quorumwatch_postgres_slot_active{system="postgres",target="fine",member="db1:5432",slot="s"}', values: "0x10"}
      - {series: 'quorumwatch_postgres_slot_active{system="postgres",target="unknown",member="db1:5432",slot="s"}', values: "0 stale"}
      - {series: 'quorumwatch_postgres_slot_retained_bytes{system="postgres",target="used",member="db1:5432",slot="s"}', values: "21474836480x10"}
      - {series: 'quorumwatch_postgres_slot_active{system="postgres",target="used",member="db1:5432",slot="s"}', values: "1x10"}
    alert_rule_test:
      - alertname: QuorumwatchSlotHoldsLog
        eval_time: 6m
        exp_alerts:
          - exp_labels: {member: "db1:5432", severity: "warning", slot: "s", system: "postgres", target: "broken"}
            exp_annotations:
              description: "postgres broken: slot s of db1:5432 keeps 20GiB of log, and nobody receives from it."
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchSlotHoldsLog"
              summary: "A replication slot that nobody uses keeps log."
