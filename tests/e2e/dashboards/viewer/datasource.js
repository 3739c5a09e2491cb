// Imitates Grafana's Prometheus data source: the step of a query, its built-in variables, and annotations.
import { LoadingState, rangeUtil, renderLegendFormat } from "@grafana/data";
import { sceneGraph } from "@grafana/scenes";
import { from } from "rxjs";
import { framesOf } from "../display/frames";

const DEFAULT_SCRAPE_SECONDS = 15;

/** What was fetched for the current dashboard: the bytes of all responses, and the number of series of each panel. */
export const traffic = { bytes: 0, series: {} };

async function request(path, parameters) {
  const text = await (await fetch(`/api/v1/${path}?${new URLSearchParams(parameters)}`)).text();
  traffic.bytes += text.length;
  const response = JSON.parse(text);
  if (response.status !== "success") throw new Error(response.error);
  return response.data;
}

/** The values of a variable that allows several become a regular expression. */
function format(value, { multi, includeAll }) {
  if (!multi && !includeAll) return value;
  const patterns = [value].flat().map((one) => one.replace(/[$()*+.?[\]^{|}]/g, "\\\\$&"));
  return patterns.length > 1 ? `(${patterns.join("|")})` : patterns[0];
}

const interpolate = (text, scene) => sceneGraph.interpolate(scene, text, {}, format);

async function evaluate({ expr, instant }, scene, range, step) {
  const [start, end] = [range.from.unix(), range.to.unix()];
  const durations = { __interval: step, __range: end - start, __rate_interval: Math.max(step + DEFAULT_SCRAPE_SECONDS, 4 * DEFAULT_SCRAPE_SECONDS) };
  const query = interpolate(expr.replace(/\$(__\w+)/g, (_, name) => `${durations[name]}s`), scene);
  const response = instant
    ? request("query", { query, time: end })
    : request("query_range", { query, start: start - (start % step), end: end - (end % step), step });
  return (await response).result;
}

async function panelData({ targets, scopedVars, range, intervalMs, panelId }) {
  const step = intervalMs / 1000;
  const results = await Promise.all(targets.map((target) => evaluate(target, scopedVars.__sceneObject.value.valueOf(), range, step)));
  traffic.series[panelId] = results.flat().length;
  const frames = targets.flatMap((target, index) => framesOf(target, results[index], targets.length > 1).map((frame) => ({ ...frame, refId: target.refId })));
  // A graph has a gap wherever two points are further apart than this.
  for (const { fields } of frames) fields[0].config.interval = intervalMs;
  return frames;
}

export function runRequest(_, request) {
  const result = (state, more) => ({ state, series: [], request, timeRange: request.range, ...more });
  return from(
    panelData(request).then(
      (series) => result(LoadingState.Done, { series }),
      ({ message }) => result(LoadingState.Error, { errors: [{ message }] }),
    ),
  );
}

/** One mark for each run of consecutive points of a series. */
export async function marksOf(annotation, scene, range) {
  const step = rangeUtil.intervalToSeconds(annotation.step);
  const marks = [];
  for (const { metric, values } of await evaluate(annotation, scene, range, step)) {
    const [title, text] = [annotation.titleFormat, annotation.textFormat].map((template) => renderLegendFormat(template, metric).trim());
    let mark;
    for (const [time] of values.filter(([, value]) => Number(value) > 0)) {
      if (!mark || time > mark.end + step) marks.push((mark = { title, text, color: annotation.iconColor, start: time }));
      mark.end = time;
    }
  }
  return marks;
}

const reference = { type: "prometheus", uid: "prometheus" };

export const dataSource = {
  ...reference,
  name: "Prometheus",
  isDefault: true,
  meta: { id: "prometheus" },
  interval: `${DEFAULT_SCRAPE_SECONDS}s`,
  getRef: () => reference,
  query: () => from([]),
  async metricFindQuery(query, { scopedVars, range }) {
    const [, selector, label] = /^label_values\((.*), (\w+)\)$/.exec(interpolate(query, scopedVars.__sceneObject.value.valueOf()));
    const values = await request(`label/${label}/values`, { "match[]": selector, start: range.from.unix(), end: range.to.unix() });
    return values.map((text) => ({ text }));
  },
};
