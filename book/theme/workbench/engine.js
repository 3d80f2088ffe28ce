// Sends requests to the engine, keeps its clock running, and hands the parts of each response to their listeners.
import { load, reducedMotion } from "./dom.js";
import { recall, remember } from "./memory.js";
import { engineFiles, isPageFile, revision, watch, write } from "./workspace.js";

/** The latest value of each topic. @type {Partial<Page.Topics>} */
export const state = {};
const topics = new EventTarget();
/** @type {Promise<void> | undefined} */
let started;
/** The revision of the workspace with which the engine started. */
let firstRevision = 0;
let timer = 0;
/** When the engine's clock last moved, or 0 while it stands. */
let lastTick = 0;
/** The requests of `deliver` that no engine has seen, as JSON. @returns {string[]} */
const outbox = () => recall("outbox") ?? [];
const leftOver = outbox();

/** @param {string} text */
function markDelivered(text) {
  const rest = outbox().filter((own) => own !== text);
  remember("outbox", rest.length ? rest : null);
}

/** @template {keyof Page.Topics} K @param {K} topic @param {(value: Page.Topics[K]) => unknown} listener */
export function on(topic, listener) {
  topics.addEventListener(topic, (event) => event instanceof CustomEvent && listener(event.detail));
}

/** @template {keyof Page.Topics} K @param {K} topic @param {Page.Topics[K]} detail */
export function emit(topic, detail) {
  state[topic] = detail;
  topics.dispatchEvent(new CustomEvent(topic, { detail }));
}

/** @param {string} text */
export function warn(text) {
  emit("message", { do: "message", text, bad: true, anyway: null });
}

async function start() {
  // The terminal reads its font and colours when it opens, so the styles come first.
  await Promise.all([document.getElementById("bench") && load("live.css").then(() => load("live.js")), Prova.engine()]);
  watch({ onChange: (change) => isPageFile(change.name) || send({ do: "stored", ...change }) });
  firstRevision = revision();
  await call({ do: "start", lang: document.documentElement.lang, files: engineFiles(), still: reducedMotion.matches });
  for (const text of leftOver) {
    await call(JSON.parse(text));
    markDelivered(text);
  }
  emit("started", null);
}

/** @param {Workbench.Request} request @param {number} since The revision of the workspace when the request was made. */
async function call(request, since = 0) {
  const response = await (await Prova.engine()).call({ workbench: request });
  const { error, writes, events, wake, ...parts } = response;
  if (error) return void warn(error);
  write(writes, Math.max(since, firstRevision));
  // A listener of one part may read the others.
  Object.assign(state, parts);
  for (const [topic, detail] of Object.entries(parts)) topics.dispatchEvent(new CustomEvent(topic, { detail }));
  for (const event of events) emit(event.do, event);
  clearTimeout(timer);
  lastTick = wake === null ? 0 : lastTick || performance.now();
  if (wake !== null) timer = setTimeout(tick, lastTick + wake - performance.now());
  return response;
}

function tick() {
  if (document.hidden || !lastTick) return;
  const millis = Math.round(Math.min(performance.now() - lastTick, 2000));
  lastTick = performance.now();
  send({ do: "tick", millis });
}

/** Starts the engine if necessary. Gives nothing after a failure, which the page then shows. @param {Workbench.Request} request */
export async function send(request) {
  const since = revision();
  try {
    await (started ??= start());
    return state.failure ? undefined : await call(request, since);
  } catch (error) {
    return void emit("failure", String(error instanceof Error ? error.message : error));
  }
}

/** Like `send`, but if this page closes first, the next one sends it. It must be harmless to repeat. @param {Workbench.Request} request */
export async function deliver(request) {
  const text = JSON.stringify(request);
  remember("outbox", [...outbox(), text]);
  const response = await send(request);
  if (!state.failure) markDelivered(text);
  return response;
}

document.addEventListener("visibilitychange", tick);
