// The student's progress. The record is the program's two files; a copy of the engine's summary spares pages the wait.
import { on, send, state } from "./engine.js";
import { checksum, recall, remember } from "./memory.js";
import { files, namesIn } from "./workspace.js";

export const chapter = document.querySelector("[aria-current=page]")?.getAttribute("href")?.replace(".html", "") ?? "";
const recordNames = () => [".prova/ilerleme.ron", ".prova/dersler.ron", "alistirmalar/"].flatMap(namesIn);
const record = () => recordNames().length && checksum(recordNames().map((name) => name + files.get(name)).join());
const copy = recall("progress");

/** @returns {Workbench.Progress} */
export function progress() {
  return state.progress ?? (copy?.record === record() ? copy.summary : { last: "", chapters: {}, exercises: {} });
}

/** Calls `show` now and at each change. @param {(progress: Workbench.Progress) => void} show */
export function onProgress(show) {
  show(progress());
  on("progress", show);
}

// The page that kept the copy was left before it had checked an edited answer.
if (Prova.hasEngine && Object.values(progress().answers ?? {}).includes("checking")) send({ do: "layout" });

const keep = () => state.progress && record() && remember("progress", { record: record(), summary: state.progress });
on("progress", keep);
// The files also hold what the summary leaves out, such as attempts.
addEventListener("pagehide", keep);
// The dashboard or an earlier release wrote the files, or an earlier page left answers to record. Both need the engine.
if (Prova.hasEngine && (record() && copy?.record !== record() || recall("outbox"))) send({ do: "layout" });

/**
 * Formats a chapter's solved exercises, with the optional ones apart.
 * @param {HTMLElement} link The chapter's link in the list of chapters. @param {string[]} solved
 */
export function formatScore(link, solved) {
  const optional = link.dataset.optional?.split(" ") ?? [];
  const extra = solved.filter((id) => optional.includes(id)).length;
  const required = `${solved.length - extra}/${Number(link.dataset.exercises) - optional.length}`;
  return extra ? `${required} (+${extra} {{isteğe bağlı|optional}})` : required;
}
