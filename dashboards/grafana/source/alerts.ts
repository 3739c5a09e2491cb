// Every query that reads ALERTS. Prometheus lacks that series if a daemon has `rules.scrape_labels` and Prometheus does not
// evaluate the shipped rules, so each query falls back to the gauges that the daemon always exports.
// The daemon can be the data source, and accepts 64 regular expressions in a query. The right side of a join therefore omits the variables.
import { SITE, labelled, of } from "./query";

export const TARGET = "cluster, system, target";
/** Like CHOSEN, but also matches the series about hosts and daemons, which have no target. */
export const WITH_DAEMONS = `${SITE},system=~"$system|",target=~"$target|"`;
const SHIPPED = 'alertname=~"Quorumwatch.*"';
const FIRES = 'alertstate="firing"';
/** Prometheus evaluates the same rules a little later than the daemon, so a pending alert also shows that it has them. */
const ACTIVE = 'alertstate!=""';

export const SEVERITIES = ["critical", "warning"] as const;
export type Severity = (typeof SEVERITIES)[number];
/** An override can set any severity. The daemon reads it in the same way (daemon/alerting/health/policy.cpp). */
const MATCHERS = { critical: 'severity=~"critical|page"', warning: 'severity!~"critical|page|info|"' };

export const alerts = (chosen: string, severity: Severity, names = SHIPPED): string => `ALERTS{${chosen},${names},${FIRES},${MATCHERS[severity]}}`;
export const problems = (chosen: string, severity: Severity): string => `quorumwatch_problem_info{${chosen}${chosen && ","}${MATCHERS[severity]}}`;

/** The number of firing alerts of each daemon that has no shipped alert in ALERTS. Most rules remove `instance` in Prometheus. */
function withoutAlerts(state: string): string {
  const matchers = `${SHIPPED},alertname!="QuorumwatchDaemonNotScraped",${state}`;
  return (
    `(quorumwatch_alerts{${SITE},state="firing"} > 0 unless on (cluster, job, instance) ALERTS{${matchers}} ` +
    `unless on (cluster, job) ALERTS{${matchers},instance=""})`
  );
}

/** The same, unless the daemon's count may come from the user's own rules. */
const unlistedDaemons = (state: string): string => `(${withoutAlerts(state)} unless on (job, instance) ALERTS{${SITE},${state}})`;

/** The series of `expression` whose alerts are missing from ALERTS. */
export const unlisted = (expression: string, state = ACTIVE): string =>
  `(${expression} and on (job, instance) ${withoutAlerts(state)} unless on (job, ${TARGET}) ALERTS{${SHIPPED},${state},target!=""})`;

const CONFIRMED = `${of("quorumwatch_health")} == 2`;
/** Targets with a confirmed problem that may be a threshold alert of any severity. */
export const UNLISTED_TARGETS = unlisted(CONFIRMED);
export const UNLISTED_DAEMONS = unlistedDaemons(ACTIVE);
export const UNLISTED_TEXT = "Prometheus lacks the ALERTS series. See the status page of the daemon.";

/** The labels that identify an alert. Only an alert that is missing from ALERTS has `code`, in place of its name. */
export const ALERT_LABELS = ["severity", "alertname", "code", "system", "target", "scope", "member", "consumer_group", "topic", "host"];

const unnamed = (expression: string, text: string): string => labelled(labelled(expression, "severity", "unknown"), "code", text);
const distinct = (expression: string): string => `group by (${ALERT_LABELS.join(", ")}) (${expression})`;

/** An alert that fires in both the daemon and Prometheus appears once. */
const IDENTIFIED =
  `${distinct(`ALERTS{${WITH_DAEMONS},${SHIPPED},${FIRES}} or ${unlisted(`quorumwatch_problem_info{${WITH_DAEMONS},severity!=""}`, FIRES)}`)} ` +
  `or on (system, target) ${unnamed(`group by (system, target) (${unlisted(CONFIRMED, FIRES)})`, "confirmed problem")}`;

/** One series for each firing alert, and one more if the list may be incomplete. */
export const FIRING = `${IDENTIFIED} or ${unnamed(`group(${unlistedDaemons(FIRES)})`, UNLISTED_TEXT)}`;

/** Daemons may share their targets, so their counts are not added. The result is 0 only if a daemon reports 0 or exports ALERTS. */
export const FIRING_COUNT =
  `max(count(${IDENTIFIED}) or ${unlistedDaemons(FIRES)} or 0 * quorumwatch_alerts{${SITE},state="firing"})`;

/** The labels that name the part of a target that an alert is about. */
const SUBJECT = ["scope", "member", "consumer_group", "topic", "slot", "backend", "name", "resource", "map", "host", "peer"];

/** The alerts that none of `described` is about. Threshold rules have no text in the verdict, so their name and subject stand in. */
export function otherAlerts(chosen: string, severity: Severity, described: string): string {
  const others = `${alerts(chosen, severity)} unless on (job, ${TARGET}, ${SUBJECT.join(", ")}) ${described}`;
  return `label_join(${others}, "text", " ", "alertname", ${SUBJECT.map((label) => `"${label}"`).join(", ")})`;
}

const REPORTED = `${of("quorumwatch_problem", 'target!=""')} == 2`;
/** The texts of the reported problems. Another member or consumer group can have a problem with the same code that is still waiting. */
export const PROBLEMS = `(${of("quorumwatch_problem_info")} and ignoring (text, first_step, severity, precision) ${REPORTED})`;
/** Ranks the series of `expression` by their value, but those that have a page come first. `by` are the labels of the subject. */
export function pagesFirst(expression: string, ...by: string[]): string {
  const labels = ["system", "target", ...by];
  const shared = [...new Set(["job", "cluster", ...labels])].join(", ");
  return `max by (${labels.join(", ")}) (${expression} + 1e9 and on (${shared}) ${problems("", "critical")} or ${expression})`;
}

const CAUSES = of("quorumwatch_cause_info");

/** The targets that have a confirmed problem, and had none in the five minutes before the previous point. */
const newProblems = (matchers = ""): string =>
  `${of("quorumwatch_health", matchers)} == 2 unless on (${TARGET}) max_over_time(${of("quorumwatch_health", matchers)}[5m] offset $__interval) == 2`;

/** A cause is often identified after its first symptom, and ends before its last. */
const NEARBY_CAUSES = `last_over_time(${CAUSES}[4m] offset -2m)`;
const NEW_CAUSES = `${CAUSES} unless on (cluster, cause, host, peer) last_over_time(${CAUSES}[5m] offset $__interval)`;
/** Neither an old warning nor an old cause hides an outage or a risk to data. */
const UNEXPLAINED =
  `${newProblems()} unless on (${TARGET}) ${NEARBY_CAUSES} or ` +
  `${newProblems('impact=~"outage|data"')} unless on (${TARGET}) (${NEARBY_CAUSES} unless on (${TARGET}, cause) last_over_time(${CAUSES}[2m] offset 2m))`;

/**
 * One point at the start of each cause, and of each other target's problems. Marks for whole periods would overlap and hide the graphs.
 * Texts change while an incident lasts, so `subject` has only names.
 */
export const INCIDENTS =
  `group by (cluster, subject) (label_join(${NEW_CAUSES}, "subject", " ", "cause", "host", "peer") or ` +
  `label_join(${UNEXPLAINED}, "subject", " ", "system", "target"))`;
