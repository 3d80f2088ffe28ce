// Draws the open exercise or incident: its task, questions, hints and solution.
import { button, fill, find, make, prose, redraw, reveal, say } from "../dom.js";
import { answerKey, dropSavedAnswers, saveDrafts } from "../panel/drafts.js";
import { emit, load, on, send, state } from "../engine.js";
import { choiceField, orderField, textField } from "./fields.js";
import { recall, remember } from "../memory.js";
import { dismiss, notify } from "../panel/notices.js";
import { present, selectTab, setSheet } from "../panel/panel.js";
import { drawReview, drawVerdict } from "./verdict.js";

const [text, form, verdict] = [make("div", {}), make("form", "questions"), make("div", { id: "verdict", role: "status" })];
const [help, actions] = [make("div", { ariaLive: "polite" }), make("p", "actions")];
/** @type {Map<string, Page.Field>} */
const fields = new Map();
let awaitsVerdict = false;
let isSubmitting = false;
/** @type {Workbench.Exercise | null} */
let previous = null;
/** The task that is shown ahead of the engine. @type {{ id: string } | null} */
let preview = null;

/** A busy engine may take seconds to say that it has begun to grade. */
export const isCheckPending = () => isSubmitting;

/** @param {Workbench.Block[]} blocks */
function drawTask(blocks) {
  const root = make("div", {});
  /** @param {"ul" | "table"} tag */
  const group = (tag) => (root.lastElementChild?.matches(tag) ? root.lastElementChild : root.appendChild(make(tag, {})));
  for (const block of blocks) {
    if (block.kind === "row") group("table").append(make("tr", {}, ...block.cells.map((cell) => make("td", {}, ...prose(cell)))));
    else if (block.kind === "item") group("ul").append(make("li", {}, ...prose(block.text)));
    else if (block.kind === "code") root.append(make("pre", { tabIndex: 0 }, block.text));
    else root.append(make(block.kind === "heading" ? "h2" : block.kind === "quote" ? "blockquote" : "p", {}, ...prose(block.text)));
  }
  return root;
}

/** @param {string} id @param {Workbench.Question} question */
function drawQuestion(id, { name, ask, input, options, unit, answer: stored, error }) {
  const answer = recall(answerKey(id, name)) ?? stored;
  const isTime = unit === "s";
  const suffix = isTime ? "{{saniye (ya da birimiyle: 7 dk)|seconds (or with a unit: 7 min)}}" : unit;
  const field = input === "choice" ? choiceField(name, options, answer) : input === "order" ? orderField(options, answer) : textField(ask, input === "number", suffix, answer);
  // A phone's number pad has no letters for the unit.
  if (isTime) find("input", field.node).inputMode = "text";
  fields.set(name, field);
  field.node.addEventListener(input === "order" ? "click" : "input", () => remember(answerKey(id, name), field.value()));
  return make("fieldset", {}, make("legend", {}, ...prose(ask.replace(` (${options.join(", ")})`, ""))), field.node, error && make("p", { className: "nudge", role: "alert" }, ...prose(error)));
}

export async function check() {
  const blank = [...fields.values()].find((field) => !field.value());
  setSheet(false);
  if (blank) {
    if (!blank.node.nextSibling) blank.node.after(make("p", { className: "nudge", role: "alert" }, "{{Bu soruyu da yanıtlayın.|Answer this question too.}}"));
    find("input", blank.node).focus({ preventScroll: true });
    return reveal(blank.node, "center");
  }
  isSubmitting = true;
  emit("layout", null);
  const isGraded = await saveDrafts() && state.exercise?.form === "files";
  if (!isGraded) await send({ do: "check", answers: fields.size ? Object.fromEntries([...fields].map(([name, field]) => [name, field.value()])) : undefined });
  dropSavedAnswers();
  isSubmitting = false;
  emit("layout", null);
  awaitsVerdict = true;
  showVerdict();
}

function showVerdict() {
  const status = state.exercise?.verdict?.status;
  if (!awaitsVerdict) return;
  reveal(form.querySelector(".nudge")?.parentElement ?? verdict, status === "grading" ? "nearest" : "start");
  awaitsVerdict = status === "grading";
  if (status === "passed") find("#next").focus();
}

/** The grader looks ahead of the picture, which would otherwise show the failure beside the success. @param {Workbench.Exercise} exercise */
function showOutcome(exercise) {
  const before = previous?.id === exercise.id ? previous : null;
  previous = exercise;
  if (exercise.verdict?.status !== "passed" || before?.verdict?.status === "passed" || !state.player || state.exam) return;
  if (exercise.form === "files") {
    send({ do: "seek", at: state.player.until });
    // Beside the editor, the picture is too small to read.
    if (isSubmitting || awaitsVerdict) selectTab("cluster");
  }
  // An incident's journal records the wait, so reopening a solved one must not add another.
  const isJustSolved = isSubmitting || awaitsVerdict || before && before.state !== exercise.state;
  if (exercise.form === "incident" && isJustSolved) send({ do: "run", text: "sleep 120 # {{onarım etkisini göstersin|let the repair take effect}}" });
}

/** @param {"hint" | "solution"} kind */
async function ask(kind) {
  dismiss();
  await send({ do: kind });
  reveal(actions);
}

function offerSolution() {
  if (state.exercise?.state === "done") return ask("solution");
  const confirm = button("{{Çözümü göster|Show the solution}}", () => ask("solution"));
  notify(false, make("p", {}, "{{Çözüme bakarsanız bu görev, siz çözene kadar atlanmış sayılır.|If you look at the solution, this task counts as skipped until you solve it.}}"), confirm);
  confirm.focus();
}

/** In a solution of several files, each begins with its name in a comment. */
const FILE_SEPARATOR = /^---\n(?=# \S+\.ya?ml$)/m;

/** @param {string} code @param {Workbench.Exercise["form"]} kind */
function drawSolution(code, kind) {
  const listing = make("pre", {}, code);
  const run = button("▶ {{Komutları çalıştır|Run the commands}}", () => {
    present("shell");
    send({ do: "run", text: code });
  });
  const copy = button("{{Kopyala|Copy}}", () => {
    getSelection()?.selectAllChildren(listing);
    if (document.execCommand("copy")) say(copy, "✓ {{Kopyalandı|Copied}}");
  });
  return [listing, kind === "incident" ? run : kind === "files" && copy];
}

const WHERE = {
  files: "{{Dosyayı düzenleyicide değiştirin, sonra denetleyin.|Change the file in the editor, then check it.}}",
  incident: "{{Kabukta `sleep 30` zamanı ilerletir, `help` komutları listeler.|In the shell, `sleep 30` lets time pass, and `help` lists the commands.}}",
  questions: "",
};

/** @param {Page.Task} exercise */
function drawSheet(exercise) {
  const { id, title, task, questions } = exercise;
  find("#task").hidden = false;
  say(find("h1"), title);
  document.title = `${title} - Prova`;
  if (redraw(text, [id, task], () => [drawTask(task), make("p", "kaynak", ...prose(WHERE[exercise.form]))])) fields.clear();
  redraw(form, [id, task, questions], () => questions.map((question) => drawQuestion(id, question)));
}

/** Shows a task from the site's own data until `opening` has ended. @param {string} prefix @param {Promise<unknown>} opening @param {(task: Page.Task) => void} onShown */
export async function previewTask(prefix, opening, onShown) {
  const loaded = load(`tasks-${prefix.split("-")[0]}.js`).then(() => Prova.tasks, () => null);
  const tasks = await Promise.race([opening.then(() => null), loaded]);
  const [task, twin] = tasks?.filter(({ id }) => id.startsWith(prefix)) ?? [];
  if (!task || twin || task.id === state.exercise?.id) return;
  const own = (preview = { id: task.id });
  drawSheet(task);
  for (const part of [verdict, help, actions]) redraw(part, null, () => []);
  onShown(task);
  await opening;
  // The engine refused it, so the page must show what is open instead.
  if (preview !== own || state.failure) return;
  preview = null;
  emit("exercise", state.exercise ?? null);
}

on("exercise", (exercise) => {
  if (preview && preview.id !== exercise?.id) return;
  find("#task").hidden = !exercise;
  if (!exercise) return;
  const { id, hints, hints_left: left, cause, solution } = exercise;
  drawSheet(exercise);
  preview = null;
  redraw(verdict, [id, exercise.verdict, exercise.debrief, exercise.review], () => [...drawVerdict(exercise), ...drawReview(exercise.review)]);
  redraw(help, [hints, cause, solution], () => [
    ...hints.map((hint, index) => make("div", "note hint", make("b", {}, `{{İpucu|Hint}} ${index + 1}`), make("p", {}, ...prose(hint)))),
    cause && make("div", "note", make("p", {}, ...prose(cause))),
    solution && make("div", "note", make("b", {}, "{{Çözüm|Solution}}"), ...solution.split(FILE_SEPARATOR).flatMap((code) => drawSolution(code, exercise.form))),
  ]);
  const offers = state.exam ? [] : [left > 0 && exercise.verdict?.status !== "passed", !solution, exercise.form !== "questions"];
  redraw(actions, [offers, left], () => [
    offers[0] && button(`{{İpucu al|Get a hint}} (${left})`, () => ask("hint")),
    offers[1] && button("{{Çözümü göster|Show the solution}}", offerSolution, "plain"),
    offers[2] && button("{{Baştan başla|Start over}}", () => find("#reset").click(), "plain"),
  ]);
  showOutcome(exercise);
  showVerdict();
});
on("submit", check);
form.addEventListener("submit", (event) => {
  event.preventDefault();
  check();
});
// A browser ignores Enter in a form that has several text fields and no submit button.
form.addEventListener("keydown", (event) => {
  if (event.key !== "Enter" || event.isComposing || !(event.target instanceof HTMLInputElement)) return;
  event.preventDefault();
  if (!isSubmitting) check();
});
form.addEventListener("input", ({ target }) => target instanceof Element && target.closest("fieldset")?.querySelector(".nudge")?.remove());
fill(find("#task"), text, form, verdict, help, actions);
