// What all dashboards share: variables, annotations, links, and how rows are laid out.
import * as dashboard from "@grafana/grafana-foundation-sdk/dashboard";
import { ALERT_LABELS, FIRING, INCIDENTS } from "./alerts";
import { applicability } from "./coverage";
import { type Panel, SOURCE, link } from "./panels";
import { SITE, happened } from "./query";

const TAG = "quorumwatch";
/** Where the daemon's status page and its runbooks are, unless the viewer says otherwise. The README's `sed` command replaces it. */
const STATUS_PAGE = "http://quorumwatch:10979";

export interface Row {
  title: string;
  panels: Panel[];
}

export interface Board {
  /** The file's name, and after "quorumwatch-" the uid. */
  name: string;
  title: string;
  /** The questions that it answers. */
  question: string;
  variables?: dashboard.QueryVariableBuilder[];
  /** Whether the graphs mark incidents. The marks for single alerts are then off by default. */
  incidents?: boolean;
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
    .tags([TAG])
    .readonly()
    .tooltip(dashboard.DashboardCursorSync.Crosshair)
    .time({ from: "now-1h", to: "now" })
    .timezone("browser")
    .refresh("30s")
    .links(links())
    .variables([...variables(board), ...(board.variables ?? []), statusUrl()])
    .annotations(annotations(board));
  if (!board.universal) builder.withPanel(applicability(board.rows.flatMap((row) => row.panels)));
  for (const row of board.rows) {
    builder.withRow(new dashboard.RowBuilder(row.title));
    for (const panel of row.panels) builder.withPanel(panel);
  }
  return numbered(builder.build());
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

function statusUrl() {
  return new dashboard.TextBoxVariableBuilder("status_url")
    .label("Status page")
    .description("Base URL for the links to the runbooks and the status page.")
    .defaultValue(STATUS_PAGE)
    .current({ text: STATUS_PAGE, value: STATUS_PAGE });
}

/** In a title or text, Grafana prints the name of a missing label. Labels that can be missing are therefore tags. */
function annotations(board: Board) {
  const elections = annotation("Leader changes", "blue", `${happened("quorumwatch_leader_elections_total", "", "cause")} > 0`)
    .titleFormat("Election in {{system}} {{target}}")
    .textFormat("Cause: {{cause}}")
    .tagKeys("scope");
  const incidents = annotation("Incidents", "orange", INCIDENTS).titleFormat("Incident").textFormat("{{reason}}");
  const alerts = annotation("Firing alerts", "red", `label_join(${FIRING}, "alertname", "", "alertname", "code")`)
    .titleFormat("{{alertname}}")
    .textFormat("Severity: {{severity}}")
    .tagKeys(ALERT_LABELS.filter((label) => !["alertname", "code", "severity"].includes(label)).join(","));
  return board.incidents ? [elections, incidents, alerts.enable(false)] : [elections, alerts];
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
    .tags([TAG])
    .asDropdown(true)
    .includeVars(true)
    .keepTime(true);
  const page = link("Status page", "${status_url:raw}/", "The daemon's own status page, which works while Prometheus is down");
  return [others, page.targetBlank(true)];
}
