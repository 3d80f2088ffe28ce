// Draws the engine's picture with its headline, its views and its buttons. A click on a part selects it.
import { button, fill, find, make, redraw, say } from "./dom.js";
import { on, send, state } from "./engine.js";
import { morph } from "./morph.js";
import { bench } from "./panel.js";

const frame = find("#picture");
let aimedAt = "";
/** The keys of the buttons as they first appeared, so that a button keeps its place. @type {string[]} */
let order = [];

/** @param {Workbench.Picture} picture */
function parse(picture) {
  const template = make("template", {});
  // eslint-disable-next-line no-restricted-syntax -- The engine escapes all text in its drawings.
  template.innerHTML = picture.svg;
  const svg = template.content.querySelector("svg");
  for (const part of svg?.children ?? []) {
    const key = part.getAttribute("data-b");
    const attributes = key ? { role: "button", tabindex: "0" } : { "aria-hidden": "true" };
    for (const [name, value] of Object.entries(attributes)) part.setAttribute(name, value);
    if (key) part.appendChild(document.createElementNS(part.namespaceURI, "title")).textContent = key.replace(":", " ");
    if (key && key === state.selection?.key) part.classList.add("selected");
  }
  return svg;
}

/** A picture that does not fit scrolls instead of shrinking, and shows its machines or its Services first. */
function aim() {
  const target = `${state.player?.scene} ${bench.dataset.tab} ${frame.clientHeight} ${frame.scrollHeight}`;
  if (target === aimedAt) return;
  aimedAt = target;
  const showsServices = state.picture?.views.some((view) => view.current && view.key === "map:services");
  const machine = bench.dataset.tab === "cluster" || showsServices ? null : frame.querySelector('[data-b^="node:"]');
  frame.scrollTop = machine ? frame.scrollTop + machine.getBoundingClientRect().top - frame.getBoundingClientRect().top - 4 : 0;
}

function draw() {
  const { picture } = state;
  if (!picture) return;
  const [old, svg] = [frame.querySelector(":scope > svg"), parse(picture)];
  if (old && svg) morph(old, svg);
  else fill(frame, svg ?? picture.text);
  frame.style.setProperty("--height", `${svg?.viewBox.baseVal.height ?? 0}px`);
  find("#scene").classList.toggle("whole", !frame.querySelector('[data-b^="node:"]'));
  frame.ariaLabel = picture.text;
  find("#scene").classList.add("live");
  // A headline that only counts is not news.
  if (find("#spoken").textContent.replace(/\b\d+\b/g, "") !== picture.says.replace(/\b\d+\b/g, "")) say(find("#spoken"), picture.says);
  say(find("#says"), picture.says);
  say(find("#more"), picture.more);
  const breaks = picture.breaks.filter((own) => own.shown);
  order = [...new Set([...order, ...breaks.map((own) => own.key)])];
  breaks.sort((one, other) => order.indexOf(one.key) - order.indexOf(other.key));
  redraw(find("#breaks"), breaks, () => breaks.map(({ key, label, repairs }) => button(label, () => send({ do: "press", key }), repairs ? "" : "danger")));
  redraw(find("#views"), picture.views, () => picture.views.map(({ key, label, current }) => make("option", { value: key, selected: current }, label)));
  find("#views").hidden = picture.views.length < 2;
  aim();
}

/** @param {Event} event */
function select({ target }) {
  if (target instanceof Element) send({ do: "select", key: target.closest("[data-b]")?.getAttribute("data-b") ?? null });
}

frame.onclick = select;
frame.addEventListener("keydown", (event) => {
  if (event.key !== "Enter" && event.key !== " ") return;
  event.preventDefault();
  select(event);
});
find("#views").onchange = ({ target }) => target instanceof HTMLSelectElement && send({ do: "view", key: target.value });
let scene = state.player?.scene;
on("picture", () => {
  if (scene !== state.player?.scene) [scene, order] = [state.player?.scene, []];
  draw();
});
on("selection", draw);
new ResizeObserver(aim).observe(frame);
