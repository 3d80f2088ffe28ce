// The learner's files in the browser's local storage, one key each, under the names of the installed program.
//
// Invariant: a text that this tab has not seen is never replaced. It is merged, or kept under another name.
"use strict";
(globalThis.Prova ??= {}).Storage = ({ onChange, onAside, onFailure }) => {
  const PREFIX = "prova:file:";
  /** Under this prefix and a file's name is the time of its last change, in milliseconds since 1970. */
  const TIME_PREFIX = "prova:saved:";
  /** The lines of a journal that change nothing in the cluster, as in `may_write` of review/work.rs. */
  const READING = /^(#|at |sleep |$)|^request\(method: "\w+", path: "(?!\/api)|^request\(method: "\w+", path: "[^"]*([?&]dryRun=All|\/(pods|services|serviceaccounts)\/[^/]+\/(attach|exec|portforward|proxy|token)\b)|^request\(method: "(DELETE"|POST", path: "[^"]*\/eviction\b).*"dryRun":\["All"/;
  const MERGED = [".prova/ilerleme.ron", ".prova/dersler.ron"];
  /** What this tab works with, whether or not the browser has taken it. */
  const files = new Map();
  /** What this tab last saw in the storage. */
  const seen = new Map();
  const unstored = new Set();
  /** The times of the changes that the browser has not taken yet. Null is an unknown time. */
  const unstoredTimes = new Map();
  /** The times that the texts of a running import had elsewhere. */
  const importedTimes = new Map();
  const assign = (map, name, text) => (text === null ? map.delete(name) : map.set(name, text));

  try {
    for (const key of Object.keys(localStorage).filter((own) => own.startsWith(PREFIX))) {
      for (const map of [files, seen]) map.set(key.slice(PREFIX.length), localStorage.getItem(key));
    }
  } catch {
    // The first write fails too, and says so.
  }

  /** When a file last changed, or null if it was stored without a time. */
  const savedAt = (name) => {
    if (unstoredTimes.has(name)) return unstoredTimes.get(name);
    try {
      return Number(localStorage.getItem(TIME_PREFIX + name)) || null;
    } catch {
      return null;
    }
  };

  const storeTime = (name, time) => (time === null ? localStorage.removeItem(TIME_PREFIX + name) : localStorage.setItem(TIME_PREFIX + name, time));

  /** The teacher's grading chooses among copies by their times, so looking at an incident's cluster is no change. */
  const isChange = (name, text) => {
    const old = files.get(name) ?? null;
    if (old === null || text === null || !name.endsWith("/journal.txt")) return old !== text;
    const writesOf = (journal) => journal.split("\n").filter((line) => !READING.test(line.trim())).join("\n");
    return writesOf(old) !== writesOf(text);
  };

  const take = (name, text, conflict) => {
    for (const map of [files, seen]) assign(map, name, text);
    onChange({ name, text, conflict });
  };

  const setAside = (name, text) => {
    let aside = `${name}.eski`;
    for (let number = 2; files.has(aside) || localStorage.getItem(PREFIX + aside) !== null; number++) aside = `${name}.eski-${number}`;
    storeTime(aside, localStorage.getItem(TIME_PREFIX + name));
    localStorage.setItem(PREFIX + aside, text);
    take(aside, text, false);
    onAside(aside);
  };

  const store = (name) => {
    const [text, there] = [files.get(name) ?? null, localStorage.getItem(PREFIX + name)];
    if (there !== null && there !== text && there !== seen.get(name)) {
      if (MERGED.includes(name)) return take(name, there, true);
      setAside(name, there);
    }
    if (text === null) localStorage.removeItem(PREFIX + name);
    else localStorage.setItem(PREFIX + name, text);
    assign(seen, name, text);
    if (unstoredTimes.has(name)) storeTime(name, text === null ? null : unstoredTimes.get(name));
    unstoredTimes.delete(name);
  };

  /** Stores texts by name; null removes a file. What failed before is tried again. */
  const write = (writes) => {
    if (Object.keys(writes).length === 0) return;
    for (const [name, text] of Object.entries(writes)) {
      if (isChange(name, text)) unstoredTimes.set(name, importedTimes.has(text) ? importedTimes.get(text) : Date.now());
      assign(files, name, text);
      unstored.add(name);
    }
    // A renamed file is stored under its new name before the old one is given up.
    const isOld = (name) => Number(seen.has(name));
    for (const name of [...unstored].sort((one, other) => isOld(one) - isOld(other))) {
      const awaitsCopy = [...unstored].some((other) => other.startsWith(`${name}.`));
      try {
        if (awaitsCopy && seen.has(name)) continue;
        store(name);
        unstored.delete(name);
      } catch {
        // It stays in `unstored`.
      }
    }
    onFailure(unstored.size > 0);
  };

  addEventListener("storage", ({ key, newValue }) => {
    const name = key?.startsWith(PREFIX) && key.slice(PREFIX.length);
    if (name && !unstored.has(name)) take(name, newValue, false);
  });

  /** A display setting; with a value, it is stored if that is possible. */
  const setting = (name, value) => {
    try {
      if (value !== undefined) localStorage.setItem(`prova:setting:${name}`, value);
      return localStorage.getItem(`prova:setting:${name}`);
    } catch {
      return null;
    }
  };

  /** Makes the next write of a file keep the stored text under another name. */
  const forget = (name) => seen.delete(name);

  return { files, write, forget, setting, savedAt, importedTimes, isAtRisk: () => unstored.size > 0 };
};
