// The scenes of a chapter: reads them from the page, and opens in the workbench the one that the reader has reached.
import { all, fill, find, make, reducedMotion, say } from "../dom.js";
import { emit, on, send, state } from "../engine.js";
import { keepInHistory } from "../memory.js";
import { bench, isVisible, phone, present, selectTab } from "../panel/panel.js";
import { chapter } from "../progress.js";
import { DRAFTS, textsIn } from "../workspace.js";

export const scenes = all("main [data-run], main figure.sekil");
const figures = all("main figure.sekil");
const files = Object.fromEntries(all(".dosya").map((box) => [find("code", box).textContent, `${find("pre", box).textContent}\n`]));
/** How long a stage plays. */
const STAGE_SECONDS = 14;
/** Virtual milliseconds per second. The run-up to a moment must end while its sentence is being read. */
const MOMENT_PACE = 4000;
/** The slowest pace of a moment that states what it shows. The engine plays a long one faster. */
const MARKED_PACE = 1000;
/** The longest that the last moment of a stage plays on to reach its effect. */
const DELAY_MILLIS_MAX = 40_000;
/** The pictures that stand in for views which only the terminal has. */
const BROWSER_VIEWS = new Map([["net", "map:services"], ["scheduler", "map:components"]]);
/** How long a moment outside any stage plays on, so that its effect shows. An election is over within milliseconds. */
const EFFECT_MILLIS = new Map([["raft", 0], ["request", 1000]]);
let current = scenes[0];
let isPressing = false;
/** How many scenes and commands the engine has not answered yet. */
const pending = { scenes: 0, commands: 0 };

export const currentScene = () => current;
/** @param {HTMLElement} block */
export const commandsOf = (block) => all("pre b", block).map((line) => line.textContent);
/** @param {HTMLElement} node */
const figureOf = (node) => JSON.parse(find(".stills", node).dataset.figure ?? "");
/** @param {HTMLElement} node @returns {Page.Tab} */
const tabOf = (node) => (node.matches(".komutlar") ? "shell" : "cluster");

/** The setting of a table with a slider, and the chosen value. @param {HTMLElement} node @returns {[string, string] | undefined} */
const settingOf = (node) => (node.matches(".ayar") ? [find("thead code", node).textContent, find(".secili th", node).textContent] : undefined);

/** The period of the stage that a moment belongs to. @param {HTMLElement} node @returns {[number, number] | undefined} */
function wholeOf(node) {
  const { a, adim, son } = all("figure.sahne").find((stage) => node.matches(".an") && stage.dataset.run === node.dataset.run)?.dataset ?? {};
  return a ? [Number(a), Number(a) + Number(adim) * Number(son)] : undefined;
}

/** Names a scene by what it shows, so that stored commands survive edits elsewhere in the chapter. @param {HTMLElement} node */
export function idOf(node) {
  const { run, at } = node.dataset;
  const twins = scenes.filter((own) => !own.id && own.dataset.run === run && own.dataset.at === at);
  return `${chapter}/${node.id || `${run}-${at}-${twins.indexOf(node)}`}${settingOf(node)?.[1] ?? ""}`;
}

/**
 * A moment of a stage often names a cause, such as a crash, which the picture shows only by its effects.
 * So it plays a few samples further, but never near the next moment. The last one plays on to the stage's next caption.
 */
const momentSpans = new Map(all(".an:not([data-view]) > [data-i]").map((link) => {
  const [stage, sample] = [link.getAttribute("href") ?? "", Number(link.dataset.i)];
  const { a, adim, son } = all(stage)[0]?.dataset ?? {};
  const gaps = all(`.an > [href="${stage}"]`).map((own) => (Number(own.dataset.i) - sample) / 2).filter((gap) => gap > 0);
  const step = Number(adim);
  const delay = all(`${stage} .sozler li`).map((own) => Number(own.dataset.i) - sample).find((gap) => gap > 0) ?? 0;
  const shortest = gaps.length === 0 && delay * step <= DELAY_MILLIS_MAX ? delay : 0;
  const extra = Math.max(shortest, Math.floor(Math.min(5, 8000 / step, Number(son) - sample, ...gaps)));
  const [at, length] = [Number(a) + sample * step, extra * step];
  // The engine's own run-up is too short to include a cause that lies further back.
  const runUp = length > 8000 && { from: Math.max(0, at - 2000), pace: Math.max(MOMENT_PACE, Math.ceil(length / 5)) };
  return [link.parentElement, extra > 0 && { until: at + length, ...runUp }];
}));

/** @param {HTMLElement} node @returns {Omit<Workbench.Scene, "id">} */
function describe(node) {
  if (figures.includes(node)) {
    const { spec, at, actions } = figureOf(node);
    return { ...spec, at, actions, script: node.dataset.script ? "cut" : "kept" };
  }
  // A correction shows the chapter's first moment of its run, or else the whole run.
  const moment = node.matches(".duzeltme") && scenes.find((own) => own.matches(".an") && own.dataset.run === node.dataset.run);
  if (moment) return describe(moment);
  const { run: scenario = "", at, view, shows: conditions, a, adim, son } = node.dataset;
  const { kind, layer, keys } = figures.map((own) => figureOf(own).spec).find((spec) => spec.scenario === scenario) ?? {};
  const seed = node.dataset.seed ? Number(node.dataset.seed) : undefined;
  const shows = conditions ? { conditions, view, since: at ?? Number(a) } : undefined;
  // The part of Raft that a figure shows suits only the figure's own place in the chapter.
  const scene = view ? { scenario, shows, kind: BROWSER_VIEWS.get(view) ?? view } : { scenario, shows, kind, layer: kind === "raft" ? "" : layer, keys };
  if (shows && node.matches(".an")) return { ...scene, seed, until: at, pace: MARKED_PACE };
  const after = momentSpans.has(node) ? 0 : (EFFECT_MILLIS.get(scene.kind) ?? 6000);
  if (node.dataset.script === "cut") return { ...scene, at, script: "cut" };
  if (!a) return node.matches(".an") ? { ...scene, seed, until: at, after, pace: MOMENT_PACE, ...momentSpans.get(node) } : { ...scene, at };
  const length = Number(adim) * Number(son);
  return { ...scene, at: +a, from: +a, until: +a + length, pace: Math.ceil(length / STAGE_SECONDS) };
}

/** Until the engine runs, the workbench shows a still of the chapter. @param {HTMLElement} node */
function showStill(node) {
  // A figure that is a step has no still.
  const drawn = figures.filter((own) => own.querySelector(".main"));
  // A figure's own still may show what the reader is about to predict.
  const preview = drawn.includes(node) ? null : document.querySelector("main figure.sekil > template");
  const figure = preview instanceof HTMLTemplateElement ? preview.content : drawn.find((own) => own === node) ?? drawn.find((own) => figureOf(own).preview) ?? drawn.at(0);
  if (!figure || state.player) return;
  const still = find(".main .picture", figure);
  fill(find("#picture"), make("div", { className: "picture", role: "img", ariaLabel: still.ariaLabel }, ...document.importNode(still, true).childNodes));
  say(find("#says"), find(".main .head b", figure).textContent);
  say(find("#more"), find(".main .more", figure).textContent);
}

/** Makes a scene the current one, without the engine. @param {HTMLElement} node */
export function choose(node) {
  current.classList.remove("shown");
  current = node;
  node.classList.add("shown");
  keepInHistory({ scene: idOf(node) });
  showStill(node);
  // Until its commands have run, a scene has only an empty shell to put beside the text.
  selectTab(!phone.matches && node.querySelector(".due") ? "cluster" : tabOf(node));
}

/** Covers the picture, the editor and the buttons of the scene before, until the run has reached the new one. @param {boolean} isOpening */
function setOpening(isOpening) {
  if (isOpening && state.player) find("#panes").dataset.opening = "{{Sahne açılıyor…|Opening the scene…}}";
  else delete find("#panes").dataset.opening;
  emit("opening", isOpening);
}

const settle = () => state.opening && !pending.scenes && !state.player?.seeking && setOpening(false);
on("player", (player) => {
  // When the engine starts, it may first answer for a scene that the reader has already left.
  if (state.opening && player?.scene !== idOf(current)) setOpening(true);
  settle();
});

/** Opens the current scene in the engine. A stage waits for its prediction, and a changed scene or a figure that is a step for the student. */
export async function openCurrent(play = true) {
  const node = current;
  const wasOpen = state.player?.scene === idOf(node);
  if (!wasOpen) setOpening(true);
  pending.scenes++;
  await send({ do: "scene", id: idOf(node), ...describe(node), setting: settingOf(node), whole: wholeOf(node), files, commands: commandsOf(node), predicting: node.matches(".kilitli") });
  pending.scenes--;
  settle();
  const plays = play && !wasOpen && node === current && node.matches(".sekil:not([data-script]), .sahne:not(.kilitli)");
  if (plays && isVisible() && !state.player?.changed && !reducedMotion.matches) await send({ do: "play", on: true });
}

/** Opens a scene because the reader asked for it. @param {HTMLElement} node */
export function show(node, tab = tabOf(node)) {
  choose(node);
  present(tab);
  emit("asked", null);
  return openCurrent(false);
}

/** @param {HTMLElement} node */
export async function watch(node) {
  await show(node);
  if (node === current && isVisible() && !node.matches(".cizim")) await send({ do: "play", on: true });
}

/** Opens a figure, and presses its first button unless the student has changed its run. @param {HTMLElement} node */
export async function pressFirstButton(node) {
  if (isPressing) return;
  isPressing = true;
  await show(node);
  if (node === current && !state.player?.changed) await send({ do: "press", key: figureOf(node).spec.buttons[0] });
  isPressing = false;
}

/** @param {HTMLElement | undefined} scene @param {string} text */
export async function run(scene, text, own = false) {
  pending.commands++;
  // Queued together, so that no other scene can open between them while the engine starts.
  await Promise.all([show(scene ?? current, "shell"), send({ do: "run", text, own, drafts: textsIn(DRAFTS) })]);
  pending.commands--;
}

/** Whether leaving the scene would cut the student off. */
export const isBusy = () => pending.commands > 0 || state.player?.running || bench.dataset.tab === "editor" && bench.contains(document.activeElement);
