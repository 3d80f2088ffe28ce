// The script of every page: shows the student's progress in the list of chapters, and where to go on.
import { all, make, say } from "./dom.js";
import { onProgress } from "./progress.js";

onProgress(({ last, chapters, exercises }) => {
  for (const link of all("a[data-exercises]")) {
    const id = link.getAttribute("href")?.replace(".html", "") ?? "";
    const solved = Object.keys(exercises).filter((own) => exercises[own] === "done" && parseInt(own) === parseInt(id)).length;
    const isRead = chapters[id]?.read;
    for (const start of id === last ? all(".start .primary") : []) {
      start.setAttribute("href", `${id}.html`);
      say(start, `{{${parseInt(id)}. bölüme devam edin|Continue chapter ${parseInt(id)} }}`);
    }
    const notes = [
      isRead ? "✓ {{okundu|read}}" : id === last && "{{burada kaldınız|you are here}}",
      solved > 0 && `${solved}/${link.dataset.exercises} {{çözüldü|solved}}`,
    ].filter(Boolean);
    link.querySelector(".badge")?.remove();
    if (notes.length) link.append(make("span", isRead || solved ? "badge good" : "badge", ` ${notes.join(" · ")}`));
  }
});
