// The editor tab: the files of the scene or the exercise, and what `kubectl edit` or `vi` opens.
import { button, debounced, fill, find, make, prose, redraw } from "../dom.js";
import { draftKey, keepDraft, sampleManifest, saveDrafts, textOf } from "./drafts.js";
import { emit, on, send, state } from "../engine.js";
import { bench, isVisible, present, selectTab } from "./panel.js";
import { inlineManifests, settingValues, withPart } from "./scenario-parts.js";
import { focusShell } from "./shell.js";
import { beginEdit, discard, finishEdit, interruptEdit, isUnsaved, keepEdit, setAside, setLapsedDraftAside, unsavedTexts } from "./unsaved.js";

/** @type {Page.EditorView | undefined} */
let view;
/** The text for which a command waits. @type {Page.Edit | null} */
let awaited = null;
let shownKey = "";
/** The text of the shown file, as this tab last drew or stored it. */
let shownText = "";
/** The manifest of a scenario that is shown in its place, with the text around it. @type {{ key: string, index: number, before: string, after: string } | null} */
let inner = null;

/** @returns {Workbench.File[]} */
const files = () => (awaited ? [awaited] : [...state.files ?? [], ...unsavedTexts().map((own) => ({ ...own, readonly: true }))]);
const current = () => files().find((file) => file.name === state.file) ?? files().find((file) => !file.readonly) ?? files().at(0);
const typed = () => (inner?.before ?? "") + (view?.state.doc.toString() ?? "") + (inner?.after ?? "");
/** @param {Workbench.File | undefined} file */
const scenarioText = (file) => (file?.name.endsWith(".ron") && !file.readonly ? textOf(file) : "");
const isGraded = () => state.exercise?.form === "files";

/** @param {Workbench.File} file @param {Page.Doc} doc */
async function lint(file, doc) {
  const { before = "", after = "" } = inner ?? {};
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

/** Lets the waiting command go on. @param {string} text */
function release(text) {
  if (awaited) finishEdit(awaited, text);
  awaited = null;
  shownKey = "";
  emit("finishEdit", null);
  selectTab("shell");
  focusShell();
}

/** @param {Workbench.File} file */
async function apply(file) {
  await saveDrafts();
  selectTab("shell");
  const word = /^[\w./-]+$/.test(file.label) ? file.label : `'${file.label.replaceAll("'", "'\\''")}'`;
  send({ do: "run", text: `kubectl apply -f ${word}`, own: true });
}

async function addFile() {
  let name = "manifest.yaml";
  for (let number = 2; files().some((file) => file.label === name); number++) name = `manifest-${number}.yaml`;
  await send({ do: "save", files: { [name]: sampleManifest(name.replace(".yaml", "")) } });
  emit("file", files().find((file) => file.label === name)?.name ?? name);
}

/** @param {Workbench.File} file @param {number} index The manifest to show, or -1 for the whole file. */
function showPart(file, index) {
  const [text, part] = [textOf(file), inlineManifests(scenarioText(file))[index]];
  inner = part ? { key: draftKey(file), index, before: text.slice(0, part.from), after: text.slice(part.to) } : null;
  shownKey = "";
  emit("file", file.name);
}

/** @param {Workbench.File} file @param {string} label @param {number} index */
function settingField(file, label, index) {
  const { from, to } = settingValues(textOf(file))[index];
  const field = make("input", { type: "text", value: textOf(file).slice(from, to), spellcheck: false, autocapitalize: "none" });
  field.oninput = () => {
    // Other characters could end the value, and with it this field.
    keepDraft(file, withPart(textOf(file), settingValues(textOf(file))[index], field.value.replace(/[^\w.]/g, "")));
    emit("draft", null);
    showPart(file, inner?.index ?? -1);
  };
  return make("label", {}, make("code", {}, label), field);
}

/** @param {Workbench.File | undefined} file */
function drawSettings(file) {
  if (find("#settings").contains(document.activeElement)) return;
  fill(find("#settings"), ...(file ? settingValues(scenarioText(file)).map(({ label }, index) => settingField(file, label, index)) : []));
}

/** @param {Workbench.File | undefined} file */
function toolbar(file) {
  if (awaited) return [make("b", {}, awaited.label), button("{{Vazgeç|Cancel}}", () => release(awaited?.text ?? "")), button("{{Kaydet ve kapat|Save and close}}", () => release(typed()), "due")];
  const names = files().flatMap((own) => {
    const labels = [own.readonly ? `${own.label} (${isUnsaved(own) ? "{{kaydedilmemiş|unsaved}}" : "{{salt okunur|read-only}}"})` : own.label, ...inlineManifests(scenarioText(own)).map(({ label }) => label)];
    return labels.map((label, index) => {
      const name = button(label, () => (index > 0 || inner ? showPart(own, index - 1) : emit("file", own.name)), "plain");
      name.ariaPressed = String(own === file && index - 1 === (inner?.index ?? -1));
      return name;
    });
  });
  const list = make("span", "files", ...names, !isGraded() && button("+ {{Yeni dosya|New file}}", addFile, "plain"));
  if (!file || !isUnsaved(file)) return [list, !isGraded() && file && button("▶ {{Uygula|Apply}}", () => apply(file))];
  return [list, button("{{Metni sil|Discard}}", () => {
    discard(file.name);
    refresh();
  }, "danger")];
}

function onChange() {
  if (awaited && shownKey === "awaited") awaited.unsaved.text = typed();
  if (awaited) return void keepEdit(awaited);
  // Just after a click on another file, the editor still holds the previous one.
  const file = files().find((own) => draftKey(own) === shownKey);
  if (!file) return;
  // Another tab has typed, and its event has not arrived yet.
  if (textOf(file) !== shownText) setAside(file.label, textOf(file));
  shownText = typed();
  keepDraft(file, shownText);
  refresh();
  emit("draft", null);
}

function onSave() {
  if (awaited) release(typed());
  else if (isGraded()) emit("submit", null);
  else saveDrafts();
}

async function draw() {
  if (bench.dataset.tab !== "editor" || !isVisible()) return;
  await Prova.load("editor.js");
  state.files?.forEach(setLapsedDraftAside);
  const file = current();
  // The whole file is shown again if the text around the manifest has changed in another way.
  if (inner && !(file && inner.key === draftKey(file) && textOf(file).startsWith(inner.before) && textOf(file).endsWith(inner.after))) [inner, shownKey] = [null, ""];
  redraw(find("#editor .bar"), [files().map((own) => own.name), file?.name, !awaited, isGraded(), inner?.index], () => toolbar(file));
  drawSettings(file);
  find("#code").hidden = !file;
  if (!file) return;
  const key = awaited ? "awaited" : draftKey(file);
  if (key === shownKey && (awaited || typed() === textOf(file))) return;
  [shownKey, shownText] = [key, awaited?.unsaved.text ?? textOf(file)];
  view ??= Prova.editorTools.view(find("#code"));
  const text = shownText.slice(inner?.before.length, shownText.length - (inner?.after.length ?? 0));
  view.setState(Prova.editorTools.state({ ...file, name: inner ? `${file.name}.yaml` : file.name, text, lint: (doc) => lint(file, doc), onSave, onChange }));
  fill(find("#problem"));
  view.scrollDOM.scrollTo(0, 0);
  if (!awaited) return;
  view.focus();
  emit("finishEdit", onSave);
}

// Waiting a moment lets `saveDrafts` finish first.
const refresh = debounced(0, () => draw().catch((error) => emit("failure", error.message)));
on("files", refresh);
on("file", refresh);
on("layout", () => {
  // The shell and the picture work on what the student sees in the editor.
  if (bench.dataset.tab !== "editor") saveDrafts();
  refresh();
});
addEventListener("storage", ({ key }) => {
  if (!/^prova:page:(draft|unsaved):/.test(key ?? "")) return;
  refresh();
  emit("draft", null);
});
// Another tab may have discarded the stored copy.
addEventListener("pagehide", () => keepEdit(awaited));
on("edit_object", ({ name, text }) => {
  interruptEdit(awaited);
  awaited = beginEdit(name, text);
  shownKey = "";
  // The terminal draws the command first: hidden, it would measure its letters as empty and space them out.
  setTimeout(() => requestAnimationFrame(() => awaited && present("editor")));
});
on("player", (player) => {
  if (!awaited || player?.editing) return;
  interruptEdit(awaited);
  awaited = null;
  emit("finishEdit", null);
  refresh();
});
