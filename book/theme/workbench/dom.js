// Builds and finds elements. Strings become text nodes, never markup.

export const reducedMotion = matchMedia("(prefers-reduced-motion: reduce)");

/**
 * @template {keyof HTMLElementTagNameMap} K
 * @param {K} tag
 * @param {Partial<HTMLElementTagNameMap[K]> | string} properties The properties, or just the class.
 * @param {Page.Child[]} children
 * @returns {HTMLElementTagNameMap[K]}
 */
export function make(tag, properties, ...children) {
  const node = document.createElement(tag);
  Object.assign(node, typeof properties === "string" ? { className: properties } : properties);
  fill(node, ...children);
  return node;
}

/** @param {Element} node @param {Page.Child[]} children */
export function fill(node, ...children) {
  node.replaceChildren(...children.flatMap((child) => child || []));
}

/** @param {string} selector @param {ParentNode} root @returns {HTMLElement[]} */
export function all(selector, root = document) {
  return [...root.querySelectorAll(selector)].filter((node) => node instanceof HTMLElement);
}

/** @param {string} selector @param {ParentNode} root */
export function find(selector, root = document) {
  const node = root.querySelector(selector);
  if (node instanceof HTMLElement) return node;
  throw new Error(`the page has no ${selector}`);
}

/** Leaves an equal text alone, so that it is not announced again. @param {Node} node @param {string} text */
export function say(node, text) {
  if (node.textContent !== text) node.textContent = text;
}

/** @param {string} label @param {() => unknown} act */
export function button(label, act, style = "") {
  return make("button", { type: "button", className: `button ${style}`, onclick: () => void act() }, label);
}

/** @param {Workbench.Prose} text */
export function prose(text) {
  return text.split("`").map((part, index) => (index % 2 ? make("code", {}, part) : part));
}

/** @param {Element} node @param {ScrollLogicalPosition} block */
export function reveal(node, block = "nearest") {
  node.scrollIntoView({ block, behavior: reducedMotion.matches ? "instant" : "smooth" });
}

/** Returns a function that calls `act` once its calls have paused. @param {number} millis @param {() => unknown} act */
export function debounced(millis, act) {
  let timer = 0;
  return () => {
    clearTimeout(timer);
    timer = setTimeout(act, millis);
  };
}

/** @type {WeakMap<Element, string>} */
const drawn = new WeakMap();

/**
 * Rebuilds a node only if its data changed, so that focus and typed text survive. Returns whether it did.
 * @param {Element} node @param {unknown} data @param {() => Page.Child[]} build
 */
export function redraw(node, data, build) {
  const key = JSON.stringify(data);
  if (drawn.get(node) === key) return false;
  drawn.set(node, key);
  const focused = all("button", node).findIndex((own) => own === document.activeElement);
  fill(node, ...build());
  all("button", node)[focused]?.focus({ preventScroll: true });
  return true;
}

/** @type {Map<string, Promise<unknown>>} */
const scripts = new Map();

/** Loads a script or a style sheet of the theme, once. After a failure, the next call tries again. @param {string} name */
export function load(name) {
  const loading = scripts.get(name) ?? new Promise((onload, reject) => {
    const [address, events] = [`theme/${name}`, { onload, onerror: () => (scripts.delete(name), reject(new Error(name))) }];
    document.head.append(name.endsWith(".css") ? make("link", { rel: "stylesheet", href: address, ...events }) : make("script", { src: address, ...events }));
  });
  scripts.set(name, loading);
  return loading;
}
