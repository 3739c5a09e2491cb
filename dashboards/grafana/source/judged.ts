// Panels for measurements whose threshold the user can change. A dashboard cannot know that threshold when it is generated,
// so a number takes its colour from the firing alert, and a graph reads the threshold from its gauge.
import { SEVERITIES, type Severity, alerts, problems } from "./alerts";
import { CODES } from "./codes";
import { type About, NOT_MONITORED, type Query, asSignal, fixedColour, lines, stat } from "./panels";
import { CHOSEN, labelled, least, of, worst } from "./query";
import { type Find, type Rule, SEVERITY_COLOURS } from "./rules";

interface Threshold {
  measurement: string;
  /** Absent unless the threshold is configured, and +Inf if it is disabled. */
  gauge: string;
  /** Whether values below the threshold are bad. */
  below?: boolean;
}

/** The thresholds that graphs show as a line. */
const THRESHOLDS: Record<string, Threshold> = {
  QuorumwatchReplicationLag: { measurement: "quorumwatch_replication_lag_seconds", gauge: "quorumwatch_threshold_replication_lag_seconds" },
  QuorumwatchReplicationLagLong: { measurement: "quorumwatch_replication_lag_seconds", gauge: "quorumwatch_threshold_replication_lag_critical_seconds" },
  QuorumwatchConsumerLagging: { measurement: "quorumwatch_consumer_lag_seconds", gauge: "quorumwatch_threshold_consumer_lag_seconds" },
  QuorumwatchConsumerLagLong: { measurement: "quorumwatch_consumer_lag_seconds", gauge: "quorumwatch_threshold_consumer_lag_critical_seconds" },
  QuorumwatchRetentionOvertakes: { measurement: "quorumwatch_consumer_retention_seconds", gauge: "quorumwatch_threshold_retention_margin_seconds", below: true },
  QuorumwatchLeaderStalled: { measurement: "quorumwatch_leader_stalled_seconds", gauge: "quorumwatch_threshold_leader_stalled_seconds" },
  QuorumwatchSlotHoldsLog: { measurement: "quorumwatch_postgres_slot_retained_bytes", gauge: "quorumwatch_threshold_slot_retained_bytes" },
  QuorumwatchStaleReads: { measurement: "quorumwatch_cassandra_stale_seconds", gauge: "quorumwatch_threshold_stale_reads_seconds" },
};

/** The alerts that mean that a consumer is behind. The lag warning is not sent for a consumer that has a more specific alert. */
export const CONSUMER_ALERTS = ["ConsumerLagging", "ConsumerLagLong", "ConsumerStopped", "ConsumerStalled", "ConsumerBlocked", "ConsumerSlow"];

export interface Judged extends About {
  /** The alerts that judge the measurement. Their runbooks are linked. */
  judges: Rule[];
  /** Matchers for the dashboard's own variables. */
  matchers?: string;
  /** Series that make the number red if none of its alerts fires, because they show a fault whose page is pending or folded. */
  criticalFault?: string;
}

/** The series that show that one of the panel's alerts fires with this severity. */
function evidence({ judges, matchers = "" }: Judged, severity: Severity): string {
  const chosen = `${CHOSEN}${matchers && ","}${matchers}`;
  const terms = [alerts(chosen, severity, `alertname=~"${judges.map((rule) => rule.name).join("|")}"`)];
  // The verdict's codes keep the colour if Prometheus lacks ALERTS.
  const codes = judges.flatMap((rule) => CODES[rule.name] ?? []);
  if (codes.length > 0) terms.push(problems(`${chosen},code=~"${codes.join("|")}"`, severity));
  return `(${terms.join(" or ")})`;
}

/**
 * A number in the colour of its worst firing alert. `by` has the labels that the number shares with its alerts.
 * Without an alert the number is not green, because the alert may be pending, folded under its cause, or missing from Prometheus.
 */
export function judged(about: Judged, by: string[], [expression, legend]: Query, otherwise = "") {
  const on = `on (${by.join(", ")})`;
  const terms = SEVERITIES.map((severity) => labelled(`${expression} and ${on} ${evidence(about, severity)}`, "severity", `(${severity})`));
  if (about.criticalFault) terms.push(labelled(`${expression} and ${on} ${about.criticalFault}`, "severity", "(critical)"));
  const panel = stat(
    { neutral: true, ...withRunbooks(about), is: `${about.is} The number is red or orange while its alert fires as a page or as a warning.` },
    [[...terms, expression, ...(otherwise ? [otherwise] : [])].join(` or ${on} `), `${legend} {{severity}}`],
  );
  for (const severity of SEVERITIES) panel.overrideByRegexp(`/.*\\(${severity}\\)/`, [fixedColour(SEVERITY_COLOURS[severity])]);
  return panel;
}

/** The same for one of the six signals. */
export function judgedSignal(about: Judged, query: Query) {
  return asSignal(judged(about, [], query, NOT_MONITORED));
}

/**
 * The colours of a count of skewed clocks. In a profile without a critical threshold, a clock counts as skewed from the warning threshold,
 * so the count is orange until the verdict finds an offset that pages.
 */
export const skewedClockColours = (rule: Find, matchers = "") => ({
  counts: rule("ClockOutlier"),
  criticalFault: of("quorumwatch_problem", `code="${CODES.QuorumwatchClockSkewed}"${matchers && ","}${matchers}`),
  matchers,
});

/** The measurement of the panel's alerts over time, with their configured thresholds. A distant threshold would flatten the graph. */
export function linesWithThresholds(about: Judged, by: string[], legend: string) {
  const { measurement, below } = THRESHOLDS[about.judges[0].name];
  const value = of(measurement, about.matchers);
  const thresholds = about.judges.map((rule): Query => {
    const gauge = of(THRESHOLDS[rule.name].gauge, about.matchers);
    return [below ? worst(`${gauge} > ${value} / 2`, ...by) : least(`${gauge} < ${value} * 2`, ...by), `${legend} (${rule.severity} threshold)`];
  });
  const panel = lines(
    { ...withRunbooks(about), is: `${about.is} A threshold that is set in the configuration appears as a dashed line when the value is within a factor of 2, or beyond it.` },
    [(below ? least : worst)(value, ...by), legend],
    ...thresholds,
  );
  for (const { severity } of about.judges)
    panel.overrideByRegexp(`/.*\\(${severity} threshold\\)/`, [fixedColour(SEVERITY_COLOURS[severity]), { id: "custom.lineStyle", value: { fill: "dash", dash: [10, 10] } }]);
  return panel;
}

const withRunbooks = (about: Judged): About => ({ ...about, runbooks: [...about.judges, ...(about.runbooks ?? [])] });
