// Turns the results of a Prometheus query into data frames. This imitates Grafana's Prometheus data source, which is not in the library.
// ../viewer uses this file too.

const toNumber = (text) => Number(text.replace("Inf", "Infinity"));
const field = (name, type, values, more) => ({ name, type, values, config: {}, ...more });

/** One frame, with a column for each label. A missing label is an empty string. */
function table(result, valueName) {
  if (result.length === 0) return [];
  const labels = [...new Set(result.flatMap((series) => Object.keys(series.metric)))].sort();
  const fields = [
    field("Time", "time", result.map((series) => series.value[0] * 1000)),
    ...labels.map((label) => field(label, "string", result.map((series) => series.metric[label] ?? ""))),
    field(valueName, "number", result.map((series) => toNumber(series.value[1]))),
  ];
  return [{ fields, length: result.length }];
}

/** One frame for each series. In a legend, unlike in an annotation, a missing label is empty. */
function series(result, legend) {
  return result.map(({ metric, value, values = [value] }) => {
    const config = { displayNameFromDS: legend.replace(/\{\{(\w+)\}\}/g, (_, label) => metric[label] ?? "") };
    const fields = [
      field("Time", "time", values.map(([time]) => time * 1000)),
      field("Value", "number", values.map(([, text]) => toNumber(text)), { labels: metric, config }),
    ];
    return { fields, length: values.length };
  });
}

/** In a panel with several queries, the value column of a table is named after its query. */
function framesOf(target, result, isOneOfSeveral) {
  return target.format === "table" ? table(result, isOneOfSeveral ? `Value #${target.refId}` : "Value") : series(result, target.legendFormat);
}

module.exports = { framesOf };
