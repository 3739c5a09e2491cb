# Written by deploy/kubernetes/render from dashboards/alerts/scrapes.rules.yml: change the rules there.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: quorumwatch-scrapes
  namespace: quorumwatch
  labels: {app.kubernetes.io/name: quorumwatch}
spec:
  # Prometheus watches the daemons. If the daemons send their own alerts, load only this file into Prometheus. The daemon skips this group.
  # The daemons of one site differ only in `daemon`, `instance`, `node` and `pod`.
  groups:
    - name: quorumwatch-scrapes
      rules:
        # The start time of each daemon as of 30 s ago. The other files hold a daemon's pages while its last scrape lacks this value, that is,
        # if the scrape failed or the daemon has just restarted. The series ends 9 minutes after the last scrape, when a dead daemon's own
        # alerts expire, or a minute after another instance has taken the daemon's name.
        - record: quorumwatch:daemon:start
          expr: >-
            (last_over_time(process_start_time_seconds[9m] offset 30s) or last_over_time(process_start_time_seconds[1m]))
            and (quorumwatch_targets or last_over_time(quorumwatch_targets[9m])
            unless ignoring (instance, node, pod) (quorumwatch_targets{daemon!=""} and quorumwatch_targets offset 1m))

        # 1 if the daemon probes clusters, 0 if it measures only nodes, and -1 if it has never been scraped. The value is remembered for as long
        # as the daemon is a scrape target.
        - record: quorumwatch:daemon:probes_clusters
          expr: >-
            up == 1 and on (job, instance) last_over_time(quorumwatch_probe_success{system!~"host|nodes|clocks"}[1h])
            or 0 * quorumwatch_targets and up
            or last_over_time(quorumwatch:daemon:probes_clusters[1h]) and up
            or (up{job=~".*quorumwatch.*"} == 0) - 1

        # A site whose daemons have all left service discovery pages for an hour, because Pods that cannot be scheduled look the same.
        # A daemon that has never been scraped counts if it is a replica of the chart, or if no daemon of its site is scraped.
        # A dead daemon cannot serve the runbook, so `first_step` must be enough to act on.
        - alert: QuorumwatchDaemonNotScraped
          expr: >-
            group without (daemon, instance, node, pod) (last_over_time(quorumwatch:daemon:probes_clusters[1h]) == 1
            or quorumwatch:daemon:probes_clusters{pod=~".+-clusters-[0-9]+"} == -1
            or quorumwatch:daemon:probes_clusters == -1 unless ignoring (daemon, instance, node, pod) quorumwatch_targets)
            unless ignoring (daemon, instance, node, pod) (quorumwatch:daemon:probes_clusters == 1 and up == 1)
          for: 5m
          labels:
            severity: critical
            fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}daemon not scraped{{ if $labels.target }}{{ if $labels.host }} on {{ $labels.host }}{{ end }}{{ end }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}'
          annotations:
            summary: Prometheus cannot scrape any daemon that probes clusters.
            description: >-
              For 5 minutes, Prometheus has not scraped any daemon of the job {{ $labels.job }} that probes this site's clusters.
              The state of the clusters is unknown to Prometheus.
              The runbook link needs a running daemon. The package has a copy in /usr/share/doc/quorumwatch/dashboards/runbooks.
            first_step: >-
              Check whether the daemons are running, with `systemctl status quorumwatch` or `kubectl get pods`. If they are down, read their logs
              and start them, because no outage pages until then. If they are running, read the scrape error on the Targets page of Prometheus.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDaemonNotScraped

        # 5 minutes outlast a restart or a reboot. A replaced Pod or a removed node has no `up` series.
        - alert: QuorumwatchDaemonNotScraped
          expr: up == 0 and quorumwatch:daemon:probes_clusters
          for: 5m
          labels:
            severity: warning
            fault: '{{ if $labels.target }}{{ if $labels.system }}{{ $labels.system }} {{ $labels.target }}: {{ else }}{{ $labels.target }}: {{ end }}{{ else }}{{ if $labels.host }}host {{ $labels.host }}: {{ else }}quorumwatch: {{ end }}{{ end }}{{ if $labels.target }}warnings{{ else }}daemon not scraped{{ end }}{{ if $labels.target }}{{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ else }} (warning){{ if $labels.worsened }} (worsened: {{ $labels.worsened }}){{ end }}{{ end }}'
          annotations:
            summary: Prometheus cannot scrape a daemon.
            description: >-
              Scrapes of the daemon {{ with $labels.daemon }}{{ . }} {{ end }}at {{ $labels.instance }} have failed for 5 minutes.
            first_step: >-
              Check whether the daemon is running, with `systemctl status quorumwatch` or `kubectl get pods`. If it is down, read its log
              and start it. If it is running, read the scrape error on the Targets page of Prometheus.
            runbook_url: http://quorumwatch:10979/runbooks/QuorumwatchDaemonNotScraped
