// The workbench's menu: share a link, open the dashboard, fill the screen, start over.
import { button, find, make, say } from "../dom.js";
import { dropDrafts, textOf } from "./drafts.js";
import { emit, send, state, warn } from "../engine.js";
import { dismiss, notify } from "./notices.js";
import { setAside } from "./unsaved.js";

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

async function reset() {
  dismiss();
  // A scene starts over without asking, and that restores the manifests of the whole chapter.
  const before = state.exercise ? [] : (state.files ?? []).map((file) => ({ ...file, text: textOf(file) }));
  dropDrafts();
  await send({ do: "reset" });
  for (const { label, text } of before) if (!state.files?.some((file) => file.text === text)) setAside(label, text);
  emit("layout", null);
}

find("#rewind").onclick = reset;
find("#reset").onclick = () => {
  if (!state.exercise) return reset();
  const confirm = button("{{Baştan başla|Start over}}", reset, "danger");
  notify(false, make("p", {}, "{{Bu görevde yaptığınız değişiklikler geri alınsın mı?|Take back your changes in this task?}}"), confirm);
  confirm.focus();
};
