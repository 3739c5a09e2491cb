// The kinds of panel that the dashboards are made of. Each says what it means and what it means that it is empty.
import * as common from "@grafana/grafana-foundation-sdk/common";
import * as dashboard from "@grafana/grafana-foundation-sdk/dashboard";
import { DataqueryBuilder, PromQueryFormat } from "@grafana/grafana-foundation-sdk/prometheus";
import * as heat from "@grafana/grafana-foundation-sdk/heatmap";
import { PanelBuilder as StatBuilder } from "@grafana/grafana-foundation-sdk/stat";
import { PanelBuilder as StatesBuilder } from "@grafana/grafana-foundation-sdk/statetimeline";
import { PanelBuilder as TableBuilder } from "@grafana/grafana-foundation-sdk/table";
import { PanelBuilder as LinesBuilder } from "@grafana/grafana-foundation-sdk/timeseries";
import { LIST_LENGTH, TABLE_SIZE, highest, lowIsBad, lowest, mostChanged, selectedBy, worstCells, worstFew } from "./limits";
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
  /** For a ratio whose limit is far below its usual values. */
  logarithmic?: boolean;
  /** If there are too many series, this aggregation selects those of all queries. It is highest for the worst. See limits.ts. */
  rankedBy?: string;
  /** Whether the first query selects the series of the others too, such as the thresholds of its lines. */
  paired?: boolean;
  /** Whether the series that changed are the interesting ones, because no value is bad. */
  changes?: boolean;
}

/** An expression, and how its series are called. */
export type Query = [expression: string, legend: string];
/** A number, what it means, and its colour. */
export type Word = [value: number, text: string, color: string];

const COLOURED_CELL: common.TableColoredBackgroundCellOptions = {
  ...common.defaultTableColoredBackgroundCellOptions(),
  mode: common.TableCellBackgroundDisplayMode.Basic,
};

/** Grafana 12.2 moved this option. */
const WRAPPED = [{ id: "custom.cellOptions", value: { type: "auto", wrapText: true } }, { id: "custom.wrapText", value: true }];

const LABEL_COLUMNS = {
  matcher: { id: "byType", options: "string" },
  properties: [
    // With another unit, the name "007" would be formatted as the number 7.
    { id: "unit", value: "string" },
    // Grafana would show the text for an empty panel in each empty cell too, and put it into links.
    { id: "noValue", value: "" },
    ...WRAPPED,
  ],
};

/** From Grafana 12.4, an override adds to the panel's value mappings and cannot remove them. A table therefore has mappings only in overrides. */
const colouredCells = (valueMappings: dashboard.ValueMapping[]): dashboard.DynamicConfigValue[] => [
  { id: "custom.cellOptions", value: COLOURED_CELL },
  { id: "mappings", value: valueMappings },
];

const STATE_COLUMN = [{ id: "custom.width", value: 120 }, { id: "custom.align", value: "center" }];
/** The least height of a graph's axis. For values that are all 0, Grafana would draw it up to 100, which reads 10,000% for a ratio. */
const AXIS_HEIGHTS: Record<string, number> = { percentunit: 0.01, s: 0.001 };
const LIMITED = "The variable `Worst series` limits the number of series.";

export const NO_YES: Word[] = [[0, "no", "green"], [1, "YES", "red"]];

/** One number, as it is now. If the legend names a label, the panel is a list of the worst few. */
export function stat(about: About, ...queries: Query[]): StatBuilder {
  if (!queries.some(([, legend]) => /\{\{(?!severity)/.test(legend))) return numbers(about, queries);
  return numbers(
    { height: 5, ...about, is: `${about.is} The list has the worst ${LIST_LENGTH}.` },
    queries.map(([expr, legend]) => [worstFew(expr, about.rankedBy), legend]),
  )
    .textMode(common.BigValueTextMode.ValueAndName)
    .orientation(common.VizOrientation.Horizontal)
    .text(new common.VizTextDisplayOptionsBuilder().titleSize(14).valueSize(18));
}

function numbers(about: About, queries: Query[]): StatBuilder {
  return dressed(new StatBuilder(), { width: 4, height: 4, ...about })
    .targets(queries.map(([expr, legend], index) => query(expr, legend, index).instant()))
    .colorScheme(scheme(dashboard.FieldColorModeId.Thresholds))
    .mappings([missing("text")])
    .reduceOptions(new common.ReduceDataOptionsBuilder().calcs(["lastNotNull"]).values(false))
    .graphMode(common.BigValueGraphMode.None)
    .colorMode(common.BigValueColorMode.Value)
    .text(new common.VizTextDisplayOptionsBuilder().valueSize(24))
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

/** Range queries for only the worst series. `top` selects them by an expression's own values. */
function rangeQueries(about: About, queries: Query[], top: (expression: string) => string): DataqueryBuilder[] {
  const limited = (expr: string): string =>
    about.rankedBy ? selectedBy(expr, about.rankedBy, highest) : `(${expr}) and ${(about.changes ? mostChanged : top)(about.paired ? queries[0][0] : expr)}`;
  return queries.map(([expr, legend], index) => query(limited(expr), legend, index).range());
}

/** Lines over time. A gap is what was not known. */
export function lines(about: About, ...queries: Query[]): LinesBuilder {
  const top = (expr: string): string => (lowIsBad(expr) ? lowest(expr) : highest(about.signed ? `abs(${expr})` : expr));
  const panel = dressed(new LinesBuilder(), { ...about, is: `${about.is} ${LIMITED}` })
    .targets(rangeQueries(about, queries, top))
    .axisSoftMax(AXIS_HEIGHTS[about.unit ?? ""] ?? 1)
    .colorScheme(scheme(dashboard.FieldColorModeId.PaletteClassic))
    .lineWidth(2)
    .fillOpacity(0)
    .showPoints(common.VisibilityMode.Never)
    .spanNulls(false)
    .legend(legend())
    .tooltip(tooltip());
  if (about.logarithmic) panel.scaleDistribution(new common.ScaleDistributionConfigBuilder().type(common.ScaleDistribution.Log).log(10));
  else if (!about.signed) panel.axisSoftMin(0);
  if (about.alerts?.length) {
    // A line has the colour of the range above it, unless that is transparent. A lower limit would otherwise be green.
    const steps = thresholds(about.alerts).map((step, index) => (index > 0 && step.color === "green" ? { ...step, color: "transparent" } : step));
    panel
      .thresholds(new dashboard.ThresholdsConfigBuilder().mode(dashboard.ThresholdsMode.Absolute).steps(steps))
      .thresholdsStyle(new common.GraphThresholdsStyleConfigBuilder().mode(common.GraphThresholdsStyleMode.Dashed));
  }
  return panel;
}

/** How often something happened between two points. Simultaneous events are stacked, and the legend names only what happened. */
export function bars(about: About, ...queries: Query[]): LinesBuilder {
  return lines({ decimals: 0, ...about }, ...queries)
    .interval("1m")
    .drawStyle(common.GraphDrawStyle.Bars)
    .barAlignment(common.BarAlignment.Before)
    .stacking(new common.StackingConfigBuilder().mode(common.StackingMode.Normal).group("A"))
    .lineWidth(0)
    .fillOpacity(80)
    .withOverride({
      matcher: { id: "byValue", options: { reducer: "allIsZero", op: "gte", value: 0 } },
      properties: [{ id: "custom.hideFrom", value: { legend: true, tooltip: true, viz: false } }],
    });
}

/** A strip for each series, whose colour and word is its state. The states that are furthest from the green one count as the worst. */
export function states(about: About, words: Word[], ...queries: Query[]): StatesBuilder {
  const [good] = words.find(([, , color]) => color === "green") ?? [0];
  return dressed(new StatesBuilder(), { ...about, is: `${about.is} ${LIMITED}` })
    .targets(rangeQueries(about, queries, (expr) => highest(`abs((${expr}) - ${good})`)))
    .perPage(10)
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

function tableOf(about: About, ...expressions: string[]): TableBuilder {
  return dressed(new TableBuilder(), about)
    .targets(expressions.map((expression, index) => query(expression, "", index).instant().format(PromQueryFormat.Table)))
    .colorScheme(fixed("transparent"))
    .withOverride(LABEL_COLUMNS);
}

const sortedBy = (field: string, desc = false): dashboard.DataTransformerConfig => ({ id: "sortBy", options: { sort: [{ field, desc }] } });

function arranged(order: string[], names: Record<string, string>, hidden: string[] = []): dashboard.DataTransformerConfig {
  return {
    id: "organize",
    options: {
      excludeByName: Object.fromEntries(["Time", ...hidden].map((name) => [name, true])),
      indexByName: Object.fromEntries(order.map((name, index) => [name, index])),
      renameByName: { cluster: "site", ...names },
    },
  };
}

const limitedRows = (about: About): About => ({ ...about, is: `${about.is} The table has at most ${TABLE_SIZE} rows.` });

/** A line for each series, with the labels in `columns`; its value is of no interest. */
export function table(about: About, columns: string[], expression: string): TableBuilder {
  return tableOf(limitedRows(about), `topk(${TABLE_SIZE}, ${expression})`)
    .minWidth(100)
    .withTransformation(sortedBy(columns[0]))
    .withTransformation(arranged(columns, {}, ["Value"]));
}

/** A line for each series, with the highest value first. */
export function measurements(about: About, title: string, columns: string[], expression: string): TableBuilder {
  return tableOf(limitedRows(about), `topk(${TABLE_SIZE}, ${expression})`)
    .withTransformation(sortedBy("Value", true))
    .withTransformation(arranged([...columns, "Value"], { Value: title }));
}

/** A line for each series, with the highest value first. The value is shown as a coloured word, and the last column takes the spare width. */
export function ranking(about: About, words: Word[], columns: string[], expression: string): TableBuilder {
  const panel = tableOf(limitedRows(about), `topk(${TABLE_SIZE}, ${expression})`)
    .noValue(UNKNOWN)
    .withTransformation(sortedBy("Value", true))
    .withTransformation(arranged(["Value", ...columns], { Value: "state" }))
    .overrideByName("state", [...colouredCells(mappings(words)), ...STATE_COLUMN]);
  for (const name of columns.slice(0, -1))
    panel.overrideByName(name, [{ id: "custom.width", value: ["cluster", "system"].includes(name) ? 115 : 210 }]);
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
  const panel = tableOf(about, ...columns.map(({ expression }) => expression))
    .noValue(UNKNOWN)
    .minWidth(100)
    .withTransformation({ id: "merge", options: {} })
    .withTransformation(sortedBy("target"))
    .withTransformation(sortedBy(fields[0], true))
    .withTransformation(
      arranged([fields[0], "cluster", "system", "target", ...fields.slice(1)], Object.fromEntries(columns.map(({ title }, index) => [fields[index], title]))),
    )
    .overrideByName("target", [{ id: "custom.width", value: 210 }])
    .overrideByName(columns[0].title, STATE_COLUMN);
  for (const { title, words, unit } of columns)
    panel.overrideByName(title, [...colouredCells(mappings(words)), ...(unit ? [{ id: "unit", value: unit }] : [])]);
  return panel;
}

export interface Axes {
  /** The label of the rows, and that of the columns. */
  row: string;
  column: string;
  /** The header of the first column. By default, it is `row`. */
  header?: string;
  /** The most columns, or all their names in order. With names, the rows are sorted by their highest value, and otherwise by name. */
  columns: number | string[];
}

function cells(about: About, axes: Axes, valueMappings: dashboard.ValueMapping[], expression: string): TableBuilder {
  const { row, column, header = row } = axes;
  const names = Array.isArray(axes.columns) ? axes.columns : undefined;
  const columns = names?.length ?? Number(axes.columns);
  const corner = `${row}\\${column}`;
  const rank = about.rankedBy ?? expression;
  const rows = Math.floor(TABLE_SIZE / columns);
  return tableOf(
    { ...about, is: `${about.is} The table has the worst ${rows} rows${names ? "" : ` and ${columns} columns`}.` },
    worstCells(expression, rank, row, rows, column, columns),
  )
    .minWidth(100)
    .withOverride({ matcher: { id: "byType", options: "number" }, properties: [...colouredCells(valueMappings), { id: "noValue", value: "-" }, { id: "custom.align", value: "center" }, { id: "custom.wrapHeaderText", value: true }] })
    .withOverride({ matcher: { id: "byType", options: "string" }, properties: [{ id: "displayName", value: header }, { id: "custom.width", value: 210 }] })
    .withTransformation(names ? sortedBy("Value", true) : sortedBy(column))
    .withTransformation({ id: "groupingToMatrix", options: { rowField: row, columnField: column, valueField: "Value", emptyValue: "null" } })
    .withTransformation(names ? arranged([corner, ...names], {}) : sortedBy(corner));
}

/** A cell for each pair of two labels. The colour only compares the cells, so it must not suggest good or bad. */
export function matrix(about: About, axes: Axes, expression: string): TableBuilder {
  return cells(about, axes, [missing("transparent")], expression).colorScheme(scheme(dashboard.FieldColorModeId.ContinuousBlues));
}

/** The same with a word and its colour in each cell. */
export function grid(about: About, words: Word[], axes: Axes, expression: string): TableBuilder {
  return cells(about, axes, mappings(words), expression);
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
    .height(about.height ?? 9)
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

/** Red below 0, and green from 1. Whether 0 is a fault depends on the size of the cluster. */
export const SPARE_VOTERS = new dashboard.ThresholdsConfigBuilder()
  .mode(dashboard.ThresholdsMode.Absolute)
  .steps([{ value: null, color: "red" }, { value: 0, color: "text" }, { value: 1, color: "green" }]);

export function fixedColour(color: string): dashboard.DynamicConfigValue {
  return { id: "color", value: fixed(color).build() };
}

function legend() {
  return new common.VizLegendOptionsBuilder()
    .showLegend(true)
    .displayMode(common.LegendDisplayMode.List)
    .placement(common.LegendPlacement.Bottom);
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

/** Opens one cluster. `labels` is Grafana's name for the labels of what was clicked. */
export function clusterLink(labels: "__data.fields" | "__field.labels"): dashboard.DashboardLinkBuilder {
  const selection = ["cluster", "system", "target"].map((name) => `var-${name}=\${${labels}.${name}:percentencode}`).join("&");
  const kept = "${datasource:queryparam}&${job:queryparam}&${limit:queryparam}&${status_url:queryparam}&${__url_time_range}";
  return link("Cluster dashboard", `/d/quorumwatch-cluster?${selection}&${kept}`, "");
}

function drillDown(name: string): dashboard.DashboardLinkBuilder {
  return link("Details", dashboardUrl(`quorumwatch-${name}`), "");
}

/** A link out of a panel or of a dashboard. */
export function link(title: string, url: string, hint: string): dashboard.DashboardLinkBuilder {
  return new dashboard.DashboardLinkBuilder(title).type(dashboard.DashboardLinkType.Link).url(url).tooltip(hint).icon("external link");
}
