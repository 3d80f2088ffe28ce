// On a phone, the workbench covers the text. It gets an entry in the history, so that Back closes it.
import { on } from "../engine.js";
import { keepInHistory } from "../memory.js";
import { isSheetOpen, setSheet } from "./panel.js";

let isOnEntry = Boolean(history.state?.isSheetEntry);
let address = location.href;

function addEntry() {
  // Browsers skip an entry that was added without a user's action.
  if (!isSheetOpen() || history.state?.isSheetEntry || !navigator.userActivation?.isActive) return;
  keepInHistory({ sheet: false });
  history.pushState({ ...history.state, sheet: true, isSheetEntry: true }, "");
  [isOnEntry, address] = [true, location.href];
}

addEventListener("popstate", () => {
  const [wasOnEntry, isSamePage] = [isOnEntry, address === location.href];
  [isOnEntry, address] = [Boolean(history.state?.isSheetEntry), location.href];
  if (!isSamePage || wasOnEntry === isOnEntry) return;
  // A button has closed the sheet already, so this Back was meant to leave the page.
  if (wasOnEntry && !isSheetOpen()) history.back();
  else setSheet(isOnEntry && history.state.sheet);
});
on("layout", addEntry);
addEntry();
