import { type Board, choice } from "../board";
import { judged } from "../judged";
import { type Word, bars, heatmap, lines, matrix, measurements, states } from "../panels";
import { CHOSEN, happened, least, of, worst } from "../query";
import type { Find } from "../rules";

const HERE = 'member=~"$member",method=~"$method"';
/** The times between members have sources of their own, which the variable `method` does not list. */
const MEMBER = 'member=~"$member"';
const WAY = "{{instance}} to {{member}} {{method}}";
const BY_DAEMON = { row: "member", column: "instance", columns: 4 };
const SLOW: Word[] = [[0, "no", "green"], [1, "slow", "orange"]];
const LOST: Word[] = [[0, "not confirmed", "green"], [1, "LOSS", "orange"]];

/** Each daemon measures from its own place, so that here none of them may be left out. */
const eachWay = (expression: string, ...by: string[]) => `max by (${["instance", "member", "method", ...by].join(", ")}) (${expression})`;

export const roundTrip = (rule: Find): Board => ({
  name: "round-trip",
  title: "Latency and packet loss",
  question: "What are the latency and the packet loss between the nodes?",
  variables: [
    choice("member", "Member", of("quorumwatch_rtt_seconds")),
    choice("method", "Method", of("quorumwatch_rtt_seconds")),
  ],
  rows: [
    {
      title: "Between the members of each cluster",
      panels: [
        measurements(
          {
            title: "Round-trip time between members", unit: "s", width: 12, height: 9,
            is: "From each member to each peer in its cluster, with the slowest first, as the servers report it or as the mesh measures it between their hosts.",
            absent: "the system does not report this time, and no mesh covers both hosts. The target's status page says how to get it.",
            runbooks: [rule("RoundTripSlow")],
          },
          "round-trip time", ["target", "member", "peer"],
          `max by (target, member, peer) (${of("quorumwatch_member_rtt_seconds", MEMBER)})`,
        ).id(103),
        lines(
          {
            title: "Slowest peer of each member", unit: "s", width: 12, height: 9,
            is: "The longest round-trip time from each member to another member of its cluster. The alert fires when a time stays above twice its usual value plus 10 ms.",
            absent: "the system does not report this time, and no mesh covers both hosts.",
            runbooks: [rule("RoundTripSlow"), rule("ElectionMarginLow")],
          },
          [worst(of("quorumwatch_member_rtt_seconds", MEMBER), "member"), "{{target}} {{member}}"],
        ).id(102),
      ],
    },
    {
      title: "From the daemons to the members",
      panels: [
        matrix(
          {
            title: "Response time matrix (p99)", unit: "s", width: 10, height: 9,
            is: "99th percentile over the last 5 minutes, from each daemon (column) to each member (row), by the fastest selected method. For a nodes target it is the round-trip time of the network, and for a cluster it includes the server's work. A slow row or column indicates a host, and a single slow cell indicates a network path.",
            absent: "that daemon does not measure this member.",
          },
          BY_DAEMON,
          `min by (instance, member) (quorumwatch_rtt_p99_seconds{${CHOSEN},${HERE}})`,
        ),
        matrix(
          {
            title: "Packet loss", unit: "percentunit", width: 10, height: 9,
            is: "Share of packets in the last minute that got no reply, from each daemon (column) to each member (row). The shade of blue shows the loss on a scale from 0 to 100%.",
            absent: "that daemon sends no probe packets to this member.",
            runbooks: [rule("HeavyPacketLoss"), rule("PacketLoss")],
          },
          BY_DAEMON,
          `max by (instance, member) (quorumwatch_rtt_loss_ratio{${CHOSEN},${HERE}})`,
        ).min(0).max(1),
        judged(
          {
            title: "Max packet loss", unit: "percentunit", height: 9,
            is: "The highest share of packets in the last minute that got no reply, on any selected path.",
            absent: "no daemon sends probe packets to a selected member.",
            judges: [rule("HeavyPacketLoss"), rule("PacketLoss")], matchers: 'member=~"$member"',
          },
          [],
          [`max(${of("quorumwatch_rtt_loss_ratio", HERE)})`, "loss"],
        ).id(100),
      ],
    },
    {
      title: "Latency",
      panels: [
        lines(
          {
            title: "Response time (median)", unit: "s",
            is: "Median of each probe round. For a nodes target it is the round-trip time of the network, from kernel timestamps if available. For a cluster it is the duration of a whole request.",
            absent: "the member did not respond in that probe round.",
            runbooks: [rule("RoundTripSlow")],
          },
          [eachWay(of("quorumwatch_rtt_seconds", HERE)), WAY],
        ),
        lines(
          {
            title: "Response time (p99)", unit: "s",
            is: "99th percentile over the last 5 minutes. Overestimates by at most 6% and never underestimates.",
            absent: "the member was not measured in the last 5 minutes.",
          },
          [eachWay(of("quorumwatch_rtt_p99_seconds", HERE)), WAY],
        ),
        heatmap(
          {
            title: "Response time distribution", unit: "s",
            is: "Histogram of response and round-trip times to the selected members. Two bands indicate two kinds of network path, or two methods.",
            absent: "no selected member was measured.",
          },
          `sum by (le) (increase(${of("quorumwatch_rtt_distribution_seconds_bucket", HERE)}[$__rate_interval]))`,
        ),
        states(
          {
            title: "Source of delay",
            is: "Which part takes 50% longer, and at least 0.5 ms longer, than its best value in the last hour: the network (wire), the peer holding packets (peer), or the daemon sending them late (self).",
            absent: "there is not enough history yet, or the method cannot separate the parts.",
            runbooks: [rule("RoundTripSlow")],
          },
          SLOW,
          [eachWay(of("quorumwatch_rtt_slow", HERE), "part"), `${WAY} {{part}}`],
        ),
      ],
    },
    {
      title: "Packet loss",
      panels: [
        lines(
          {
            title: "Packet loss", unit: "percentunit",
            is: "Share of packets in the last minute that got no reply, by direction if the member reports it. The alert also requires at least 100 packets.",
            absent: "the method sends no probe packets, or sent none in the last minute.",
            runbooks: [rule("HeavyPacketLoss")],
          },
          [eachWay(of("quorumwatch_rtt_loss_direction_ratio", HERE), "direction"), `${WAY} {{direction}}`],
        ),
        states(
          {
            title: "Confirmed packet loss",
            is: "Whether a statistical test over counted packets has confirmed a loss of about 1% or more, by direction. Unconfirmed loss may still exist.",
            absent: "the method sends no probe packets.",
            runbooks: [rule("PacketLoss")],
          },
          LOST,
          [eachWay(of("quorumwatch_rtt_loss_confirmed", HERE), "direction"), `${WAY} {{direction}}`],
        ),
        lines(
          {
            title: "TCP retransmission rate", unit: "percentunit",
            is: "Share of TCP segments to each peer that the quorumwatch host retransmitted, across all of its connections. The alert uses a 5-minute window and also requires a minimum number of retransmissions.",
            absent: "there is no host target, or no traffic to the peer.",
            alerts: [rule("TcpRetransmits")],
          },
          [
            `max by (instance, peer, port_class) (rate(${of("quorumwatch_tcp_retransmits_total")}[$__rate_interval]) / (rate(${of("quorumwatch_tcp_segments_sent_total")}[$__rate_interval]) > 0))`,
            "{{instance}} to {{peer}} {{port_class}}",
          ],
        ),
        lines(
          {
            title: "Jitter", unit: "s",
            is: "Smoothed mean difference between consecutive round-trip times on the same path.",
            absent: "the method sends one packet at a time.",
          },
          [eachWay(of("quorumwatch_rtt_jitter_seconds", HERE)), WAY],
        ),
      ],
    },
    {
      title: "Election margins and measurement quality",
      collapsed: true,
      panels: [
        lines(
          {
            title: "Election timeout margin", unit: "none", logarithmic: true,
            is: "The election timeout divided by 10 round trips from the member to its leader or to the nearest majority. Below 1, expect elections even when nothing has failed.",
            absent: "the timeout or the round-trip time between members is unknown.",
            alerts: [rule("ElectionMarginLow")],
          },
          [least(of("quorumwatch_election_timeout_margin_ratio", MEMBER), "member", "method"), "{{target}} {{member}} {{method}}"],
        ),
        lines(
          {
            title: "Heartbeat margin", unit: "none", logarithmic: true,
            is: "The heartbeat interval divided by the round-trip time from the member to its leader or to the nearest majority. Below 1, a round trip takes longer than the heartbeat interval.",
            absent: "the interval or the round-trip time between members is unknown.",
            alerts: [rule("HeartbeatMarginLow")],
          },
          [least(of("quorumwatch_heartbeat_margin_ratio", MEMBER), "member", "method"), "{{target}} {{member}} {{method}}"],
        ),
        lines(
          {
            title: "Measurement error", unit: "s",
            is: "How much of the round-trip time may have been spent in the daemon or the member instead of the network.",
            absent: "the error is unknown and could be any part of the round-trip time.",
            runbooks: [rule("MethodDegraded")],
          },
          [eachWay(of("quorumwatch_rtt_error_seconds", HERE)), WAY],
        ),
        lines(
          {
            title: "Peer and send delay", unit: "s",
            is: "How long the member held a packet before replying, and how late the daemon sent a packet. Neither is included in the round-trip time.",
            absent: "the method cannot measure this.",
          },
          [eachWay(of("quorumwatch_rtt_peer_held_seconds", HERE)), `${WAY} held`],
          [eachWay(of("quorumwatch_rtt_send_lag_seconds", HERE)), `${WAY} sent late`],
        ),
        states(
          {
            title: "Measurement method",
            is: "Whether the member is measured with a less accurate method than configured. STAMP with kernel timestamps is the most accurate, then ICMP, then TCP.",
            absent: "the member is not measured.",
            alerts: [rule("MethodDegraded")],
          },
          [[0, "as configured", "green"], [1, "degraded", "blue"]],
          [eachWay(of("quorumwatch_rtt_method_degraded", HERE)), WAY],
        ),
        bars(
          {
            title: "Irregular replies", unit: "short",
            is: "late: arrived after the packet was counted as lost. duplicated: a second reply to the same packet. reordered: arrived after a newer reply. disturbed: discarded because a stall or clock step on the quorumwatch host invalidated its timing.",
            absent: "the method sends no probe packets.",
          },
          [happened("quorumwatch_rtt_late_total", HERE, "instance", "member", "method"), `${WAY} late`],
          [happened("quorumwatch_rtt_duplicate_total", HERE, "instance", "member", "method"), `${WAY} duplicated`],
          [happened("quorumwatch_rtt_reordered_total", HERE, "instance", "member", "method"), `${WAY} reordered`],
          [happened("quorumwatch_rtt_disturbed_total", HERE, "instance", "member", "method"), `${WAY} disturbed`],
        ),
      ],
    },
    {
      title: "Node mesh",
      collapsed: true,
      panels: [
        lines(
          {
            title: "Peers", unit: "short", decimals: 0,
            is: "Other nodes that each daemon knows from its member list and DNS, and how many of them it probes, which is fewer in a sparse mesh. If the known counts differ, the daemons have different lists.",
            absent: "there is no nodes target.",
          },
          [worst(of("quorumwatch_mesh_peers"), "instance"), "{{instance}} {{target}} known"],
          [worst(of("quorumwatch_mesh_probed_peers"), "instance"), "{{instance}} {{target}} probed"],
        ),
        lines(
          {
            title: "Zone pair coverage", unit: "percentunit",
            is: "Share of ordered zone pairs in which some node probes another, assuming that all daemons use this daemon's list. Below 100%, a broken network path between two zones may go undetected.",
            absent: "there is no nodes target.",
          },
          [least(of("quorumwatch_mesh_zone_pairs_covered_ratio"), "instance"), "{{instance}} {{target}}"],
        ).max(1),
      ],
    },
  ],
});
