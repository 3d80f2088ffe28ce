// Draws the engine's picture with its headline, its views and its buttons. A click on a part selects it.
import { crop } from "./crop.js";
import { drawFork } from "./fork.js";
import { button, fill, find, make, redraw, say } from "../dom.js";
import { on, send, state } from "../engine.js";
import { morph, parseDrawing } from "./morph.js";
import { bench, phone } from "./panel.js";

const frame = find("#picture");
/** The share of the workbench's height that a whole drawing may take beside something else. */
const STRIP_SHARE = 0.35;
/** The sheet of a phone covers the caption that says what to try, and the result below it. */
const instruction = make("div", { id: "instruction", hidden: true });
frame.after(instruction);
let fitted = "";
/** The keys of the buttons as they first appeared, so that a button keeps its place. @type {string[]} */
let order = [];

/** @param {string} text */
const capitalize = (text) => text.charAt(0).toLocaleUpperCase(document.documentElement.lang) + text.slice(1);

/** In every scene the buttons of nodes come first, then those of etcd's members, each by name. @param {string} key */
const fixedPlace = (key) => (key.startsWith("node:") ? `a${key}` : key.startsWith("etcd-") ? `b${key}` : "c");

/** @param {Workbench.Picture} picture */
function parse(picture) {
  const svg = parseDrawing(picture.svg);
  for (const part of svg?.children ?? []) {
    const key = part.getAttribute("data-b");
    const attributes = key ? { role: "button", tabindex: "0" } : { "aria-hidden": "true" };
    for (const [name, value] of Object.entries(attributes)) part.setAttribute(name, value);
    if (key) part.appendChild(document.createElementNS(part.namespaceURI, "title")).textContent = key.replace(":", " ");
    if (key && key === state.selection?.key) part.classList.add("selected");
  }
  return svg;
}

/** If room is short, the instruction goes, then the headline's second sentence. A picture that is still too high scrolls to the selection or the marked step. */
function fit() {
  const selected = frame.querySelector(".selected") ?? [...frame.querySelectorAll("svg > .mark")].at(-1);
  const texts = ["#headline", "#breaks", "#instruction"].map((id) => find(id).textContent.length);
  const layout = [...texts, find("#scene").style.cssText, bench.dataset.tab, innerWidth, innerHeight, state.selection?.key, selected?.getAttribute("y")].join();
  if (layout === fitted) return;
  fitted = layout;
  find("#scene").classList.remove("tight");
  instruction.hidden = !phone.matches || !instruction.textContent;
  instruction.hidden ||= frame.clientHeight < parseFloat(find("#scene").style.getPropertyValue("--height"));
  find("#scene").classList.toggle("tight", frame.scrollHeight > frame.clientHeight + 4);
  const [part, view] = [selected?.getBoundingClientRect(), frame.getBoundingClientRect()];
  if (part && (part.top < view.top || part.bottom > view.bottom)) frame.scrollTop += Math.min(part.top - view.top, part.bottom - view.bottom + 4);
}

/** Whether a whole drawing of this height would take too much from the shell, the editor or the card. @param {number} height */
function lacksRoom(height) {
  const card = find("#selection");
  const cardFits = card.hidden || card.scrollHeight + height + find("#headline").offsetHeight + find("#player").offsetHeight <= find("#panes").clientHeight;
  return (bench.dataset.tab !== "cluster" || !cardFits) && height > bench.clientHeight * STRIP_SHARE;
}

/** Tells a screen reader the headline. While the clock runs, a changed count is not news, but a changed name such as etcd-3 is. */
function speak() {
  const text = [state.picture?.says, state.picture?.note].filter(Boolean).join(" ");
  const [before, after] = [find("#spoken").textContent, text].map((own) => own.replace(/(?<![\w-])\d+\b/g, ""));
  if (before !== after || !state.player?.playing && !state.player?.running) say(find("#spoken"), text);
}

function draw() {
  const { picture } = state;
  if (!picture) return;
  const [old, svg] = [frame.querySelector(":scope > svg"), parse(picture)];
  /** @param {SVGSVGElement} drawing */
  const shorten = (drawing) => crop(drawing, !picture.views.some(({ key, current }) => current && /services|configuration|volumes|containers/.test(key)));
  const fork = bench.dataset.tab === "cluster" && !state.selection ? picture.fork : null;
  // Stack the two drawings vertically if they do not fit side by side.
  const isStacked = Boolean(fork) && bench.clientWidth < 650;
  if (svg && (isStacked || lacksRoom(svg.viewBox.baseVal.height))) shorten(svg);
  drawFork(fork, isStacked ? shorten : null);
  const height = svg?.viewBox.baseVal.height ?? 0;
  if (old && svg) morph(old, svg);
  else fill(frame, svg ?? picture.text);
  find("#scene").style.setProperty("--height", `${height}px`);
  frame.ariaLabel = picture.text;
  find("#scene").classList.add("live");
  speak();
  const hasObjects = frame.querySelector('[data-b^="node:"], [data-b^="pod:"]');
  const hint = frame.querySelector("[data-b]") ? "{{Çizimde bir kutu seçin.|Select a box in the picture.}}" : "{{Zamanda gezinmek için sürgüyü çekin.|Drag the slider to move through time.}}";
  say(find("#tip"), hasObjects ? "{{Bir düğüm ya da pod seçin.|Select a node or a pod.}}" : hint);
  say(find("#says"), picture.says);
  say(find("#more"), picture.more);
  say(find("#note"), picture.note ?? "");
  const result = picture.result.map(({ time, text }) => `${time}: ${text}`).join("\n");
  say(instruction, result || (document.querySelector(".sekil.shown figcaption")?.textContent ?? ""));
  const breaks = picture.breaks.filter((own) => own.shown && !fork);
  order = [...new Set([...order, ...breaks.map((own) => own.key)])];
  breaks.sort((one, other) => fixedPlace(one.key).localeCompare(fixedPlace(other.key), "en", { numeric: true }) || order.indexOf(one.key) - order.indexOf(other.key));
  redraw(find("#breaks"), breaks, () => breaks.map(({ key, label, fault }) => button(label, () => send({ do: "press", key }), fault ? "danger" : "")));
  redraw(find("#views"), picture.views, () => picture.views.map(({ key, label, current }) => make("option", { value: key, selected: current }, capitalize(label))));
  find("#views").hidden = picture.views.length < 2;
  requestAnimationFrame(fit);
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
on("player", speak);
on("selection", draw);
on("layout", draw);
addEventListener("resize", draw);
find("#selection").addEventListener("toggle", draw, true);
