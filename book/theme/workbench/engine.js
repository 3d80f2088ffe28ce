// Sends requests to the engine, keeps its clock running, and hands the parts of each response to their listeners.
import { make, reducedMotion } from "./dom.js";
import { recall, remember } from "./memory.js";

/** The latest value of each topic. @type {Partial<Page.Topics>} */
export const state = {};
const topics = new EventTarget();
/** @type {Map<string, Promise<unknown>>} */
const scripts = new Map();
/** @type {Promise<void> | undefined} */
let started;
/** @type {Page.Storage | undefined} */
let storage;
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

/** @param {string} name */
export function load(name) {
  const loading = scripts.get(name) ?? new Promise((onload, reject) => {
    const [address, events] = [`theme/${name}`, { onload, onerror: () => reject(new Error(name)) }];
    document.head.append(name.endsWith(".css") ? make("link", { rel: "stylesheet", href: address, ...events }) : make("script", { src: address, ...events }));
  });
  scripts.set(name, loading);
  return loading;
}

async function start() {
  // The terminal reads its font and colours when it opens, so the styles come first.
  await Promise.all([load("dashboard-storage.js"), document.getElementById("bench") && load("live.css").then(() => load("live.js")), Prova.engine()]);
  storage = Prova.Storage({
    onChange: (change) => send({ do: "stored", ...change }),
    onAside: (name) => warn(`{{Bu dosyayı başka bir sekme de değiştirdi. Önceki metin:|Another tab changed this file too. The earlier text is in}} ${name}`),
    onFailure: (failed) => failed && warn("{{Tarayıcının depolama alanı dolu ya da kapalı. Sayfayı kapatırsanız çalışmanız kaybolur.|The browser's storage is full or off. Your work is lost when you close this page.}}"),
  });
  const files = Object.fromEntries(storage.files);
  await call({ do: "start", lang: document.documentElement.lang, files, still: reducedMotion.matches });
  for (const text of leftOver) {
    await call(JSON.parse(text));
    markDelivered(text);
  }
  emit("started", null);
}

/** @param {Workbench.Request} request */
async function call(request) {
  const response = await (await Prova.engine()).call({ workbench: request });
  const { error, writes, events, wake, ...parts } = response;
  if (error) return void warn(error);
  storage?.write(writes);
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
  try {
    await (started ??= start());
    return state.failure ? undefined : await call(request);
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
addEventListener("beforeunload", (event) => {
  if (storage?.isAtRisk()) event.preventDefault();
});
// A page from the back/forward cache has missed what other pages stored since.
addEventListener("pageshow", (event) => event.persisted && location.reload());
