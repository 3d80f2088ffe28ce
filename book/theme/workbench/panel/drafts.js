// Hands the editor's drafts to the engine.
import { send, state } from "../engine.js";
import { draftOf, keepDraft, textOf } from "../versions.js";

/** A manifest that works in every cluster, for a new file. @param {string} name */
export const sampleManifest = (name) => [
  "# {{Dilediğiniz gibi değiştirin, sonra Uygula’ya basın.|Change it as you like, then press Apply.}}",
  `apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: ${name}`,
  `spec:\n  replicas: 2\n  selector:\n    matchLabels:\n      app: ${name}`,
  `  template:\n    metadata:\n      labels:\n        app: ${name}`,
  "    spec:\n      containers:\n        - name: web\n          image: nginx:1.27\n",
].join("\n");

/** Returns whether there was something to save. */
export async function saveDrafts() {
  const edited = (state.files ?? []).filter((file) => textOf(file) !== file.text).map((file) => ({ ...file, text: textOf(file) }));
  if (!edited.length) return false;
  await send({ do: "save", files: Object.fromEntries(edited.map(({ name, text }) => [name, text])) });
  for (const { path, text } of edited) {
    const file = state.files?.find((own) => own.path === path);
    // The student may have typed on in the meantime.
    if (file?.text === text) keepDraft(file, draftOf(path)?.text ?? text);
  }
  return true;
}
