// Connects the terminal to the engine's shell, and offers the keys that a phone's keyboard lacks.
import { all, button, debounced, fill, find, make, say } from "../dom.js";
import { emit, on, send, state } from "../engine.js";
import { setting } from "../settings.js";
import { bench, isVisible, phone } from "./panel.js";

const pane = find("#terminal");
/** @type {Workbench.Terminal | undefined} */
let terminal;
/** @type {Promise<void> | undefined} */
let opening;
let typedAhead = "";
let focusedIncident = "";
/** The number of characters that were typed at the prompt and not yet entered. */
let unentered = 0;
/** Whether long lines wrap. Unless the reader has chosen, they do until the shell prints a table. */
let wraps = setting("wrap") !== "false";

/** A task shows before its cluster is ready, and until then the engine has no prompt to type into. @param {string} data */
function type(data) {
  typedAhead += data;
  if (!state.player?.running && !data.startsWith("\x1b")) {
    // Enter, Ctrl+C and Ctrl+U end the line.
    for (const key of data) unentered = "\r\n\x03\x15".includes(key) ? 0 : Math.max(0, unentered + (key === "\x7f" ? -1 : 1));
  }
  if (!typedAhead || !state.player) return;
  send({ do: "input", data: typedAhead });
  typedAhead = "";
}

async function open() {
  await Prova.load("terminal.js");
  terminal = Prova.terminalTools?.open(pane.appendChild(make("div", {})), {
    label: "{{Kabuk|Shell}}",
    onData: type,
    onResize: (columns, rows) => send({ do: "layout", columns, rows }),
  });
  if (state.exercise && !phone.matches) terminal?.focus();
}

export async function focusShell() {
  await opening;
  if (!phone.matches) terminal?.focus();
}

on("layout", () => {
  if (bench.dataset.tab === "shell" && isVisible()) opening ??= open().catch((error) => emit("failure", error.message));
  if (bench.dataset.tab !== "shell" || state.exercise?.form !== "incident" || state.exercise.id === focusedIncident) return;
  focusedIncident = state.exercise.id;
  focusShell();
});
// After the button of an interactive command, typing belongs to that command.
let wasRunning = false;
on("player", (player) => {
  if (player?.running && !wasRunning && document.activeElement?.matches('.run[aria-label*=" -it "]')) focusShell();
  wasRunning = Boolean(player?.running);
});
// Without wrapping, the terminal of a phone is wider than the screen. xterm.js keeps its field at the cursor.
const followCursor = debounced(50, () => {
  pane.scrollLeft = (pane.querySelector("textarea")?.offsetLeft ?? 0) - pane.clientWidth * 0.85;
});
on("terminal", (data) => {
  if (!data) return;
  if (wraps && setting("wrap") === null && /\S {3,}\S.* {3,}\S/.test(data)) {
    wraps = false;
    drawOverflow();
  }
  terminal?.write(data);
  followCursor();
});
on("player", () => type(""));
on("player", (player) => find("#shell").classList.toggle("running", Boolean(player?.running)));
addEventListener("beforeunload", (event) => unentered && event.preventDefault());
// Past the end of the output, the wheel would scroll the lesson to another scene, which has another shell.
pane.addEventListener("wheel", (event) => {
  const isVertical = !event.ctrlKey && !event.shiftKey && Math.abs(event.deltaY) > Math.abs(event.deltaX);
  if (isVertical && document.documentElement.matches(".bench")) event.preventDefault();
}, { passive: false });
// The arrow keys also click a tab, and must stay among the tabs.
find("#tab-shell").addEventListener("click", (event) => event.isTrusted && focusShell());

const KEYS = { Tab: "\t", "↑": "\x1b[A", "↓": "\x1b[B", "|": "|", "Ctrl+C": "\x03" };
const isCut = () => all(".xterm-rows span", pane).some((part) => part.textContent.trim() && part.getBoundingClientRect().right > pane.getBoundingClientRect().right + 2);
const swipe = button("", () => (pane.scrollLeft = isCut() ? pane.scrollLeft + pane.clientWidth * 0.8 : 0));
const wrap = button("", () => {
  wraps = !wraps;
  setting("wrap", wraps);
  drawOverflow();
});

/** Wraps long lines at the edge of the screen, or else shows whether some go on beyond it. */
function drawOverflow() {
  const isWrapped = pane.classList.toggle("wrapped", wraps);
  const hasMore = find("#shell").classList.toggle("cut", phone.matches && !isWrapped && isCut());
  say(wrap, isWrapped ? "{{Satırları bölmeden göster|Keep lines whole}}" : "{{Uzun satırları böl|Wrap long lines}}");
  say(swipe, hasMore ? "{{Satırların devamı|Swipe for the rest}} →" : "← {{Satır başı|Start of the lines}}");
  swipe.style.display = hasMore || pane.scrollLeft > 0 ? "" : "none";
}

drawOverflow();
pane.onscroll = drawOverflow;
new MutationObserver(debounced(50, drawOverflow)).observe(pane, { childList: true, subtree: true });
on("layout", drawOverflow);
fill(find("#keys"), make("div", {}, wrap, swipe), ...Object.entries(KEYS).map(([label, data]) => button(label, () => type(data))));
// The keyboard stays up only while the terminal has the focus.
find("#keys").onmousedown = (event) => event.preventDefault();
