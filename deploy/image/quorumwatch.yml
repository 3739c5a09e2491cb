# The image's default configuration monitors the host's clock, and TCP retransmissions in the container's network namespace.
# Mount your own file here, or name another with --config.file.
targets:
  - {system: host, name: localhost}
