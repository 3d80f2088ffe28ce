// The last verdict of each task, which a reload shows at once while the engine grades the same answer again.
import { send, state } from "../engine.js";
import { toIdentity } from "./fields.js";
import { checksum, recall, remember } from "../memory.js";
import { files, namesIn, originalOf, writesOf } from "../workspace.js";

/** A verdict is in one language, and another engine may judge differently. */
const EDITION = `{{tr|en}} ${document.documentElement.dataset.engineId}`;
/** The task for which the engine's verdict now applies, instead of the stored one. */
let settled = "";

/** Changes with the answer that `prova grade` would read. @param {string} id */
function answerSum(id) {
  if (state.exam) return checksum(writesOf(JSON.parse(files.get(state.exam.file) ?? "{}").parts?.[state.exam.part]?.join("\n") ?? ""));
  const names = namesIn(`alistirmalar/${id}/`).filter((name) => !originalOf(name) && !/\/(text\.md|revision\.txt)$/.test(name));
  return checksum(names.map((name) => (name.endsWith("/journal.txt") ? writesOf(files.get(name) ?? "") : files.get(name))).join());
}

/** @param {string} id */
function lastCheck(id) {
  const last = recall(`verdict/${id}`);
  return last?.sum === answerSum(id) ? last : null;
}

/** The stored verdict and debrief, if they are about the present answer. @param {string} id @returns {Page.Outcome | null} */
export function storedOutcome(id) {
  const last = settled === id ? null : lastCheck(id);
  return last?.edition === EDITION ? last : null;
}

/** The answers of the last check by question, which the engine tells only once it has graded them. @param {string} id @returns {Record<string, Page.Answer | undefined>} */
export const checkedAnswers = (id) => lastCheck(id)?.answers ?? {};

/** @param {string} id */
export const forgoStoredOutcome = (id) => void (settled = id);

/** Stores a final verdict. If the engine has none for an answer that was checked, asks for it. @param {Workbench.Exercise} exercise */
export function followVerdict({ id, verdict, debrief, changed, questions }) {
  if (settled !== id) settled = "";
  if (changed) {
    settled = id;
    remember(`verdict/${id}`, null);
  } else if (verdict && verdict.status !== "grading") {
    settled = id;
    const given = questions.some(({ error }) => error) ? [] : questions.filter(({ answer }) => answer);
    const answers = Object.fromEntries(given.map((question) => [question.name, { value: toIdentity(question, question.answer) }]));
    remember(`verdict/${id}`, { sum: answerSum(id), edition: EDITION, verdict, debrief, answers });
  } else if (!verdict && settled !== id && lastCheck(id)) send({ do: "show_verdict" });
}
