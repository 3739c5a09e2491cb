// Tells the viewer which dashboards have data for the selected targets.
import * as common from "@grafana/grafana-foundation-sdk/common";
import type * as dashboard from "@grafana/grafana-foundation-sdk/dashboard";
import { type Panel, type Query, dashboardUrl, link, stat, verdict } from "./panels";
import { CHOSEN, of } from "./query";

type Built = dashboard.Panel | dashboard.RowPanel;

const APPLICABILITY_ID = 101;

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

/** One line above the panels, which explains why all of them are empty. */
export function applicability(panels: Panel[]): Panel {
  return verdict(
    {
      title: "Applies to the selection", width: 24, height: 3,
      is: "Whether any selected target reports a metric of this dashboard.",
      absent: "the daemon is not scraped.",
    },
    [
      [1, "Yes", "text"],
      [2, "No. The selected targets report none of this dashboard's metrics.", "blue"],
      [3, "Unknown. There is no data, and a selected target is unreachable.", "text"],
    ],
    [`${hasData(panels.map((panel) => panel.build()))} or 3 - min(max by (system, target) (${of("quorumwatch_probe_success")}))`, "applies"],
  ).text(new common.VizTextDisplayOptionsBuilder().valueSize(18)).id(APPLICABILITY_ID);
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
    const panels = (board.panels ?? []).filter((one) => (panel ? one.title === panel : one.id !== APPLICABILITY_ID));
    if (panels.length === 0) throw new Error(`${board.uid} has no panel called ${panel}`);
    return { title, query: hasData(panels), url: `${dashboardUrl(board.uid ?? "")}${panel ? `&viewPanel=${panels[0].id}` : ""}` };
  });
  const tiles = stat(
    {
      title: "Details", unit: "none", width, height: 11,
      is: "Links to the dashboards and panels that have data for this target.",
      absent: "the target is unreachable, or the daemon is not scraped.",
    },
    ...links.map(({ query, title }): Query => [query, title]),
  ).textMode(common.BigValueTextMode.Name).orientation(common.VizOrientation.Horizontal).id(102);
  for (const { title, url } of links) tiles.overrideByName(title, [{ id: "links", value: [link(title, url, "").build()] }]);
  return tiles;
}
