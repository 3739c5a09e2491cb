# An alert that reads quorumwatch_problem fires while that gauge is 2, with the labels and the texts of its own subject. The daemon's tests
# cover its threshold and its wait. Each other alert fires on the fault, and stays inactive when the system is healthy or its state is
# unknown (a stale series).
rule_files: [../clock.rules.yml]
evaluation_interval: 1m
tests:
  - name: QuorumwatchClockSkewed
    interval: 1m
    input_series:
      - {series: 'quorumwatch_problem{code="member_clock_skewed",system="postgres",target="broken",member="db2:5432",state="proved_skewed",team="a",instance="a:10979",node="n",pod="p"}', values: "1 2 stale"}
      - {series: 'quorumwatch_problem_info{code="member_clock_skewed",system="postgres",target="broken",member="db2:5432",state="proved_skewed",team="a",instance="a:10979",node="n",pod="p",precision="about",text="the clock of db2:5432 is ahead of that of the quorumwatch host by more than 500 ms.",first_step="Check the time service on the host of db2:5432."}', values: "2.5x1 stale"}
      - {series: 'quorumwatch_problem{code="member_clock_skewed",system="postgres",target="broken",member="db3:5432",state="proved_skewed",team="a",instance="a:10979",node="n",pod="p"}', values: "1x2"}
      - {series: 'quorumwatch_problem_info{code="member_clock_skewed",system="postgres",target="broken",member="db3:5432",state="proved_skewed",team="a",instance="a:10979",node="n",pod="p",text="another subject."}', values: "5.0x2"}
      - {series: 'quorumwatch_member_up{system="postgres",target="broken",member="db2:5432",host="node-7"}', values: "1x2"}
    alert_rule_test:
      - {alertname: QuorumwatchClockSkewed, eval_time: 0m, exp_alerts: []}
      - alertname: QuorumwatchClockSkewed
        eval_time: 1m
        exp_alerts:
          - exp_labels: {instance: "a:10979", member: "db2:5432", node: "n", pod: "p", severity: "critical", state: "proved_skewed", system: "postgres", target: "broken", team: "a", fault: "clock fault"}
            exp_annotations:
              description: "postgres broken: the clock of db2:5432 is ahead of that of the quorumwatch host by more than 500 ms."
              first_step: "Check the time service on the host of db2:5432."
              host: "node-7"
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchClockSkewed"
              summary: "Clock offset exceeds the system's tolerance."
      - {alertname: QuorumwatchClockSkewed, eval_time: 2m, exp_alerts: []}
  - name: QuorumwatchClocksApart
    interval: 1m
    input_series:
      - {series: 'quorumwatch_problem{code="clocks_apart",system="postgres",target="broken",state="proved_skewed",team="a",instance="a:10979",node="n",pod="p"}', values: "1 2 stale"}
      - {series: 'quorumwatch_problem_info{code="clocks_apart",system="postgres",target="broken",state="proved_skewed",team="a",instance="a:10979",node="n",pod="p",precision="at least",text="the clock of db2:5432 is ahead of that of db1:5432 by more than 500 ms.",first_step="Compare the time sources of the members."}', values: "4x1 stale"}
      - {series: 'quorumwatch_problem{code="clocks_apart",system="postgres",target="broken",state="proved_skewed",team="a",instance="b:10979",node="n",pod="p"}', values: "1x2"}
      - {series: 'quorumwatch_problem_info{code="clocks_apart",system="postgres",target="broken",state="proved_skewed",team="a",instance="b:10979",node="n",pod="p",text="another subject."}', values: "8x2"}
    alert_rule_test:
      - {alertname: QuorumwatchClocksApart, eval_time: 0m, exp_alerts: []}
      - alertname: QuorumwatchClocksApart
        eval_time: 1m
        exp_alerts:
          - exp_labels: {instance: "a:10979", node: "n", pod: "p", severity: "critical", state: "proved_skewed", system: "postgres", target: "broken", team: "a", fault: "clock fault"}
            exp_annotations:
              description: "postgres broken: the clock of db2:5432 is ahead of that of db1:5432 by more than 500 ms."
              first_step: "Compare the time sources of the members."
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchClocksApart"
              summary: "Clock skew between two members exceeds the system's tolerance."
      - {alertname: QuorumwatchClocksApart, eval_time: 2m, exp_alerts: []}
  - name: QuorumwatchClockOutlier
    interval: 1m
    input_series:
      - {series: 'quorumwatch_problem{code="clock_outlier",system="postgres",target="broken",member="db2:5432",team="a",instance="a:10979",node="n",pod="p"}', values: "1 2 stale"}
      - {series: 'quorumwatch_problem_info{code="clock_outlier",system="postgres",target="broken",member="db2:5432",team="a",instance="a:10979",node="n",pod="p",precision="about",text="the clock of db2:5432 differs from the clocks of most members by more than 100 ms.",first_step="Check the time service on the host of db2:5432."}', values: "0.25x1 stale"}
      - {series: 'quorumwatch_problem{code="clock_outlier",system="postgres",target="broken",member="db3:5432",team="a",instance="a:10979",node="n",pod="p"}', values: "1x2"}
      - {series: 'quorumwatch_problem_info{code="clock_outlier",system="postgres",target="broken",member="db3:5432",team="a",instance="a:10979",node="n",pod="p",text="another subject."}', values: "0.5x2"}
      - {series: 'quorumwatch_member_up{system="postgres",target="broken",member="db2:5432",host="node-7"}', values: "1x2"}
    alert_rule_test:
      - {alertname: QuorumwatchClockOutlier, eval_time: 0m, exp_alerts: []}
      - alertname: QuorumwatchClockOutlier
        eval_time: 1m
        exp_alerts:
          - exp_labels: {instance: "a:10979", member: "db2:5432", node: "n", pod: "p", severity: "warning", system: "postgres", target: "broken", team: "a", fault: "clock fault (warning)"}
            exp_annotations:
              description: "postgres broken: the clock of db2:5432 differs from the clocks of most members by more than 100 ms."
              first_step: "Check the time service on the host of db2:5432."
              host: "node-7"
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchClockOutlier"
              summary: "A member's clock offset exceeds the warning threshold."
      - {alertname: QuorumwatchClockOutlier, eval_time: 2m, exp_alerts: []}
  - name: QuorumwatchOwnClockOutlier
    interval: 1m
    input_series:
      - {series: 'quorumwatch_problem{code="own_clock_outlier",system="postgres",target="broken",team="a",instance="a:10979",node="n",pod="p"}', values: "1 2 stale"}
      - {series: 'quorumwatch_problem_info{code="own_clock_outlier",system="postgres",target="broken",team="a",instance="a:10979",node="n",pod="p",precision="about",text="the clock of the quorumwatch host is behind the clocks of most members by more than 100 ms.",first_step="Check the time service on the quorumwatch host."}', values: "90x1 stale"}
      - {series: 'quorumwatch_problem{code="own_clock_outlier",system="postgres",target="broken",team="a",instance="b:10979",node="n",pod="p"}', values: "1x2"}
      - {series: 'quorumwatch_problem_info{code="own_clock_outlier",system="postgres",target="broken",team="a",instance="b:10979",node="n",pod="p",text="another subject."}', values: "180x2"}
    alert_rule_test:
      - {alertname: QuorumwatchOwnClockOutlier, eval_time: 0m, exp_alerts: []}
      - alertname: QuorumwatchOwnClockOutlier
        eval_time: 1m
        exp_alerts:
          - exp_labels: {instance: "a:10979", node: "n", pod: "p", severity: "warning", system: "postgres", target: "broken", team: "a", fault: "clock fault (warning)"}
            exp_annotations:
              description: "postgres broken: the clock of the quorumwatch host is behind the clocks of most members by more than 100 ms."
              first_step: "Check the time service on the quorumwatch host."
              resolution: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchOwnClockOutlier"
              summary: "The quorumwatch host's clock disagrees with the majority of members."
      - {alertname: QuorumwatchOwnClockOutlier, eval_time: 2m, exp_alerts: []}
  - name: QuorumwatchClockUnproved
    interval: 1m
    input_series:
      - {series: 'quorumwatch_clock_state{system="postgres",target="broken",member="db2:5432",state="cannot_prove"}', values: "1x20"}
      - {series: 'quorumwatch_clock_state{system="postgres",target="fine",member="db2:5432",state="cannot_prove"}', values: "0x20"}
      - {series: 'quorumwatch_clock_state{system="postgres",target="unknown",member="db2:5432",state="cannot_prove"}', values: "1 stale"}
    alert_rule_test:
      - alertname: QuorumwatchClockUnproved
        eval_time: 16m
        exp_alerts:
          - exp_labels: {member: "db2:5432", severity: "warning", state: "cannot_prove", system: "postgres", target: "broken", fault: "clock fault (warning)"}
            exp_annotations:
              description: "postgres broken: for 15 minutes, quorumwatch has been unable to determine whether the clock of db2:5432 is correct, because the measurement is less precise than the tolerance."
              host: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchClockUnproved"
              first_step: "If the member responds, add a more precise source, such as an NTP `clocks` target. Do not change a clock because of this alert."
              summary: "Clock offset has been too uncertain to verify for 15 minutes."
  - name: QuorumwatchClockStepped
    interval: 1m
    input_series:
      - {series: 'quorumwatch_clock_steps_total{system="postgres",target="broken",member="db2:5432",direction="forward"}', values: "0 0 1x20"}
      - {series: 'quorumwatch_clock_steps_total{system="postgres",target="fine",member="db2:5432",direction="forward"}', values: "0x20"}
      - {series: 'quorumwatch_clock_steps_total{system="postgres",target="unknown",member="db2:5432",direction="forward"}', values: "1 stale"}
    alert_rule_test:
      - alertname: QuorumwatchClockStepped
        eval_time: 5m
        exp_alerts:
          - exp_labels: {direction: "forward", member: "db2:5432", severity: "warning", system: "postgres", target: "broken", fault: "clock fault (warning)"}
            exp_annotations:
              description: "postgres broken: the clock of db2:5432 was stepped forward within the last 4 minutes. Timestamps from before and after the step are not comparable."
              host: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchClockStepped"
              first_step: "Check that the clock is now correct, and read the log of the host's time service to find out why it was stepped."
              summary: "A member's clock was stepped (time jump)."
  - name: QuorumwatchClockUnsynchronised
    interval: 1m
    input_series:
      - {series: 'quorumwatch_clock_synchronised{system="clocks",target="broken",member="db2:5432",source="ntp"}', values: "0x20"}
      - {series: 'quorumwatch_clock_synchronised{system="clocks",target="fine",member="db2:5432",source="ntp"}', values: "1x20"}
      - {series: 'quorumwatch_clock_synchronised{system="clocks",target="unknown",member="db2:5432",source="ntp"}', values: "0 stale"}
      - {series: 'quorumwatch_clock_synchronised{system="host",target="no-rtcsync",member="localhost",source="kernel"}', values: "0x20"}
      - {series: 'quorumwatch_clock_synchronised{system="host",target="no-rtcsync",member="localhost",source="chrony"}', values: "1x20"}
      - {series: 'quorumwatch_clock_synchronised{system="host",target="pod",member="localhost",source="kernel"}', values: "0x20"}
      - {series: 'quorumwatch_clock_synchronised{system="nodes",target="twamp-light",member="router",source="stamp"}', values: "0x20"}
    alert_rule_test:
      - alertname: QuorumwatchClockUnsynchronised
        eval_time: 16m
        exp_alerts:
          - exp_labels: {member: "db2:5432", severity: "warning", source: "ntp", system: "clocks", target: "broken", fault: "clock fault (warning)"}
            exp_annotations:
              description: "clocks broken: db2:5432 has reported for 15 minutes that its clock is not synchronised, so the clock may drift. The source of this status is ntp."
              host: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchClockUnsynchronised"
              first_step: "Check that the host's time service is running and reaches its NTP servers. Starting the service may step the clock."
              summary: "A member reports that its clock is not synchronised."
          - exp_labels: {member: "localhost", severity: "warning", source: "kernel", system: "host", target: "pod", fault: "clock fault (warning)"}
            exp_annotations:
              description: "host pod: the quorumwatch host has reported for 15 minutes that its clock is not synchronised, so the clock may drift. This is the kernel's status, which chronyd updates only if its configuration has `rtcsync`."
              host: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchClockUnsynchronised"
              first_step: "Check that the host's time service is running and reaches its NTP servers. Starting the service may step the clock."
              summary: "A member reports that its clock is not synchronised."
  - name: QuorumwatchClockStepped ignores steps far below the threshold
    interval: 1m
    input_series:
      - {series: 'quorumwatch_clock_limit_seconds{system="postgres",target="orders",profile="default",severity="warning"}', values: "0.1x20"}
      - {series: 'quorumwatch_clock_limit_seconds{system="postgres",target="orders",profile="default",severity="critical"}', values: "0.5x20"}
      - {series: 'quorumwatch_clock_steps_total{system="postgres",target="orders",member="db1:5432",direction="forward"}', values: "0 0 1x20"}
      - {series: 'quorumwatch_clock_last_step_seconds{system="postgres",target="orders",member="db1:5432"}', values: "_ _ 0.01x9"}
      - {series: 'quorumwatch_clock_steps_total{system="postgres",target="orders",member="db2:5432",direction="forward"}', values: "0 0 1 2x20"}
      - {series: 'quorumwatch_clock_last_step_seconds{system="postgres",target="orders",member="db2:5432"}', values: "_ _ 0.05 0.01x9"}
    alert_rule_test:
      - alertname: QuorumwatchClockStepped
        eval_time: 5m
        exp_alerts:
          - exp_labels: {direction: "forward", member: "db2:5432", severity: "warning", system: "postgres", target: "orders", fault: "clock fault (warning)"}
            exp_annotations:
              description: "postgres orders: the clock of db2:5432 was stepped forward within the last 3 minutes. Timestamps from before and after the step are not comparable."
              host: ""
              runbook_url: "http://quorumwatch:10979/runbooks/QuorumwatchClockStepped"
              first_step: "Check that the clock is now correct, and read the log of the host's time service to find out why it was stepped."
              summary: "A member's clock was stepped (time jump)."
