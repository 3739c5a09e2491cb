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

/** How often it happened between two points of the graph; `family` is a counter. */
export function happened(family: string, more: string, ...by: string[]): string {
  return worst(`increase(${of(family, more)}[$__rate_interval])`, ...by);
}

/** The same for the whole time that the dashboard shows. */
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
