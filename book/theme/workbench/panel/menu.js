// The workbench's menu: share a link, open the dashboard, fill the screen.
import { button, find, make, prose, say } from "../dom.js";
import { download } from "../download.js";
import { on, send, state } from "../engine.js";
import { notify } from "./notices.js";

const downloadRun = () => button("{{Koşuyu indir|Download the run}}", () => send({ do: "download" }));

on("download", ({ name, text }) => download(name, text));

find("#share").onclick = async () => {
  const shared = (await send({ do: "share" }))?.events.find((event) => event.do === "share");
  const fragment = shared?.moment ?? shared?.place;
  if (!fragment) return shared?.why && notify(true, make("p", {}, ...prose(shared.why)), state.player && downloadRun());
  const link = make("input", { type: "text", readOnly: true, ariaLabel: "{{Bağlantı|Link}}", value: new URL(`workbench.html#${fragment}`, location.href).href });
  const copy = button("{{Kopyala|Copy}}", () => {
    link.select();
    // A page that is served over plain HTTP has no clipboard API.
    if (document.execCommand("copy")) say(copy, "✓ {{Kopyalandı|Copied}}");
  });
  const text = shared?.moment
    ? "{{Bağlantı bu anı açar. Yaptığınız değişiklikleri, Secret'lar dahil, içinde taşır.|The link opens this moment. It holds your changes, including any Secrets.}}"
    : "{{Bağlantı aynı görevi açar; yanıtınızı taşımaz.|The link opens the same task, without your answer.}}";
  notify(false, make("p", {}, text), link, copy);
  link.select();
};

find("#expert").onclick = async (event) => {
  event.preventDefault();
  const answer = state.player || state.exercise ? (await send({ do: "hand_over" }))?.events.find((own) => own.do === "hand_over") : null;
  const { fragment = "home", note } = answer ?? {};
  const open = () => location.assign(`dashboard.html#${fragment}`);
  if (note) notify(!fragment, make("p", {}, note), fragment ? button("{{Paneli aç|Open the dashboard}}", open, "due") : downloadRun());
  else open();
};

if (document.fullscreenEnabled) {
  const toggle = () => (document.fullscreenElement ? document.exitFullscreen() : find("#bench").requestFullscreen());
  find("#expert").before(button("{{Yansıt|Full screen}}", toggle, "plain"));
}
