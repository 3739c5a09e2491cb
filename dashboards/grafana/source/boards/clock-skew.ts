import { type Board, choice } from "../board";
import { judged, skewedClockColours } from "../judged";
import { type Word, bars, lines, measurements, stat, states } from "../panels";
import { SITE, happened, increments, of, provedOffset, stateOf, worst } from "../query";
import type { Find } from "../rules";

const STATES = ["proved_in_sync", "cannot_prove", "proved_skewed"];
const STATE_WORDS: Word[] = [[0, "in sync", "green"], [1, "unverified", "text"], [2, "SKEWED", "red"]];
const SOURCE_WORDS: Word[] = [[0, "unreachable", "orange"], [1, "reachable", "text"], [2, "selected", "green"]];
const HERE = 'member=~"$member"';
const MEMBER = "{{target}} {{member}}";
const OFFSET = of("quorumwatch_clock_offset_seconds", `source="all",${HERE}`);
const BOUND = of("quorumwatch_clock_bound_seconds", `source="all",${HERE}`);
const SOURCE_OFFSET = of("quorumwatch_chrony_source_offset_seconds", HERE);
const SOURCE_ERROR = of("quorumwatch_chrony_source_error_seconds", HERE);
/** Each daemon has a clock of its own to measure by, so that none of them may be left out. */
const everyDaemon = (expression: string, ...by: string[]) => `max by (${["instance", "target", ...by].join(", ")}) (${expression})`;
/** 1 for each problem of the verdict, and 0 for each series of `measured`. The gauges about outliers do not use the warning threshold. */
const hasProblem = (measured: string, matchers: string) => `0 * abs(${measured}) or sgn(${of("quorumwatch_problem", matchers)})`;

export const clockSkew = (rule: Find): Board => ({
  name: "clock-skew",
  title: "Clock skew",
  question: "Which clock is wrong, by how much, and with what error bound?",
  variables: [choice("member", "Member", of("quorumwatch_clock_state"))],
  rows: [
    {
      title: "Current state",
      panels: [
        judged(
          {
            title: "Skewed clocks", unit: "short", decimals: 0, width: 12,
            is: "Members of each target whose clock offset from the quorumwatch host is confirmed to exceed the system's tolerance. The count is orange if the offsets are too small to page.",
            absent: "no member of the target reports its time.",
            ...skewedClockColours(rule, HERE), judges: [rule("ClockSkewed")], neutral: false,
          },
          ["system", "target"],
          [`sum by (system, target) (${worst(of("quorumwatch_clock_state", `state="proved_skewed",${HERE}`), "member")})`, "{{system}} {{target}}"],
        ),
        stat(
          {
            title: "Unverified clocks", unit: "short", decimals: 0, width: 12,
            is: "Members whose clock cannot be shown to be in sync or skewed, because the error bound is wider than the tolerance or the member is unreachable.",
            absent: "no member of the target reports its time.",
            runbooks: [rule("ClockUnproved")],
          },
          [`sum by (system, target) (${worst(of("quorumwatch_clock_state", `state="cannot_prove",${HERE}`), "member")})`, "{{system}} {{target}}"],
        ),
        stat(
          {
            title: "Clock outliers", unit: "short", decimals: 0, width: 12,
            is: "Members whose clock is confirmed to differ from the clocks of most members by more than the warning threshold. Without a majority, the reference is the clock of the quorumwatch host or of another member.",
            absent: "no member of the target reports its time.",
            counts: rule("ClockOutlier"),
          },
          [`sum by (system, target) (${worst(hasProblem(OFFSET, `code="clock_outlier",${HERE}`), "member")})`, "{{system}} {{target}}"],
        ),
        stat(
          {
            title: "Skewed quorumwatch hosts", unit: "short", decimals: 0, width: 12, height: 5,
            is: "Daemons whose own clock is confirmed to differ from the clocks of most members by more than the warning threshold. The offsets that these daemons report include their own error.",
            absent: "no target has two members that report their time.",
            counts: rule("OwnClockOutlier"),
          },
          [`sum(max by (instance) (${hasProblem(of("quorumwatch_clock_skew_seconds"), 'code="own_clock_outlier"')}))`, "daemons"],
        ),
      ],
    },
    {
      title: "Clock offsets",
      panels: [
        states(
          {
            title: "Clock state", height: 9,
            is: "in sync: confirmed within the tolerance. SKEWED: confirmed outside the tolerance. unverified: the measurement allows both. SKEWED pages, except that a clock profile without a critical threshold only warns below 5 minutes.",
            absent: "the member does not report its time.",
            runbooks: [rule("ClockSkewed"), rule("ClockUnproved")],
          },
          STATE_WORDS,
          [stateOf("quorumwatch_clock_state", "state", STATES, HERE, "member"), MEMBER],
        ),
        lines(
          {
            title: "Offset from the quorumwatch host (at least)", unit: "s", signed: true,
            is: "The measured offset, reduced by its error bound. Positive means ahead. At 0, the clock may be correct, and the panel Error bound shows how wrong it could be.",
            absent: "the member does not report its time or is unreachable.",
            runbooks: [rule("ClockSkewed")],
          },
          // Adding 0 turns -0 into 0.
          [everyDaemon(`sgn(${OFFSET}) * ${provedOffset(OFFSET, BOUND)} + 0`, "member"), `{{instance}} ${MEMBER}`],
        ),
        lines(
          {
            title: "Largest skew within a target (at least)", unit: "s",
            is: "Lower bound of the largest difference between any two members' clocks. The quorumwatch host's clock does not affect it.",
            absent: "fewer than two members report their time.",
            runbooks: [rule("ClocksApart")],
          },
          [worst(of("quorumwatch_clock_skew_seconds", 'bound="lower"')), "{{system}} {{target}}"],
        ),
        measurements(
          {
            title: "Tolerance", unit: "s",
            is: "The offset at which the system is affected, according to its clock profile. An offset beyond the warning threshold raises a warning. An offset beyond the critical threshold pages, or beyond 5 minutes if the profile has none. The clock state uses the critical threshold, or the warning threshold if there is no other.",
            absent: "no member of the target reports its time.",
          },
          "tolerance", ["system", "target", "profile", "severity"],
          worst(of("quorumwatch_clock_limit_seconds"), "profile", "severity"),
        ),
      ],
    },
    {
      title: "Clock events and measurement quality",
      collapsed: true,
      panels: [
        bars(
          {
            title: "Clock steps", unit: "short",
            is: "Forward and backward steps of each member's clock, and steps of each quorumwatch host's wall clock. A step on a quorumwatch host is not attributed to the members.",
            absent: "the member does not report its time.",
            alerts: [rule("ClockStepped"), rule("WallClockJumped")],
          },
          [happened("quorumwatch_clock_steps_total", HERE, "member", "direction"), `${MEMBER} {{direction}}`],
          [`max by (instance) (${increments(`quorumwatch_wall_clock_jumps_total{${SITE}}`)})`, "{{instance}} quorumwatch host"],
        ),
        states(
          {
            title: "Self-reported synchronisation",
            is: "Whether the member reports that its clock is synchronised, by source. A wrong clock can still report that it is synchronised.",
            absent: "the member does not report this.",
            alerts: [rule("ClockUnsynchronised")],
          },
          [[0, "not synchronised", "orange"], [1, "synchronised", "green"]],
          [`min by (instance, target, member, source) (${of("quorumwatch_clock_synchronised", HERE)})`, `{{instance}} ${MEMBER} {{source}}`],
        ),
        lines(
          {
            title: "Error bound", unit: "s",
            is: "Half the width of the interval that contains the true offset: half a round trip, plus the imprecision of the source.",
            absent: "the member does not report its time or is unreachable.",
          },
          [everyDaemon(BOUND, "member"), `{{instance}} ${MEMBER}`],
        ),
        lines(
          {
            title: "Falsetickers", unit: "short",
            is: "Measurement sources for the member's clock whose intervals do not overlap with those of the other sources.",
            absent: "the member does not report its time or is unreachable.",
          },
          [worst(of("quorumwatch_clock_falsetickers", HERE), "member"), MEMBER],
        ),
      ],
    },
    {
      title: "Time sources and self-reported values",
      collapsed: true,
      panels: [
        states(
          {
            title: "chronyd sources",
            is: "The state of each source of each probed chronyd: selected, reachable, or unreachable for the last 8 polls.",
            absent: "no member is probed with the chrony protocol, or chronyd does not report its sources.",
            runbooks: [rule("ClockUnsynchronised")],
          },
          SOURCE_WORDS,
          [
            everyDaemon(`2 * (${of("quorumwatch_chrony_source_selected", HERE)} == 1) or ${of("quorumwatch_chrony_source_reachable", HERE)}`, "member", "peer"),
            `{{instance}} ${MEMBER} {{peer}}`,
          ],
        ),
        lines(
          {
            title: "Offset from chronyd sources", unit: "s", signed: true, rankedBy: everyDaemon(`abs(${SOURCE_OFFSET})`, "member", "peer"),
            is: "How far the chronyd host's clock is ahead of each source at the last sample. The two lines show chronyd's own error estimate.",
            absent: "no member is probed with the chrony protocol, or the source is unreachable.",
            runbooks: [rule("ClockUnsynchronised")],
          },
          [everyDaemon(`${SOURCE_OFFSET} - ${SOURCE_ERROR}`, "member", "peer"), `{{instance}} ${MEMBER} {{peer}} at least`],
          [everyDaemon(`${SOURCE_OFFSET} + ${SOURCE_ERROR}`, "member", "peer"), `{{instance}} ${MEMBER} {{peer}} at most`],
        ),
        lines(
          {
            title: "Self-reported offset", unit: "s", signed: true,
            is: "The member's own estimate of how far its clock is ahead of true time, by source. Compare it with the measured offset above.",
            absent: "the member does not report an offset, or reports that it is not synchronised.",
          },
          [everyDaemon(of("quorumwatch_clock_claimed_offset_seconds", HERE), "member", "source"), `{{instance}} ${MEMBER} {{source}}`],
        ),
        lines(
          {
            title: "Frequency error", unit: "ppm", signed: true,
            is: "How much too fast the member's oscillator runs, in parts per million, as reported by the member. Slow changes come from temperature. A jump indicates a migrated or suspended machine.",
            absent: "the member does not report this.",
          },
          [everyDaemon(`1e6 * ${of("quorumwatch_clock_frequency_error_ratio", HERE)}`, "member", "source"), `{{instance}} ${MEMBER} {{source}}`],
        ),
      ],
    },
  ],
});
