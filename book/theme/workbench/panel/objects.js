// The tables of objects, and the card of the selected node or pod: its explanation, and what can be done to it.
import { button, find, make, redraw } from "../dom.js";
import { on, send } from "../engine.js";
import { isVisible, selectTab } from "./panel.js";

const card = find("#selection");
const deselect = () => send({ do: "select", key: null });
/** @type {Element | null} */
let opener = null;
let shownKey = "";

/** @param {Workbench.ObjectTable} table */
function drawTable({ kind, columns, rows }) {
  const head = make("tr", {}, ...columns.map((name) => make("th", { scope: "col" }, name)));
  const body = rows.map(({ key, tone, cells: [name, ...rest] }) =>
    make("tr", tone, make("th", { scope: "row" }, button(name, () => send({ do: "select", key }), "plain")), ...rest.map((cell) => make("td", {}, cell))));
  return make("table", {}, make("caption", {}, kind), make("thead", {}, head), make("tbody", {}, ...body));
}

/** @param {Workbench.Selection["actions"][number]} action */
function drawAction({ key, label, command, fault }) {
  const node = button(label, () => {
    if (command) selectTab("shell");
    send({ do: "act", key });
    deselect();
  }, fault ? "danger" : "");
  if (command) node.append(make("code", {}, command));
  return node;
}

/** @param {Workbench.ExplanationLine[]} lines */
function drawLines(lines) {
  const items = lines.map(({ at, depth, text, tone, strong, fork }) => {
    const compare = fork && button("{{Yan yana karşılaştır|Compare side by side}}", () => {
      selectTab("cluster");
      send({ do: "act", key: fork });
    });
    if (compare) compare.ariaDescription = text;
    const item = make("li", tone, at && make("time", {}, at), make(strong ? "b" : "span", {}, text), compare);
    item.style.setProperty("--depth", String(Math.min(depth, 4)));
    return item;
  });
  return make("ul", {}, ...items);
}

/** @param {NonNullable<Workbench.Selection["explanation"]>} explanation @param {boolean} open Whether the chain is unfolded. */
function drawExplanation({ parts, chain }, open) {
  const whole = make("details", { open }, make("summary", {}, "{{Bütün neden zinciri|The whole causal chain}}"), drawLines(chain));
  return [...parts.flatMap(({ heading, lines }) => [heading && make("b", {}, heading), drawLines(lines)]), chain.length > 0 && whole];
}

on("objects", (tables) => {
  // A row that is replaced under a pressed pointer would lose the click.
  if (!find("#objects").matches(":active")) redraw(find("#objects"), tables, () => (tables?.length ? tables.map(drawTable) : [make("p", {}, "{{Gösterilecek nesne yok.|There are no objects to show.}}")]));
});
on("selection", (selection) => {
  const opens = card.hidden && selection;
  // An action can replace its own button before the card closes, which leaves the focus on the body.
  const hasFocus = !card.hidden && (card.contains(document.activeElement) || document.activeElement === document.body);
  if (!selection && hasFocus && (opener instanceof SVGElement || opener instanceof HTMLElement)) opener.focus({ preventScroll: true });
  card.hidden = !selection;
  if (!selection) return void (shownKey = "");
  const { title, explanation, facts, actions, opens: key } = selection;
  const open = () => {
    selectTab("cluster");
    send({ do: "act", key: key ?? "" });
  };
  redraw(find(".bar", card), title, () => [make("b", {}, title), key && button("{{İçini aç|Look inside}}", open), button("{{Kapat|Close}}", deselect)]);
  // A button that is replaced under a pressed pointer would lose the click.
  const why = find(".explanation", card);
  const isUnfolded = shownKey === selection.key && Boolean(why.querySelector("[open]"));
  if (!why.matches(":active")) redraw(why, explanation, () => (explanation ? drawExplanation(explanation, isUnfolded) : []));
  redraw(find("dl", card), facts, () => facts.flatMap(([name, value]) => [make("dt", {}, name), make("dd", {}, value)]));
  const faults = actions.filter(({ fault }) => fault);
  // List the repair actions first. They have no command.
  const others = actions.filter(({ fault }) => !fault).sort((one, other) => Number(Boolean(one.command)) - Number(Boolean(other.command)));
  redraw(find(":scope > .actions", card), others, () => others.map(drawAction));
  redraw(find(":scope > details .actions", card), faults, () => faults.map(drawAction));
  find(":scope > details", card).hidden = !faults.length;
  if (shownKey !== selection.key) card.scrollTo(0, 0);
  shownKey = selection.key;
  if (!opens) return;
  opener = document.activeElement;
  card.focus({ preventScroll: true });
});
on("layout", () => card.hidden || isVisible() || deselect());
// A wheel that has nothing to scroll in the card would scroll the lesson to another scene.
card.addEventListener("wheel", (event) => {
  const canScroll = (/** @type {EventTarget} */ node) => node instanceof HTMLElement && card.contains(node) && node.scrollHeight > node.clientHeight + 1;
  if (!event.ctrlKey && !event.composedPath().some(canScroll)) event.preventDefault();
}, { passive: false });
card.addEventListener("keydown", ({ key }) => key === "Escape" && deselect());
find("[role=tablist]").addEventListener("click", () => card.hidden || deselect());
