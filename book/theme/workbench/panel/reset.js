// Reset and Start over. Each keeps what it replaces, and records the kept versions so that it can be undone.
import { button, find, make } from "../dom.js";
import { emit, send, state } from "../engine.js";
import { recall, remember, uncheckedIn } from "../memory.js";
import { dismiss, notify } from "./notices.js";
import { DRAFTS, files, keep, originalOf, write } from "../workspace.js";
import { draftOf, keepDraft, restore, setAside } from "../versions.js";

const keyOf = (place = state.place?.id) => `undo/${place}`;
/** The resets of a scene or a task whose versions are still kept, oldest first. @returns {Page.Reset[]} */
const resets = (place = state.place?.id) => (recall(keyOf(place)) ?? []).filter((/** @type {Page.Reset} */ { versions, drafts }) => [...versions, ...drafts].some((name) => files.has(name)));

export const canUndoReset = () => resets().length > 0;

async function reset() {
  dismiss();
  const [id, place, earlier] = [state.exercise?.id, state.place?.id, resets()];
  const response = await send({ do: "reset" });
  if (!response || response.events.some((event) => event.do === "message" && event.bad)) return;
  /** @type {Page.Reset} */
  const record = { versions: Object.keys(response.writes).filter(originalOf), drafts: [] };
  // The other scenes of a chapter share its drafts.
  for (const name of id ? uncheckedIn(id) : []) (name.startsWith(DRAFTS) ? record.drafts : record.versions).push(setAside(name) ?? "");
  if (id) remember(`verdict/${id}`, null);
  if (record.versions.length + record.drafts.length) {
    remember(keyOf(place), [...earlier, record]);
    notify(false, make("p", {}, "{{Baştan başladınız. Önceki çalışmanız saklanıyor.|You have started over. Your earlier work is kept.}}"), button("{{Geri al|Undo}}", () => undoReset(place)));
  }
  emit("layout", null);
}

/** The reader may have scrolled on to another scene since the reset. */
export async function undoReset(place = state.place?.id) {
  dismiss();
  const earlier = resets(place);
  const { versions = [], drafts = [] } = earlier.pop() ?? {};
  // The exam refuses its part once the time is up or a new repair passes, and then nothing else comes back either.
  const exam = versions.find((name) => name.startsWith("exam-"));
  if (exam) await send({ do: "restore_exam", name: exam, part: state.exam?.part });
  if (exam && files.has(exam)) return;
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
  remember(keyOf(place), earlier.length ? earlier : null);
  if (place !== state.place?.id) notify(false, make("p", {}, "{{Baştan başlattığınız sahnedeki çalışmanız geri geldi.|Your work is back in the scene that you had reset.}}"));
  emit("layout", null);
}

find("#rewind").onclick = reset;
find("#reset").onclick = () => {
  if (!state.exercise) return reset();
  const confirm = button("{{Baştan başla|Start over}}", reset, "danger");
  notify(false, make("p", {}, "{{Bu göreve baştan başlansın mı? Şimdiki çalışmanız saklanır.|Start this task over? Your present work is kept.}}"), confirm);
  confirm.focus();
};
