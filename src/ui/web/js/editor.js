// What the pages need of CodeMirror and fflate. `.ci/web-engine` bundles it as `editor.js`.
import { defaultKeymap, history, historyKeymap, indentLess, indentMore } from "@codemirror/commands";
import { yaml } from "@codemirror/lang-yaml";
import { HighlightStyle, StreamLanguage, bracketMatching, indentUnit, syntaxHighlighting } from "@codemirror/language";
import { lintGutter, lintKeymap, linter } from "@codemirror/lint";
import { search, searchKeymap } from "@codemirror/search";
import { EditorState } from "@codemirror/state";
import { EditorView, highlightActiveLineGutter, highlightSpecialChars, keymap, lineNumbers } from "@codemirror/view";
import { tags } from "@lezer/highlight";
import { unzipSync, zipSync } from "fflate";

const TURKISH = {
  Find: "Bul", Replace: "Yerine", next: "sonraki", previous: "önceki", all: "tümü", "match case": "büyük/küçük harf",
  regexp: "düzenli ifade", "by word": "tam sözcük", replace: "değiştir", "replace all": "tümünü değiştir", close: "kapat",
  "Go to line": "Satıra git", go: "git", Diagnostics: "Tanılar", "No diagnostics": "Tanı yok",
};

const colours = HighlightStyle.define([
  { tag: [tags.propertyName, tags.definition(tags.propertyName)], color: "var(--link)" },
  { tag: [tags.string, tags.special(tags.string)], color: "var(--code)" },
  { tag: tags.keyword, fontWeight: "600" },
  { tag: [tags.comment, tags.meta], color: "var(--quiet)", fontStyle: "italic" },
]);

/** RON, whose raw strings hold YAML and may span lines. `closing` ends the string that is open. */
const ron = StreamLanguage.define({
  startState: () => ({ closing: "" }),
  token(stream, open) {
    if (open.closing) {
      if (stream.match(open.closing)) open.closing = "";
      else if (stream.match(/^[\w./-]+(?=:(\s|$))/)) return "propertyName";
      else if (!stream.match(/^[\w./-]+/)) stream.next();
      return "string";
    }
    if (stream.match(/^r#+"/)) open.closing = `"${stream.current().slice(1, -1)}`;
    if (open.closing || stream.match(/^"(\\.|[^"\\])*"?/)) return "string";
    if (stream.match(/^\/\/.*/)) return "comment";
    if (stream.match(/^\w+(?=\s*:)/)) return "propertyName";
    if (stream.match(/^[a-z_]\w*(?=\()/)) return "keyword";
    if (!stream.match(/^\w+/)) stream.next();
    return null;
  },
});

const panel = { background: "var(--box)", color: "var(--text)", borderColor: "var(--line)" };
const theme = EditorView.theme({
  ".cm-content": { caretColor: "var(--text)" },
  ".cm-gutters": { ...panel, color: "var(--quiet)" },
  ".cm-activeLineGutter": { background: "var(--ground)", color: "var(--text)" },
  ".cm-tooltip": { ...panel, maxWidth: "min(32rem, 90vw)" },
  ".cm-panels": panel,
  ".cm-button": { ...panel, backgroundImage: "none" },
  ".cm-textfield": panel,
});

const indent = (view) => {
  if (view.state.readOnly) return false;
  if (!view.state.selection.main.empty) return indentMore(view);
  view.dispatch(view.state.replaceSelection("  "));
  return true;
};

/** The YAML mode keeps the indentation after a key without a value, where a nested block nearly always follows. */
const openBlock = (view) => {
  const { empty, head } = view.state.selection.main;
  const line = view.state.doc.lineAt(head);
  const key = /^([ -]*)[^#\s][^#]*: *$/.exec(line.text);
  if (view.state.readOnly || !empty || head !== line.to || !key) return false;
  view.dispatch(view.state.replaceSelection(`\n${" ".repeat(key[1].length + 2)}`), { scrollIntoView: true, userEvent: "input" });
  return true;
};

/** Shows what a diagnostic has between backticks as code. */
const withCode = (diagnostic) => ({
  ...diagnostic,
  renderMessage() {
    const message = document.createElement("span");
    const code = (textContent) => Object.assign(document.createElement("code"), { textContent });
    message.append(...diagnostic.message.split(/`([^`]*)`/).map((part, index) => (index % 2 ? code(part) : part)));
    return message;
  },
});

const state = ({ text, name, readonly, lint, onSave, onChange }) => EditorState.create({
  doc: text,
  extensions: [
    lineNumbers(), highlightActiveLineGutter(), highlightSpecialChars(), history(), bracketMatching(), search({ top: true }),
    indentUnit.of("  "), theme, syntaxHighlighting(colours), lintGutter(),
    /\.(ya?ml|json)(\.|$)/i.test(name) ? yaml() : /\.ron$/.test(name) ? ron : [],
    linter(async (view) => (await lint(view.state.doc)).map(withCode), { delay: 350 }),
    EditorState.readOnly.of(Boolean(readonly)),
    EditorState.phrases.of(document.documentElement.lang === "tr" ? TURKISH : {}),
    EditorView.contentAttributes.of({ "aria-label": name, tabindex: "0" }),
    EditorView.updateListener.of((update) => update.docChanged && onChange()),
    // Tab indents. After Esc it leaves the editor, which CodeMirror sees to.
    keymap.of([
      { key: "Mod-s", run: () => (onSave(), true), preventDefault: true },
      { key: "Enter", run: openBlock },
      { key: "Tab", run: indent, shift: indentLess },
      ...defaultKeymap, ...historyKeymap, ...searchKeymap, ...lintKeymap,
    ]),
  ],
});

globalThis.Prova.editorTools = { state, view: (parent) => new EditorView({ parent }), unzipSync, zipSync };
