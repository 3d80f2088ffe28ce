// The drafts of the workspace's files, and the way back to a kept version.
import { read, save, uncheckedIn } from "./memory.js";
import { DRAFTS, files, keep, namesIn, originalOf, write } from "./workspace.js";

/** Removes a file, and keeps its text. Returns the name of the kept version. @param {string} name */
export function setAside(name) {
  const text = files.get(name);
  if (text === undefined) return undefined;
  const version = keep(name, text);
  write({ [name]: null });
  return version;
}

/** What tells a kept version from its file and from the file's other versions, such as ` (kept 2)`. Empty for any other name. @param {string} name */
export function versionMark(name) {
  const [, suffix, number] = /\.(eski|gelen)(?:-(\d+))?$/.exec(name) ?? [];
  return suffix ? ` (${suffix === "eski" ? "{{saklanan|kept}}" : "{{içe aktarılan|imported}}"}${number ? ` ${number}` : ""})` : "";
}

/** A file's name without the folders that only sort the workspace. @param {string} name */
export const labelOf = (name) => (originalOf(name) ?? name).replace(/^\.prova\/((drafts\/)?(\.prova\/)?(files\/|answers\/|workbench-run-)?)/, "").replace(/^alistirmalar\//, "") + versionMark(name);

/** Makes a kept version the file again, or its draft, and keeps the file's present text and its draft. @param {string} version */
export function restore(version, isDraft = false) {
  const [name, text] = [originalOf(version), files.get(version)];
  if (!name || text === undefined) return;
  const present = files.get(name) ?? text;
  if (present !== text) keep(name, present);
  setAside(DRAFTS + name);
  const base = files.get(name) ?? "";
  write({ ...isDraft && base !== text ? { [DRAFTS + name]: JSON.stringify({ base, text }) } : { [name]: text }, [version]: null });
}

/** Like `restore`, but an exercise's manifest or scenario comes back as a draft, because only a check may change a mark. Returns whether it did. @param {string} version */
export function restoreUnchecked(version) {
  const [name = "", folder = ""] = /^(alistirmalar\/[^/]+\/)(.*\.yaml|scenario\.ron)$/.exec(originalOf(version) ?? "") ?? [];
  // A draft needs its file. The files of an untouched exercise are not stored.
  const isDraft = name !== "" && (files.has(name) || namesIn(folder).every(originalOf));
  // The unchecked answers in a form would hide the restored ones.
  const [, id] = /^alistirmalar\/([^/]+)\/answer\.ron\./.exec(version) ?? [];
  if (id) uncheckedIn(id).forEach(setAside);
  restore(version, isDraft);
  return isDraft;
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
