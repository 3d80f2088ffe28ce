// Parses a drawing and updates it in place, so that focus, clicks and animations survive a new frame.
import { make, say } from "../dom.js";

/** @param {string} markup A drawing of the engine. */
export function parseDrawing(markup) {
  const template = make("template", {});
  // eslint-disable-next-line no-restricted-syntax -- The engine escapes all text in its drawings.
  template.innerHTML = markup;
  return template.content.querySelector("svg");
}

/** @param {Element} node */
const keyOf = (node) => node.getAttribute("data-k") ?? node.getAttribute("data-b");

/** Changes `old` into `fresh`. @param {Element} old @param {Element} fresh */
export function morph(old, fresh) {
  for (const { name } of [...old.attributes]) if (!fresh.hasAttribute(name)) old.removeAttribute(name);
  for (const { name, value } of fresh.attributes) if (old.getAttribute(name) !== value) old.setAttribute(name, value);
  if (!fresh.firstElementChild) {
    // Shapes have no text, so comparing the text alone would keep them in a group that has become empty.
    if (old.firstElementChild) old.replaceChildren();
    return say(old, fresh.textContent);
  }
  const spare = [...old.children];
  const children = [...fresh.children].map((child) => {
    const place = spare.findIndex((own) => own.tagName === child.tagName && keyOf(own) === keyOf(child));
    if (place < 0) return child;
    const [own] = spare.splice(place, 1);
    morph(own, child);
    return own;
  });
  for (const own of spare) own.remove();
  // Moving an element takes its focus and restarts its animation, so those with a key stay and the others move.
  /** @type {Element | null} */
  let next = null;
  for (const child of children.reverse()) {
    const isInOrder = !next || child.compareDocumentPosition(next) & Node.DOCUMENT_POSITION_FOLLOWING;
    if (child.parentNode !== old || !(child.nextSibling === next || keyOf(child) && isInOrder)) old.insertBefore(child, next);
    next = child;
  }
}
