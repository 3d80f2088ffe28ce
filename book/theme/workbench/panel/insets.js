// Makes room for the notices and for a phone's keyboard, so that neither covers a control.
import { all, find, reveal } from "../dom.js";

const [root, notice] = [document.documentElement, find("#notice")];
let height = 0;

/** Scrolls the text just far enough for the controls that a higher notice would hide. @param {number} earlierTop */
function uncoverControls(earlierTop) {
  const { top, left } = notice.getBoundingClientRect();
  const boxes = all("main :is(a, button, input, select, summary)").map((control) => control.getBoundingClientRect());
  const hidden = boxes.filter((box) => box.right > left && box.bottom > top && box.top < earlierTop);
  if (hidden.length) scrollBy({ top: Math.max(...hidden.map((box) => box.bottom)) - top + 8, behavior: "instant" });
}

new ResizeObserver(() => {
  const [box, earlier] = [notice.getBoundingClientRect(), height];
  height = box.height;
  root.style.setProperty("--notice", `${height}px`);
  if (height <= earlier) return;
  if (root.matches(".bench")) uncoverControls(box.bottom - earlier);
  else reveal(notice);
}).observe(notice);

// Safari lays its keyboard over the page instead of making the page smaller.
visualViewport?.addEventListener("resize", () => {
  const covered = visualViewport?.scale === 1 ? innerHeight - visualViewport.height - visualViewport.offsetTop : 0;
  root.style.setProperty("--keyboard", `${Math.max(0, covered)}px`);
});
