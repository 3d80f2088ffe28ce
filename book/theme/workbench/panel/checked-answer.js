// The shell and the cluster of an exercise have the checked answer, not the editor's draft. Says so, and keeps a passing answer that a command replaces.
import { find, make, say } from "../dom.js";
import { on, state } from "../engine.js";
import { announce } from "./kept.js";
import { DRAFTS, files, keep, namesIn, originalOf, watch } from "../workspace.js";
import { draftOf, textOf } from "../versions.js";

const reminder = make("div", { id: "unchecked", role: "status", hidden: true });
/** The texts with which the open exercise has passed, by path. @type {Map<string, string>} */
const passing = new Map();
const answerFiles = () => (state.exercise?.form === "files" ? state.files ?? [] : []).filter((file) => !file.readonly);

function drawReminder() {
  const edited = answerFiles().filter((file) => textOf(file) !== file.text).map((file) => file.label);
  reminder.hidden = !edited.length;
  say(reminder, `${edited.join(", ")}: {{değişiklikleriniz kabuğa ve kümeye ancak denetlediğinizde yansır.|the shell and the cluster get your changes when you check them.}}`);
}

function keepReplacedAnswers() {
  for (const { path, text } of answerFiles()) {
    const passed = passing.get(path) ?? text;
    if (passed === text) continue;
    // A check hands in the draft, and an import or Start over keeps the old text itself.
    const isKept = namesIn(path).some((name) => originalOf(name) === path && files.get(name) === passed);
    if (!isKept && draftOf(path)?.text !== text) announce(keep(path, passed));
  }
}

function follow() {
  keepReplacedAnswers();
  passing.clear();
  if (state.exercise?.verdict?.status === "passed") for (const { path, text } of answerFiles()) passing.set(path, text);
  drawReminder();
}

find("#panes").prepend(reminder);
on("files", follow);
on("exercise", follow);
watch({
  onChange({ name }) {
    // The engine's own writes are not announced, so this one came from another tab or from Restore.
    passing.delete(name);
    if (name.startsWith(DRAFTS)) drawReminder();
  },
});
