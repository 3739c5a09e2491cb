// The table with a row for each target and a column for each signal, as on the daemon's status page.
import { TARGET } from "./alerts";
import { NO_YES, type Panel, type Word, link, valueColumns } from "./panels";
import { CHOSEN, of } from "./query";
import { ROUND_TRIPS, STATES, states } from "./summary";

const CLUSTER_URL =
  "/d/quorumwatch-cluster?var-system=${__data.fields.system:percentencode}&var-target=${__data.fields.target:percentencode}" +
  "&${datasource:queryparam}&${cluster:queryparam}&${job:queryparam}&${status_url:queryparam}&${__url_time_range}";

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
const SPLIT = `${of("quorumwatch_split_brain", 'kind=~"unfenced|identity"')} or 0.5 * ${of("quorumwatch_split_brain_unchecked")}`;
const UNREAD = `${of("quorumwatch_consumer_status", 'status=~"parked|unsubscribed"')} == 1`;
const CONSUMER_LAG =
  `${of("quorumwatch_consumer_lag_seconds")} unless on (job, ${TARGET}, consumer_group, topic) (${UNREAD}) or 0 * ${of("quorumwatch_consumer_lag_seconds")}`;
const OFFSET =
  `abs(${of("quorumwatch_clock_offset_seconds", 'source="all"')}) ` +
  `or on (${TARGET}) abs(${of("quorumwatch_clock_claimed_offset_seconds", 'source!="kernel"')})`;

export const signalTable = (): Panel =>
  valueColumns(
    {
      title: "Clusters", width: 24, height: 11,
      is: "The state and the six signals of each target, with the worst first. A cell has the worst current value, and is blank if the signal cannot apply. Elections are those of the last 15 minutes, and the clock skew is the largest offset from the daemon's clock. The name links to the target's dashboard. The status page says how to get a signal that is not measured.",
      absent: "the daemon is not scraped.",
    },
    [
      { title: "state", words: STATES, expression: states(`${CHOSEN},target!=""`) },
      { title: "leader elections", unit: "short", words: MISSING, expression: column(ELECTIONS, NO_LEADER) },
      { title: "split brain", words: [...NO_YES, [0.5, "unknown", "orange"], ...MISSING], expression: column(SPLIT, NO_LEADER) },
      { title: "replication lag", unit: "s", words: MISSING, expression: column(of("quorumwatch_replication_lag_seconds"), NO_REPLICAS) },
      { title: "consumer lag", unit: "s", words: MISSING, expression: column(CONSUMER_LAG, NO_CONSUMERS) },
      { title: "round-trip time", unit: "s", words: MISSING, expression: column(ROUND_TRIPS, NO_PATHS) },
      { title: "clock skew", unit: "s", words: MISSING, expression: column(OFFSET, NO_MEMBERS) },
    ],
  ).id(10).overrideByName("target", [{ id: "links", value: [link("Cluster dashboard", CLUSTER_URL, "").build()] }]);
