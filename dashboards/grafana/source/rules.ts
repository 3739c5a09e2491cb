// Runbooks, severities and fixed thresholds come from the shipped alert rules. judged.ts has the thresholds that the user can change.
import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import type { Threshold } from "@grafana/grafana-foundation-sdk/dashboard";

export interface Rule {
  name: string;
  severity: string;
  comparison: string;
  limit: number;
  summary: string;
}

/** Returns the rule with this name, and throws if there is none. */
export type Find = (name: string) => Rule;

export const SEVERITY_COLOURS: Record<string, string> = { critical: "red", warning: "orange", info: "blue" };
const GRAVITY = ["blue", "orange", "red"];
/**
 * Limits that are in the verdict or in a recording rule. The measurement behind any other verdict counts as bad above 0.
 * That is wrong for a lag, a clock offset or a loss ratio, so their panels use judged.ts instead of `alerts`.
 */
const LIMITS: Record<string, string> = {
  QuorumLost: "< 0", TargetDown: "== 0", MemberNotServing: "== 0", ReplicationLinkDown: "== 0",
  SplitBrain: "== 1", ClusterIdentitySplit: "== 1", IsolatedLeader: "== 1", ClusterReset: "== 1", MemberDiverged: "== 1",
};

/** Reads what panels need of rule files that are written as ours are: no YAML reader for a few known files. */
export function readRules(folder: string): Map<string, Rule> {
  const rules = new Map<string, Rule>();
  for (const file of readdirSync(folder).filter((name) => name.endsWith(".rules.yml"))) {
    const content = readFileSync(join(folder, file), "utf8");
    const [, ...texts] = content.split("- alert: ");
    for (const text of texts) {
      const name = text.split("\n")[0].trim();
      // A second rule of the same name is the warning for a single member.
      if (rules.has(name)) continue;
      const written = withSources(/\bexpr: (?:>-)?([^]*?)\n +(?:for|keep_firing_for|labels):/.exec(text)?.[1] ?? "", content);
      const expression = LIMITS[name.replace("Quorumwatch", "")] ?? (/^[^{<]*quorumwatch_problem\{/.test(written) ? "> 0" : written);
      // Quotes may hold anything; what is in braces or brackets is no comparison.
      const compared = /([<>]=?|==) *(-?[\d.]+)/.exec(withoutExceptions(expression.replace(/\{.*?\}/g, "")));
      const severity = /severity: (\w+)/.exec(text)?.[1];
      const summary = /summary: (.*)/.exec(text)?.[1];
      if (!severity || !summary) throw new Error(`${file}: ${name} is not written as the other rules are`);
      rules.set(name, { name, severity, comparison: compared?.[1] ?? "", limit: Number(compared?.[2]), summary });
    }
  }
  return rules;
}

/** Replaces each scraped series with its source, as the daemon does (../../alerts/README.md). */
function withSources(expression: string, file: string): string {
  return expression.replace(/(quorumwatch:scraped:\w+)(\{?)/g, (_, name: string, brace: string) => {
    const recorded = file.split(`record: ${name}\n`)[1].replace(/^ *expr: (>-)?\s*/, "");
    const source = withSources(recorded.split(/\s\w+ quorumwatch:scraped:|\n +[-#] /)[0], file);
    return brace ? source.split(/[^\w:]/)[0] + brace : source;
  });
}

/** Removes each `unless (...)`, because a comparison in it is not the rule's threshold. */
function withoutExceptions(expression: string): string {
  const start = /\bunless\s*\(/.exec(expression);
  if (!start) return expression;
  let end = start.index + start[0].length;
  for (let depth = 1; depth > 0 && end < expression.length; end++) {
    if (expression[end] === "(") depth++;
    if (expression[end] === ")") depth--;
  }
  return expression.slice(0, start.index) + withoutExceptions(expression.slice(end));
}

/** The thresholds for the number of cases in which the rule's condition holds. */
export function countThresholds(rule: Rule): Threshold[] {
  return thresholds([{ ...rule, comparison: ">=", limit: 1 }]);
}

/** From which value on each of the rules fires; all of them look the same way, up or down. */
export function thresholds(rules: Rule[]): Threshold[] {
  let steps = rules.filter((rule) => rule.comparison !== "").map(asStep);
  // Of rules that fire at once the graver one gives the colour.
  steps.sort((a, b) => a.value - b.value || GRAVITY.indexOf(b.color) - GRAVITY.indexOf(a.color));
  steps = steps.filter((step, index) => index === 0 || step.value !== steps[index - 1].value);
  const upwards = steps.filter((step) => step.upwards);
  if (upwards.length !== 0 && upwards.length !== steps.length)
    throw new Error(`thresholds in both directions: ${rules.map((rule) => rule.name)}`);
  // Where no rule says what is bad, nothing is called good either.
  if (steps.length === 0) return [{ value: null, color: "text" }];
  if (upwards.length !== 0)
    return [{ value: null, color: "green" }, ...steps.map(({ value, color }) => ({ value, color }))];
  // Downwards each colour holds up to its limit, and the first one from the very bottom.
  const colours = [...steps.map((step) => step.color), "green"];
  return colours.map((color, index) => ({ value: index === 0 ? null : steps[index - 1].value, color }));
}

function asStep(rule: Rule) {
  const color = SEVERITY_COLOURS[rule.severity];
  // Grafana's steps include their value, and a rule's ">" does not: for the small numbers that are counted it matters.
  const above = Number.isInteger(rule.limit) && rule.limit < 20 ? rule.limit + 0.001 : rule.limit;
  switch (rule.comparison) {
    case ">":
      return { upwards: true, value: above, color };
    case ">=":
      return { upwards: true, value: rule.limit, color };
    case "<":
      return { upwards: false, value: rule.limit, color };
    case "==":
      // Of flags: 1 is bad, or 0 is.
      return rule.limit === 0 ? { upwards: false, value: 0.001, color } : { upwards: true, value: rule.limit, color };
    default:
      throw new Error(`${rule.name} compares by ${rule.comparison}`);
  }
}
