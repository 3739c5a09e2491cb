// The table with a row for each target and a column for each signal, as on the daemon's status page.
import { TARGET, problems } from "./alerts";
import { CODES } from "./codes";
import { type Panel, type Word, clusterLink, valueColumns } from "./panels";
import { CHOSEN, of, provedOffset } from "./query";
import { CLOCK_OFFSETS, CONSUMER_LAG, ROUND_TRIPS, SPLIT, STATES, states } from "./summary";

const NOT_MEASURED = -1;
const UNKNOWN = -2;
const BLANK = -3;
/** No signal is negative, so these values can say why it is missing. */
const MISSING: Word[] = [[NOT_MEASURED, "not measured", "transparent"], [UNKNOWN, "unknown", "transparent"], [BLANK, " ", "transparent"]];

// The systems to which a signal cannot apply. A test compares them with each system.toml.
const NO_MEMBERS = "certificates|dns|multipath";
const NO_PATHS = `${NO_MEMBERS}|clocks|host`;
const NO_CLUSTER = `${NO_PATHS}|nodes`;
const NO_LEADER = `${NO_CLUSTER}|cassandra|cockroachdb|temporal`;
const NO_REPLICAS = `${NO_LEADER}|haproxy|kubernetes|pacemaker`;
const NO_CONSUMERS = `${NO_CLUSTER}|cassandra|cockroachdb|consul|elasticsearch|etcd|haproxy|kubernetes|mongodb|mysql|pacemaker|postgres|zookeeper`;

const worstOfTarget = (expression: string): string => `max by (${TARGET}) (${expression})`;

/** A value for every target. Without the signal, a target whose probe fails is unknown. */
const column = (expression: string, blank: string): string =>
  `${worstOfTarget(expression)} or ${BLANK} * group by (${TARGET}) (${of("quorumwatch_probe_success", `system=~"${blank}"`)}) ` +
  `or ${worstOfTarget(of("quorumwatch_probe_success"))} + ${UNKNOWN}`;

const ELECTIONS = `round(sum by (${TARGET}, instance) (increase(${of("quorumwatch_leader_elections_total")}[15m])))`;
const NO_KNOWN_LEADER = -4;
const ELECTION_WORDS: Word[] = [[NO_KNOWN_LEADER, "NO LEADER", "red"], ...MISSING];
const LEADERLESS = `${NO_KNOWN_LEADER} * group by (${TARGET}) (${problems(`${CHOSEN},code=~"${CODES.QuorumwatchNoLeader}"`, "critical")})`;
const SPLIT_WORDS: Word[] = [[0, "no", "transparent"], [0.5, "unknown", "orange"], [1, "YES", "red"]];
const CLAIMED_OFFSET = of("quorumwatch_clock_claimed_offset_seconds", 'source!="kernel"');
const OFFSET =
  `${CLOCK_OFFSETS} or on (${TARGET}) (${provedOffset(CLAIMED_OFFSET, of("quorumwatch_clock_claimed_bound_seconds"))} or abs(${CLAIMED_OFFSET}))`;

export const signalTable = (): Panel =>
  valueColumns(
    {
      title: "Clusters", width: 24, height: 11,
      is: "The state and the six signals of each target, with the worst first. A cell has the worst current value, and is blank if the signal cannot apply. Elections are those of the last 15 minutes, unless the target has paged because it has no leader, and the clock skew is the largest offset from the daemon's clock minus its error bound, so 0 means that no skew is confirmed. The name links to the target's dashboard. The status page says how to get a signal that is not measured.",
      absent: "the daemon is not scraped.",
    },
    [
      { title: "state", words: STATES, expression: states(`${CHOSEN},target!=""`) },
      { title: "leader elections", unit: "short", words: ELECTION_WORDS, expression: `${LEADERLESS} or ${column(ELECTIONS, NO_LEADER)}` },
      { title: "split brain", words: [...SPLIT_WORDS, ...MISSING], expression: column(SPLIT, NO_LEADER) },
      { title: "replication lag", unit: "s", words: MISSING, expression: column(of("quorumwatch_replication_lag_seconds"), NO_REPLICAS) },
      { title: "consumer lag", unit: "s", words: MISSING, expression: column(CONSUMER_LAG, NO_CONSUMERS) },
      { title: "round-trip time", unit: "s", words: MISSING, expression: column(ROUND_TRIPS, NO_PATHS) },
      { title: "clock skew", unit: "s", words: MISSING, expression: column(OFFSET, NO_MEMBERS) },
    ],
  ).id(10).overrideByName("target", [{ id: "links", value: [clusterLink("__data.fields").build()] }]);
