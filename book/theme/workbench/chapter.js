// The script of a chapter: follows the reader's scrolling, and returns to the same place after a reload.
import {} from "./site.js";
import {} from "./panel/notices.js";
import {} from "./lesson/listings.js";
import {} from "./lesson/stages.js";
import { all, debounced, fill, find, load, make, say } from "./dom.js";
import { on, send, state } from "./engine.js";
import { keepInHistory, uncheckedIn } from "./memory.js";
import { reachedScene, updateNext } from "./lesson/next.js";
import { isSheetOpen, isVisible, selectTab, setSheet } from "./panel/panel.js";
import { currentPlace, goToPlace, keepPlace } from "./place.js";
import { chapter, onProgress, progress } from "./progress.js";
import { choose, currentScene, idOf, isBusy, openCurrent, scenes, watch } from "./lesson/scenes.js";

/** A card shows only the first paragraph of its task, so a last sentence that leads into a list is left out. @param {HTMLElement} box */
function endWithSentence(box) {
  const paragraph = all("h3 + p", box).at(0);
  if (!paragraph || /[.?!]\s*$/.test(paragraph.textContent)) return;
  for (const part of [...paragraph.childNodes].reverse()) {
    // In Turkish, a number with a full stop is an ordinal.
    const end = part instanceof Text && [...part.data.matchAll(/(?<!\d)[.?!](?=\s)|\.(?=\s+\p{Lu})/gu)].at(-1);
    if (!end) continue;
    part.textContent = part.data.slice(0, end.index + 1);
    while (part.nextSibling) part.nextSibling.remove();
    return;
  }
  // Without a whole sentence, the list must stay.
  paragraph.nextElementSibling?.classList.add("kept");
}

for (const box of all(".alistirma")) {
  const link = all("a.button", box)[0];
  const id = box.id.replace("alistirma-", "");
  if (!link?.parentElement) {
    box.append(make("p", {}, make("a", { href: "ek-araclar.html#kurulum" }, "{{İsteğe bağlı: kurulu program gerekir|Optional: needs the installed program}}")));
    continue;
  }
  const badge = find("h3", box).appendChild(make("span", "badge good"));
  fill(link.parentElement, link);
  box.classList.add("brief");
  endWithSentence(box);
  onProgress(({ exercises, answers }) => {
    const isDone = exercises[id] === "done";
    const warnings = { checking: "{{yeniden denetleniyor…|checking again…}}", failing: "✖ {{çözülmüştü, ama şimdiki yanıt geçmiyor|solved earlier, but the present answer fails}}" };
    const warning = answers?.[id] ? warnings[answers[id]] : uncheckedIn(id).length ? "✎ {{değişti, denetlenmedi|changed, not checked}}" : null;
    badge.className = warning ? "badge hint" : "badge good";
    say(badge, warning ?? (isDone ? "✓ {{çözüldü|solved}}" : ""));
    say(link, `${isDone ? "{{Yeniden aç:|Reopen}}" : "{{Alıştırmayı aç:|Open exercise}}"} ${id.split("-", 2).join("-")}`);
    link.classList.toggle("due", !isDone && exercises[id] !== "skipped");
  });
}

// A long comment wraps in its own column, so the style needs to know where that begins.
for (const listing of all("pre.yaml")) {
  let before = "";
  for (const part of listing.childNodes) {
    if (part instanceof HTMLElement && part.matches("i")) part.style.setProperty("--column", `${before.length - before.lastIndexOf("\n") - 1}ch`);
    before += part.textContent;
  }
}

const earlier = history.state ?? {};

// The browser would restore the position before the answers are unfolded.
history.scrollRestoration = "manual";
function restoreScroll() {
  if (history.state?.place) goToPlace(history.state.place);
  else if (location.hash === "#after-exercises") all(".alistirma").at(-1)?.nextElementSibling?.scrollIntoView();
  else if (location.hash.startsWith("#after-")) document.getElementById(location.hash.replace("#after", "alistirma"))?.nextElementSibling?.scrollIntoView();
  // Links of release 0.2.0 name a heading above the exercises.
  else if (location.hash === encodeURI("#{{alıştırmalar|exercises}}")) all(".alistirma")[0]?.scrollIntoView();
  else document.querySelector(":target")?.scrollIntoView();
}
const keepReading = () => history.state?.looking || keepPlace();
function keepScroll() {
  keepInHistory({ place: currentPlace() });
  keepReading();
}
restoreScroll();
document.documentElement.classList.remove("arriving");
addEventListener("popstate", restoreScroll);

let reached = reachedScene();
let isInterested = false;
choose(scenes.find((own) => idOf(own) === earlier.scene) ?? reached);
if (earlier.tab) selectTab(earlier.tab);
if (earlier.sheet) setSheet(true);

const loadRest = () => load("chapter-later.js").then(updateNext, () => null);
const nearEnd = new IntersectionObserver((seen) => seen.some((own) => own.isIntersecting) && loadRest(), { rootMargin: "200%" });
for (const box of all(".sinama, #route-end")) nearEnd.observe(box);
// The forms are higher than the questions that they replace.
if (earlier.place) loadRest().then(restoreScroll);

const markCurrent = () => !history.state?.looking && find("[aria-current=page]").dataset.exercises && send({ do: "read", chapter });
on("reading", markCurrent);

function wake() {
  if (isInterested) return;
  isInterested = true;
  keepInHistory({ live: true });
  loadRest();
  // It adds a slider to the table of a setting.
  if (all(".ayar").length) load("recordings.js");
  if (isVisible()) openCurrent();
  markCurrent();
}

const follow = debounced(150, () => {
  keepScroll();
  wake();
  if (reached === reachedScene() || isBusy()) return;
  reached = reachedScene();
  // A scroll that ends behind the sheet must not replace the scene that the reader just opened.
  if (reached === currentScene() || isSheetOpen()) return;
  choose(reached);
  if (isVisible()) openCurrent();
});

addEventListener("scroll", follow);
addEventListener("click", keepScroll, true);
// A click may go on to change the scene or the tab.
addEventListener("click", debounced(100, keepReading));
for (const type of ["scroll", "resize", "click", "input"]) addEventListener(type, updateNext);
for (const type of ["pointerdown", "keydown"]) addEventListener(type, wake);
new ResizeObserver(updateNext).observe(find("main"));
// A scroll that ended just before a press must not replace the scene that the reader asked for.
on("asked", () => (reached = reachedScene()));
on("opening", updateNext);
on("layout", updateNext);
on("finishEdit", updateNext);
on("progress", updateNext);
let wasPlaying = false;
on("player", (player) => {
  if (wasPlaying !== player?.playing) updateNext();
  wasPlaying = Boolean(player?.playing);
});
find("#sheet").addEventListener("click", () => isVisible() && openCurrent());
find("#play").addEventListener("click", () => state.player || watch(currentScene()));
if (earlier.live || earlier.tab === "editor" || progress().last) wake();
