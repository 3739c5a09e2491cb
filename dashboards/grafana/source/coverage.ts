// Tells the viewer which dashboards have data for the selected targets.
import * as common from "@grafana/grafana-foundation-sdk/common";
import type * as dashboard from "@grafana/grafana-foundation-sdk/dashboard";
import { type Panel, type Query, type Word, dashboardUrl, link, stat, verdict } from "./panels";
import { CHOSEN, of } from "./query";

type Built = dashboard.Panel | dashboard.RowPanel;

const APPLICABILITY_ID = 101;
const NAMES = new common.VizTextDisplayOptionsBuilder().valueSize(14);

/** 1 if a selected target has a metric that one of these panels displays. */
function hasData(panels: Built[]): string {
  const queries = panels.flatMap((panel) => ("targets" in panel && panel.targets) || []).map((target) => (target as { expr?: string }).expr ?? "");
  const selectors = queries.flatMap((query) => /quorumwatch_\w+\{[^}]*\$target[^}]*\}/.exec(query) ?? []).filter((one) => !one.includes("_threshold_"));
  // A selector that excludes a system is kept whole, because that system has the same metric.
  const whole = selectors.filter((one) => one.includes("system!="));
  const families = new Set(selectors.filter((one) => !whole.includes(one)).map((one) => one.split("{")[0]));
  const terms = [`{__name__=~"${[...families].join("|")}",${CHOSEN}}`, ...whole];
  return `group(${terms.join(" or ")})`;
}

/** One line above the panels. It names the rows that have data, because some are collapsed, or says that none has. */
export function applicability(rows: { title: string; panels: Panel[] }[]): Panel {
  const built = rows.map(({ panels }) => panels.map((panel) => panel.build()));
  const reached = `min(max by (system, target) (${of("quorumwatch_probe_success")}))`;
  // The rows follow the values 0 and 1 of `reached`.
  const words: Word[] = [
    [0, "Unknown. There is no data, and a selected target is unreachable.", "text"],
    [1, "None. This dashboard does not apply to the selected targets.", "blue"],
    ...rows.map(({ title }, index): Word => [index + 2, title, "text"]),
  ];
  return verdict(
    {
      title: "Rows with data", width: 24, height: 3,
      is: "The rows of this dashboard for which a selected target reports a metric.",
      absent: "the daemon is not scraped.",
    },
    words,
    ...rows.map(({ title }, index): Query => [`${index + 2} * ${hasData(built[index])}`, title]),
    [`${reached} unless ${hasData(built.flat())}`, "none"],
  ).textMode(common.BigValueTextMode.Value).orientation(common.VizOrientation.Vertical).text(NAMES).id(APPLICABILITY_ID);
}

/** A dashboard, or one panel that is far down a dashboard. */
export interface Destination {
  title: string;
  board: dashboard.Dashboard;
  panel?: string;
}

/** A link to each destination that has data for the selected target. */
export function destinations(width: number, all: Destination[]): Panel {
  const links = all.map(({ title, board, panel }) => {
    const panels = (board.panels ?? []).flatMap((one): Built[] => ("panels" in one ? one.panels : [one])).filter((one) => (panel ? one.title === panel : one.id !== APPLICABILITY_ID));
    if (panels.length === 0) throw new Error(`${board.uid} has no panel called ${panel}`);
    return { title, query: hasData(panels), url: `${dashboardUrl(board.uid ?? "")}${panel ? `&viewPanel=${panels[0].id}` : ""}` };
  });
  const tiles = stat(
    {
      title: "Details", unit: "none", width, height: 8,
      is: "Links to the dashboards and panels that have data for this target.",
      absent: "the target is unreachable, or the daemon is not scraped.",
    },
    ...links.map(({ query, title }): Query => [query, title]),
  ).textMode(common.BigValueTextMode.Name).orientation(common.VizOrientation.Horizontal).text(NAMES).id(102);
  for (const { title, url } of links) tiles.overrideByName(title, [{ id: "links", value: [link(title, url, "").build()] }]);
  return tiles;
}
