// Moves into the workspace what the pages of 0.13.0 and earlier stored beside it. It loads only if there is any.
import { earlierKeys } from "./memory.js";
import { ANSWERS, DRAFTS, NOTES, files, isAtRisk, keep, stored, write } from "./workspace.js";

/** The folder of a scene's or an exercise's files. @param {string} owner */
function folderOf(owner) {
  if (/^(\d\d-[a-z]-|practice-|exam-)/.test(owner)) return `alistirmalar/${owner}/`;
  return `.prova/files/${/^(null|undefined)$/.test(owner) ? "links" : owner.split("/")[0].replace(/[^\p{L}\d]/gu, "-")}/`;
}

/** Each scene and each language had a version of its own. The first stays, and the others are kept. @param {string} name @param {unknown} value */
function add(name, value) {
  const text = JSON.stringify(value);
  if (!files.has(name)) write({ [name]: text });
  else if (files.get(name) !== text && !name.startsWith(NOTES)) keep(name, text);
}

/** @param {string} key @param {any} value */
function move(key, value) {
  const [kind, first, second, ...rest] = key.split(":");
  if (kind === "draft") {
    const name = [second, ...rest].join(":");
    add(DRAFTS + (name.startsWith("alistirmalar/") ? "" : folderOf(first)) + name, value);
  } else if (kind === "unsaved") {
    for (const { label, text, base } of value) {
      const version = keep(folderOf(first) + label, text);
      if (base !== undefined) add(`${NOTES}edit/${folderOf(first)}${label}.json`, { version, base });
    }
  } else if (kind === "answer") add(`${ANSWERS}${second}/${rest[0]}.json`, { value, lang: first });
  else if (kind === "quiz" && rest.length) add(`${ANSWERS}quiz/${second}.json`, { value, lang: first });
  else if (kind === "quiz") {
    add(`${ANSWERS}quiz/${second}.json`, { value: value.answer, lang: first, checked: true });
    if (value.result) add(`${NOTES}feedback/${first}/${second}.json`, value);
  } else if (kind.startsWith("sahne-")) add(`${ANSWERS}${kind}.json`, { value: String(value) });
  else if (kind === "wrap") localStorage.setItem("prova:setting:wrap", String(value));
  // The engine computes the progress and the marks of an exam's parts again.
  else if (kind !== "progress" && kind !== "solved") add(`${NOTES}${key.replace(":", "/")}.json`, value);
}

// In reverse order, a quiz's draft comes before its checked answer.
const keys = earlierKeys().sort().reverse();
const isOwnLanguage = (/** @type {string} */ key) => Number(key.includes(":{{tr|en}}:"));
for (const key of keys.sort((one, other) => isOwnLanguage(other) - isOwnLanguage(one))) {
  try {
    move(key.replace("prova:page:", ""), JSON.parse(stored(key) ?? ""));
    if (!isAtRisk()) localStorage.removeItem(key);
  } catch {
    // A value that cannot be read stays where it is.
  }
}
// The page was drawn before the values were moved.
if (earlierKeys().length < keys.length && !isAtRisk()) location.reload();
