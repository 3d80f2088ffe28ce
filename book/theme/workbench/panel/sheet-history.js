// On a phone, the workbench covers the text. It gets an entry in the history, so that Back closes it.
import { on } from "../engine.js";
import { keepInHistory } from "../memory.js";
import { isSheetOpen, setSheet } from "./panel.js";
import { currentPlace, goToPlace } from "../place.js";

let isOnEntry = Boolean(history.state?.isSheetEntry);
let address = location.href;
/** Where the reader is. By the time of a `popstate`, the chapter has gone to the place of the other entry. @type {Record<string, any>} */
let latest = {};

function follow() {
  const { scene, tab, looking } = history.state ?? {};
  latest = { place: currentPlace(), scene, tab, looking };
}

function addEntry() {
  follow();
  // Browsers skip an entry that was added without a user's action.
  if (!isSheetOpen() || history.state?.isSheetEntry || !navigator.userActivation?.isActive) return;
  history.scrollRestoration = "manual";
  keepInHistory({ sheet: false });
  history.pushState({ ...history.state, sheet: true, isSheetEntry: true }, "");
  [isOnEntry, address] = [true, location.href];
}

addEventListener("popstate", () => {
  const [wasOnEntry, isSamePage] = [isOnEntry, address === location.href];
  [isOnEntry, address] = [Boolean(history.state?.isSheetEntry), location.href];
  if (!isSamePage || wasOnEntry === isOnEntry) return;
  // Both entries are one place in the text, and the reader may have read on since the second was added.
  keepInHistory(latest);
  if (latest.place) goToPlace(latest.place);
  // A button has closed the sheet already, so this Back was meant to leave the page.
  if (wasOnEntry && !isSheetOpen()) history.back();
  else setSheet(isOnEntry && history.state.sheet);
});
addEventListener("scroll", () => isOnEntry && follow());
on("layout", addEntry);
addEntry();
