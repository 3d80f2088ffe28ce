// The workbench's menu: share a link, open the dashboard, fill the screen.
import { button, find, make, say } from "../dom.js";
import { send, warn } from "../engine.js";
import { notify } from "./notices.js";

const share = async () => (await send({ do: "share" }))?.events.find((event) => event.do === "share");

find("#share").onclick = async () => {
  const shared = await share();
  const fragment = shared?.moment ?? shared?.place;
  if (!fragment) return shared?.why && warn(shared.why);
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
  const shared = await share();
  location.assign(`dashboard.html#${shared?.moment ?? shared?.place ?? "home"}`);
};

if (document.fullscreenEnabled) {
  const toggle = () => (document.fullscreenElement ? document.exitFullscreen() : find("#bench").requestFullscreen());
  find("#expert").before(button("{{Yansıt|Full screen}}", toggle, "plain"));
}
