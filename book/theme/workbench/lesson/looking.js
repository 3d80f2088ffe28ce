// A reader who came by a search result only looks. Her place and her chapter stay, until she works here or reads on.
import { emit } from "../engine.js";
import { keepInHistory } from "../memory.js";
import { RESUME, goToPlace, storedPlace } from "../place.js";

/** So many screens below the result, she is reading. */
const SCREENS_MAX = 3;

function stopLooking() {
  if (!history.state?.looking) return;
  keepInHistory({ looking: null });
  emit("reading", null);
}

addEventListener("scroll", () => scrollY > history.state?.looking?.top + SCREENS_MAX * innerHeight && stopLooking());
addEventListener("click", (event) => {
  if (!(event.target instanceof Element)) return;
  if (event.target.closest("main :is(button, input), #bench, #next")) stopLooking();
  const link = event.target.closest("a");
  if (link?.hash !== RESUME || link.pathname !== location.pathname) return;
  // The browser would only change the fragment.
  event.preventDefault();
  const { place } = storedPlace() ?? {};
  if (place) goToPlace(place);
  stopLooking();
});
