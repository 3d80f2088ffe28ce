// Typed text that no file holds, such as that of an interrupted `nano`. The editor lists it until the student discards it.
import { button, make } from "../dom.js";
import { draftKey, keepDraft } from "./drafts.js";
import { emit, send, state } from "../engine.js";
import { recall, remember, stored } from "../memory.js";
import { dismiss, notify } from "./notices.js";
import { present } from "./panel.js";

/** The scenes of a chapter share their files, and so also these texts. */
const unsavedKey = () => `unsaved:${state.exercise?.id ?? state.player?.scene?.split("/")[0]}`;

/** @returns {Page.Unsaved[]} */
export const unsavedTexts = (key = unsavedKey()) => recall(key) ?? [];

/** @param {Workbench.File} file */
export const isUnsaved = (file) => unsavedTexts().some((own) => own.name === file.name);

/** The name keeps the file's ending, by which the editor chooses its syntax. @param {string} label @param {string} text @returns {Page.Unsaved} */
const newUnsaved = (label, text) => ({ name: `${Math.random()}/${label}`, label, text });

/** @param {string} name */
export function discard(name, key = unsavedKey()) {
  const rest = unsavedTexts(key).filter((own) => own.name !== name);
  remember(key, rest.length ? rest : null);
}

/** @param {Page.Unsaved} unsaved */
function keep(unsaved, key = unsavedKey()) {
  remember(key, [...unsavedTexts(key).filter((own) => own.name !== unsaved.name), unsaved]);
}

/** @param {Page.Unsaved} unsaved */
function announce({ name, label }, key = unsavedKey()) {
  const show = button("{{Metni göster|Show the text}}", () => {
    dismiss();
    present("editor");
    emit("file", name);
  });
  notify(false, make("p", {}, `${label}: {{kaydedilmemiş metniniz düzenleyicide saklanıyor.|your unsaved text is kept in the editor.}}`), key === unsavedKey() && show);
}

/** Keeps a text that is about to be replaced, and says so. @param {string} label @param {string} text */
export function setAside(label, text) {
  if (unsavedTexts().some((own) => own.text === text)) return;
  const unsaved = newUnsaved(label, text);
  keep(unsaved);
  announce(unsaved);
}

/** Keeps the draft of a file that has changed since, because the draft no longer applies to it. @param {Workbench.File} file */
export function setLapsedDraftAside(file) {
  const draft = recall(draftKey(file));
  if (!draft || draft.base === file.text) return;
  if (draft.text !== file.text) setAside(file.label, draft.text);
  keepDraft(file, file.text);
}

/** Stores what was typed for a waiting command, which a button or a reload may end. Returns whether there is any. @param {Page.Edit | null} edit */
export function keepEdit(edit) {
  if (!edit) return false;
  const isChanged = edit.unsaved.text !== edit.text;
  if (isChanged) keep(edit.unsaved, edit.key);
  else discard(edit.unsaved.name, edit.key);
  return isChanged;
}

/** The edit that was last handed to kubectl, until kubectl opens an editor again. @type {Page.Edit | null} */
let submitted = null;

/** kubectl replaces the comments at the top when it reopens a text. @param {string} text */
const withoutHeader = (text) => text.replace(/^(#.*\n)+/, "");

/** A text that kubectl reopens is still a change of the original object, and so is kept. @param {string} name @param {string} text @returns {Page.Edit | null} */
function reopenEdit(name, text) {
  const previous = submitted;
  submitted = null;
  if (previous?.name !== name || previous.key !== unsavedKey() || withoutHeader(previous.unsaved.text) !== withoutHeader(text)) return null;
  const edit = { ...previous, unsaved: { ...previous.unsaved, text } };
  keepEdit(edit);
  return edit;
}

/** An interrupted edit goes on, unless its file or object has changed since. @param {string} name @param {string} text @returns {Page.Edit} */
export function beginEdit(name, text) {
  const reopened = reopenEdit(name, text);
  if (reopened) return reopened;
  const label = name.replace("./", "");
  const earlier = unsavedTexts().findLast((own) => own.label === label && own.base === text);
  const edit = { name, label: name, text, readonly: false, key: unsavedKey(), unsaved: { ...newUnsaved(label, earlier?.text ?? text), base: text } };
  keepEdit(edit);
  if (earlier) discard(earlier.name);
  return edit;
}

/** @param {Page.Edit | null} edit */
export function interruptEdit(edit) {
  if (edit && keepEdit(edit)) announce(edit.unsaved, edit.key);
}

/** Hands the text to its command. A text that kubectl rejects is kept, because its copy in the shell does not survive a reload. @param {Page.Edit} edit @param {string} text */
export async function finishEdit(edit, text) {
  // Another tab may have saved the file since the command opened it.
  const file = state.files?.find((own) => own.label === edit.unsaved.label);
  if (file && file.text !== edit.text && file.text !== text) setAside(file.label, file.text);
  const isKubectl = !edit.name.startsWith("./");
  submitted = isKubectl ? { ...edit, unsaved: { ...edit.unsaved, text } } : null;
  const response = await send({ do: "edited", text });
  if (isKubectl && !submitted) return;
  // The errors of earlier attempts come before the line of a successful one.
  const output = response?.terminal?.split(/ edited(?!-)/).at(-1) ?? "";
  const isRejected = !response || isKubectl && /error|is invalid/i.test(output);
  if (isRejected && text !== edit.text) interruptEdit(edit);
  else discard(edit.unsaved.name, edit.key);
}

addEventListener("beforeunload", (event) => {
  const keys = [unsavedKey(), ...(state.files ?? []).map(draftKey)];
  // The browser's storage is full or off.
  if (keys.some((key) => JSON.stringify(recall(key)) !== (stored(`prova:page:${key}`) ?? "null"))) event.preventDefault();
});
