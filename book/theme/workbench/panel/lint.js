// Asks the engine for the errors in the editor's text, and shows the first.
import { fill, find, prose } from "../dom.js";
import { send } from "../engine.js";

/** @param {Workbench.File} file @param {Page.Doc} doc @param {{ before?: string, after?: string }} around The parts of the file that the editor does not show. */
export async function lint(file, doc, { before = "", after = "" }) {
  const response = file.readonly ? null : await send({ do: "lint", name: file.name, text: before + doc.toString() + after });
  const above = before.split("\n").length - 1;
  const found = (response?.events.find((event) => event.do === "diagnostics")?.found ?? []).map((one) => ({ ...one, line: one.line - above, end_line: one.end_line - above }));
  /** Prova counts columns in characters, the editor in UTF-16 units. @param {number} number @param {number} column */
  const offset = (number, column) => {
    const line = doc.line(Math.min(Math.max(number, 1), doc.lines));
    return line.from + [...line.text].slice(0, column - 1).join("").length;
  };
  const first = found.find((one) => one.severity === "error");
  fill(find("#problem"), ...(first ? prose(`{{Satır|Line}} ${first.line}: ${first.message}`) : []));
  return found.map((one) => ({
    from: offset(one.line, one.column),
    to: offset(one.end_line, one.end_column),
    severity: one.severity === "note" ? "info" : one.severity,
    source: one.code,
    message: [one.message, one.suggestions.length > 0 && `{{Öneri|Suggestion}}: ${one.suggestions.join(", ")}`, one.help].filter(Boolean).join("\n"),
  }));
}
