// The script of storage.html, whose local storage all pages share in a browser that gives each file its own.

/** After one refused write, the later ones are refused too, so that no text is replaced before it is kept. */
let hasRefused = false;
/** @param {Page.FrameMessage} message */
const post = (message) => parent.postMessage(message, "*");

/** @param {string} key @param {string | null} value */
function store(key, value) {
  try {
    if (hasRefused) throw new Error(key);
    if (value === null) localStorage.removeItem(key);
    else localStorage.setItem(key, value);
  } catch {
    hasRefused = true;
    post({ refused: key });
  }
}

// Only a file can embed a file. On a web server, any site could embed this page and read the workspace.
if (location.protocol === "file:" && parent !== window) {
  addEventListener("message", ({ source, data }) => source === parent && store(data.key, data.value));
  addEventListener("storage", ({ key }) => key && post({ key, value: localStorage.getItem(key) }));
  try {
    post({ entries: { ...localStorage } });
  } catch {
    post({ entries: null });
  }
}
