// The ending of the short course: fills in the student's totals, and links to what they can try next.
import { all, fill, find, make, say } from "../dom.js";
import { onProgress } from "../progress.js";

for (const item of all("#route-end [data-page]")) fill(item, make("a", { href: item.dataset.page }, find("span", item).textContent));

for (const counter of all("#route-end [data-required]")) {
  const ids = counter.dataset.required?.split(" ") ?? [];
  counter.parentElement?.removeAttribute("hidden");
  onProgress(({ chapters, exercises }) => {
    const done = ids.filter((id) => exercises[id] === "done" || Object.values(chapters).some(({ quiz }) => quiz[id]));
    say(counter, `${done.length}/${ids.length}`);
  });
}
