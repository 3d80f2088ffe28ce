// Shows notices, and the engine's download and failures.
import { all, button, fill, find, make, say } from "../dom.js";
import { on } from "../engine.js";

/** A warning of lost work stays while other notices come and go. */
export const dismiss = () => fill(find("#notice"), ...all("#notice > .lasting"));

/** Shows a notice below the present ones. @param {Page.Child[]} content */
export function addNotice(...content) {
  /** @type {HTMLElement} */
  const note = make("div", "note", ...content, button("{{Kapat|Close}}", () => note.remove()));
  return find("#notice").appendChild(note);
}

/** @param {boolean} bad @param {Page.Child[]} content */
export function notify(bad, ...content) {
  dismiss();
  addNotice(...content).classList.toggle("bad", bad);
}

on("failure", (why) => {
  const text = `{{Benzetici çalışmıyor; kaydedilen çalışmanız duruyor.|The simulator is not running. Your stored work is safe.}} (${why})`;
  notify(true, make("p", {}, text), button("{{Yeniden başlat|Restart}}", () => location.reload()));
});

Prova.onLoading(({ phase, loaded, total }) => {
  const megabytes = [loaded, total].map((bytes) => (bytes / 1e6).toFixed(1).replace(".", "{{,|.}}"));
  const isCounting = phase === "fetching" && total > 0;
  for (const box of all(".loading")) {
    box.hidden = phase !== "fetching" && phase !== "starting";
    say(find("span", box), isCounting ? `{{Benzetici indiriliyor|Downloading the simulator}}: ${megabytes.join(" / ")} MB` : "{{Benzetici başlatılıyor…|Starting the simulator…}}");
    find("progress", box).setAttribute("value", String(isCounting ? loaded / total : Number(phase !== "fetching")));
  }
});
