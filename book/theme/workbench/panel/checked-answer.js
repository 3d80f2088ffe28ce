// The shell and the cluster of an exercise have the checked answer, not the editor's draft. Says so, and where a passing answer is that was replaced.
import { find, make, say } from "../dom.js";
import { on, state } from "../engine.js";
import { announce } from "./kept.js";
import { notify } from "./notices.js";
import { DRAFTS, watch } from "../workspace.js";
import { textOf } from "../versions.js";

const reminder = make("div", { id: "unchecked", role: "status", hidden: true });
const answerFiles = () => (state.exercise?.form === "files" ? state.files ?? [] : []).filter((file) => !file.readonly);

function drawReminder() {
  const edited = answerFiles().filter((file) => textOf(file) !== file.text).map((file) => file.label);
  reminder.hidden = !edited.length;
  say(reminder, `${edited.join(", ")}: {{değişiklikleriniz kabuğa ve kümeye ancak denetlediğinizde yansır.|the shell and the cluster get your changes when you check them.}}`);
}

/** @param {Page.Events["answer_kept"]} event */
function announceKeptAnswer({ version }) {
  if (state.exercise?.form === "files") announce(version);
  else notify(false, make("p", {}, "{{Geçen yanıtınız, Çalışmam’da saklanan sürümler arasında duruyor.|Your answer that passed is in My work, among the kept versions.}}"));
}

find("#panes").prepend(reminder);
on("files", drawReminder);
on("exercise", drawReminder);
on("answer_kept", announceKeptAnswer);
watch({ onChange: ({ name }) => name.startsWith(DRAFTS) && drawReminder() });
