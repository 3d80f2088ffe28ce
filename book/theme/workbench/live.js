// The parts of the workbench that load with the engine. Tells the engine which of them are visible, and shows its messages.
// The card is drawn first, because its height decides how much of the picture fits.
import {} from "./panel/objects.js";
import {} from "./panel/picture.js";
import {} from "./panel/player.js";
import {} from "./panel/editor.js";
import {} from "./panel/checked-answer.js";
import {} from "./panel/menu.js";
import { useWork } from "./panel/work-bar.js";
import { button, make, prose } from "./dom.js";
import { emit, on, send } from "./engine.js";
import { adviseExport } from "./export-advice.js";
import { addNotice, dismiss, notify } from "./panel/notices.js";
import { bench, isVisible } from "./panel/panel.js";

/** Below this width the text of the wide drawing would be under 12 px. */
const WIDE = 650;
let sent = "";

function report() {
  const layout = { narrow: bench.clientWidth < WIDE, picture: isVisible(), objects: isVisible() && bench.dataset.tab === "objects" };
  if (sent === JSON.stringify(layout)) return;
  sent = JSON.stringify(layout);
  send({ do: "layout", ...layout });
}

on("message", ({ text, bad, anyway }) => notify(bad, make("p", {}, ...prose(text)), anyway && button("{{Yine de aç|Open anyway}}", () => {
  dismiss();
  send({ do: "link", fragment: anyway, anyway: true });
})));
adviseExport((text) => addNotice(make("p", {}, text), button("{{Dışa aktar|Export}}", () => useWork("export"))).classList.add("lasting"));
on("layout", report);
new ResizeObserver(report).observe(bench);
emit("layout", null);
