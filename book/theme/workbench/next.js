// The primary button of a chapter: does the first thing on the screen that is due, or else turns the page.
import { all, find, reducedMotion } from "./dom.js";
import { send, state } from "./engine.js";
import { isSheetOpen, setPrimary, setSheet } from "./panel.js";
import { chapter, scenes } from "./scenes.js";

const MARGIN = 16;
/** @param {Element} node */
export const boxOf = (node) => node.getBoundingClientRect();
/** @param {HTMLElement} node */
export const isShown = (node) => node.offsetParent !== null && !node.parentElement?.closest("details:not([open])");
/** A scene counts as reached once its top is above this line. */
export const readingLine = () => innerHeight * 0.5;
const edges = () => [Math.max(0, boxOf(find("header")).bottom), boxOf(find("#pager")).top];

/** Scrolls to the first thing that the reader has not seen whole, and never past a scene. */
function turnPage() {
  const [top, bottom] = edges();
  const blocks = all("main > :not(.yanit[open]), main > .yanit[open] > *").filter(isShown);
  let index = blocks.findIndex((block) => boxOf(block).bottom > bottom);
  if (blocks[index - 1]?.matches("h2, h3")) index--;
  const toBlock = index < 0 ? 0 : boxOf(blocks[index]).top - top - MARGIN;
  const scene = scenes.find((own) => isShown(own) && boxOf(own).top > readingLine());
  const toScene = scene ? boxOf(scene).top - top - MARGIN : Infinity;
  const distance = Math.min(toBlock > 3 * MARGIN ? toBlock : (bottom - top) * 0.7, toScene);
  scrollBy({ top: distance, behavior: reducedMotion.matches ? "instant" : "smooth" });
}

async function finish() {
  if (find("[aria-current=page]").dataset.exercises) await send({ do: "read", chapter, finished: true });
  location.assign(all("a[rel=next]")[0]?.getAttribute("href") ?? "index.html");
}

export function updateNext() {
  const [top, bottom] = edges();
  find("#pager").style.setProperty("--read", String(scrollY / (document.documentElement.scrollHeight - innerHeight)));
  const visible = all("main .due").filter((own) => isShown(own) && boxOf(own).top >= top && boxOf(own).bottom <= bottom);
  const due = visible.find((own) => own.closest("form")?.contains(document.activeElement)) ?? visible[0];
  if (isSheetOpen()) setPrimary("{{Okumaya dön|Back to the text}}", () => setSheet(false));
  else if (due) setPrimary(due.textContent, () => due.click());
  else if (boxOf(find(".komsu")).top > bottom) setPrimary("{{Devam|Next}} ↓", turnPage);
  else setPrimary(state.failure ? "{{Sonraki bölüm|Next chapter}} →" : "{{Bölümü bitir|Finish the chapter}} →", finish);
}
