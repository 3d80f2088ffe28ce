// Gives each manifest and each command of a chapter a button that runs it in the workbench.
import { all, button, fill, find, make } from "../dom.js";
import { emit, state } from "../engine.js";
import { recall, remember } from "../memory.js";
import { commandsOf, currentScene, idOf, run, show } from "./scenes.js";

const blocks = all(".komutlar");
/** @param {Node} first @param {Node} second */
const precedes = (first, second) => first.compareDocumentPosition(second) & Node.DOCUMENT_POSITION_FOLLOWING;

/** @param {string} command @param {() => unknown} act */
function runButton(command, act) {
  return make("button", { type: "button", className: "run", ariaLabel: `{{Çalıştır|Run}}: ${command}`, title: "{{Bu komutu çalıştır|Run this command}}", onclick: () => void act() });
}

for (const block of blocks) {
  const runAll = button("▶ {{Komutları çalıştır|Run the commands}}", () => {
    runAll.classList.remove("due");
    run(block, commandsOf(block).join("\n"));
  }, "due");
  block.prepend(make("p", "bar", "{{Örnek oturum|Example session}}", runAll));
  const rows = all("pre > *", block).map((part) => (part.matches("b") ? make("span", "line", runButton(part.textContent, () => {
    runAll.classList.remove("due");
    run(block, part.textContent);
  }), part) : part));
  fill(find("pre", block), ...rows);
  // A line would otherwise break after the dashes of a flag.
  for (const line of all("pre b", block)) fill(line, ...line.textContent.split(/(?<= )(-\S+)/).map((part, index) => (index % 2 ? make("span", {}, part) : part)));
}

// Messages wrap, while tables and indented output keep their columns.
for (const output of all(".komutlar samp")) output.classList.toggle("message", !/ {2}|\t/.test(output.textContent));
// On a phone, a comment moves below the line that it explains.
for (const comment of all(".yaml i")) {
  const before = new Range();
  before.setStart(comment.parentNode ?? comment, 0);
  before.setEndBefore(comment);
  const indent = /(?:^|\n)( *)\S.*$/.exec(before.toString());
  if (indent) comment.dataset.indent = indent[1];
}

// "Your turn" asks for a prediction, so its output and the explanation below it wait for the first press.
const trial = all("#{{sıra-sizde|your-turn}} ~ .komutlar")[0];
const followUp = all(".komutlar + p").filter((text) => text.previousElementSibling === trial);
followUp[0]?.append(make("span", "actions", button("{{Kabuğu aç|Open the shell}}", async () => {
  await show(trial);
  all("#terminal textarea")[0]?.focus();
})));
if (trial && !recall(`tried/${idOf(trial)}`)) {
  const spoilers = [...all("samp", trial), ...followUp];
  const uncover = () => {
    for (const part of spoilers) part.hidden = false;
    peek.remove();
    remember(`tried/${idOf(trial)}`, true);
  };
  for (const part of spoilers) part.hidden = true;
  for (const control of all("button", trial)) control.addEventListener("click", uncover);
  const peek = trial.appendChild(button("{{Çalıştırmadan çıktıyı göster|Show the output without running}}", uncover, "plain"));
  addEventListener("beforeprint", uncover);
}

for (const box of all(".dosya")) {
  const name = find("code", box).textContent;
  const later = blocks.filter((block) => precedes(box, block));
  const scene = later.find((block) => commandsOf(block).join().includes(name)) ?? later[0] ?? blocks.at(-1);
  const written = blocks.flatMap(commandsOf).find((line) => line.startsWith("kubectl apply") && line.split(" ").includes(name));
  const isObject = /^kind: (?!Kustomization)/m.test(find("pre", box).textContent);
  find("p", box).append(button("{{Düzenle|Edit}}", async () => {
    await show(scene ?? currentScene(), "editor");
    emit("file", state.files?.find((file) => file.label === name)?.name ?? name);
  }), isObject ? button("▶ {{Uygula|Apply}}", () => run(scene, written ?? `kubectl apply -f ${name}`, true)) : "");
}

// Prose also mentions commands by name, or with a placeholder. Only a whole command gets a button.
const WHOLE = /^kubectl ((get|top|explain|logs|describe|cordon|uncordon|drain) [^-]|\S+ \S+ \S|(api-resources|events)$)|^sleep \d+$|^cat [\w.-]+\.yaml$|^echo .* \| /;
const PLACEHOLDER = /…|\.\.\.|<\p{L}|[ /]\p{Lu}{2,}( |$)/u;
for (const code of all("main :is(p, li, td, pre) > code")) {
  if (code.closest(".kurulu, .alistirma, .sinama, .tahmin, .duzeltme") || code.firstElementChild) continue;
  const scene = blocks.findLast((block) => precedes(block, code)) ?? blocks[0];
  const isListing = code.matches("pre > *");
  fill(code, ...(isListing ? code.textContent.split(/(?<=[^\\]\n)/) : [code.textContent]).flatMap((line) => {
    const command = line.replace(/^\$ | #.*|\\\n/g, "").replaceAll("\n", " ").trim();
    return [WHOLE.test(command) && !PLACEHOLDER.test(command) && runButton(command, () => run(scene, command)), line];
  }));
  // The command and its button look like one control. Selecting its text must not run it.
  code.onclick = ({ target, detail }) => {
    const [control] = all(".run", code);
    if (!control || isListing || detail > 1 || target !== code || getSelection()?.toString()) return;
    // An interactive command takes the focus from its button.
    control.focus();
    control.click();
  };
}
