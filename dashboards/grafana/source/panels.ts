// The kinds of panel that the dashboards are made of. Each says what it means and what it means that it is empty.
import * as common from "@grafana/grafana-foundation-sdk/common";
import * as dashboard from "@grafana/grafana-foundation-sdk/dashboard";
import { DataqueryBuilder, PromQueryFormat } from "@grafana/grafana-foundation-sdk/prometheus";
import * as heat from "@grafana/grafana-foundation-sdk/heatmap";
import { PanelBuilder as StatBuilder } from "@grafana/grafana-foundation-sdk/stat";
import { PanelBuilder as StatesBuilder } from "@grafana/grafana-foundation-sdk/statetimeline";
import { PanelBuilder as TableBuilder } from "@grafana/grafana-foundation-sdk/table";
import { PanelBuilder as LinesBuilder } from "@grafana/grafana-foundation-sdk/timeseries";
import { of } from "./query";
import { type Rule, countThresholds, thresholds } from "./rules";

export type Panel = StatBuilder | LinesBuilder | StatesBuilder | TableBuilder | heat.PanelBuilder;

export const SOURCE: common.DataSourceRef = { type: "prometheus", uid: "${datasource}" };
/** What stands where a number would, when nothing is known. */
const UNKNOWN = "unknown";
/** An empty result does not show which of the two applies. */
const EMPTY = "not monitored, or no data";
/** The fill of a state that is neither good nor bad. The colour "text" would be the strongest one on the page. */
const GREY = "#808080";

export interface About {
  title: string;
  /** What the panel tells. */
  is: string;
  /** What it means that it, or a series of it, is not there. */
  absent: string;
  unit?: string;
  /** Of 24. */
  width?: number;
  height?: number;
  /** The alerts whose thresholds the panel shows and whose runbooks it links. For a threshold that the user can change, see judged.ts. */
  alerts?: Rule[];
  /** The panel counts the cases of this alert: any number above 0 has the alert's colour. Its runbook is linked. */
  counts?: Rule;
  /** Whether a value below the first threshold has no colour, instead of green. */
  neutral?: boolean;
  /** Whose runbooks it links besides, though they fire by something else than this panel's number. */
  runbooks?: Rule[];
  /** The name of the dashboard that shows more. */
  more?: string;
  decimals?: number;
  /** Whether what is below 0 is as usual as what is above. */
  signed?: boolean;
}

/** An expression, and how its series are called. */
export type Query = [expression: string, legend: string];
/** A number, what it means, and its colour. */
export type Word = [value: number, text: string, color: string];

const COLOURED_CELL: common.TableColoredBackgroundCellOptions = {
  ...common.defaultTableColoredBackgroundCellOptions(),
  mode: common.TableCellBackgroundDisplayMode.Basic,
};

const LABEL_COLUMNS = {
  matcher: { id: "byType", options: "string" },
  properties: [
    // With another unit, the name "007" would be formatted as the number 7.
    { id: "unit", value: "string" },
    { id: "mappings", value: [] },
    // Grafana shows the text for an empty panel in each empty cell too.
    { id: "noValue", value: "-" },
  ],
};
const VALUE_COLUMNS = { matcher: { id: "byType", options: "number" }, properties: [{ id: "custom.cellOptions", value: COLOURED_CELL }] };

export const NO_YES: Word[] = [[0, "no", "green"], [1, "YES", "red"]];

/** One number each, as it is now. */
export function stat(about: About, ...queries: Query[]): StatBuilder {
  return dressed(new StatBuilder(), { width: 4, height: 4, ...about })
    .targets(queries.map(([expr, legend], index) => query(expr, legend, index).instant()))
    .colorScheme(scheme(dashboard.FieldColorModeId.Thresholds))
    .mappings([missing("text")])
    .reduceOptions(new common.ReduceDataOptionsBuilder().calcs(["lastNotNull"]).values(false))
    .graphMode(common.BigValueGraphMode.None)
    .colorMode(common.BigValueColorMode.Value)
    .textMode(common.BigValueTextMode.Auto);
}

/** The same in words. */
export function verdict(about: About, words: Word[], ...queries: Query[]): StatBuilder {
  return stat(about, ...queries).mappings([...mappings(words), missing("text")]);
}

/** -1 while all selected targets are healthy. A signal is never negative, and if it is absent then, it is not monitored. */
export const NOT_MONITORED = `(max(${of("quorumwatch_health")} or 1 - ${of("quorumwatch_probe_success")}) == 0) - 1`;

/** Adds the words of a signal to a panel whose query falls back to NOT_MONITORED. */
export function asSignal(panel: StatBuilder, words: Word[] = []): StatBuilder {
  return panel.mappings([...mappings([...words, [-1, "not monitored", "text"]]), missing("text")]).noValue(UNKNOWN);
}

/** Lines over time. A gap is what was not known. */
export function lines(about: About, ...queries: Query[]): LinesBuilder {
  const panel = dressed(new LinesBuilder(), about)
    .targets(queries.map(([expr, legend], index) => query(expr, legend, index).range()))
    .colorScheme(scheme(dashboard.FieldColorModeId.PaletteClassic))
    .lineWidth(1)
    .fillOpacity(0)
    .showPoints(common.VisibilityMode.Never)
    .spanNulls(false)
    .legend(legend())
    .tooltip(tooltip());
  if (!about.signed) panel.axisSoftMin(0);
  if (about.alerts?.length)
    panel.thresholdsStyle(new common.GraphThresholdsStyleConfigBuilder().mode(common.GraphThresholdsStyleMode.Dashed));
  return panel;
}

/** How often something happened between two points: a minute or more, as windows overlap by one scrape and would count twice. */
export function bars(about: About, ...queries: Query[]): LinesBuilder {
  return lines(about, ...queries)
    .interval("1m")
    .drawStyle(common.GraphDrawStyle.Bars)
    .fillOpacity(70);
}

/** A strip for each series, whose colour and word is its state. */
export function states(about: About, words: Word[], ...queries: Query[]): StatesBuilder {
  return dressed(new StatesBuilder(), about)
    .targets(queries.map(([expr, legend], index) => query(expr, legend, index).range()))
    .mappings(mappings(words.map(([value, text, color]) => [value, text, color === "text" ? GREY : color])))
    // In the mode "thresholds", Grafana replaces each value with its threshold range and ignores the mappings.
    .colorScheme(fixed(GREY))
    .showValue(common.VisibilityMode.Auto)
    .mergeValues(true)
    .rowHeight(0.85)
    .fillOpacity(75)
    .lineWidth(0)
    .spanNulls(false)
    .legend(legend().showLegend(false))
    .tooltip(tooltip());
}

/** A line for each series, with the labels in `columns`; its value is of no interest. */
export function table(about: About, columns: string[], expression: string): TableBuilder {
  return dressed(new TableBuilder(), about)
    .targets([query(expression, "", 0).instant().format(PromQueryFormat.Table)])
    .withOverride(LABEL_COLUMNS)
    .withTransformation({
      id: "organize",
      options: {
        excludeByName: { Time: true, Value: true },
        indexByName: Object.fromEntries(columns.map((name, index) => [name, index])),
        renameByName: {},
      },
    });
}

/** A line for each series, with the highest value first. The value is shown as a coloured word, and the last column takes the spare width. */
export function ranking(about: About, words: Word[], columns: string[], expression: string): TableBuilder {
  const panel = dressed(new TableBuilder(), about)
    .targets([query(expression, "", 0).instant().format(PromQueryFormat.Table)])
    .mappings(mappings(words))
    .colorScheme(fixed("transparent"))
    .noValue(UNKNOWN)
    .withOverride(LABEL_COLUMNS)
    .withOverride(VALUE_COLUMNS)
    .withTransformation({ id: "sortBy", options: { sort: [{ field: "Value", desc: true }] } })
    .withTransformation({
      id: "organize",
      options: {
        excludeByName: { Time: true },
        indexByName: Object.fromEntries(["Value", ...columns].map((name, index) => [name, index])),
        renameByName: { Value: "state", cluster: "site" },
      },
    });
  for (const name of ["Value", ...columns.slice(0, -1)]) panel.overrideByName(name, [{ id: "custom.width", value: 105 }]);
  return panel;
}

export interface Column {
  title: string;
  /** Has one series for each site, system and target. */
  expression: string;
  words: Word[];
  unit?: string;
}

/** A line for each target and a column for each query, with the highest value of the first column first. */
export function valueColumns(about: About, columns: Column[]): TableBuilder {
  // Grafana names the value of each query after its refId.
  const fields = columns.map((_, index) => `Value #${refId(index)}`);
  const panel = dressed(new TableBuilder(), about)
    .targets(columns.map(({ expression }, index) => query(expression, "", index).instant().format(PromQueryFormat.Table)))
    .mappings(mappings(columns[0].words))
    .colorScheme(fixed("transparent"))
    .noValue(UNKNOWN)
    .withOverride(LABEL_COLUMNS)
    .withOverride(VALUE_COLUMNS)
    .withTransformation({ id: "merge", options: {} })
    .withTransformation({ id: "sortBy", options: { sort: [{ field: fields[0], desc: true }] } })
    .withTransformation({
      id: "organize",
      options: {
        excludeByName: { Time: true },
        indexByName: Object.fromEntries([fields[0], "cluster", "system", "target", ...fields.slice(1)].map((name, index) => [name, index])),
        renameByName: { cluster: "site", ...Object.fromEntries(columns.map(({ title }, index) => [fields[index], title])) },
      },
    });
  for (const { title, words, unit } of columns.slice(1))
    panel.overrideByName(title, [{ id: "mappings", value: mappings(words) }, ...(unit ? [{ id: "unit", value: unit }] : [])]);
  return panel;
}

/** A cell for each pair of two labels. The colour only compares the cells, so it must not suggest good or bad. */
export function matrix(about: About, row: string, column: string, expression: string): TableBuilder {
  return dressed(new TableBuilder(), about)
    .targets([query(expression, "", 0).instant().format(PromQueryFormat.Table)])
    .colorScheme(scheme(dashboard.FieldColorModeId.ContinuousBlues))
    .mappings([missing("transparent")])
    .noValue(UNKNOWN)
    .withOverride(LABEL_COLUMNS)
    .withOverride(VALUE_COLUMNS)
    .withTransformation({
      id: "groupingToMatrix",
      options: { rowField: row, columnField: column, valueField: "Value", emptyValue: "null" },
    });
}

/** The same with a word and its colour in each cell. */
export function grid(about: About, words: Word[], row: string, column: string, expression: string): TableBuilder {
  return matrix(about, row, column, expression)
    .mappings(mappings(words))
    .colorScheme(fixed("transparent"))
    .noValue("-");
}

/** A histogram over time. `expression` gives the increase of each bucket. */
export function heatmap(about: About, expression: string): heat.PanelBuilder {
  return dressed(new heat.PanelBuilder(), about)
    .targets([query(expression, "{{le}}", 0).range().format(PromQueryFormat.Heatmap)])
    .calculate(false)
    .color(new heat.HeatmapColorOptionsBuilder().mode(heat.HeatmapColorMode.Scheme).scheme("Blues").steps(32).reverse(false))
    .yAxis(new heat.YAxisConfigBuilder().unit(about.unit ?? ""));
}

/** What all kinds have. */
function dressed<P extends Panel>(panel: P, about: About): P {
  const { alerts = [], runbooks = [], counts } = about;
  const steps = counts ? countThresholds(counts) : thresholds(alerts);
  if (about.neutral) steps[0].color = "text";
  panel
    .title(about.title)
    .description(`${about.is}\n\nAbsent: ${about.absent}`)
    .datasource(SOURCE)
    .span(about.width ?? 12)
    .height(about.height ?? 8)
    .noValue(EMPTY)
    .thresholds(new dashboard.ThresholdsConfigBuilder().mode(dashboard.ThresholdsMode.Absolute).steps(steps))
    .links([...(about.more ? [drillDown(about.more)] : []), ...[...new Set([...alerts, ...(counts ? [counts] : []), ...runbooks])].map(runbook)]);
  if (about.unit !== undefined) panel.unit(about.unit);
  if (about.decimals !== undefined) panel.decimals(about.decimals);
  return panel;
}

function refId(index: number): string {
  return String.fromCharCode("A".charCodeAt(0) + index);
}

function query(expr: string, legend: string, index: number): DataqueryBuilder {
  return new DataqueryBuilder()
    .refId(refId(index))
    .datasource(SOURCE)
    .expr(expr)
    .legendFormat(legend);
}

function mappings(words: Word[]): dashboard.ValueMapping[] {
  const options = Object.fromEntries(words.map(([value, text, color], index) => [String(value), { text, color, index }]));
  return [{ type: dashboard.MappingType.ValueToText, options }];
}

/** The colour of a missing value. Grafana would use that of the lowest value, which is usually green. */
function missing(color: string): dashboard.ValueMapping {
  return { type: dashboard.MappingType.SpecialValue, options: { match: dashboard.SpecialValueMatch.NullAndNan, result: { color } } };
}

function scheme(mode: dashboard.FieldColorModeId): dashboard.FieldColorBuilder {
  return new dashboard.FieldColorBuilder().mode(mode);
}

function fixed(color: string): dashboard.FieldColorBuilder {
  return scheme(dashboard.FieldColorModeId.Fixed).fixedColor(color);
}

export function fixedColour(color: string): dashboard.DynamicConfigValue {
  return { id: "color", value: fixed(color).build() };
}

function legend() {
  return new common.VizLegendOptionsBuilder()
    .showLegend(true)
    .displayMode(common.LegendDisplayMode.Table)
    .placement(common.LegendPlacement.Bottom)
    .calcs(["lastNotNull", "max"]);
}

function tooltip() {
  return new common.VizTooltipOptionsBuilder().mode(common.TooltipDisplayMode.Multi).sort(common.SortOrder.Descending);
}

function runbook(rule: Rule): dashboard.DashboardLinkBuilder {
  return link(`Runbook: ${rule.name}`, `\${status_url:raw}/runbooks/${rule.name}`, rule.summary).targetBlank(true);
}

/** Keeps the time range and the selection. */
export function dashboardUrl(uid: string): string {
  return `/d/${uid}?\${__url_time_range}&\${__all_variables}`;
}

function drillDown(name: string): dashboard.DashboardLinkBuilder {
  return link("Details", dashboardUrl(`quorumwatch-${name}`), "");
}

/** A link out of a panel or of a dashboard. */
export function link(title: string, url: string, hint: string): dashboard.DashboardLinkBuilder {
  return new dashboard.DashboardLinkBuilder(title).type(dashboard.DashboardLinkType.Link).url(url).tooltip(hint).icon("external link");
}
