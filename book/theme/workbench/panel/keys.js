// Moves between the tabs with the arrow keys, and closes the menus. Both follow a first key or click, so they can load late.
import { all, find } from "../dom.js";
import { bench } from "./panel.js";

const tabs = all("[role=tab]", bench);
for (const tab of tabs) {
  tab.onkeydown = ({ key }) => {
    const step = { ArrowRight: 1, ArrowLeft: -1 }[key];
    const shown = tabs.filter((own) => !own.hidden);
    const next = step ? shown.at((shown.indexOf(tab) + step) % shown.length) : null;
    next?.click();
    next?.focus();
  };
}
for (const menu of all(".bench #bolumler, #menu")) {
  addEventListener("click", (event) => event.composedPath().includes(find("summary", menu)) || menu.removeAttribute("open"));
  addEventListener("keydown", ({ key }) => key === "Escape" && menu.removeAttribute("open"));
}
