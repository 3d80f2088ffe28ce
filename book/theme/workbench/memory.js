// What the page keeps beside the student's files: drafts, given answers and a copy of the progress.

/** @type {Map<string, unknown>} */
const unstored = new Map();

/** @param {string} key */
export function stored(key) {
  try {
    return localStorage.getItem(key);
  } catch {
    return null;
  }
}

/** A short text that changes with the stored values whose keys begin with `prefix`, or "" without any. @param {string} prefix */
export function checksum(prefix) {
  try {
    const keys = Object.keys(localStorage).filter((key) => key.startsWith(prefix)).sort();
    let sum = 0;
    for (const letter of keys.map((key) => key + stored(key)).join("")) sum = Math.imul(sum ^ letter.charCodeAt(0), 16777619);
    return keys.length ? String(sum) : "";
  } catch {
    return "";
  }
}

/** @param {string} name */
export function recall(name) {
  try {
    return unstored.has(name) ? unstored.get(name) : JSON.parse(stored(`prova:page:${name}`) ?? "null");
  } catch {
    return null;
  }
}

/** @param {string} name @param {unknown} value Null forgets it. */
export function remember(name, value) {
  try {
    if (value === null) localStorage.removeItem(`prova:page:${name}`);
    else localStorage.setItem(`prova:page:${name}`, JSON.stringify(value));
    unstored.delete(name);
  } catch {
    unstored.set(name, value);
  }
}

/** Adds to what reload, Back and Forward restore. @param {object} fields */
export function keepInHistory(fields) {
  history.replaceState({ ...history.state, ...fields }, "");
}
