// Loads a dashboard file into a scene, as Grafana does. tests/support/dashboard_viewer.py calls draw(), and waits for `drawn`.
import { ThemeContext } from "@grafana/data";
import * as scenes from "@grafana/scenes";
import { GlobalStyles, Icon } from "@grafana/ui";
import { createRoot } from "react-dom/client";
import { marksOf, traffic } from "./datasource";
import { Dashboard } from "./panels";
import { theme } from "./runtime";

const ROW_HEIGHT = 38;
const GAP = 8;

function variableOf({ type, name, label, current, query, datasource, multi, includeAll, allValue, sort, refresh }) {
  const common = { name, label, ...current };
  if (type === "datasource") return new scenes.DataSourceVariable({ ...common, pluginId: query, defaultOptionEnabled: true });
  if (type === "textbox") return new scenes.TextBoxVariable(common);
  if (type === "custom") return new scenes.CustomVariable({ ...common, query });
  return new scenes.QueryVariable({ ...common, query, datasource, isMulti: multi, includeAll, defaultToAll: includeAll, allValue, sort, refresh });
}

function panelOf({ id, type, title, description, options, fieldConfig, datasource, targets, interval, transformations = [] }) {
  // JSON has no infinity.
  fieldConfig.defaults.thresholds.steps[0].value = -Infinity;
  const queries = new scenes.SceneQueryRunner({ datasource, queries: targets, minInterval: interval, maxDataPointsFromWidth: true });
  const $data = new scenes.SceneDataTransformer({ $data: queries, transformations });
  return new scenes.VizPanel({ key: `panel-${id}`, pluginId: type, title, description, options, fieldConfig, $data });
}

/** The rows and panels in the order of the file, with every row opened. */
function expanded(panels) {
  let shift = 0;
  return panels.flatMap((panel) => {
    const moved = [{ ...panel, collapsed: false }, ...(panel.panels ?? [])].map((one) => ({ ...one, gridPos: { ...one.gridPos, y: one.gridPos.y + shift } }));
    if (panel.collapsed) shift += bottomOf(panel.panels) - panel.gridPos.y - 1;
    return moved;
  });
}

const bottomOf = (panels) => Math.max(...panels.map(({ gridPos }) => gridPos.y + gridPos.h));

class Board extends scenes.SceneObjectBase {
  static Component = ({ model }) => {
    const { title, layout, panels, $variables } = model.useState();
    const cell = ({ id, title, collapsed, gridPos: { x, y, w, h } }) => {
      const panel = panels.find(({ state }) => state.key === `panel-${id}`);
      return (
        <div key={id} data-panel={title} style={{ gridArea: `${y + 1} / ${x + 1} / span ${h} / span ${w}`, position: "relative", minWidth: 0, minHeight: 0 }}>
          {panel ? <panel.Component model={panel} /> : <h5 style={{ margin: 4 }}><Icon name={collapsed ? "angle-right" : "angle-down"} /> {model.interpolate(title)}</h5>}
        </div>
      );
    };
    return (
      <div id="board" style={{ padding: 16 }}>
        <h4>{title}</h4>
        <div style={{ display: "flex", flexWrap: "wrap", gap: GAP, margin: `${GAP}px 0` }}>
          {$variables.state.variables.map((variable) => <scenes.VariableValueSelectWrapper key={variable.state.name} variable={variable} />)}
        </div>
        <div style={{ display: "grid", gap: GAP, gridTemplate: `repeat(${bottomOf(layout)}, ${ROW_HEIGHT - GAP}px) / repeat(24, minmax(0, 1fr))` }}>{layout.map(cell)}</div>
      </div>
    );
  };

  enrichDataRequest(runner) {
    return { panelId: scenes.sceneGraph.getAncestor(runner, scenes.VizPanel).getLegacyPanelId() };
  }

  interpolate(text) {
    return scenes.sceneGraph.interpolate(this, text);
  }
}

/** The texts that are cut off by their own box or by that of their panel, and the tables that need horizontal scrolling. */
function clipped() {
  return [...document.querySelectorAll("[data-panel]")].flatMap((panel) =>
    [...panel.querySelectorAll("div, span, a, h2")]
      .filter((element) => element.clientWidth > 1 && element.scrollWidth > element.clientWidth + 1 && getComputedStyle(element).overflowX !== "visible")
      .map((element) => `${panel.dataset.panel}: ${element.innerText.slice(0, 60)}`),
  );
}

const nextFrame = () => new Promise(requestAnimationFrame);
const root = createRoot(document.getElementById("root"));

async function draw(board, search, withAllRows) {
  const parameters = new URLSearchParams(search);
  const layout = withAllRows ? expanded(board.panels) : board.panels;
  const panels = layout.filter(({ type }) => type !== "row").map(panelOf);
  const $timeRange = new scenes.SceneTimeRange({ ...board.time, timeZone: "utc" });
  const $variables = new scenes.SceneVariableSet({ variables: board.templating.list.map(variableOf) });
  const scene = new Board({ title: board.title, layout, panels, $timeRange, $variables });
  scenes.sceneUtils.syncStateFromSearchParams(scene, parameters);
  Object.assign(traffic, { bytes: 0, series: {} });

  const enabled = board.annotations.list.filter(({ enable }) => enable);
  const marks = (await Promise.all(enabled.map((annotation) => marksOf(annotation, scene, $timeRange.state.value)))).flat();
  await Promise.all(["400", "500"].map((weight) => document.fonts.load(`${weight} 14px Inter`)));
  const shown = new Map();
  // Painting each intermediate state would be slow without a GPU.
  document.body.style.visibility = "hidden";
  await new Promise((resolve) => {
    const report = (id, panel) => shown.set(id, { ...panel, series: traffic.series[id] }).size === panels.length && resolve();
    root.render(
      <ThemeContext.Provider value={theme}>
        <GlobalStyles />
        <Dashboard.Provider value={{ marks, report }}><scene.Component key={scene.state.key} model={scene} /></Dashboard.Provider>
      </ThemeContext.Provider>,
    );
  });
  // A graph measures its legend before it draws its lines.
  while (document.querySelectorAll("canvas").length < [...shown.values()].filter(({ type, items }) => type === "timeseries" && items.length > 0).length) await nextFrame();
  document.body.style.visibility = "";
  await nextFrame();
  await nextFrame();
  return { panels: [...shown.values()], marks, bytes: traffic.bytes, clipped: clipped(), height: document.getElementById("board").offsetHeight };
}

root.render(<ThemeContext.Provider value={theme}><GlobalStyles /></ThemeContext.Provider>);
window.draw = (...parameters) => {
  window.drawn = undefined;
  draw(...parameters).then((result) => (window.drawn = result), (error) => (window.drawn = { error: error.stack }));
};
