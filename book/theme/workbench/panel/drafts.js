// Text in the editor and answers in a form that were not yet given to the engine. They survive a reload.
import { send, state } from "../engine.js";
import { recall, remember } from "../memory.js";

/** A manifest that works in every cluster, for a new file. @param {string} name */
export const sampleManifest = (name) => [
  "# {{Dilediğiniz gibi değiştirin, sonra Uygula’ya basın.|Change it as you like, then press Apply.}}",
  `apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: ${name}`,
  `spec:\n  replicas: 2\n  selector:\n    matchLabels:\n      app: ${name}`,
  `  template:\n    metadata:\n      labels:\n        app: ${name}`,
  "    spec:\n      containers:\n        - name: web\n          image: nginx:1.27\n",
].join("\n");

/** @param {Workbench.File} file */
export const draftKey = (file) => `draft:${state.exercise?.id ?? state.player?.scene}:${file.name}`;

/** A draft lapses when its file is changed in another way, such as by `sed -i`. @param {Workbench.File} file @returns {string} */
export function textOf(file) {
  const draft = recall(draftKey(file));
  return draft?.base === file.text ? draft.text : file.text;
}

/** @param {Workbench.File} file @param {string} text */
export function keepDraft(file, text) {
  remember(draftKey(file), text === file.text ? null : { base: file.text, text });
}

export const editedFiles = () => (state.files ?? []).filter((file) => textOf(file) !== file.text);

/** The options of a choice may differ between the languages. @param {string} id @param {string} question */
export const answerKey = (id, question) => `answer:{{tr|en}}:${id}:${question}`;

/** Drops the drafts of the answers that the engine has accepted. */
export function dropSavedAnswers() {
  const { id = "", questions = [] } = state.exercise ?? {};
  if (questions.some(({ error }) => error)) return;
  for (const { name, answer } of questions) if (recall(answerKey(id, name)) === answer) remember(answerKey(id, name), null);
}

export function dropDrafts() {
  const { id = "", questions = [] } = state.exercise ?? {};
  for (const { name } of questions) remember(answerKey(id, name), null);
  for (const file of state.files ?? []) remember(draftKey(file), null);
}

/** Returns whether there was something to save. */
export async function saveDrafts() {
  const edited = editedFiles().map((file) => ({ name: file.name, key: draftKey(file), text: textOf(file) }));
  if (!edited.length) return false;
  await send({ do: "save", files: Object.fromEntries(edited.map(({ name, text }) => [name, text])) });
  for (const { name, key, text } of edited) {
    const file = state.files?.find((own) => own.name === name);
    // The student may have typed on in the meantime.
    if (file?.text === text && key === draftKey(file)) keepDraft(file, recall(key)?.text ?? text);
  }
  return true;
}
