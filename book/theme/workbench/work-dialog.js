// The dialog that lists the workspace, with Export and Import. Every page opens the same one.
import { exportWork, importWork } from "./archive.js";
import { download } from "./download.js";
import { all, button, fill, make, say } from "./dom.js";
import { ANSWERS, DRAFTS, NOTES, files, isAtRisk, originalOf, savedAt, write } from "./workspace.js";
import { labelOf, restoreUnchecked, versionMark } from "./versions.js";

/** The first group that matches a name lists it. Prova writes the files of the nameless group itself. @type {[string, RegExp][]} */
const GROUPS = [
  ["{{Saklanan sürümler|Kept versions}}", /\.(eski|gelen)(-\d+)?$/],
  ["", /^\.prova\/(page\/|lineage\.json$|answers\/(quiz\/|sahne-))|^alistirmalar\/.*\/(text\.md|revision\.txt)$/],
  ["{{Denetlenmemiş taslaklar|Unchecked drafts}}", /^\.prova\/(drafts|answers)\//],
  ["{{Oturumlar|Sessions}}", /^\.prova\/oturum/],
  ["{{Yanıtlar ve sınavlar|Answers and exams}}", /^(alistirmalar\/|exam-)/],
  ["{{Sahneler ve kabuk çıktıları|Scenes and shell output}}", /^\.prova\/workbench-run-/],
  ["{{İlerleme ve komut geçmişi|Progress and command history}}", /^\.prova\/[^/]+$/],
  ["{{Dosyalar|Files}}", /./],
];

/** @param {string} name */
export const shortName = (name) => name.split("/").pop() ?? name;

/** A journal has each command as a comment. @param {string[]} lines @param {number} index */
function commandsOfPart(lines, index) {
  const commands = lines.filter((line) => line.startsWith("# ")).map((line) => `  ${line.slice(2)}`);
  return commands.length ? [`{{Soru|Part}} ${index + 1}`, ...commands] : [];
}

/** What a person can read of a file. @param {string} name */
function readableText(name) {
  const text = files.get(name) ?? "";
  try {
    if (name.startsWith(DRAFTS)) return JSON.parse(text).text;
    if (name.startsWith("exam-")) return JSON.parse(text).parts.flatMap(commandsOfPart).join("\n");
    if (name.startsWith(ANSWERS)) return JSON.parse(text).value;
    if (name.startsWith(".prova/workbench-run-")) return JSON.parse(text).transcript.map((/** @type {string[]} */ [, line]) => line).join("\n");
  } catch {
    // A damaged file is shown as it is.
  }
  return text;
}

/** Whether an answer is a journal that has commands: that of an incident, or those in an exam's file. */
const hasJournal = () => [...files].some(([name, text]) => /^(alistirmalar\/[^/]+\/journal(\.solved)?\.txt|exam-.*\.json)$/.test(name) && /\w\(/.test(text));

/** Whether the browser takes one more small text. */
function canStore() {
  try {
    localStorage.setItem("prova:probe", " ".repeat(1024));
    localStorage.removeItem("prova:probe");
    return !isAtRisk();
  } catch {
    return false;
  }
}

/** @param {Page.Host} host @param {string} version @param {string} label @param {Page.WorkDialog} dialog */
function restoreVersion(host, version, label, { close, refresh }) {
  if (version.startsWith("exam-")) {
    // The dialog would hide what the engine says of each part.
    close();
    return host.restoreExam(version);
  }
  const before = new Set(files.keys());
  const isDraft = restoreUnchecked(version);
  const hasKept = [...files.keys()].some((name) => originalOf(name) && !before.has(name));
  return refresh([
    `{{Geri yüklendi|Restored}}: ${label}.`,
    isDraft && "{{Düzenleyicide taslak olarak duruyor; sayılması için denetleyin.|It is a draft in the editor, and counts once you check it.}}",
    hasKept && "{{Yerini aldığı metin saklandı.|The text that it replaced is kept.}}",
  ].filter(Boolean).join(" "));
}

/** @param {Page.Host} host @param {string} name @param {string} label @param {Page.WorkDialog} dialog */
function drawRow(host, name, label, dialog) {
  const [time, open, { close, refresh }] = [savedAt(name), host.opener?.(name), dialog];
  const date = time && make("time", {}, new Date(time).toLocaleString("{{tr|en-GB}}", { dateStyle: "medium", timeStyle: "short" }));
  const details = make("details", {}, make("summary", {}, make("span", {}, label), date || ""));
  details.ontoggle = () => details.children.length === 1 && details.append(make("pre", { tabIndex: 0 }, readableText(name)));
  /** @param {string} word @param {() => unknown} act */
  const action = (word, act) => Object.assign(button(word, act), { ariaLabel: `${word}: ${label}` });
  const remove = () => {
    if (!confirm(`{{Bu dosya kalıcı olarak silinsin mi?|Delete this file for good?}}\n${label}`)) return;
    write({ [name]: null });
    refresh();
  };
  return make("li", {}, details, make("span", "bar",
    open && action("{{Aç|Open}}", () => {
      close();
      open();
    }),
    originalOf(name) && action("{{Geri yükle|Restore}}", () => restoreVersion(host, name, label.replace(versionMark(name), ""), dialog)),
    action("{{İndir|Download}}", () => download(shortName(originalOf(name) ?? name), name.startsWith(DRAFTS) ? readableText(name) : files.get(name) ?? "")),
    !/^\.prova\/(ilerleme|dersler)\.ron$/.test(name) && action("{{Sil|Delete}}", remove)));
}

/** @param {Page.Host} host @param {Record<string, string>} titles @param {Page.WorkDialog} dialog */
function drawList(host, titles, dialog) {
  /** A version that was made since the engine named the files has the title of its file. @param {string} name */
  const titleOf = (name) => titles[name] ?? titles[originalOf(name) ?? name.replace(DRAFTS, "")];
  const label = (/** @type {string} */ name) => (titleOf(name) ? titleOf(name) + versionMark(name) : labelOf(name));
  const names = [...files.keys()].sort((one, other) => (savedAt(other) ?? 0) - (savedAt(one) ?? 0));
  const sections = GROUPS.flatMap((group) => {
    const own = names.filter((name) => GROUPS.find(([, pattern]) => pattern.test(name)) === group);
    return group[0] && own.length ? [make("h3", {}, group[0]), make("ul", {}, ...own.map((name) => drawRow(host, name, label(name), dialog)))] : [];
  });
  if (!canStore()) return [make("p", "risk", "{{Tarayıcının depolama alanı dolu ya da kapalı: yeni çalışmanız yalnızca bu sayfa açıkken duruyor. Dışa aktarın, sonra gerekmeyenleri silin.|The browser's storage is full or off, so new work lasts only while its page is open. Export it, and then delete what you do not need.}}"), ...sections];
  return names.some((name) => !name.startsWith(NOTES)) ? sections : [make("p", {}, "{{Henüz bir şey saklanmadı.|Nothing is stored yet.}}")];
}

/** @param {Page.Host} host @param {() => void} [onChosen] */
export function chooseImport(host, onChosen) {
  const picker = make("input", { type: "file", multiple: true, hidden: true });
  picker.oncancel = () => picker.remove();
  picker.onchange = () => {
    onChosen?.();
    picker.remove();
    importWork(host, [...picker.files ?? []]);
  };
  // Outside a modal dialog the input would be inert.
  (document.querySelector("dialog[open]") ?? document.body).appendChild(picker).click();
}

/** @param {Page.Host} host */
export async function showWork(host) {
  const list = make("div", { id: "stored" });
  /** @type {Record<string, string>} */
  let titles = {};
  const close = () => dialog.close();
  const status = make("p", { role: "status" });
  const refresh = (news = "") => {
    say(status, news);
    fill(list, ...drawList(host, titles, { close, refresh }));
  };
  /** The dialog would hide what an export has to say. @param {boolean} isWhole */
  const save = (isWhole) => {
    close();
    return exportWork(host, isWhole);
  };
  /** @type {HTMLDialogElement} */
  const dialog = make("dialog", { id: "files-dialog", ariaLabel: "{{Çalışmam|My work}}", onclose: () => dialog.remove() },
    make("h2", {}, "{{Çalışmam|My work}}", button("{{Kapat|Close}}", close)),
    make("p", {}, "{{Çalışmanız yalnızca bu tarayıcıda saklanır; tarayıcı onu silebilir. Yedeklemek ya da taşımak için dışa aktarın. İçe aktarma hiçbir şeyi silmez.|Your work is stored in this browser only, which may delete it. Export it to keep it safe, or to move it. An import deletes nothing.}}"),
    Prova.hasOwnStorage && make("p", "risk", "{{Bu liste ve indirilen dosyalar yalnızca bu sayfadaki çalışmanızı içerir.|This list and the downloads have only your work on this page.}}"),
    make("div", "bar", Object.assign(button("{{Dışa aktar|Export}}", () => save(true), "main"), { id: "export" }), Object.assign(button("{{İçe aktar|Import}}", () => chooseImport(host, close)), { id: "import" })),
    make("p", {}, "{{Teslim ederken yalnızca yanıtlarınızı gönderin: dosyalarınızda, koşularınızda ve komut geçmişinizde Secret'lar olabilir.|To hand in, send your answers alone: your files, runs and command history can hold Secrets.}}"),
    hasJournal() && make("p", {}, make("b", {}, "{{Ancak bir arızanın yanıtı, o kümeye gönderdiğiniz komutlardan oluşur.|The answer to an incident, however, consists of the commands that you sent to its cluster.}}"),
      " {{Orada oluşturduğunuz Secret'lar ile yazdığınız parola ve token'lar, indireceğiniz dosyada da yer alır.|The Secrets that you created there, and any password or token that you typed, are in this download too.}}"),
    make("div", "bar", Object.assign(button("{{Yalnızca yanıtları indir|Download the answers alone}}", () => save(false)), { id: "answers" })),
    status, list);
  refresh();
  document.body.appendChild(dialog).showModal();
  if (!list.querySelector("li")) return;
  titles = (await host.contents())?.titles ?? {};
  const unfolded = all("details", list).map((own) => own.matches("[open]"));
  const focused = all("summary, button", list).findIndex((own) => own === document.activeElement);
  refresh(status.textContent);
  all("details", list).forEach((own, index) => own.toggleAttribute("open", Boolean(unfolded[index])));
  all("summary, button", list)[focused]?.focus();
}
