// The primary button of a chapter: does the first thing on the screen that is due, or else turns the page.
import { all, find, make, reducedMotion, reveal } from "../dom.js";
import { deliver, send, state } from "../engine.js";
import { recall, remember } from "../memory.js";
import { isSheetOpen, setPrimary, setSheet } from "../panel/panel.js";
import { chapter, formatScore, progress } from "../progress.js";
import { currentScene, scenes } from "./scenes.js";

const MARGIN = 16;
/** The links to the next chapter. The short course has its own only where it leaves the book's order. */
const [bookOrder, shortCourse] = [all("a[rel=next]").at(0), all("a.short-course").at(0)];
const routeLabel = all("#route-end").length ? "{{Kısa kursu bitir|Finish the short course}}" : "{{Kısa kursla devam|On with the short course}}";
/** @param {Element} node */
const boxOf = (node) => node.getBoundingClientRect();
/** @param {HTMLElement} node */
const isShown = (node) => node.offsetParent !== null && !node.parentElement?.closest("details:not([open])");
const edges = () => [Math.max(0, boxOf(find("header")).bottom), boxOf(find("#pager")).top];

/** The first scene that begins in the upper half of the screen, or else the last one above it. */
export function reachedScene() {
  const passed = scenes.filter((own) => isShown(own) && boxOf(own).top <= innerHeight / 2);
  return passed.find((own) => boxOf(own).top >= edges()[0]) ?? passed.at(-1) ?? scenes[0];
}

/** Scrolls to the first thing that the reader has not seen whole, and never past a scene. */
function turnPage() {
  const [top, bottom] = edges();
  const blocks = all("main > :not(.yanit[open]), main > .yanit[open] > *").filter(isShown);
  let index = blocks.findIndex((block) => boxOf(block).bottom > bottom);
  if (blocks[index - 1]?.matches("h2, h3")) index--;
  const toBlock = index < 0 ? 0 : boxOf(blocks[index]).top - top - MARGIN;
  const scene = scenes.slice(Math.max(scenes.indexOf(reachedScene()), scenes.indexOf(currentScene())) + 1).find((own) => isShown(own) && boxOf(own).top > top + 2 * MARGIN);
  const toScene = scene ? boxOf(scene).top - top - MARGIN : Infinity;
  const distance = Math.min(toBlock > 3 * MARGIN ? toBlock : (bottom - top) * 0.7, toScene);
  scrollBy({ top: distance, behavior: reducedMotion.matches ? "instant" : "smooth" });
}

/** @param {number} at */
async function skipToResult(at) {
  const result = all(".sonuc", currentScene())[0];
  if (result && !isSheetOpen()) reveal(result);
  await send({ do: "seek", at });
}

/** @param {HTMLElement | undefined} link The link to the next chapter. */
async function finish(link) {
  const recorded = find("[aria-current=page]").dataset.exercises && deliver({ do: "read", chapter, finished: true });
  // The next chapter does not wait for the engine's download.
  if (state.progress) await recorded;
  const done = all(".alistirma").filter((box) => progress().exercises[box.id.replace("alistirma-", "")] === "done").map((box) => box.id.replace("alistirma-", ""));
  remember("finished", [parseInt(chapter), formatScore(find("[aria-current=page]"), done)]);
  if (shortCourse) remember("short-course", link === shortCourse);
  location.assign(link?.getAttribute("href") ?? "index.html");
}

const [finished, solved] = recall("finished") ?? [];
remember("finished", null);
if (finished < parseInt(chapter)) {
  const head = make("b", {}, `✓ {{${finished}. bölümü bitirdiniz|You finished chapter ${finished} }}`);
  find("main").before(make("div", { className: "note good finished", role: "status" }, head, make("p", {}, `{{Çözülen alıştırma|Exercises solved}}: ${solved}`)));
}

for (const link of [bookOrder, shortCourse]) {
  link?.addEventListener("click", (event) => {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    finish(link);
  });
}

export function updateNext() {
  const [top, bottom] = edges();
  find("#pager").style.setProperty("--read", String(scrollY / (document.documentElement.scrollHeight - innerHeight)));
  /** @param {Element | null | undefined} node */
  const isOnScreen = (node) => node && boxOf(node).top >= top && boxOf(node).bottom <= bottom;
  /** A question whose answers have scrolled away is behind the reader. @param {HTMLElement} own */
  const isPassed = (own) => own.closest("form") && boxOf(own).top < top + 3 * MARGIN;
  /** Commands are offered once the first of them can be read. @param {HTMLElement} own */
  const isAhead = (own) => own.closest(".komutlar") && boxOf(own).bottom > bottom - 3 * MARGIN;
  const pending = all("main .due").filter((own) => isShown(own) && !isPassed(own) && !isAhead(own));
  const first = pending.find(isOnScreen);
  // The moments between the current scene and what is due come first.
  const moment = first && scenes.slice(scenes.indexOf(currentScene()) + 1).find((own) => own.matches(".an") && isShown(own) && isOnScreen(own) && boxOf(own).top < boxOf(first).top);
  const due = pending.find((own) => isOnScreen(own.closest("form")?.querySelector(":checked, :focus"))) ?? (moment ? find("button", moment) : first);
  const { player } = state;
  const isAtStage = currentScene().matches(".sahne:not(.kilitli)") && isOnScreen(currentScene().firstElementChild);
  if (state.opening && (isSheetOpen() || player && isAtStage)) setPrimary("{{Hazırlanıyor…|Preparing…}}", null);
  else if (state.finishEdit) setPrimary("{{Kaydet ve kapat|Save and close}}", state.finishEdit);
  else if (isAtStage && player?.playing && !player.changed) setPrimary("{{Sonuca atla|Skip to the result}}", () => skipToResult(player.until));
  else if (isSheetOpen()) setPrimary("{{Okumaya dön|Back to the text}}", () => setSheet(false));
  else if (due) setPrimary(due.textContent, () => due.click());
  else if (boxOf(find(".komsu")).top > bottom) setPrimary("{{Devam|Next}} ↓", turnPage);
  else if (shortCourse && recall("short-course")) setPrimary(`${routeLabel} →`, () => finish(shortCourse));
  else setPrimary("{{Bölümü bitir|Finish the chapter}} →", () => finish(bookOrder));
}
