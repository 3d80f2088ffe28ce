// The workspace's files that only the pages read, such as the answers in forms and notes.
import { load } from "./dom.js";
import { ANSWERS, DRAFTS, NOTES, files, namesIn, originalOf, storedKeys, write } from "./workspace.js";

// Release 0.2.0 stored a prediction without a prefix.
export const earlierKeys = () => storedKeys().filter((key) => /^(prova:page:|sahne-)/.test(key));
if (earlierKeys().length) load("migration.js");

/** @param {string} name */
export function read(name) {
  try {
    return JSON.parse(files.get(name) ?? "null");
  } catch {
    return null;
  }
}

/** @param {string} name @param {unknown} value Null removes the file. */
export function save(name, value) {
  const text = value === null ? null : JSON.stringify(value);
  if (text !== (files.get(name) ?? null)) write({ [name]: text });
}

/** @param {string} key */
export const recall = (key) => read(`${NOTES}${key}.json`);
/** @param {string} key @param {unknown} value */
export const remember = (key, value) => save(`${NOTES}${key}.json`, value);

/** @param {string} key */
export const answerName = (key) => `${ANSWERS}${key}.json`;
/** @param {string} key @returns {Page.Answer | null} */
export const answerOf = (key) => read(answerName(key));
/** @param {string} key @param {Page.Answer | null} answer */
export const keepAnswer = (key, answer) => save(answerName(key), answer);

/** The names of the drafts and the unchecked answers of an exercise. @param {string} id */
export function uncheckedIn(id) {
  const drafts = namesIn(`${DRAFTS}alistirmalar/${id}/`).filter((name) => read(name)?.text !== files.get(name.slice(DRAFTS.length)));
  return [...drafts, ...namesIn(`${ANSWERS}${id}/`).filter((name) => !originalOf(name))];
}

/** A short text that changes with `text`. @param {string} text */
export function checksum(text) {
  let sum = 0;
  for (let index = 0; index < text.length; index++) sum = Math.imul(sum ^ text.charCodeAt(index), 16777619);
  return `${text.length}:${sum}`;
}

/** Adds to what reload, Back and Forward restore. @param {object} fields */
export function keepInHistory(fields) {
  history.replaceState({ ...history.state, ...fields }, "");
}
