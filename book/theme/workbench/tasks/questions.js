// The form of an exercise's questions. An answer that was not checked yet is stored by the identity of its options.
import { find, make, prose, redraw } from "../dom.js";
import { state } from "../engine.js";
import { choiceField, fromIdentity, orderField, textField, toIdentity } from "./fields.js";
import { checkedAnswers } from "./last-verdict.js";
import { answerOf, keepAnswer } from "../memory.js";

export const form = make("form", "questions");
/** @type {Map<string, Page.Field>} */
export const fields = new Map();
/** The unchecked answers that the form shows, by question. @type {Map<string, string | undefined>} */
const shown = new Map();
let foreignChanges = 0;

/** @param {string} id @param {Workbench.Question} question */
function drawQuestion(id, question) {
  const { name, ask, input, options, unit, error } = question;
  const draft = answerOf(`${id}/${name}`);
  const answer = (draft && fromIdentity(question, draft)) ?? question.answer;
  const isTime = unit === "s";
  const suffix = isTime ? "{{saniye (ya da birimiyle: 7 dk)|seconds (or with a unit: 7 min)}}" : unit;
  const field = input === "choice" ? choiceField(name, options, answer) : input === "order" ? orderField(options, answer) : textField(ask, input === "number", suffix, answer);
  // A phone's number pad has no letters for the unit.
  if (isTime) find("input", field.node).inputMode = "text";
  fields.set(name, field);
  shown.set(name, draft?.value);
  field.node.addEventListener(input === "order" ? "click" : "input", () => {
    const isChecked = state.exercise?.id === id && field.value() === question.answer && !error;
    const value = isChecked ? undefined : toIdentity(question, field.value());
    shown.set(name, value);
    keepAnswer(`${id}/${name}`, value === undefined ? null : { value });
  });
  return make("fieldset", {}, make("legend", {}, ...prose(ask.replace(` (${options.join(", ")})`, ""))), field.node, error && make("p", { className: "nudge", role: "alert" }, ...prose(error)));
}

/** @param {Page.Task} task */
export function drawQuestions({ id, questions: asked }) {
  const checked = checkedAnswers(id);
  const questions = asked.map((question) => {
    const earlier = checked[question.name];
    return { ...question, answer: question.answer || earlier && fromIdentity(question, earlier) || "" };
  });
  if (questions.some(({ name }) => answerOf(`${id}/${name}`)?.value !== shown.get(name))) foreignChanges++;
  redraw(form, [id, questions, foreignChanges], () => {
    fields.clear();
    shown.clear();
    return questions.map((question) => drawQuestion(id, question));
  });
}

export const typedAnswers = () => Object.fromEntries([...fields].map(([name, field]) => [name, field.value()]));

/** Drops the drafts of the answers that the engine has accepted, unless they have changed since. @param {Record<string, string>} submitted */
export function dropCheckedAnswers(submitted) {
  const { id = "", questions = [] } = state.exercise ?? {};
  if (questions.some(({ error }) => error)) return;
  for (const { name } of questions) if (fields.get(name)?.value() === submitted[name]) keepAnswer(`${id}/${name}`, null);
}

form.addEventListener("input", ({ target }) => target instanceof Element && target.closest("fieldset")?.querySelector(".nudge")?.remove());
