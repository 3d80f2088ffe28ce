// Reset and Start over. Each keeps what it replaces, and records the kept versions so that it can be undone.
import { button, find, make } from "../dom.js";
import { emit, send, state } from "../engine.js";
import { recall, remember, uncheckedIn } from "../memory.js";
import { dismiss, notify } from "./notices.js";
import { DRAFTS, files, keep, originalOf, write } from "../workspace.js";
import { draftOf, keepDraft, restore, setAside } from "../versions.js";

const key = () => `undo/${state.place?.id}`;
/** The resets of the open scene or task whose versions are still kept, oldest first. @returns {Page.Reset[]} */
const resets = () => (recall(key()) ?? []).filter((/** @type {Page.Reset} */ { versions, drafts }) => [...versions, ...drafts].some((name) => files.has(name)));

export const canUndoReset = () => resets().length > 0;

async function reset() {
  dismiss();
  const [id, earlier] = [state.exercise?.id, resets()];
  const response = await send({ do: "reset" });
  if (!response || response.events.some((event) => event.do === "message" && event.bad)) return;
  /** @type {Page.Reset} */
  const record = { versions: Object.keys(response.writes).filter(originalOf), drafts: [] };
  // The other scenes of a chapter share its drafts.
  for (const name of id ? uncheckedIn(id) : []) (name.startsWith(DRAFTS) ? record.drafts : record.versions).push(setAside(name) ?? "");
  if (id) remember(`verdict/${id}`, null);
  if (record.versions.length + record.drafts.length) {
    remember(key(), [...earlier, record]);
    notify(false, make("p", {}, "{{Baştan başladınız. Önceki çalışmanız saklanıyor.|You have started over. Your earlier work is kept.}}"), button("{{Geri al|Undo}}", undoReset));
  }
  emit("layout", null);
}

export async function undoReset() {
  dismiss();
  const earlier = resets();
  const { versions = [], drafts = [] } = earlier.pop() ?? {};
  // The exam refuses its part once the time is up, and then nothing else comes back either.
  const exam = versions.find((name) => name.startsWith("exam-"));
  if (exam) await send({ do: "restore_exam", name: exam, part: state.exam?.part });
  if (exam && state.exam?.over) return;
  for (const version of versions) if (version !== exam) restore(version);
  await send({ do: "layout" });
  for (const version of drafts) {
    const [file, text] = [state.files?.find(({ path }) => path === originalOf(version)), files.get(version)];
    if (!file || text === undefined) continue;
    const present = draftOf(file.path)?.text ?? text;
    if (present !== text) keep(file.path, present);
    keepDraft(file, text);
    write({ [version]: null });
  }
  remember(key(), earlier.length ? earlier : null);
  emit("layout", null);
}

find("#rewind").onclick = reset;
find("#reset").onclick = () => {
  if (!state.exercise) return reset();
  const confirm = button("{{Baştan başla|Start over}}", reset, "danger");
  notify(false, make("p", {}, "{{Bu göreve baştan başlansın mı? Şimdiki çalışmanız saklanır.|Start this task over? Your present work is kept.}}"), confirm);
  confirm.focus();
};
