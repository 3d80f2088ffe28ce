// The editor tab: the files of the scene or the exercise, and what `kubectl edit` or `vi` opens.
import { all, button, debounced, fill, find, make, redraw } from "../dom.js";
import { sampleManifest, saveDrafts } from "./drafts.js";
import { emit, on, send, state } from "../engine.js";
import { announce, beginEdit, cancelEdit, discard, finishEdit, interruptEdit, keepEdit, keptFiles } from "./kept.js";
import { lint } from "./lint.js";
import { bench, isVisible, present, selectTab } from "./panel.js";
import { inlineManifests, settingValues, withPart } from "./scenario-parts.js";
import { focusShell } from "./shell.js";
import { DRAFTS, keep, originalOf, watch } from "../workspace.js";
import { keepDraft, restoreUnchecked, setLapsedDraftAside, textOf, versionMark } from "../versions.js";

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
const files = () => (awaited ? [awaited] : [...state.files ?? [], ...keptFiles()]);
const current = () => files().find((file) => file.name === state.file) ?? files().find((file) => !file.readonly) ?? files().at(0);
const typed = () => (inner?.before ?? "") + (view?.state.doc.toString() ?? "") + (inner?.after ?? "");
/** @param {Workbench.File | undefined} file */
const scenarioText = (file) => (file?.name.endsWith(".ron") && !file.readonly ? textOf(file) : "");
const isGraded = () => state.exercise?.form === "files";

/** Lets the waiting command go on. @param {(edit: Page.Edit) => unknown} end */
function release(end) {
  if (awaited) end(awaited);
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
  inner = part ? { key: file.path, index, before: text.slice(0, part.from), after: text.slice(part.to) } : null;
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
  if (awaited) return [make("b", {}, awaited.label), button("{{Vazgeç|Cancel}}", () => release(cancelEdit)), button("{{Kaydet ve kapat|Save and close}}", () => release(finishEdit), "due")];
  const names = files().flatMap((own) => {
    const labels = [own.readonly ? own.label + (versionMark(own.path) || " ({{salt okunur|read-only}})") : own.label, ...inlineManifests(scenarioText(own)).map(({ label }) => label)];
    return labels.map((label, index) => {
      const name = button(label, () => (index > 0 || inner ? showPart(own, index - 1) : emit("file", own.name)), "plain");
      name.ariaPressed = String(own === file && index - 1 === (inner?.index ?? -1));
      return name;
    });
  });
  const list = make("span", "files", ...names, !isGraded() && button("+ {{Yeni dosya|New file}}", addFile, "plain"));
  if (file && originalOf(file.path)) return [list, button("{{Sil|Delete}}", () => discard(file), "danger"), button("{{Geri yükle|Restore}}", () => restoreKept(file))];
  return [list, typeof file?.original === "string" && button("{{Özgün metin|Original}}", () => revert(file), "plain"), !isGraded() && file && button("▶ {{Uygula|Apply}}", () => apply(file))];
}

/** @param {Workbench.File} version */
async function restoreKept(version) {
  restoreUnchecked(version.path);
  await send({ do: "layout" });
  emit("file", state.files?.find(({ path }) => path === originalOf(version.path))?.name ?? "");
}

/** Returns to the chapter's text of a manifest. @param {Workbench.File} file */
function revert(file) {
  announce(keep(file.path, textOf(file)));
  keepDraft(file, file.text);
  send({ do: "save", files: { [file.name]: file.original ?? "" } });
}

function onChange() {
  if (awaited && shownKey === "awaited") awaited.typed = typed();
  if (awaited) return void keepEdit(awaited);
  // Just after a click on another file, the editor still holds the previous one.
  const file = files().find((own) => own.path === shownKey);
  if (!file || file.readonly) return;
  // Another tab has typed, and the editor does not show that yet.
  if (textOf(file) !== shownText) announce(keep(file.path, textOf(file)));
  shownText = typed();
  keepDraft(file, shownText);
}

function onSave() {
  if (awaited) release(finishEdit);
  else if (isGraded()) emit("submit", null);
  else saveDrafts();
}

async function draw() {
  if (bench.dataset.tab !== "editor" || !isVisible()) return;
  await Prova.load("editor.js");
  for (const version of state.files?.map(setLapsedDraftAside) ?? []) if (version) announce(version);
  const file = current();
  // The whole file is shown again if the text around the manifest has changed in another way.
  if (inner && !(file && inner.key === file.path && textOf(file).startsWith(inner.before) && textOf(file).endsWith(inner.after))) [inner, shownKey] = [null, ""];
  // The buttons act on the file as it is when they are pressed.
  const isRedrawn = redraw(find("#editor .bar"), [files().map((own) => own.path), file, !awaited, isGraded(), inner?.index], () => toolbar(file));
  const chosen = isRedrawn && all("#editor .files [aria-pressed=true]")[0];
  if (chosen) find("#editor .files").scrollLeft = chosen.offsetLeft + chosen.offsetWidth - find("#editor .files").clientWidth;
  drawSettings(file);
  find("#code").hidden = !file;
  if (!file) return;
  const key = awaited ? "awaited" : file.path;
  if (key === shownKey && (awaited || typed() === textOf(file))) return;
  [shownKey, shownText] = [key, awaited?.typed ?? textOf(file)];
  view ??= Prova.editorTools.view(find("#code"));
  const text = shownText.slice(inner?.before.length, shownText.length - (inner?.after.length ?? 0));
  view.setState(Prova.editorTools.state({ ...file, name: inner ? `${file.name}.yaml` : originalOf(file.name) ?? file.name, text, lint: (doc) => lint(file, doc, inner ?? {}), onSave, onChange }));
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
// An import may bring kept versions without changing a file.
on("message", refresh);
// The shell and the picture work on what the student sees in the editor. Saving an answer grades it, so that waits for a check.
for (const topic of /** @type {const} */ (["layout", "place"])) on(topic, () => bench.dataset.tab !== "editor" && !isGraded() && saveDrafts());
on("layout", refresh);
watch({ onChange: ({ name }) => (name.startsWith(DRAFTS) || originalOf(name)) && refresh() });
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
