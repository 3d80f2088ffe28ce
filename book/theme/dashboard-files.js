// The dashboard's files in the page: the editor, dropping and pasting, and the list of the workspace.
"use strict";
(globalThis.Prova ??= {}).Files = ({ $, make, words, send, message, frame, focus, playIfOpened }) => {
  const { workspace, archive } = Prova;
  const { shortName, upload } = archive;
  /** The workspace's folder for the files that were dropped, or written at the prompt. */
  const OWN = ".prova/files/dashboard/";
  /** The manifest that the reader types. */
  const TYPED = "manifest.yaml";
  const EXAMPLE = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: 3
  selector:
    matchLabels:
      app: web
  template:
    metadata:
      labels:
        app: web
    spec:
      containers:
        - name: web
          image: nginx:1.27
`;
  /** CodeMirror, which is loaded on first use. */
  const tools = () => Prova.load("editor.js").then(() => Prova.editorTools);
  const failed = (error) => message({ text: `${words.unreadable} ${error.message}`, bad: true });

  /** Hands files to the engine. An archive is always an import. */
  const add = async (files, purpose) => {
    if (files.reduce((sum, file) => sum + file.size, 0) > archive.BYTES_MAX) return message({ text: archive.TOO_LARGE, bad: true });
    const isImport = (file) => /\.zip$|^exam-.*\.json$/i.test(file.name);
    if (files.some(isImport)) await archive.importWork(host, files.filter(isImport));
    try {
      const plain = await Promise.all(files.filter((file) => !isImport(file)).map((file) => upload(file.name, file)));
      if (plain.length > 0) await playIfOpened(() => send({ add: { files: plain, purpose } }));
    } catch (error) {
      failed(error);
    }
  };

  const tellKept = (version, word = words.kept) => message({ text: `${word} ${shortName(version)}`, topic: "kept", action: [words.work, showWork] });

  // What the editor holds. `kind` is "exercise", "stored", "typed" or "own" (both to be run), or "object" (kubectl edit).
  let open = null;
  let view = null;
  const current = () => open.files[$("editor-file").selectedIndex];
  const textOf = (file) => (file === open.shown ? view.state : file.state)?.doc.toString() ?? file.draft;
  const isChanged = (file) => textOf(file) !== file.text.replaceAll("\r\n", "\n");
  /** The fields of a file that the functions for drafts need. */
  const sourceOf = ({ path, text }) => ({ path, text, given: !workspace.files.has(path) });

  /** Stores what was typed as a draft. For `vi` and `kubectl edit` it is a kept version, which saving removes. */
  const keepTyped = (file, text = textOf(file)) => {
    if (file.readonly) return;
    if (open.kind !== "object") return workspace.keepDraft(sourceOf(file), isChanged(file) ? text : file.text);
    if (file.version) workspace.write({ [file.version]: null });
    file.version = text === file.text ? null : workspace.keep(file.path, text);
  };

  const label = () => open.files.forEach((file, place) => {
    const note = file.readonly ? ` (${words.readonly})` : isChanged(file) ? " •" : "";
    $("editor-file").options[place].textContent = shortName(file.name) + note;
  });

  const lint = async (file, doc) => {
    const response = file.readonly ? null : await send({ check: { name: file.name, text: doc.toString() } });
    /** Prova counts columns in characters, the editor in UTF-16 units. */
    const offset = (number, column) => {
      const line = doc.line(Math.min(Math.max(number, 1), doc.lines));
      return line.from + [...line.text].slice(0, column - 1).join("").length;
    };
    const found = (response?.outputs.find((output) => output.do === "diagnostics")?.found ?? []).map((one) => ({
      from: offset(one.line, one.column),
      to: offset(one.end_line, one.end_column),
      severity: one.severity === "note" ? "info" : one.severity,
      source: one.code,
      message: [one.message, one.suggestions.length > 0 && `${words.suggestion}: ${one.suggestions.join(", ")}`, one.help].filter(Boolean).join("\n"),
      place: `${one.line}:${one.column}`,
    }));
    const item = (one) => make("li", {}, make("button", {
      type: "button",
      className: one.severity,
      textContent: `${one.place} ${one.message}`,
      onclick: () => {
        view.dispatch({ selection: { anchor: Math.min(one.from, view.state.doc.length) }, scrollIntoView: true });
        view.focus();
      },
    }));
    if (open?.shown === file) $("problems").replaceChildren(...found.map(item));
    return found;
  };

  const show = () => {
    if (open.shown) open.shown.state = view.state;
    const file = (open.shown = current());
    $("problems").replaceChildren();
    view.setState(file.state ?? Prova.editorTools.state({
      text: file.draft,
      name: shortName(file.name),
      readonly: file.readonly,
      lint: (doc) => lint(file, doc),
      onSave: save,
      onChange: () => {
        keepTyped(file);
        label();
      },
    }));
    label();
  };

  const hide = () => {
    open = null;
    $("editor").hidden = true;
    focus();
  };

  const close = () => {
    if (open?.kind === "object") {
      // The text as it was makes kubectl cancel the edit.
      send({ edited: open.files[0].text });
      if (open.files[0].version) tellKept(open.files[0].version);
    }
    if (open) hide();
  };

  /** Gives a file its name in the workspace, and the text of its draft. */
  const withDraft = (kind, { name, ...rest }) => {
    const file = { name, path: kind === "exercise" || kind === "stored" || kind === "typed" ? name : OWN + name.replace("./", ""), ...rest };
    if (kind === "object" || file.readonly) return { ...file, draft: file.text };
    const lapsed = workspace.setLapsedDraftAside(sourceOf(file));
    if (lapsed) tellKept(lapsed);
    return { ...file, draft: workspace.textOf(sourceOf(file)) };
  };

  const edit = async (kind, name, files) => {
    const isOpen = open?.kind === kind && kind === "exercise" && open.files.some((file) => file.name === name);
    if (!isOpen) {
      const loaded = await tools().catch(failed);
      if (!loaded) return kind === "object" && send({ edited: files[0].text });
      close();
      view ??= loaded.view($("editor-text"));
      open = { kind, files: files.map((file) => withDraft(kind, file)), shown: null, exercise: frame()?.exercise };
      $("editor-file").replaceChildren(...files.map(() => make("option")));
      $("editor-save").textContent = { exercise: words.save, own: words.run, typed: words.run }[kind] ?? words.store;
      $("editor-apply").hidden = !["own", "typed"].includes(kind) || !frame()?.run || name.endsWith(".ron");
      $("editor").hidden = false;
    }
    $("editor-file").selectedIndex = open.files.findIndex((file) => file.name === name);
    show();
    view.focus();
  };

  const save = (action) => {
    const purpose = action === "apply" ? action : "open";
    const { kind, files, shown } = open;
    const saved = files.filter((file) => !file.readonly && (file === shown || isChanged(file)));
    for (const file of saved) {
      const text = textOf(file);
      if (kind === "object") {
        keepTyped(file, file.text);
        send({ edited: text });
        continue;
      }
      file.text = text;
      if (file.path.startsWith("alistirmalar/") && text !== workspace.files.get(file.path)) send({ keep_answer: file.path });
      // Stored at once: grading it may take long, or stop the engine. The engine stores a dropped file, without a dump's secrets.
      if (kind !== "own") workspace.write({ [file.path]: text });
      keepTyped(file);
      if (kind === "own") add([new File([text], file.name)], purpose);
      else if (kind === "typed") playIfOpened(() => send({ typed: { text, purpose } }));
      else send({ save: { name: file.name, text } });
    }
    if (kind === "object") hide();
    else label();
  };

  const editTyped = () => edit("typed", TYPED, [{ name: TYPED, text: workspace.files.get(TYPED) ?? EXAMPLE }]);

  /** Opens a text that could not be loaded, unless it comes from the editor. */
  const repair = (name, text) => !(open?.kind === "own" && open.shown?.name === name) && edit("own", name, [{ name, text }]);

  /** Follows a file or a draft that the dashboard or another tab has written. */
  const changed = (name) => {
    const file = open?.kind !== "object" && open?.files.find(({ path }) => name === path || name === workspace.DRAFTS + path);
    if (!file) return;
    // The stored copy of a dump lacks its secrets.
    if (open.kind !== "own") file.text = workspace.files.get(file.path) ?? file.text;
    const lapsed = workspace.setLapsedDraftAside(sourceOf(file));
    if (lapsed) tellKept(lapsed);
    file.draft = workspace.textOf(sourceOf(file));
    if (file !== open.shown) file.state = null;
    else if (textOf(file) !== file.draft.replaceAll("\r\n", "\n")) view.dispatch({ changes: { from: 0, to: view.state.doc.length, insert: file.draft } });
    label();
  };

  /** An Enter pressed during the grading is no work worth keeping. */
  const withoutBlankLines = (text) => text.split(/\r?\n/).filter((line) => line.trim()).join("\n");
  const hasRealChanges = () => open.files.some((file) => withoutBlankLines(textOf(file)) !== withoutBlankLines(file.text));

  /** The editor closes when its exercise is left or has just been solved, unless it has unsaved changes. */
  const follow = ({ exercise }, isJustSolved) => open?.kind === "exercise" && (isJustSolved || open.exercise !== exercise) && !hasRealChanges() && hide();

  const opener = (name) => {
    // A session without steps would show its empty cluster at 0 s.
    if (name.startsWith(".prova/oturum")) return () => playIfOpened(() => send({ link: { fragment: `session=${shortName(name)}`, anyway: false } }), true);
    const path = name.replace(workspace.DRAFTS, "");
    const text = workspace.files.get(path);
    if (path === TYPED) return editTyped;
    if (text === undefined || workspace.originalOf(path)) return undefined;
    if (path.startsWith(OWN)) return () => edit("own", path.slice(OWN.length), [{ name: path.slice(OWN.length), text }]);
    return path.startsWith("alistirmalar/") ? () => edit("stored", path, [{ name: path, text }]) : undefined;
  };

  /** Sends a request that also needs the drafts. */
  const sendWithDrafts = (request) => (send({ unchecked: archive.uncheckedFiles() }), send(request));
  const host = {
    contents: async () => (await sendWithDrafts("contents"))?.outputs.find((output) => output.do === "contents"),
    checkExport: () => sendWithDrafts("export"),
    importFiles: (files) => sendWithDrafts({ import: files }),
    restoreExam: (name) => send({ restore_exam: { name } }),
    tell: (text) => message({ text, topic: "work" }),
    opener,
  };
  Prova.importTexts = (texts) => archive.importTexts(host, texts);
  const showWork = () => archive.showWork(host);
  const exportAll = () => archive.exportWork(host, true).catch(failed);

  $("editor-file").onchange = show;
  $("editor-save").onclick = () => save();
  $("editor-apply").onclick = () => save("apply");
  $("editor-close").onclick = close;
  $("open").onclick = () => $("open-dialog").showModal();
  $("files").onclick = showWork;
  $("write").onclick = () => {
    $("open-dialog").close();
    editTyped();
  };
  for (const button of document.querySelectorAll("[data-pick]")) {
    button.onclick = () => {
      $("picker").value = "";
      $("picker").onchange = () => {
        button.closest("dialog").close();
        add([...$("picker").files], button.dataset.pick);
      };
      $("picker").click();
    };
  }

  const hasFiles = (event) => event.dataTransfer.types.includes("Files");
  addEventListener("dragover", (event) => {
    if (!hasFiles(event)) return;
    event.preventDefault();
    document.body.classList.add("dropping");
  });
  addEventListener("dragleave", () => document.body.classList.remove("dropping"));
  addEventListener("drop", (event) => {
    document.body.classList.remove("dropping");
    if (!hasFiles(event) || event.target.closest?.("#editor-text")) return;
    event.preventDefault();
    document.querySelector("dialog[open]")?.close();
    add([...event.dataTransfer.files], "drop");
  });
  addEventListener("paste", (event) => {
    if (event.target.closest?.("#editor")) return;
    const text = event.clipboardData.getData("text/plain");
    const isScenario = /^\s*(\/\/.*\n\s*)*(#!\[|(Scenario\s*)?\(\s*(\/\/|\w+\s*:))/.test(text.slice(0, 20_000));
    const isManifest = /^[ \t-]*apiVersion\s*:/m.test(text) || /^\s*\{[^]*"apiVersion"/.test(text);
    // A manifest in a here-document belongs to its command.
    const isForShell = frame()?.reading || (frame()?.prompt && /^[^\s#][^:\n]*<<-?\s*['"\\]?\w/m.test(text));
    const files = (isScenario || isManifest) && !isForShell ? [new File([text], `${words.pasted}.${isScenario ? "ron" : "yaml"}`)] : [...event.clipboardData.files];
    if (files.length > 0) {
      event.preventDefault();
      document.querySelector("dialog[open]")?.close();
      add(files, "drop");
    } else if (!event.target.closest?.("input, dialog") || (event.target.id === "line" && text.includes("\n"))) {
      // A text field would join the lines.
      event.preventDefault();
      send({ input: { paste: text } });
    }
  });

  return { edit, repair, changed, follow, exportAll, showWork, tellKept };
};
