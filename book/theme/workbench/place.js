// The reader's place in a page. It is a section and a block in it, and so holds in both languages.
import { all } from "./dom.js";
import { recall, remember } from "./memory.js";

const key = `place/${location.pathname.split("/").pop()?.replace(".html", "")}`;
/** The fragment of a link that leads back to the stored place. */
export const RESUME = "#continue";
const blocks = all("main > *");
const folds = all("main details");
const starts = [0, ...blocks.flatMap((block, index) => (block.matches("h2") ? index : []))];

/** @returns {Page.Place | null} */
export function currentPlace() {
  const index = blocks.findIndex((own) => own.getBoundingClientRect().bottom > 0);
  if (index < 0) return null;
  const section = starts.findLastIndex((start) => start <= index);
  const open = folds.flatMap((fold, number) => (fold.matches("[open]") ? number : []));
  return { section, block: index - starts[section], offset: blocks[index].getBoundingClientRect().top, open };
}

/** @param {Page.Place} place */
export function goToPlace({ section, block, offset, open }) {
  for (const number of open) folds[number]?.setAttribute("open", "");
  const target = blocks[Math.min(starts[section] + block, (starts[section + 1] ?? blocks.length) - 1)];
  // A translated block may be shorter than the part of the original that had scrolled away.
  if (target) scrollBy(0, target.getBoundingClientRect().top - Math.max(offset, 1 - target.offsetHeight));
}

export const storedPlace = () => recall(key);

/** Stores the place, with the scene and the tab of the workbench. */
export function keepPlace() {
  const [place, { scene, tab }] = [currentPlace(), history.state ?? {}];
  if (place) remember(key, { place, scene, tab });
}

if (location.hash === RESUME) {
  history.replaceState(storedPlace(), "", location.pathname);
  // A chapter goes there itself, once it has unfolded its answers.
  if (history.state && !document.documentElement.matches(".bench")) goToPlace(history.state.place);
}
// The address of a task names what is open.
for (const link of all("body:not(:has(#task)) a.dil")) {
  link.addEventListener("click", () => {
    keepPlace();
    Object.assign(link, { hash: RESUME });
  });
}
