// Leads to Export, Import and the list of the workspace, and says when storing fails or two tabs have collided.
import {} from "./insets.js";
import {} from "./keys.js";
import { all, button, find, load, make } from "../dom.js";
import { emit, on } from "../engine.js";
import { addNotice, notify } from "./notices.js";
import { isAtRisk, originalOf, watch } from "../workspace.js";

/** @param {Parameters<typeof Prova.myWork>[0]} action */
export const useWork = (action) => load("my-work.js").then(() => Prova.myWork(action)).catch((error) => emit("failure", error.message));
const openWork = () => button("{{Çalışmam|My work}}…", () => useWork("list"));

/** @type {HTMLElement} */
const risk = make("div", "note bad lasting",
  make("p", {}, "{{Tarayıcının depolama alanı dolu ya da kapalı. Bu sayfadan çıkmadan önce çalışmanızı dışa aktarın.|The browser's storage is full or off. Export your work before you leave this page.}}"),
  button("{{Dışa aktar|Export}}", () => useWork("export"), "due"), openWork(), button("{{Kapat|Close}}", () => risk.remove()));
let wasAtRisk = false;

function showRisk() {
  if (!isAtRisk()) risk.remove();
  else if (!wasAtRisk) find("#notice").prepend(risk);
  wasAtRisk = isAtRisk();
}

showRisk();
watch({
  onStored: showRisk,
  onConflict: (version) => notify(false, make("p", {}, `{{Bunu başka bir sekme de değiştirdi. Öteki metin saklanan sürümler arasında|Another tab changed this too. The other text is among the kept versions}}: ${(originalOf(version) ?? version).split("/").pop()}`), openWork()),
});
on("file_not_stored", ({ text }) => addNotice(make("p", {}, text)).classList.add("bad"));
find("#my-work").onclick = () => useWork("list");
all(".bench main")[0]?.append(make("p", { id: "work-bar", className: "actions" }, openWork(),
  button("{{Dışa aktar|Export}}", () => useWork("export"), "plain"), button("{{İçe aktar|Import}}", () => useWork("import"), "plain")));
