# Why each miss of baseline.json occurs, by seed. The reasons are model-labelled.
1:
  "page ended late: shop": A second fault dropped large packets, so the TLS handshakes of one daemon timed out for another 20 s.
3:
  "late page: orders": >-
    The primary froze before the daemons started, so they assumed the default wait of 45 s. It began only when the standbys no longer
    showed contact with the primary, 20 s after the first probe.
5:
  "blames a healthy machine: diagnosis": The probes did not detect the standby's frozen disk, so the cause names both ends of its replication link.
21:
  "late page: broker": The daemon assumes RabbitMQ's default net_ticktime of 60 s, and the lab sets 8 s.
  "not named: frozen disk": The write check timed out through every node, which does not identify the two frozen disks.
33:
  "page ended early: shop": &first_pause >-
    The probes saw no failure for 20 s in the first pause of a flapping outage, which ends a page. The daemon waits longer only after a recurrence.
  "several pages: shop": *first_pause
38:
  "false page: bus": The write check's own stream failed for 35 s on the full disk, while the clients' stream kept working.
49:
  "page ended late: accounts": The hanging write check succeeded one probe round after the clients, and the page ended less than a second too late.
50:
  "wrong alert: SplitBrain sessions": &replaced_primary >-
    The replaced primary resumed and claimed its role for 10 s, and its offset advanced. No client lost an acknowledged write,
    but the probes cannot observe acknowledgements.
  "wrong alert: DivergedWrites sessions": *replaced_primary
  "page ended late: sessions": &fixed_period The DivergedWrites alert above lasts for its period of 15 minutes.
  "still firing: sessions": *fixed_period
51:
  "page ended late: orders": The first probe round of three daemons timed out, so they treated the outage as a recurrence and waited 75 s.
53:
  "no page: sessions": >-
    The firewall is older than the daemon, which never connected to the primary. The replicas and Sentinels stayed connected,
    so the daemon only warned about its own path.
  "not named: blocked connections": The warning names the primary's address, but does not say that only new connections fail.
65:
  "no page: bus": Each daemon was cut off from both other hosts, so all three paged MonitorIsolated, which names the cluster but reports no outage.
81:
  "not named: large path": The only daemon runs outside the machines, so no probe uses this path.
87:
  "page ended late: accounts": &returned_unseen >-
    The alert ended and returned between two notifications, so it stays for five minutes, but no notification says so.
  "still firing: accounts": *returned_unseen
91:
  "page ended early: control": *first_pause
  "several pages: control": *first_pause
