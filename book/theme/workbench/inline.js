// The script of a page with figures but no lesson, such as the front page. The workbench opens inside the figure that is touched.
import {} from "./site.js";
import {} from "./panel/notices.js";
import { all, find, load, make, reducedMotion, reveal, say } from "./dom.js";
import { emit, on, send, state } from "./engine.js";
import { keepInHistory } from "./memory.js";
import { bench, selectTab } from "./panel/panel.js";

/** A quarter of the animation `sekil-loop`. */
const STILL_MILLIS = 3500;
const [loading, notice] = [find(".loading"), find("#notice")];
/** @type {HTMLElement | undefined} */
let current;
/** What the reader last asked of the still. It is done once the run has reached the still's moment. @type {(() => unknown) | null} */
let intent = null;
let isOpening = false;

const play = () => send({ do: "play", on: true });

function goLive() {
  if (!current || !intent || isOpening || state.player?.scene !== current.id || state.player.seeking) return;
  const [act, hadFocus] = [intent, current.contains(document.activeElement)];
  intent = null;
  current.classList.add("live");
  if (hadFocus) find("#play").focus({ preventScroll: true });
  act();
}

/** @param {HTMLElement} figure @param {() => unknown} act */
async function open(figure, act) {
  intent = act;
  if (figure === current) return;
  current?.classList.remove("live");
  current = figure;
  isOpening = true;
  keepInHistory({ figure: figure.id });
  figure.querySelector(".hold input")?.setAttribute("checked", "");
  // A loop opens at the moment that it shows.
  const still = all(".still:not(.main)", figure).findLast((own) => own.offsetParent && Number(getComputedStyle(own).opacity) > 0.5) ?? find(".main", figure);
  const { spec, actions } = JSON.parse(find(".stills", figure).dataset.figure ?? "");
  find(".poster", figure).append(bench, loading);
  find(".poster", figure).after(notice);
  selectTab("cluster");
  const styled = load("workbench.css").catch((error) => emit("failure", error.message));
  await Promise.all([styled, send({ do: "scene", id: figure.id, ...spec, at: Number(still.dataset.at), actions, script: figure.dataset.script ? "cut" : "replaceable" })]);
  if (figure === current) isOpening = false;
  goLive();
}

/** The stored run of an earlier visit may have this fault already, and a press would repair it. @param {Element} button */
function press(button) {
  const fault = state.picture?.breaks.find(({ key, repairs }) => key === button.getAttribute("data-b") && repairs !== button.matches(".danger"));
  return fault ? send({ do: "press", key: fault.key }) : play();
}

for (const figure of all("main figure.sekil")) {
  const [stills, controls, toggle] = [".stills", ".controls", ".play"].map((selector) => find(selector, figure));
  const slider = /** @type {HTMLInputElement} */ (find("input", controls));
  const loopSwitch = () => (reducedMotion.matches ? null : figure.querySelector(".hold input:not(:checked)"));
  const label = () => say(toggle, loopSwitch() ? "❚❚ {{Duraklat|Pause}}" : "▶ {{Oynat|Play}}");
  figure.prepend(make("div", "poster", stills, controls));
  figure.classList.add("ready");
  controls.hidden = false;
  label();
  setInterval(() => {
    if (loopSwitch()) for (const loop of stills.getAnimations({ subtree: true })) loop.currentTime = (Math.floor(Number(loop.currentTime) / STILL_MILLIS + 0.1) + 1) * STILL_MILLIS;
  }, STILL_MILLIS);
  figure.addEventListener("click", label);
  toggle.onclick = () => (loopSwitch() ? loopSwitch()?.setAttribute("checked", "") : open(figure, play));
  slider.oninput = () => open(figure, () => send({ do: "seek", at: slider.valueAsNumber }));
  for (const button of all("[data-b]", controls)) button.onclick = () => open(figure, () => press(button));
  stills.onclick = ({ target }) => {
    const key = target instanceof Element && target.closest("[data-b]")?.getAttribute("data-b");
    open(figure, key ? () => send({ do: "select", key }) : play);
  };
  const { figure: earlier, tab } = history.state ?? {};
  if (earlier === figure.id) open(figure, () => selectTab(tab));
}

// A complementary landmark must not stand inside the main one.
bench.role = "region";
on("player", goLive);
// The tabs, which lead back to the picture, may be just below the screen.
on("layout", () => bench.dataset.tab === "shell" && reveal(bench));
new IntersectionObserver((seen) => !seen.at(-1)?.isIntersecting && state.player?.playing && send({ do: "play", on: false })).observe(bench);
