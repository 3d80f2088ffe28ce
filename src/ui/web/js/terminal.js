// The workbench's terminal, on xterm.js. `.ci/web-engine` bundles it as `terminal.js`.
import { FitAddon } from "@xterm/addon-fit";
import { Terminal } from "@xterm/xterm";
import styles from "@xterm/xterm/css/xterm.css";

const COLOURS = { green: "good", red: "bad", yellow: "warning", cyan: "note", brightBlack: "quiet" };

document.head.append(Object.assign(document.createElement("style"), { textContent: `${styles}.xterm .xterm-viewport{background:none}` }));

/** @param {HTMLElement} parent */
const appearance = (parent) => {
  const { color, backgroundColor, fontFamily, fontSize } = getComputedStyle(parent);
  // A property may hold light-dark() or color-mix(), which only an element resolves.
  const probe = parent.appendChild(document.createElement("span"));
  const colours = Object.entries(COLOURS).map(([name, property]) => {
    probe.style.color = `var(--terminal-${property})`;
    return [name, getComputedStyle(probe).color];
  });
  probe.remove();
  const base = { foreground: color, background: backgroundColor, cursor: color, cursorAccent: backgroundColor };
  return { fontFamily, fontSize: parseFloat(fontSize) || 14, theme: { ...base, selectionBackground: "#8886", ...Object.fromEntries(colours) } };
};

/**
 * Leaves to the browser the keys that copy, paste and move the focus. Ctrl+R searches the history, and F5 reloads.
 * @param {Terminal} terminal
 */
const releaseKeys = (terminal) => {
  let previous = "";
  terminal.attachCustomKeyEventHandler((event) => {
    if (event.type !== "keydown") return true;
    const key = event.key.toLowerCase();
    const leaves = key === "tab" && (event.shiftKey || previous === "escape");
    const isControl = event.ctrlKey && !event.altKey;
    const isBrowsers = /^f\d/.test(key) || (isControl && (key === "v" || (key === "r" && event.shiftKey) || (key === "c" && terminal.hasSelection())));
    previous = key;
    return !leaves && !isBrowsers;
  });
};

/**
 * xterm.js's screen reader mode ignores text that comes without a key press, as from a phone's keyboard.
 * So finished lines go to a live region instead.
 * @param {HTMLElement} parent
 * @returns {(data: string) => void}
 */
const announcer = (parent) => {
  const log = parent.appendChild(Object.assign(document.createElement("div"), { role: "log" }));
  log.style.cssText = "position:fixed;top:0;width:1px;height:1px;overflow:hidden;clip-path:inset(50%);white-space:pre";
  return (data) => {
    const text = data.split("\x1b").map((part, index) => (index > 0 ? part.replace(/^\[\d*[A-Za-z]/, "") : part)).join("");
    const lines = text.split("\r\n").slice(0, -1).slice(-100);
    log.append(...lines.map((textContent) => Object.assign(document.createElement("div"), { textContent })));
    while (log.childElementCount > 100) log.firstChild?.remove();
  };
};

/**
 * xterm.js 6.0 does not scroll on a swipe.
 * @param {Terminal} terminal
 * @param {HTMLElement} parent
 */
const scrollOnSwipe = (terminal, parent) => {
  let from = 0;
  parent.style.touchAction = "pan-x pinch-zoom";
  parent.addEventListener("pointerdown", ({ clientY }) => (from = clientY));
  parent.addEventListener("pointermove", ({ pointerType, pointerId, clientY }) => {
    const lineHeight = parent.clientHeight / terminal.rows;
    const lines = Math.trunc((from - clientY) / lineHeight);
    if (pointerType !== "touch" || lines === 0) return;
    parent.setPointerCapture(pointerId);
    terminal.scrollLines(lines);
    from -= lines * lineHeight;
  });
};

/** @param {Terminal} terminal */
const allText = ({ buffer: { active } }) => {
  const rows = Array.from({ length: active.length }, (_, index) => active.getLine(index));
  return rows.map((row) => (row?.isWrapped ? "" : "\n") + row?.translateToString(true)).join("").trim();
};

/**
 * @param {HTMLElement} parent
 * @param {Workbench.TerminalOptions} options
 * @returns {Workbench.Terminal}
 */
const open = (parent, { label, onData, onResize }) => {
  const terminal = new Terminal({ ...appearance(parent), scrollback: 10000, minimumContrastRatio: 4.5, lineHeight: 1.15 });
  const [fitter, announce] = [new FitAddon(), announcer(parent)];
  let size = "";
  const fit = () => {
    if (parent.clientWidth === 0 || parent.clientHeight === 0) return;
    // The letters cannot be measured while the terminal is hidden.
    if (!terminal.element) terminal.open(parent);
    terminal.textarea?.setAttribute("aria-label", label);
    fitter.fit();
    if (size !== `${terminal.cols} ${terminal.rows}`) onResize(terminal.cols, terminal.rows);
    size = `${terminal.cols} ${terminal.rows}`;
  };
  const restyle = () => {
    terminal.options = appearance(parent);
    fit();
  };
  const [resizes, themes, scheme] = [new ResizeObserver(fit), new MutationObserver(restyle), matchMedia("(prefers-color-scheme: dark)")];
  terminal.loadAddon(fitter);
  terminal.onData(onData);
  releaseKeys(terminal);
  scrollOnSwipe(terminal, parent);
  resizes.observe(parent);
  themes.observe(document.documentElement, { attributes: true });
  scheme.addEventListener("change", restyle);
  return {
    restyle,
    text: () => allText(terminal),
    write(data) {
      terminal.write(data);
      announce(data);
    },
    focus() {
      fit();
      terminal.focus();
    },
    dispose() {
      for (const observer of [resizes, themes]) observer.disconnect();
      scheme.removeEventListener("change", restyle);
      terminal.dispose();
    },
  };
};

Prova.terminalTools = { open };
