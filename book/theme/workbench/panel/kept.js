// The kept versions that the editor lists, and the text of a waiting `nano` or `kubectl edit`, which is stored as one.
import { button, make } from "../dom.js";
import { emit, send, state } from "../engine.js";
import { recall, remember } from "../memory.js";
import { dismiss, notify } from "./notices.js";
import { present } from "./panel.js";
import { labelOf } from "../versions.js";
import { files, keep, namesIn, originalOf, write } from "../workspace.js";

const folder = () => state.place?.folder ?? "";

/** @returns {Workbench.File[]} */
export const keptFiles = () => (state.place ? namesIn(folder()) : []).flatMap((path) => {
  const label = originalOf(path)?.slice(folder().length);
  return label ? { name: path, path, label, text: files.get(path) ?? "", readonly: true, given: false, original: null } : [];
});

/** Says that a text was kept, and offers to show it. @param {string} version */
export function announce(version) {
  const show = button("{{Metni göster|Show the text}}", () => {
    dismiss();
    present("editor");
    emit("file", version);
  });
  notify(false, make("p", {}, `${labelOf(version).split("/").pop()}: {{önceki metniniz düzenleyicide saklanıyor.|your earlier text is kept in the editor.}}`), version.startsWith(folder()) && show);
}

/** @param {Workbench.File} file */
export function discard({ path, label, text }) {
  write({ [path]: null });
  notify(false, make("p", {}, `${label}: {{saklanan metin silindi.|the kept text was deleted.}}`), button("{{Geri al|Undo}}", () => {
    dismiss();
    emit("file", keep(originalOf(path) ?? path, text));
  }));
}

/** Stores what was typed for a waiting command, which a button or a reload may end. Returns whether there is any. @param {Page.Edit | null} edit */
export function keepEdit(edit) {
  if (!edit) return false;
  const [isChanged, earlier] = [edit.typed !== edit.text, edit.version];
  // Another tab may have changed or deleted the version.
  const isOwn = earlier && files.get(earlier) === edit.kept;
  if (isOwn && edit.kept !== edit.typed || isOwn && !isChanged) write({ [earlier]: isChanged ? edit.typed : null });
  edit.version = !isChanged ? undefined : isOwn ? earlier : keep(edit.path, edit.typed);
  edit.kept = edit.typed;
  remember(`edit/${edit.path}`, isChanged ? { version: edit.version, base: edit.text } : null);
  return isChanged;
}

/** The edit that was last handed to kubectl, until kubectl opens an editor again. @type {Page.Edit | null} */
let submitted = null;

/** kubectl replaces the comments at the top when it reopens a text. @param {string} text */
const withoutHeader = (text) => text.replace(/^(#.*\n)+/, "");

/** An interrupted edit goes on, unless its file or object has changed since. @param {string} name @param {string} text @returns {Page.Edit} */
export function beginEdit(name, text) {
  const previous = submitted;
  submitted = null;
  const label = name.replace("./", "");
  const path = label.startsWith(folder()) ? label : folder() + label;
  // A text that kubectl reopens is still a change of the original object.
  const isReopened = previous?.path === path && withoutHeader(previous.typed) === withoutHeader(text);
  const { version, base } = recall(`edit/${path}`) ?? {};
  const kept = base === text ? files.get(version) : undefined;
  const edit = isReopened ? { ...previous, typed: text } : { name, label: name, path, text, readonly: false, given: false, original: null, typed: kept ?? text, kept, version: kept && version };
  keepEdit(edit);
  return edit;
}

/** @param {Page.Edit | null} edit */
export function interruptEdit(edit) {
  if (keepEdit(edit) && edit?.version) announce(edit.version);
}

/** Ends the command without a change. What was typed stays a kept version, but the next edit starts afresh. @param {Page.Edit} edit */
export function cancelEdit(edit) {
  interruptEdit(edit);
  remember(`edit/${edit.path}`, null);
  send({ do: "edited", text: edit.text });
}

/** Hands the text to its command. A text that kubectl rejects is kept, so that the next edit of the object goes on with it. @param {Page.Edit} edit */
export async function finishEdit(edit) {
  // Another tab may have saved the file since the command opened it.
  const file = state.files?.find((own) => own.path === edit.path);
  const isKubectl = !edit.name.startsWith("./");
  if (!isKubectl && file && file.text !== edit.text && file.text !== edit.typed) announce(keep(file.path, file.text));
  submitted = isKubectl ? edit : null;
  const response = await send({ do: "edited", text: edit.typed });
  if (isKubectl && !submitted) return;
  // The errors of earlier attempts come before the line of a successful one.
  const output = response?.terminal?.split(/ edited(?!-)/).at(-1) ?? "";
  if (!response || isKubectl && /error|is invalid/i.test(output)) interruptEdit(edit);
  else keepEdit({ ...edit, typed: edit.text });
}
