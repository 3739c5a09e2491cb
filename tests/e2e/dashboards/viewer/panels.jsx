// The panel types. Tables, numbers and graphs are Grafana's components; the thin panels around them are imitated.
import * as data from "@grafana/data";
import { sceneUtils } from "@grafana/scenes";
import { BigValue, TimeSeries, VizRepeater } from "@grafana/ui";
import { TableNG } from "@grafana/ui/unstable";
import { createContext, useContext, useEffect, useLayoutEffect } from "react";
import { option, theme } from "./runtime";
import { HeatMap, Timeline } from "./strips";

/** The marks for the graphs, and `report`, which receives what each panel displays. */
export const Dashboard = createContext();

const COLORS = new Map(["red", "orange", "yellow", "green", "blue", "purple"].map((name) => [theme.visualization.getColorByName(name), name]));

function item(name, display, links = []) {
  return { name: name.trim().replace(/ +/g, " "), text: data.formattedValueToString(display), color: COLORS.get(display.color) ?? "", links: links.map(({ href }) => href) };
}

const statValues = ({ data: { series }, fieldConfig, options, replaceVariables }) =>
  data.getFieldDisplayValues({ data: series, fieldConfig, reduceOptions: options.reduceOptions, replaceVariables, theme });

function Stat(props) {
  const { options, fieldConfig, title, width, height, renderCounter } = props;
  const textMode = options.textMode === "auto" && (fieldConfig.defaults.displayName || !title) ? "value_and_name" : options.textMode;
  const renderValue = ({ value, ...layout }) => (
    <BigValue {...layout} value={value.display} theme={theme} text={options.text} colorMode={options.colorMode} graphMode={options.graphMode}
      justifyMode={options.justifyMode} textMode={textMode} disableWideLayout={!options.wideLayout} />
  );
  return <VizRepeater {...{ width, height, renderCounter, renderValue }} source={props.data} getValues={() => statValues(props)}
    getAlignmentFactors={data.getDisplayValueAlignmentFactors} orientation={options.orientation} itemSpacing={3} autoGrid />;
}

function Table({ data: { series, structureRev }, options, width, height }) {
  data.cacheFieldDisplayNames(series);
  return <TableNG {...{ width, height, structureRev }} data={series[0]} cellHeight={options.cellHeight} />;
}

function Marks({ config }) {
  const { marks } = useContext(Dashboard);
  useLayoutEffect(() => {
    config.addHook("draw", (plot) => {
      const { ctx, bbox } = plot;
      ctx.save();
      for (const { start, end, color } of marks) {
        const [left, right] = [start, end].map((time) => Math.max(bbox.left, plot.valToPos(1000 * time, "x", true)));
        ctx.fillStyle = theme.visualization.getColorByName(color);
        ctx.globalAlpha = 0.1;
        ctx.fillRect(left, bbox.top, right - left, bbox.height);
        ctx.globalAlpha = 1;
        for (let top = bbox.top; top < bbox.top + bbox.height - 5; top += 10) ctx.fillRect(left, top, 2, 5);
      }
      ctx.restore();
    });
  }, [config, marks]);
  return null;
}

function Graph({ data: { series, structureRev }, options, width, height, timeRange }) {
  return (
    <TimeSeries {...{ width, height, timeRange, structureRev }} frames={series} timeZone="utc" legend={options.legend}>
      {(config) => <Marks config={config} />}
    </TimeSeries>
  );
}

/** The last value of each series. */
const lastValues = ({ data: { series } }) =>
  series.map((frame) => item(data.getFieldDisplayName(frame.fields[1], frame, series), frame.fields[1].display(frame.fields[1].values.at(-1))));

/** For each row, its cells by the name of their column. */
function tableRows({ data: { series } }) {
  return series.flatMap((frame) =>
    frame.fields[0].values.map((_, row) => {
      const cells = frame.fields.map((field) =>
        item(data.getFieldDisplayName(field, frame, series), field.display(field.values[row]), field.getLinks({ valueRowIndex: row })));
      return Object.fromEntries(cells.map((cell) => [cell.name, cell]));
    }),
  );
}

const statItems = (props) => statValues(props).map(({ display, getLinks }) => item(display.title ?? "", display, getLinks?.()));

const GRAPH_OPTIONS = ["axisSoftMin", "axisSoftMax", "barAlignment", "drawStyle", "fillOpacity", "hideFrom", "lineStyle", "lineWidth", "scaleDistribution", "showPoints", "spanNulls", "stacking", "thresholdsStyle"];
const TYPES = {
  stat: [Stat, statItems, []],
  table: [Table, tableRows, ["align", "cellOptions", "minWidth", "width", "wrapHeaderText", "wrapText"]],
  timeseries: [Graph, lastValues, GRAPH_OPTIONS],
  "state-timeline": [Timeline, lastValues, []],
  heatmap: [HeatMap, lastValues, []],
};
const DEFAULTS = { align: "auto", cellOptions: { type: "auto" }, drawStyle: "line" };

for (const [pluginId, [View, itemsOf, customOptions]] of Object.entries(TYPES)) {
  function Panel(props) {
    const { report } = useContext(Dashboard);
    const { state, series, errors } = props.data;
    useEffect(() => {
      if (state === data.LoadingState.Done || errors) report(props.id, { type: pluginId, title: props.title, items: itemsOf(props), error: errors?.[0].message });
    });
    if (series.length > 0 || View === Stat) return <View {...props} />;
    return <div style={{ display: "grid", placeItems: "center", height: "100%", fontSize: 18, color: theme.colors.text.secondary }}>{props.fieldConfig.defaults.noValue}</div>;
  }
  const useCustomConfig = (builder) => customOptions.forEach((name) => builder.addCustomEditor({ ...option(name), defaultValue: DEFAULTS[name] }));
  sceneUtils.registerRuntimePanelPlugin({ pluginId, plugin: new data.PanelPlugin(Panel).useFieldConfig({ useCustomConfig }) });
}
