// Draws the text of a task, and its solution.
import { button, make, prose, say } from "../dom.js";
import { send } from "../engine.js";
import { present } from "../panel/panel.js";

/** @param {Workbench.Block[]} blocks */
export function drawTask(blocks) {
  const root = make("div", {});
  /** @param {"ul" | "table"} tag */
  const group = (tag) => (root.lastElementChild?.matches(tag) ? root.lastElementChild : root.appendChild(make(tag, {})));
  for (const block of blocks) {
    if (block.kind === "row") group("table").append(make("tr", {}, ...block.cells.map((cell) => make("td", {}, ...prose(cell)))));
    else if (block.kind === "item") group("ul").append(make("li", {}, ...prose(block.text)));
    else if (block.kind === "code") root.append(make("pre", { tabIndex: 0 }, block.text));
    else root.append(make(block.kind === "heading" ? "h2" : block.kind === "quote" ? "blockquote" : "p", {}, ...prose(block.text)));
  }
  return root;
}

/** In a solution of several files, each begins with its name in a comment. */
const FILE_SEPARATOR = /^---\n(?=# \S+\.ya?ml$)/m;

/** @param {string} code @param {Workbench.Exercise["form"]} kind */
function drawListing(code, kind) {
  const listing = make("pre", {}, code);
  const run = button("▶ {{Komutları çalıştır|Run the commands}}", () => {
    present("shell");
    send({ do: "run", text: code });
  });
  const copy = button("{{Kopyala|Copy}}", () => {
    getSelection()?.selectAllChildren(listing);
    if (document.execCommand("copy")) say(copy, "✓ {{Kopyalandı|Copied}}");
  });
  return [listing, kind === "incident" ? run : kind === "files" && copy];
}

/** @param {string} solution @param {Workbench.Exercise["form"]} kind */
export const drawSolution = (solution, kind) => solution.split(FILE_SEPARATOR).flatMap((code) => drawListing(code, kind));
