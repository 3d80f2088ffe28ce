// The drafts of the workspace's files, and the way back to a kept version.
import { read, save } from "./memory.js";
import { DRAFTS, files, keep, originalOf, write } from "./workspace.js";

/** Removes a file, and keeps its text. Returns the name of the kept version. @param {string} name */
export function setAside(name) {
  const text = files.get(name);
  if (text === undefined) return undefined;
  const version = keep(name, text);
  write({ [name]: null });
  return version;
}

/** Makes a kept version the file again, and keeps the file's present text and its draft. @param {string} version */
export function restore(version) {
  const [name, text] = [originalOf(version), files.get(version)];
  if (!name || text === undefined) return;
  const present = files.get(name) ?? text;
  if (present !== text) keep(name, present);
  setAside(DRAFTS + name);
  write({ [name]: text, [version]: null });
}

/** @param {string} path @returns {{ base: string, text: string } | null} */
export const draftOf = (path) => read(DRAFTS + path);

/** The text to edit. A draft lapses when its file is changed in another way, but not when an untouched file is translated. @param {Page.Source} file */
export function textOf(file) {
  const draft = draftOf(file.path);
  return draft && (file.given || draft.base === file.text) ? draft.text : file.text;
}

/** @param {Page.Source} file @param {string} text */
export const keepDraft = (file, text) => save(DRAFTS + file.path, text === file.text ? null : { base: file.text, text });

/** Keeps a draft that no longer applies to its file. Returns the name of the kept version. @param {Page.Source} file */
export function setLapsedDraftAside(file) {
  const draft = draftOf(file.path);
  if (draft?.text === file.text) keepDraft(file, file.text);
  return draft && draft.text !== textOf(file) ? setAside(DRAFTS + file.path) : undefined;
}
