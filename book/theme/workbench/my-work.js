// Export, Import and the list of the workspace, for a page with a workbench. It loads when one of them is asked for.
import { exportWork, importTexts, uncheckedFiles } from "./archive.js";
import { load, make } from "./dom.js";
import { send } from "./engine.js";
import { addNotice, dismiss } from "./panel/notices.js";
import { chooseImport, shortName, showWork } from "./work-dialog.js";

/** @param {Workbench.Request} request */
function sendWithDrafts(request) {
  send({ do: "unchecked", files: uncheckedFiles() });
  return send(request);
}

/** @type {Page.Host} */
const host = {
  contents: async () => (await sendWithDrafts({ do: "contents" }))?.events.find((event) => event.do === "contents"),
  checkExport: () => sendWithDrafts({ do: "export" }),
  importFiles: (files) => sendWithDrafts({ do: "import", files }),
  restoreExam: (name) => send({ do: "restore_exam", name }),
  tell: (text) => addNotice(make("p", {}, text)),
  opener: (name) => (name.startsWith(".prova/oturum") ? () => location.assign(`dashboard.html#session=${shortName(name)}`) : undefined),
};

Prova.importTexts = (texts) => importTexts(host, texts);
Prova.myWork = async (action) => {
  dismiss();
  if (action === "import") return chooseImport(host);
  if (action === "export") return exportWork(host, true);
  await load("my-work.css");
  return showWork(host);
};
