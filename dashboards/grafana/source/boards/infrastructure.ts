import type { Board } from "../board";
import { bars, lines, states } from "../panels";
import { happened, least, of, worst } from "../query";
import type { Find } from "../rules";

export const infrastructure = (rule: Find): Board => ({
  name: "infrastructure",
  title: "Infrastructure",
  question: "Are fencing, proxies, DNS, certificates and storage ready for a failover?",
  variables: [],
  rows: [
    {
      title: "Pacemaker",
      collapsed: true,
      panels: [
        states(
          {
            title: "Quorum and fencing",
            is: "Whether each node has quorum, and whether it is able to fence.",
            absent: "there is no such target.",
            runbooks: [rule("PartitionWithoutQuorum"), rule("FencingUnavailable"), rule("UnfencedTakeover")],
          },
          [[0, "NO", "red"], [1, "yes", "green"]],
          [least(of("quorumwatch_pacemaker_quorate"), "member"), "{{target}} {{member}} quorum"],
          [least(of("quorumwatch_pacemaker_fencing_ready"), "member"), "{{target}} {{member}} fencing"],
        ),
        lines(
          {
            title: "Unclean and maintenance nodes", unit: "short",
            is: "Nodes that are lost and not fenced, and nodes in maintenance mode.",
            absent: "there is no such target.",
            runbooks: [rule("NodeUnclean"), rule("MaintenanceForgotten")],
          },
          [worst(of("quorumwatch_pacemaker_unclean_nodes")), "{{target}} unclean"],
          [worst(of("quorumwatch_pacemaker_maintenance_nodes")), "{{target}} maintenance"],
        ),
        lines(
          {
            title: "Clone instances", unit: "short",
            is: "Working instances of each cloned resource that is enabled and not promotable.",
            absent: "there is no such target, or it has no clones.",
            runbooks: [rule("CloneStopped")],
          },
          [worst(of("quorumwatch_pacemaker_clone_instances"), "scope"), "{{target}} {{scope}}"],
        ),
      ],
    },
    {
      title: "HAProxy",
      collapsed: true,
      panels: [
        lines(
          {
            title: "Usable servers", unit: "short", paired: true,
            is: "Servers that can receive a new session, and the expected number.",
            absent: "there is no such target, or too little traffic to measure.",
            runbooks: [rule("BackendDown"), rule("BackendDegraded"), rule("BackendOnBackup")],
          },
          [least(of("quorumwatch_backend_usable_servers"), "backend"), "{{target}} {{backend}} usable"],
          [worst(of("quorumwatch_backend_expected_servers"), "backend"), "{{target}} {{backend}} expected"],
        ),
        lines(
          {
            title: "Load imbalance", unit: "short",
            is: "Load of the busiest server relative to the others, adjusted for weight.",
            absent: "there is no such target, or too little traffic to measure.",
            alerts: [rule("BackendUneven")],
          },
          [worst(of("quorumwatch_backend_imbalance_ratio"), "backend"), "{{target}} {{backend}}"],
        ),
        lines(
          {
            title: "Request failure rate", unit: "percentunit",
            is: "Share of failed requests on the worst server that passes its health checks.",
            absent: "there is no such target, or too little traffic to measure.",
            alerts: [rule("BackendFailing")],
          },
          [worst(of("quorumwatch_backend_failure_ratio"), "backend"), "{{target}} {{backend}}"],
        ),
      ],
    },
    {
      title: "DNS",
      collapsed: true,
      panels: [
        lines(
          {
            title: "Age of stale responses", unit: "s",
            is: "How long each DNS server has been returning an outdated address.",
            absent: "there is no DNS target, or no reference for the correct address.",
            runbooks: [rule("DnsBehind")],
          },
          [worst(of("quorumwatch_dns_behind_seconds"), "member", "name"), "{{target}} {{member}} {{name}}"],
        ),
        lines(
          {
            title: "TTL", unit: "s",
            is: "The TTL of the record that a failover changes, and the failover budget.",
            absent: "there is no DNS target, or no reference for the correct address.",
            runbooks: [rule("DnsTtlTooLong")],
          },
          [worst(of("quorumwatch_dns_ttl_seconds"), "name"), "{{target}} {{name}}"],
          [worst(of("quorumwatch_dns_failover_budget_seconds")), "{{target}} budget"],
        ),
        states(
          {
            title: "Missing names",
            is: "A name is missing if no resolver returns an address for it.",
            absent: "there is no DNS target, or no resolver responds.",
            runbooks: [rule("DnsNameMissing")],
          },
          [[0, "found", "green"], [1, "MISSING", "red"]],
          [worst(of("quorumwatch_dns_name_missing"), "name"), "{{target}} {{name}}"],
        ),
        states(
          {
            title: "Conflicting authoritative servers",
            is: "Whether two authoritative servers return answers that have nothing in common.",
            absent: "no DNS target has two authoritative servers that respond.",
            runbooks: [rule("DnsServersDisagree")],
          },
          [[0, "no", "green"], [1, "conflict", "orange"]],
          [worst(of("quorumwatch_dns_authoritative_conflict"), "name"), "{{target}} {{name}}"],
        ),
      ],
    },
    {
      title: "Certificates",
      collapsed: true,
      panels: [
        lines(
          {
            title: "Time to expiry", unit: "s",
            is: "Time until each certificate expires, by the clock that is furthest ahead.",
            absent: "no target uses TLS, or the members' clocks are not measured.",
            runbooks: [rule("CertificateExpires"), rule("CertificateOverdue"), rule("CertificateNotLoaded")],
          },
          [least(of("quorumwatch_certificate_expiry_seconds"), "member", "part"), "{{target}} {{member}} {{part}}"],
        ),
        states(
          {
            title: "Rejected by clients",
            is: "Whether a client would reject the member's certificate for its chain, name or dates.",
            absent: "there is no certificates target that verifies its members.",
            runbooks: [rule("CertificateInvalid")],
          },
          [[0, "no", "green"], [1, "REJECTED", "red"]],
          [worst(of("quorumwatch_certificate_invalid"), "member"), "{{target}} {{member}}"],
        ),
        lines(
          {
            title: "Rejected because of clock skew", unit: "s",
            is: "How far a member's clock is outside the validity period of a valid certificate.",
            absent: "no target uses TLS, or the members' clocks are not measured.",
            runbooks: [rule("CertificateRefused")],
          },
          [worst(of("quorumwatch_certificate_refused_seconds"), "member", "reason"), "{{target}} {{member}} {{reason}}"],
        ),
      ],
    },
    {
      title: "Storage paths",
      collapsed: true,
      panels: [
        lines(
          {
            title: "Usable paths", unit: "short", paired: true,
            is: "Paths that are ready or on standby, and the highest number observed.",
            absent: "there is no multipath target, or it has no device.",
            runbooks: [rule("PathsLost"), rule("PathsDegraded")],
          },
          [least(of("quorumwatch_multipath_usable_paths"), "instance", "map"), "{{target}} {{instance}} {{map}} usable"],
          [worst(of("quorumwatch_multipath_expected_paths"), "instance", "map"), "{{target}} {{instance}} {{map}} expected"],
        ),
        bars(
          {
            title: "Path failures", unit: "short",
            is: "Failures of the device's paths. Each failure briefly pauses I/O.",
            absent: "there is no multipath target, or it has no device.",
            runbooks: [rule("PathsFlap")],
          },
          [happened("quorumwatch_multipath_path_faults_total", "", "instance", "map"), "{{target}} {{instance}} {{map}}"],
        ),
      ],
    },
  ],
});
