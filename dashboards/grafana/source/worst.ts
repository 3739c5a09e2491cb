// The overview's lists, which have the worst few subjects of each signal.
import { TARGET, pagesFirst } from "./alerts";
import { CONSUMER_ALERTS, judged } from "./judged";
import { type Panel, clusterLink, verdict } from "./panels";
import { of } from "./query";
import type { Find } from "./rules";
import { CLOCK_OFFSETS, ROUND_TRIPS, SPLIT, SPLIT_WORDS } from "./summary";

const FIRST_ID = 110;
const NAME = "{{cluster}} {{system}} {{target}}";
const CONSUMER_LAG = of("quorumwatch_consumer_lag_seconds");
const ELECTIONS = `increase(${of("quorumwatch_leader_elections_total")}[15m])`;

const labels = (...subject: string[]): string[] => [TARGET, ...subject];
const each = (expression: string, ...subject: string[]): string => `max by (${labels(...subject).join(", ")}) (${expression})`;

export const worstOfEachSignal = (rule: Find): Panel[] =>
  [
    judged(
      {
        title: "Most elections", unit: "short", decimals: 0,
        is: "Elections of each target in the last 15 minutes, whatever their cause.",
        absent: "no selected target has elections, or the daemon has just started.",
        judges: [rule("UnplannedElections"), rule("ElectionStorm")], more: "leader-elections",
      },
      labels("scope"),
      [each(`sum without (cause) (${ELECTIONS})`, "scope"), `${NAME} {{scope}}`],
    ),
    verdict(
      {
        title: "Split brain by target",
        is: "Whether the target has two confirmed leaders that accept writes, or members from different clusters. Unknown while a member that may be a leader does not respond.",
        absent: "no selected target has elections, or none is reachable.",
        more: "split-brain",
      },
      SPLIT_WORDS,
      [each(SPLIT, "scope"), `${NAME} {{scope}}`],
    ),
    judged(
      {
        title: "Slowest replicas", unit: "s",
        is: "Time since the leader passed the position of each replica.",
        absent: "no selected target has replicas, or no leader has been probed yet.",
        judges: [rule("ReplicationLag"), rule("ReplicationLagLong")], more: "replication-lag",
      },
      labels("member"),
      [each(of("quorumwatch_replication_lag_seconds"), "member"), "{{cluster}} {{target}} {{member}}"],
    ),
    judged(
      {
        title: "Slowest consumers", unit: "s",
        is: "Age of the oldest unconsumed message of each consumer group or queue. Those that have a page are listed before the others.",
        absent: "no selected target has consumers, or none has committed anything yet.",
        judges: CONSUMER_ALERTS.map(rule), more: "consumer-lag", rankedBy: pagesFirst(CONSUMER_LAG, "cluster", "consumer_group", "topic"),
      },
      labels("consumer_group", "topic"),
      [each(CONSUMER_LAG, "consumer_group", "topic"), "{{cluster}} {{target}} {{consumer_group}} {{topic}}"],
    ),
    judged(
      {
        title: "Slowest paths", unit: "s",
        is: "The member of each target that has the longest round-trip time to another member, as the servers or a mesh measure it.",
        absent: "no selected target reports it, and no mesh covers the hosts of its members.",
        judges: [rule("RoundTripSlow")], more: "round-trip",
      },
      labels(),
      [`topk by (${TARGET}) (1, ${each(ROUND_TRIPS, "member")})`, "{{cluster}} {{target}} {{member}}"],
    ),
    judged(
      {
        title: "Largest clock skew (at least)", unit: "s",
        is: "The offset of each member's clock from the daemon's clock, minus its error bound. At 0, the clock may be correct.",
        absent: "no selected target reports its time.",
        judges: [rule("ClockSkewed")], more: "clock-skew",
      },
      labels("member"),
      [each(CLOCK_OFFSETS, "member"), "{{cluster}} {{target}} {{member}}"],
    ),
  ].map((panel, index) => panel.span(8).dataLinks([clusterLink("__field.labels")]).id(FIRST_ID + index));
