// Renders every dashboard: node main.js FOLDER-OF-RULES FOLDER-TO-WRITE-TO
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { boards } from "./boards";
import { readRules } from "./rules";

/** The SDK puts every link away into a menu by default, and we want none put away. */
const shown = (key: string, value: unknown) => (key === "placement" && value === "inControlsMenu" ? undefined : value);

/** One line for each property of the dashboard and of its panels. Fully indented, the overview would not fit into `kubectl apply`. */
function format(object: object, indent: string): string {
  const inner = `${indent} `;
  const lines = Object.entries(object).flatMap(([key, value]) => {
    const text = key === "panels" ? `[${value.map((panel: object) => format(panel, inner)).join(", ")}]` : JSON.stringify(value, shown);
    return text === undefined ? [] : [`${inner}"${key}": ${text}`];
  });
  return `{\n${lines.join(",\n")}\n${indent}}`;
}

const [rules, folder] = process.argv.slice(2);
for (const [name, board] of boards(readRules(rules)))
  writeFileSync(join(folder, `${name}.json`), `${format(board, "")}\n`);
