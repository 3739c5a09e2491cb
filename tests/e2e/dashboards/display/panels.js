// Computes what a panel displays, as a list of {name, text, color, links}.
// The library applies the transformations, overrides, mappings, thresholds and units. It has no panels, so this file selects the values that each type displays.
const { lastValueFrom } = require("rxjs");
const { framesOf } = require("./frames");
const { data, fieldOptions, theme } = require("./library");

const COLOR_NAMES = new Map(
  ["red", "orange", "yellow", "green", "blue", "purple", "text", "transparent"].map((name) => [hex(theme.visualization.getColorByName(name)), name]),
);

function hex(color) {
  return data.colorManipulator.asHexString(color).toLowerCase();
}

function item(name, display, links = []) {
  const color = display.color ? (COLOR_NAMES.get(hex(display.color)) ?? hex(display.color)) : "";
  return { name: name.trim().replace(/ +/g, " "), text: data.formattedValueToString(display), color, links };
}

/** Calls `show` with each numeric field and its name. */
function eachSeries(frames, show) {
  return frames.flatMap((frame) =>
    frame.fields.filter((field) => field.type === "number").flatMap((field) => show(field, data.getFieldDisplayName(field, frame, frames))),
  );
}

function stat(frames, { fieldConfig, options }) {
  const values = data.getFieldDisplayValues({ data: frames, fieldConfig, reduceOptions: options.reduceOptions, theme, replaceVariables: (text) => text });
  return values.map(({ display, getLinks }) => item(display.title ?? "", display, getLinks?.().map((link) => link.href)));
}

/** Each distinct state of each row. */
function timeline(frames, { options }) {
  return eachSeries(frames, (field, name) =>
    [...new Set(field.values)].map((value) => {
      if (field.config.color.mode !== "thresholds" || !options.mergeValues) return item(name, field.display(value));
      // Grafana then displays the threshold range and ignores the mappings: https://github.com/grafana/grafana/issues/71804
      const step = data.getActiveThreshold(value, field.config.thresholds.steps);
      return item(name, { text: `${step.value}+`, color: theme.visualization.getColorByName(step.color) });
    }),
  );
}

/** The last value of each line, as in the legend. */
function graph(frames) {
  return eachSeries(frames, (field, name) => item(name, field.display(data.reduceField({ field, reducers: ["lastNotNull"] }).lastNotNull)));
}

/** Each cell, named "FIRST CELL OF THE ROW / COLUMN". Only a coloured cell has a colour. */
function table([frame]) {
  return frame.fields.flatMap((field) =>
    field.values.map((value, row) => {
      const display = field.display(value);
      const color = field.config.custom?.cellOptions?.type === "color-background" ? display.color : undefined;
      const links = field.getLinks({ valueRowIndex: row }).map((link) => link.href);
      return item(`${frame.fields[0].values[row]} / ${field.name}`, { ...display, color }, links);
    }),
  );
}

const TYPES = { stat, table, "state-timeline": timeline, timeseries: graph, heatmap: graph };

/** Replaces the variables of a data link. */
function interpolate(text, scopedVars, variables) {
  return text.replace(/\$\{([\w.]+)(?::(\w+))?\}/g, (whole, name, format) => {
    const { frame, field, rowIndex } = scopedVars.__dataContext.value;
    let value = variables[name];
    if (name === "__value.raw") value = field.values[rowIndex];
    if (name.startsWith("__data.fields.")) value = data.getFieldDisplayValuesProxy({ frame, rowIndex })[name.split(".")[2]]?.toString();
    if (value === undefined) return whole;
    return format === "percentencode" ? encodeURIComponent(value) : value;
  });
}

/** `results` has the result of each of the panel's queries. */
async function showPanel({ panel, results, variables }) {
  const { fieldConfig } = panel;
  // JSON has no infinity, so Grafana restores it when it loads a dashboard.
  fieldConfig.defaults.thresholds.steps[0].value = -Infinity;
  // The library silently skips an option that is not in the registry.
  for (const { id } of fieldConfig.overrides.flatMap((override) => override.properties)) fieldOptions.get(id);
  const queried = panel.targets.flatMap((target, index) => framesOf(target, results[index], panel.targets.length > 1));
  if (queried.length === 0 && panel.type !== "stat") return [item("", { text: fieldConfig.defaults.noValue })];
  const frames = data.applyFieldOverrides({
    data: await lastValueFrom(data.transformDataFrame(panel.transformations ?? [], queried)),
    fieldConfig,
    fieldConfigRegistry: fieldOptions,
    theme,
    replaceVariables: (text, scopedVars) => interpolate(text, scopedVars, variables),
  });
  return TYPES[panel.type](frames, panel);
}

/** One item for each series: the title is its name, and the tags follow its text. */
function showAnnotation({ annotation, results: [result] }) {
  return result.map(({ metric }) => {
    const tags = (annotation.tagKeys ?? "").split(",").filter((label) => metric[label]).map((label) => `[${metric[label]}]`);
    const text = [data.renderLegendFormat(annotation.textFormat ?? "", metric), ...tags].join(" ");
    return item(data.renderLegendFormat(annotation.titleFormat, metric), { text, color: theme.visualization.getColorByName(annotation.iconColor) });
  });
}

module.exports = { showAnnotation, showPanel };
