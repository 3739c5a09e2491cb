// Imitates the state timeline and the heat map, which are not in Grafana's libraries. Names, words and colours come from the libraries.
import { dateTimeFormat, getFieldDisplayName } from "@grafana/data";
import { theme } from "./runtime";

const AXIS_HEIGHT = 24;
const TICKS = 4;
const ONE_LINE = { overflow: "hidden", whiteSpace: "nowrap", textOverflow: "ellipsis" };

/** The periods in which a series keeps its value. */
function periods([time, field]) {
  const found = [];
  field.values.forEach((value, index) => {
    const start = time.values[index];
    if (found.at(-1)?.value !== value || found.at(-1).end !== start) found.push({ value, start });
    found.at(-1).end = start + time.config.interval;
  });
  return found;
}

/** Each row has a name, and boxes with a start, an end, a colour and a text. */
function Strips({ rows, width, height, timeRange, fill }) {
  const share = (time) => Math.min(1, (time - timeRange.from) / (timeRange.to - timeRange.from));
  const box = ({ start, end, color, text }) => (
    <div key={start} style={{ position: "absolute", left: `${100 * share(start)}%`, width: `${100 * (share(end) - share(start))}%`, height: `${100 * fill}%`,
      display: "flex", alignItems: "center", background: color, color: theme.colors.getContrastText(color) }}>
      {(share(end) - share(start)) * width > 12 * text.length && <span style={{ paddingLeft: 4 }}>{text}</span>}
    </div>
  );
  const ticks = Array.from({ length: TICKS + 1 }, (_, index) => timeRange.from + ((timeRange.to - timeRange.from) * index) / TICKS);
  return (
    <div style={{ display: "grid", gridTemplate: `repeat(${rows.length}, minmax(0, 1fr)) ${AXIS_HEIGHT}px / fit-content(50%) 1fr`, columnGap: 8, width, height, fontSize: 12, lineHeight: 1.2 }}>
      {rows.flatMap(({ name, boxes }, index) => [
        <div key={`name ${index}`} style={{ ...ONE_LINE, alignSelf: "center", textAlign: "right" }}>{name}</div>,
        <div key={index} style={{ position: "relative" }}>{boxes.map(box)}</div>,
      ])}
      <div style={{ gridColumn: 2, display: "flex", justifyContent: "space-between", alignItems: "end" }}>
        {ticks.map((time) => <span key={time}>{dateTimeFormat(time, { format: "HH:mm", timeZone: "utc" })}</span>)}
      </div>
    </div>
  );
}

export function Timeline({ data: { series }, options, ...size }) {
  const rows = series.slice(0, options.perPage).map((frame) => ({
    name: getFieldDisplayName(frame.fields[1], frame, series),
    boxes: periods(frame.fields).map((period) => ({ ...period, ...frame.fields[1].display(period.value) })),
  }));
  return <Strips {...size} rows={rows} fill={options.rowHeight} />;
}

export function HeatMap({ data: { series }, ...size }) {
  const bound = ({ fields }) => Number(fields[1].labels.le.replace("Inf", "Infinity"));
  const buckets = series.toSorted((a, b) => bound(b) - bound(a));
  const counts = buckets.map(({ fields }, row) => fields[1].values.map((value, index) => value - (buckets[row + 1]?.fields[1].values[index] ?? 0)));
  const most = Math.max(...counts.flat());
  const rows = buckets.map((frame, row) => {
    const [time, field] = frame.fields;
    const { text, suffix = "" } = field.display(bound(frame));
    return {
      name: row % 2 === 1 ? text + suffix : "",
      boxes: periods([time, { values: counts[row] }])
        .filter(({ value }) => value > 0)
        .map((period) => ({ ...period, text: "", color: `rgba(87, 148, 242, ${0.15 + (0.85 * period.value) / most})` })),
    };
  });
  return <Strips {...size} rows={rows} fill={1} />;
}
