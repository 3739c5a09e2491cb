import type { Board } from "../board";
import { NO_YES, type Word, bars, lines, stat, states, verdict } from "../panels";
import { happened, happenedInAll, of, worst } from "../query";
import type { Find } from "../rules";

const TARGET = "{{system}} {{target}} {{scope}}";
const SPLIT: Word[] = [[0, "no", "green"], [1, "SPLIT", "red"]];
const UNPROVEN: Word[] = [[0, "no", "green"], [0.5, "unknown", "orange"], [1, "YES", "red"]];
const UNCHECKED = `0.5 * ${of("quorumwatch_split_brain_unchecked")}`;
const STALE: Word[] = [[0, "no", "green"], [1, "stale leader", "orange"]];

export const splitBrain = (rule: Find): Board => ({
  name: "split-brain",
  title: "Split brain",
  question: "How many leaders are there at the same instant, and can the second one cause harm?",
  rows: [
    {
      title: "Current state",
      panels: [
        verdict(
          {
            title: "Two leaders accepting writes", width: 6, height: 5,
            is: "Whether any target has two confirmed simultaneous leaders, and the older leader is not fenced. Writes accepted by one of them will be lost. unknown: a member that may be a leader does not respond.",
            absent: "no selected target has elections, or none is reachable.",
            alerts: [rule("SplitBrain")],
          },
          UNPROVEN,
          [`max(${of("quorumwatch_split_brain", 'kind="unfenced"')} or ${UNCHECKED})`, "unfenced"],
        ),
        verdict(
          {
            title: "Cluster identity split", width: 6, height: 5,
            is: "Whether members of one target belong to different clusters.",
            absent: "no selected target has elections, or none is reachable.",
            alerts: [rule("ClusterIdentitySplit")],
          },
          NO_YES,
          [`max(${of("quorumwatch_split_brain", 'kind="identity"')})`, "identity"],
        ),
        stat(
          {
            title: "Diverged writes", unit: "bytes", width: 6,
            is: "Bytes that the older of two leaders wrote and the newer leader does not have, in the current or last overlap. They are lost when the older leader starts to follow the newer one.",
            absent: "there is no overlap, or the system does not report positions.",
            alerts: [rule("DivergedWrites")],
          },
          [worst(of("quorumwatch_split_brain_diverged_bytes")), TARGET],
        ).noValue("none known"),
        stat(
          {
            title: "Overlaps in time range", unit: "short", decimals: 0, width: 6,
            is: "Confirmed overlaps of two leaders over the dashboard's time range, by the worst kind observed for each.",
            absent: "no selected target has elections, or the daemon was not scraped.",
          },
          [`sum by (kind) (${happenedInAll("quorumwatch_split_brain_overlaps_total", "", "kind")})`, "{{kind}}"],
        ),
      ],
    },
    {
      title: "Confirmed overlaps",
      panels: [
        states(
          {
            title: "Split brain by kind",
            is: "The state of each target. unfenced: both leaders accept writes. identity: the members belong to different clusters.",
            absent: "the target has no elections, or is unreachable.",
            alerts: [rule("SplitBrain"), rule("ClusterIdentitySplit")],
          },
          SPLIT,
          [worst(of("quorumwatch_split_brain", 'kind=~"unfenced|identity"'), "kind"), `${TARGET} {{kind}}`],
        ),
        states(
          {
            title: "Stale leader",
            is: "A former leader still claims leadership alongside the new leader, but cannot commit (fenced). Data is safe, but clients of the stale leader hang or get stale reads.",
            absent: "the target has no elections, or is unreachable.",
            alerts: [rule("StaleLeader")],
          },
          STALE,
          [worst(of("quorumwatch_split_brain", 'kind="fenced"')), TARGET],
        ),
        states(
          {
            title: "Isolated leader", height: 4,
            is: "An unfenced leader is cut off from the majority, and its daemon cannot see whether the other side has replaced it.",
            absent: "no leader is isolated.",
            alerts: [rule("IsolatedLeader")],
          },
          [[1, "ISOLATED", "red"]],
          [worst(of("quorumwatch_leader_isolated"), "member"), `${TARGET} {{member}}`],
        ).noValue("none"),
        states(
          {
            title: "Leaders seen by daemons with a partial view", height: 4,
            is: "The unfenced leader that a daemon sees while it cannot probe another member that may be a leader. Two members of one target at the same time indicate a split brain.",
            absent: "every daemon reaches all members that may be a leader.",
            alerts: [rule("SplitBrainAcrossDaemons")],
          },
          [[1, "leader", "orange"]],
          [worst(of("quorumwatch_leader_unfenced"), "member"), `${TARGET} {{member}}`],
        ).noValue("none"),
        lines(
          {
            title: "Claimed and confirmed leaders", unit: "short", paired: true,
            is: "Members that claim leadership, and members confirmed to be leader at the same instant. More claims than confirmed leaders indicate a leadership transfer, or a member without followers.",
            absent: "the target is unreachable.",
          },
          [worst(`sum by (instance, system, target, scope) (${of("quorumwatch_leader_claim")})`), `${TARGET} claims`],
          [worst(of("quorumwatch_leaders")), `${TARGET} confirmed`],
        ),
        bars(
          {
            title: "Overlaps", unit: "short",
            is: "Confirmed overlaps of two leaders, by kind, at the time they began.",
            absent: "the target has no elections, or is unreachable.",
          },
          [happened("quorumwatch_split_brain_overlaps_total", "", "kind"), `${TARGET} {{kind}}`],
        ),
      ],
    },
    {
      title: "Duration and data loss",
      collapsed: true,
      panels: [
        lines(
          {
            title: "Overlap duration", unit: "s",
            is: "Lower and upper bound of the duration of the current or last overlap.",
            absent: "there was no overlap in the last 15 minutes.",
            runbooks: [rule("SplitBrain")],
          },
          [worst(of("quorumwatch_split_brain_overlap_seconds"), "bound"), `${TARGET} {{bound}}`],
        ).noValue("no overlap"),
        lines(
          {
            title: "Diverged writes", unit: "bytes",
            is: "Bytes that the older of two leaders wrote and the newer leader does not have.",
            absent: "there is no overlap, or the system does not report positions.",
            alerts: [rule("DivergedWrites")],
          },
          [worst(of("quorumwatch_split_brain_diverged_bytes")), TARGET],
        ).noValue("no overlap"),
      ],
    },
  ],
});
