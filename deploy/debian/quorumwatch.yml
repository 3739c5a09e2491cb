# quorumwatch configuration. As shipped, it monitors this host's clock and TCP retransmissions.
#
#   quorumwatch check /etc/quorumwatch/quorumwatch.yml   reports all errors
#   systemctl reload quorumwatch                         applies the file if it is valid; see systemctl status
#   quorumwatch reference                                prints every key with its default
#
# /usr/share/doc/quorumwatch/examples/quorumwatch.example.yml has commented examples. This file is world-readable, so keep secrets out
# of it. /usr/share/doc/quorumwatch/docs/getting-started.md explains how to give the service a password.

targets:
  - system: host
    name: localhost

# The built-in alerting rules are evaluated by default. To change or disable one:
# rules:
#   overrides:
#     QuorumwatchClockUnproved: {enabled: false}

# List every Alertmanager by its own address. Without one, alerts appear on the status page but are not sent.
# alertmanagers:
#   - url: http://10.0.8.1:9093
