// The display settings, which belong to the device and not to the workspace.
import { stored } from "./workspace.js";

/** Returns a setting. With a value, first stores that if it is possible. @param {string} name @param {unknown} [value] */
export function setting(name, value) {
  try {
    if (value !== undefined) localStorage.setItem(`prova:setting:${name}`, String(value));
  } catch {
    // The setting lasts as long as the page.
  }
  return stored(`prova:setting:${name}`);
}
