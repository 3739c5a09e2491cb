// Fills the registries and services that Grafana provides to its libraries when it starts.
import * as data from "@grafana/data";
import * as runtime from "@grafana/runtime";
import { dataSource, runRequest } from "./datasource";

export const theme = data.createTheme({ colors: { mode: "dark" } });
runtime.config.theme2 = theme;

const Nothing = () => null;
const forNumbers = (field) => field.type === data.FieldType.number;

export function option(id, process = data.identityOverrideProcessor, shouldApply = () => true) {
  return { id, name: id, path: id, editor: Nothing, override: Nothing, process, shouldApply };
}

data.standardFieldConfigEditorRegistry.setInit(() => [
  option("unit", data.stringOverrideProcessor),
  option("noValue", data.stringOverrideProcessor),
  option("decimals", data.numberOverrideProcessor, forNumbers),
  option("min", data.numberOverrideProcessor, forNumbers),
  option("max", data.numberOverrideProcessor, forNumbers),
  option("displayName", data.displayNameOverrideProcessor),
  option("links", data.dataLinksOverrideProcessor),
  option("mappings", data.valueMappingsOverrideProcessor),
  option("thresholds", data.thresholdsOverrideProcessor),
  option("color"),
]);

const transformers = new Map(Object.values(data.standardTransformers).map((one) => [one.id, one]));
data.standardTransformersRegistry.setInit(() => [...transformers].map(([id, one]) => ({ id, name: id, transformation: async () => one })));

runtime.setDataSourceSrv({ get: async () => dataSource, getList: () => [dataSource], getInstanceSettings: () => dataSource });
runtime.setRunRequest(runRequest);
runtime.setAppEvents(new data.EventBusSrv());
runtime.setTemplateSrv({ getVariables: () => [], getAdhocFilters: () => [], replace: (text) => text });
runtime.setPluginImportUtils({ getPanelPluginFromCache() {}, importPanelPlugin: (id) => Promise.reject(new Error(`no panel type ${id}`)) });
