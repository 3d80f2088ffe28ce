// The script of every page: shows the student's progress in the list of chapters, and where to go on.
import { all, make, say } from "./dom.js";
import { remember } from "./memory.js";
import { RESUME } from "./place.js";
import { formatScore, onProgress } from "./progress.js";

// A student who enters by the short course's table stays on that route, also in a new tab.
for (const link of all("a.route-entry")) {
  for (const type of ["click", "auxclick", "contextmenu"]) link.addEventListener(type, () => remember("short-course", true));
}

onProgress(({ last, chapters, exercises }) => {
  for (const link of all("a[data-exercises]")) {
    const id = link.getAttribute("href")?.split(".")[0] ?? "";
    const solved = Object.keys(exercises).filter((own) => exercises[own] === "done" && parseInt(own) === parseInt(id));
    const isRead = chapters[id]?.read;
    link.setAttribute("href", `${id}.html${id === last && !isRead ? RESUME : ""}`);
    for (const start of id === last ? all(".start .primary") : []) {
      start.setAttribute("href", `${id}.html${RESUME}`);
      say(start, `{{${parseInt(id)}. bölüme devam edin|Continue chapter ${parseInt(id)} }}`);
    }
    const notes = [
      isRead ? "✓ {{okundu|read}}" : id === last && "{{burada kaldınız|you are here}}",
      solved.length > 0 && `${formatScore(link, solved)} {{çözüldü|solved}}`,
    ].filter(Boolean);
    link.querySelector(".badge")?.remove();
    if (notes.length) link.append(make("span", isRead || solved.length ? "badge good" : "badge", ` ${notes.join(" · ")}`));
  }
});
