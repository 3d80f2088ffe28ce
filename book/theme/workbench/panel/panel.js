// The frame of the workbench: its tabs, the sheet of a phone, the primary button, and the list of chapters as a drawer.
import { all, find, say } from "../dom.js";
import { emit } from "../engine.js";
import { keepInHistory } from "../memory.js";

export const bench = find("#bench");
/** Inside a figure, the workbench is never a sheet. */
export const phone = matchMedia(document.documentElement.matches(".bench") ? "(max-width: 56rem)" : "not all");
const tabs = all("[role=tab]", bench);
const drawer = all(".bench #bolumler")[0];

export const isSheetOpen = () => phone.matches && bench.classList.contains("open");
export const isVisible = () => !phone.matches || isSheetOpen();

/** @param {string} name */
export function selectTab(name) {
  bench.dataset.tab = name;
  for (const tab of tabs) {
    tab.ariaSelected = String(tab.dataset.tab === name);
    tab.tabIndex = tab.dataset.tab === name ? 0 : -1;
  }
  find("#panes").setAttribute("aria-labelledby", `tab-${name}`);
  keepInHistory({ tab: name });
  emit("layout", null);
}

/** @param {boolean} open */
export function setSheet(open) {
  bench.classList.toggle("open", open && phone.matches);
  find("#sheet").ariaExpanded = String(isSheetOpen());
  say(find("#sheet"), isSheetOpen() ? "▾ {{Metin|Text}}" : "▴ {{Tezgâh|Workbench}}");
  for (const covered of all("header, .govde, footer, .atla")) covered.inert = isSheetOpen();
  keepInHistory({ sheet: isSheetOpen() });
  emit("layout", null);
}

/** Brings a tab before the reader's eyes. @param {Page.Tab} tab */
export function present(tab) {
  selectTab(tab);
  setSheet(true);
}

/** @param {string} label @param {(() => unknown) | null} act Null while the reader has to wait. */
export function setPrimary(label, act) {
  const next = find("#next");
  say(next, label);
  next.ariaDisabled = String(!act);
  next.onclick = () => void act?.();
}

for (const tab of tabs) tab.onclick = () => selectTab(tab.dataset.tab ?? "");
// The first click of a double click changes what such a button does, so the second would undo it. Or it would run the commands twice.
addEventListener("click", (event) => {
  const isToggle = event.target instanceof Element && event.target.closest("#breaks, .breaks, .watch, .run, :is(.komutlar, .dosya) .button");
  if (isToggle && event.detail > 1) event.stopPropagation();
}, true);
find("#sheet").onclick = () => setSheet(!isSheetOpen());
/** Moves the keyboard between the primary button of the text and the workbench. */
function switchPane() {
  const isInBench = bench.contains(document.activeElement);
  setSheet(!isInBench);
  (isInBench ? find("#next") : tabs.find((tab) => tab.tabIndex === 0))?.focus({ preventScroll: true });
}
find("#switch").onclick = switchPane;
addEventListener("keydown", ({ key }) => key === "F2" && document.documentElement.matches(".bench") && switchPane());
phone.addEventListener("change", () => setSheet(false));

drawer?.addEventListener("toggle", () => drawer.matches("[open]") && find("ul", drawer).scrollTo(0, find("[aria-current]", drawer).offsetTop - innerHeight / 2));
