// Loads @grafana/data outside a browser, and fills the registries that Grafana fills when it starts.
// This dependency would need a whole DOM if it found the stand-in for "window".
require("react-use");
globalThis.window = { addEventListener() {}, location: { origin: "", search: "" } };
// Node.js 21 and later have their own, read-only navigator.
Object.defineProperty(globalThis, "navigator", { value: { language: "en-US", languages: ["en-US"] } });
const data = require("@grafana/data");

const transformers = new Map(Object.values(data.standardTransformers).map((one) => [one.id, one]));
data.standardTransformersRegistry.setInit(() => [...transformers].map(([id, transformation]) => ({ id, name: id, transformation })));

function option(id, process = data.identityOverrideProcessor, shouldApply = () => true) {
  return { id, name: id, path: id.replace("custom.", ""), isCustom: id.startsWith("custom."), process, shouldApply };
}

const fieldOptions = new data.FieldConfigOptionsRegistry(() => [
  option("unit", data.stringOverrideProcessor),
  option("decimals", data.numberOverrideProcessor, (field) => field.type === data.FieldType.number),
  option("min", data.numberOverrideProcessor),
  option("max", data.numberOverrideProcessor),
  option("noValue", data.stringOverrideProcessor),
  option("links", data.dataLinksOverrideProcessor),
  option("mappings", data.valueMappingsOverrideProcessor),
  option("thresholds", data.thresholdsOverrideProcessor),
  option("color"),
  option("displayName", data.displayNameOverrideProcessor),
  ...["align", "cellOptions", "hideFrom", "lineStyle", "minWidth", "width", "wrapHeaderText", "wrapText"].map((name) => option(`custom.${name}`)),
]);

module.exports = { data, fieldOptions, theme: data.createTheme() };
