// Form controls for the answer to a question of a quiz or an exercise.
import { all, button, make, prose } from "../dom.js";

/** @param {string} label @param {boolean} isNumber @param {string} unit @param {string} answer @returns {Page.Field} */
export function textField(label, isNumber, unit, answer) {
  const input = make("input", { type: "text", value: answer, ariaLabel: label, inputMode: isNumber ? "decimal" : "text", autocomplete: "off", autocapitalize: "none", spellcheck: false });
  input.placeholder = isNumber ? "{{Bir sayı|A number}}" : "{{Yanıtınız|Your answer}}";
  return { node: make("p", "actions", input, unit), value: () => input.value.trim() };
}

/** @param {string} name @param {string[]} options @param {string} answer @returns {Page.Field} */
export function choiceField(name, options, answer) {
  const inputs = options.map((value) => make("input", { type: "radio", name, value, checked: value === answer }));
  const node = make("div", "choices", ...inputs.map((input) => make("label", {}, input, make("span", {}, ...prose(input.value)))));
  return { node, value: () => inputs.find((input) => input.checked)?.value ?? "" };
}

/** @param {string[]} options @param {string} answer Their 1-based numbers, such as "3,1,2". @returns {Page.Field} */
export function orderField(options, answer) {
  const items = options.map((text) => {
    const item = make("li", {}, make("span", {}, ...prose(text)));
    // The neighbour moves, so that the pressed button keeps the focus.
    const up = button("↑", () => item.after(item.previousElementSibling ?? ""));
    const down = button("↓", () => item.before(item.nextElementSibling ?? ""));
    up.ariaLabel = `{{Yukarı taşı|Move up}}: ${text}`;
    down.ariaLabel = `{{Aşağı taşı|Move down}}: ${text}`;
    item.append(up, down);
    return item;
  });
  const node = make("ol", "order", ...items);
  node.append(...answer.split(",").flatMap((number) => items[Number(number) - 1] ?? []));
  return { node, value: () => all("li", node).map((own) => items.findIndex((item) => item === own) + 1).join() };
}

/** The form of an answer that is the same in both languages. @param {Page.Options} question @param {string} value */
export function toIdentity({ input, options, keys }, value) {
  if (input === "order") return value.split(",").map((number) => keys[Number(number) - 1]).join("\n");
  return input === "choice" ? keys[options.indexOf(value)] ?? value : value;
}

/** The value of a field for a stored answer. An order that 0.13.0 stored has the numbers of its own language. @param {Page.Options} question @param {Page.Answer} answer */
export function fromIdentity({ input, options, keys }, { value, lang }) {
  if (input === "order" && lang) return lang === "{{tr|en}}" ? value : null;
  if (input === "order") return value.split("\n").map((key) => keys.indexOf(key) + 1).join();
  return input === "choice" ? options[keys.indexOf(value)] ?? value : value;
}
