// The few forms that our queries have. Several daemons may watch one target: the worst that one of them says counts.

/** "All" is `.*`, which also matches series without these labels. */
export const SITE = 'cluster=~"$cluster",job=~"$job"';

/** What every series about a target is narrowed down by. */
export const CHOSEN = `${SITE},system=~"$system",target=~"$target"`;

/** The family's series of the chosen targets; `more`: further matchers. */
export function of(family: string, more = ""): string {
  return `${family}{${CHOSEN}${more && ","}${more}}`;
}

/** Sets a label to a constant. */
export function labelled(expression: string, label: string, value: string): string {
  return `label_replace(${expression}, "${label}", "${value}", "", "")`;
}

/** Shards, partitions and locks stay apart, in the families that have them. */
function apart(expression: string, by: string[]): string {
  const scoped = /quorumwatch_(leader|split_brain(?!_diverged_transactions)|quorum_|replication_|lock_(?!canary))/.test(expression);
  return ["system", "target", ...(scoped ? ["scope"] : []), ...by].join(", ");
}

/** The largest of each target and of what else is named; `expression` is of one daemon. */
export function worst(expression: string, ...by: string[]): string {
  return `max by (${apart(expression, by)}) (${expression})`;
}

/** The smallest, for what is good when it is large. */
export function least(expression: string, ...by: string[]): string {
  return `min by (${apart(expression, by)}) (${expression})`;
}

/** The last value of a counter at the previous point of the graph. The window bridges failed scrapes and probes. */
const before = (counter: string): string => `last_over_time(${counter}[15m] offset $__interval)`;

/**
 * The exact increase of a counter since the previous point of the graph, or its value after a reset.
 * increase() would extrapolate, and its windows overlap or leave gaps unless the scrape interval fits the step.
 */
export function increments(counter: string): string {
  const now = `last_over_time(${counter}[15m])`;
  return `${now} - ${before(counter)} >= 0 or ${now} < ${before(counter)}`;
}

/** How often it happened between two points of the graph; `family` is a counter. */
export function happened(family: string, more: string, ...by: string[]): string {
  return worst(increments(of(family, more)), ...by);
}

const ELECTIONS = of("quorumwatch_leader_elections_total");
const ELECTION_LABELS = "cluster, system, target, scope, cause";

/**
 * The elections between two points of the graph. Daemons that share a target count the same election, but may be scraped
 * on different sides of a point. The result is therefore 0 unless the highest of their counts has changed.
 */
export const NEW_ELECTIONS = worst(
  `0 * (max by (${ELECTION_LABELS}) (${ELECTIONS}) == max by (${ELECTION_LABELS}) (${before(ELECTIONS)} and ${ELECTIONS})) ` +
    `or max by (${ELECTION_LABELS}) (${increments(ELECTIONS)})`,
  "cause",
);

/** The part of a clock's offset that its error bound cannot explain. */
export function provedOffset(offset: string, bound: string): string {
  return `clamp_min(abs(${offset}) - ${bound}, 0)`;
}

/** How often it happened in the whole time that the dashboard shows. */
export function happenedInAll(family: string, more: string, ...by: string[]): string {
  return worst(`increase(${of(family, more)}[$__range])`, ...by);
}

/** The place in `states` of the state that has 1, for a family with a series for each state. */
export function stateOf(family: string, label: string, states: string[], more: string, ...by: string[]): string {
  const places = states.map((state, index) => labelled(`vector(${index})`, label, state));
  return worst(`(${of(family, more)} == 1) * on (${label}) group_left () (${places.join(" or ")})`, ...by);
}

/** Of the daemons themselves, which have no system and no target. */
export function daemons(family: string, more = ""): string {
  return `${family}{${SITE},instance=~"$instance"${more && ","}${more}}`;
}
