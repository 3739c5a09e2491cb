import type { Board } from "../board";
import { lines } from "../panels";
import { happened, least, of, worst } from "../query";
import type { Find } from "./index";

export const infrastructure = (rule: Find): Board => ({
  name: "infrastructure",
  title: "Infrastructure",
  question: "Would a fail-over get past fencing, proxies, names, certificates and storage?",
  variables: [],
  rows: [
    {
      title: "Pacemaker",
      panels: [
        lines(
          {
            title: "Quorum and fencing", unit: "short",
            is: "1 where the node has the quorum, and where it could fence.",
            absent: "there is no such target.",
            runbooks: [rule("PartitionWithoutQuorum"), rule("FencingUnavailable"), rule("UnfencedTakeover")],
          },
          [least(of("quorumwatch_pacemaker_quorate"), "member"), "{{target}} {{member}} quorum"],
          [least(of("quorumwatch_pacemaker_fencing_ready"), "member"), "{{target}} {{member}} fencing"],
        ),
        lines(
          {
            title: "Nodes out of control", unit: "short",
            is: "Nodes that are lost and not fenced, and nodes in maintenance.",
            absent: "there is no such target.",
            runbooks: [rule("NodeUnclean"), rule("MaintenanceForgotten")],
          },
          [worst(of("quorumwatch_pacemaker_unclean_nodes")), "{{target}} unclean"],
          [worst(of("quorumwatch_pacemaker_maintenance_nodes")), "{{target}} maintenance"],
        ),
      ],
    },
    {
      title: "HAProxy",
      panels: [
        lines(
          {
            title: "Usable servers", unit: "short",
            is: "Servers that would get a new session, and how many should.",
            absent: "there is no such target, or too little traffic to tell.",
            runbooks: [rule("BackendDown"), rule("BackendDegraded")],
          },
          [least(of("quorumwatch_backend_usable_servers"), "backend"), "{{target}} {{backend}} usable"],
          [worst(of("quorumwatch_backend_expected_servers"), "backend"), "{{target}} {{backend}} expected"],
        ),
        lines(
          {
            title: "Uneven load", unit: "short",
            is: "The busiest server to the others, by weight.",
            absent: "there is no such target, or too little traffic to tell.",
            alerts: [rule("BackendUneven")],
          },
          [worst(of("quorumwatch_backend_imbalance_ratio"), "backend"), "{{target}} {{backend}}"],
        ),
        lines(
          {
            title: "Answers that fail", unit: "percentunit",
            is: "Of the worst server whose checks pass.",
            absent: "there is no such target, or too little traffic to tell.",
            alerts: [rule("BackendFailing")],
          },
          [worst(of("quorumwatch_backend_failure_ratio"), "backend"), "{{target}} {{backend}}"],
        ),
      ],
    },
    {
      title: "Names",
      panels: [
        lines(
          {
            title: "Old answers", unit: "s",
            is: "How long each server has given an old address.",
            absent: "there is no target of DNS, or nobody says what is right.",
            runbooks: [rule("DnsBehind")],
          },
          [worst(of("quorumwatch_dns_behind_seconds"), "member", "name"), "{{target}} {{member}} {{name}}"],
        ),
        lines(
          {
            title: "Time-to-live", unit: "s",
            is: "The longest of the chain, beside the budget.",
            absent: "there is no target of DNS, or nobody says what is right.",
            runbooks: [rule("DnsTtlTooLong")],
          },
          [worst(of("quorumwatch_dns_ttl_seconds"), "name"), "{{target}} {{name}}"],
          [worst(of("quorumwatch_dns_failover_budget_seconds")), "{{target}} budget"],
        ),
      ],
    },
    {
      title: "Certificates",
      panels: [
        lines(
          {
            title: "Time left", unit: "s",
            is: "Until each certificate ends, by the clock that is furthest ahead.",
            absent: "no target speaks TLS, or the clocks of its members are not read.",
            runbooks: [rule("CertificateExpires"), rule("CertificateOverdue"), rule("CertificateNotLoaded")],
          },
          [least(of("quorumwatch_certificate_expiry_seconds"), "member", "part"), "{{target}} {{member}} {{part}}"],
        ),
        lines(
          {
            title: "Refused by a clock", unit: "s",
            is: "How far a member's clock is outside the life of a good certificate.",
            absent: "no target speaks TLS, or the clocks of its members are not read.",
            runbooks: [rule("CertificateRefused")],
          },
          [worst(of("quorumwatch_certificate_refused_seconds"), "member", "reason"), "{{target}} {{member}} {{reason}}"],
        ),
      ],
    },
    {
      title: "Storage paths",
      panels: [
        lines(
          {
            title: "Usable paths", unit: "short",
            is: "Paths that are ready or stand by, and the most that there were.",
            absent: "there is no multipath target, or it has no device.",
            runbooks: [rule("PathsLost"), rule("PathsDegraded")],
          },
          [least(of("quorumwatch_multipath_usable_paths"), "instance", "map"), "{{target}} {{instance}} {{map}} usable"],
          [worst(of("quorumwatch_multipath_expected_paths"), "instance", "map"), "{{target}} {{instance}} {{map}} expected"],
        ),
        lines(
          {
            title: "Paths that failed", unit: "short",
            is: "Each failure stops I/O for a moment.",
            absent: "there is no multipath target, or it has no device.",
            runbooks: [rule("PathsFlap")],
          },
          [happened("quorumwatch_multipath_path_faults_total", "", "instance", "map"), "{{target}} {{instance}} {{map}}"],
        ),
      ],
    },
  ],
});
