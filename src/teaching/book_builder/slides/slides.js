// Shows one slide at a time. The address names the slide, so that a reload and a link keep it.
const slides = [...document.querySelectorAll(".slide")];
const previous = /** @type {HTMLButtonElement} */ (document.getElementById("previous"));
const next = /** @type {HTMLButtonElement} */ (document.getElementById("next"));
/** A clicker sends PageDown and PageUp, or the arrows. @type {Record<string, number>} */
const STEPS = { ArrowRight: 1, PageDown: 1, ArrowLeft: -1, PageUp: -1, End: Infinity, Home: -Infinity };
/** The keys that scroll a slide that is taller than the window, and otherwise turn it. @type {Record<string, number>} */
const SCROLLING_STEPS = { ArrowDown: 1, " ": 1, ArrowUp: -1 };
const MIN_SWIPE_PIXELS = 50;
let current = 0;

/** @param {number} index */
function show(index) {
  current = Math.min(Math.max(index, 0), slides.length - 1);
  slides.forEach((slide, number) => slide.classList.toggle("current", number === current));
  previous.disabled = current === 0;
  next.disabled = current === slides.length - 1;
  history.replaceState(null, "", `#${slides[current].id}`);
  scrollTo(0, 0);
}

function showAddress() {
  show(slides.findIndex((slide) => `#${slide.id}` === location.hash));
}

addEventListener("keydown", (event) => {
  if (event.ctrlKey || event.metaKey || event.altKey) return;
  if (event.key === " " && event.target instanceof HTMLButtonElement) return;
  if (event.key.toLowerCase() === "f") {
    void (document.fullscreenElement ? document.exitFullscreen() : document.documentElement.requestFullscreen());
    return;
  }
  const canScroll = document.documentElement.scrollHeight > innerHeight + 1;
  const step = STEPS[event.key] ?? (canScroll ? undefined : SCROLLING_STEPS[event.key]);
  if (step === undefined) return;
  event.preventDefault();
  show(current + step);
});

/** @type {Touch | undefined} */
let start;
addEventListener("touchstart", (event) => {
  // Two fingers zoom, and one finger then moves the enlarged slide.
  const isZoomed = (visualViewport?.scale ?? 1) > 1.05;
  start = event.touches.length === 1 && !isZoomed ? event.touches[0] : undefined;
});
addEventListener("touchend", (event) => {
  if (!start) return;
  const end = event.changedTouches[0];
  const across = end.clientX - start.clientX;
  const down = end.clientY - start.clientY;
  start = undefined;
  if (Math.abs(across) >= Math.max(MIN_SWIPE_PIXELS, 2 * Math.abs(down))) show(current - Math.sign(across));
});

previous.addEventListener("click", () => show(current - 1));
next.addEventListener("click", () => show(current + 1));
addEventListener("hashchange", showAddress);
document.documentElement.classList.add("deck");
showAddress();
