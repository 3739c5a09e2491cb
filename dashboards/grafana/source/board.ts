// What all dashboards share: variables, annotations, links, and how rows are laid out.
import * as dashboard from "@grafana/grafana-foundation-sdk/dashboard";
import { FIRING, INCIDENTS } from "./alerts";
import { applicability } from "./coverage";
import { type Panel, SOURCE, link } from "./panels";
import { NEW_ELECTIONS, SITE } from "./query";

const TAG = "quorumwatch";
/** The menu carries the selection along, so it lists only the dashboards that can show several targets. */
const MENU_TAG = "quorumwatch-menu";
/** Where the daemon's status page and its runbooks are, unless the viewer says otherwise. The chart, Compose and the README's `sed` command replace it. */
const STATUS_PAGE = "http://quorumwatch:10979";

export interface Row {
  title: string;
  panels: Panel[];
  /** For rows about one system, and for details. Grafana sends no queries for a collapsed row. */
  collapsed?: boolean;
  /** See numbered(). */
  id?: number;
}

export interface Board {
  /** The file's name, and after "quorumwatch-" the uid. */
  name: string;
  title: string;
  /** The questions that it answers. */
  question: string;
  variables?: dashboard.QueryVariableBuilder[];
  /** Whether exactly one system and one target are selected. */
  oneTarget?: boolean;
  /** Whether the dashboard applies to every system. The others say at the top whether they apply to the selection. */
  universal?: boolean;
  rows: Row[];
}

/** A variable with the values of a label: several may be chosen, and at first all are. */
export function choice(name: string, label: string, family: string): dashboard.QueryVariableBuilder {
  const query = `label_values(${family}, ${name})`;
  return new dashboard.QueryVariableBuilder(name)
    .label(label)
    .datasource(SOURCE)
    .query(query)
    .definition(query)
    .refresh(dashboard.VariableRefresh.OnTimeRangeChanged)
    .sort(dashboard.VariableSort.NaturalAsc)
    .multi(true)
    .includeAll(true)
    .allValue(".*")
    .current({ text: ["All"], value: ["$__all"] });
}

export function build(board: Board): dashboard.Dashboard {
  const builder = new dashboard.DashboardBuilder(`quorumwatch / ${board.title}`)
    .id(null)
    .uid(`quorumwatch-${board.name}`)
    .description(board.question)
    .tags(board.oneTarget ? [TAG] : [TAG, MENU_TAG])
    .readonly()
    .tooltip(dashboard.DashboardCursorSync.Crosshair)
    .time({ from: "now-1h", to: "now" })
    .timezone("browser")
    .refresh("30s")
    .links(links())
    .variables([...variables(board), ...(board.variables ?? []), limit(), statusUrl()])
    .annotations(annotations());
  if (!board.universal) builder.withPanel(applicability(board.rows));
  for (const row of board.rows) {
    builder.withRow(new dashboard.RowBuilder(row.title).id(row.id ?? 0));
    // An odd number of half-width panels would leave a hole.
    if (row.panels.length % 2 === 1 && row.panels.every((panel) => panel.build().gridPos?.w === 12))
      for (const panel of row.panels.slice(-3)) panel.span(8);
    for (const panel of row.panels) builder.withPanel(panel);
  }
  return collapse(numbered(builder.build()), board.rows);
}

/** Moves the panels of each collapsed row into that row, and closes the gap that they leave. */
function collapse(board: dashboard.Dashboard, rows: Row[]): dashboard.Dashboard {
  const shown: NonNullable<dashboard.Dashboard["panels"]> = [];
  let row: dashboard.RowPanel | undefined;
  let shift = 0;
  for (const panel of board.panels ?? []) {
    const position = panel.gridPos!;
    if ("collapsed" in panel) {
      if (row?.collapsed) shift = position.y - row.gridPos!.y - 1;
      row = panel;
      row.collapsed = rows.some(({ title, collapsed }) => title === panel.title && collapsed);
    }
    position.y -= shift;
    if (row?.collapsed && !("collapsed" in panel)) row.panels.push(panel);
    else shown.push(panel);
  }
  return { ...board, panels: shown };
}

/** Links to a panel use its id. A panel that is added between others sets an id from 100 up, and one that moves sets its old id, so that theirs do not change. */
function numbered(board: dashboard.Dashboard): dashboard.Dashboard {
  const panels = board.panels ?? [];
  let next = 1;
  for (const panel of panels.filter((one) => !one.id)) {
    while (panels.some(({ id }) => id === next)) next++;
    panel.id = next;
  }
  return board;
}

function variables(board: Board) {
  const target = [
    choice("system", "System", `quorumwatch_probe_success{${SITE}}`),
    choice("target", "Target", `quorumwatch_probe_success{${SITE},system=~"$system"}`),
  ];
  if (board.oneTarget) for (const variable of target) variable.multi(false).includeAll(false).current({ text: "", value: "" });
  return [
    new dashboard.DatasourceVariableBuilder("datasource")
      .label("Data source")
      .type("prometheus")
      .current({ text: "default", value: "default" }),
    choice("cluster", "Site", "quorumwatch_probe_success"),
    choice("job", "Job", 'quorumwatch_probe_success{cluster=~"$cluster"}'),
    ...target,
  ];
}

function limit() {
  const values = ["10", "20", "50", "100"];
  return new dashboard.CustomVariableBuilder("limit")
    .label("Worst series")
    .description("Each query of a graph or timeline shows only this many series: those that were the worst in the time range.")
    .values(values.join(","))
    .options(values.map((value) => ({ text: value, value, selected: value === values[0] })))
    .current({ text: values[0], value: values[0] });
}

function statusUrl() {
  return new dashboard.TextBoxVariableBuilder("status_url")
    .label("Status page")
    .description("Base URL for the links to the runbooks and the status page.")
    .defaultValue(STATUS_PAGE)
    .current({ text: STATUS_PAGE, value: STATUS_PAGE });
}

/** In a title or text, Grafana prints the name of a missing label. Labels that can be missing are therefore tags. */
function annotations() {
  const elections = annotation("Leader changes", "blue", `${NEW_ELECTIONS} > 0`)
    .titleFormat("Election in {{system}} {{target}}")
    .textFormat("Cause: {{cause}}")
    .tagKeys("scope");
  const incidents = annotation("Incidents", "orange", INCIDENTS).titleFormat("Incident").textFormat("{{subject}}").tagKeys("cluster");
  const alerts = annotation("Firing alerts", "red", `group by (alertname, severity, system, target) (label_join(${FIRING}, "alertname", "", "alertname", "code"))`)
    .titleFormat("{{alertname}}")
    .textFormat("Severity: {{severity}}")
    .tagKeys("system,target");
  return [elections, incidents, alerts.enable(false)];
}

function annotation(name: string, colour: string, expression: string) {
  return new dashboard.AnnotationQueryBuilder()
    .name(name)
    .datasource(SOURCE)
    .enable(true)
    .hide(false)
    .iconColor(colour)
    .expr(expression)
    .step("30s");
}

function links() {
  const others = new dashboard.DashboardLinkBuilder("quorumwatch")
    .type(dashboard.DashboardLinkType.Dashboards)
    .tags([MENU_TAG])
    .asDropdown(true)
    .includeVars(true)
    .keepTime(true);
  const page = link("Status page", "${status_url:raw}/", "The daemon's own status page, which works while Prometheus is down");
  return [others, page.targetBlank(true)];
}
