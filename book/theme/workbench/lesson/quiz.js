// Turns a chapter's questions into forms, which the engine grades and records.
import { all, button, fill, find, make, prose, reveal, say } from "../dom.js";
import { deliver, emit, on, state } from "../engine.js";
import { orderField, textField } from "../tasks/fields.js";
import { recall, remember } from "../memory.js";
import { chapter, onProgress } from "../progress.js";

/** @param {HTMLElement} box @param {string} answer @returns {Page.Field} */
function fieldOf(box, answer) {
  const { input, unit = "" } = box.dataset;
  if (input === "order") return orderField(all("ul > li", box).map((item) => item.textContent), answer);
  if (input !== "choice") return textField(find("p", box).textContent, input === "number", unit, answer);
  const inputs = [...box.querySelectorAll("input")];
  for (const [index, own] of inputs.entries()) own.checked = answer.split(",").includes(String(index + 1));
  for (const note of all("small", box)) note.remove();
  const several = inputs[0].type === "checkbox" && make("p", "kaynak", "{{Doğru olanların hepsini seçin.|Choose all that apply.}}");
  return { node: make("div", {}, several, ...all("label", box)), value: () => inputs.flatMap((own, index) => (own.checked ? index + 1 : [])).join() };
}

/** @param {Page.Events["quiz"]} result */
function explain({ right, notes, solution, why }) {
  const texts = right ? [why] : [...notes, `{{Doğru yanıt|The answer}}: ${solution}`, why];
  return make("div", right ? "note good" : "note bad", make("b", {}, right ? "✓ {{Doğru|Right}}" : "✗ {{Bu değil|Not quite}}"), ...texts.map((text) => make("p", {}, ...prose(text))));
}

const receipt = () => make("div", "note", make("b", {}, "{{Yanıtınız kaydedildi|Your answer is saved}}"),
  make("p", {}, "{{Benzetici yüklenince denetlenecek. Okumaya devam edebilirsiniz.|It is checked once the simulator has loaded. You can read on.}}"));

const questions = all(".sinama[data-input]");
for (const [index, box] of questions.entries()) {
  const id = box.id.replace("sinama-", "");
  const key = `quiz:{{tr|en}}:${id}`;
  const earlier = recall(key);
  const draft = recall(`${key}:draft`);
  const field = fieldOf(box, draft ?? earlier?.answer ?? "");
  const isSubmitted = earlier && draft === null;
  const [badge, nudge] = [make("span", "badge good"), make("span", { className: "nudge", role: "status" })];
  const feedback = make("div", { role: "status" }, isSubmitted && (earlier.result ? explain(earlier.result) : receipt()));
  const check = make("button", isSubmitted ? "button" : "button due", "{{Yanıtımı denetle|Check my answer}}");
  const settle = () => check.classList.remove("due");
  const skip = button("{{Atla|Skip}}", () => {
    settle();
    reveal(box.nextElementSibling ?? box, "start");
  }, "plain skip");
  const form = make("form", {}, make("fieldset", {}, make("legend", {}, ...find("p", box).childNodes), field.node), make("p", "actions", check, skip, nudge), feedback);
  field.node.addEventListener(box.dataset.input === "order" ? "click" : "input", () => {
    if (field.value() === (recall(`${key}:draft`) ?? recall(key)?.answer)) return;
    remember(`${key}:draft`, field.value());
    check.classList.add("due");
    fill(nudge);
    fill(feedback);
  });
  /** @param {string} answer */
  const grade = async (answer) => {
    const result = (await deliver({ do: "quiz", chapter, id, answer }))?.events.find((own) => own.do === "quiz");
    // The student may have changed the answer in the meantime.
    if (!result || recall(key)?.answer !== answer) return;
    remember(key, { answer, result });
    if (field.value() === answer) fill(feedback, explain(result));
  };
  form.onsubmit = async (event) => {
    event.preventDefault();
    const answer = field.value();
    say(nudge, answer ? "{{Denetleniyor…|Checking…}}" : "{{Önce yanıtlayın.|Answer first.}}");
    if (!answer) return find("input", form).focus();
    remember(key, { answer });
    remember(`${key}:draft`, null);
    const graded = grade(answer);
    if (state.progress) await graded;
    if (!recall(key)?.result) fill(feedback, receipt());
    fill(nudge);
    settle();
    reveal(feedback);
    emit("layout", null);
  };
  if (earlier && !earlier.result) on("started", () => grade(earlier.answer));
  fill(box, make("p", "kaynak", `{{Soru|Question}} ${index + 1}/${questions.length}`, badge), form);
  onProgress(({ chapters }) => {
    if (!chapters[chapter]?.quiz[id] || badge.textContent) return;
    say(badge, "✓ {{bildiniz|answered}}");
    settle();
  });
}
