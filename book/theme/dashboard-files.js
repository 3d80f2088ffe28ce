// The dashboard's files in the page: the editor, dropping and pasting, export and import.
"use strict";
(globalThis.Prova ??= {}).Files = ({ $, make, words, send, message, storage, frame, focus, playIfOpened }) => {
  const BYTES_MAX = 64 << 20;
  /** The signatures of a zip file's directory entry and of its end, and the ID of the extended timestamp. */
  const ZIP_ENTRY = 0x02014b50;
  const ZIP_END = 0x06054b50;
  const ZIP_TIMESTAMP = 0x5455;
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
  const shortName = (name) => name.split("/").pop();
  /** CodeMirror and the zip library, which are loaded on first use. */
  const tools = () => Prova.load("editor.js").then(() => Prova.editorTools);
  const failed = (error) => message({ text: `${words.unreadable} ${error.message}`, bad: true });

  const download = (name, content) => {
    const href = URL.createObjectURL(new Blob([content], { type: "application/octet-stream" }));
    make("a", { href, download: name }).click();
    setTimeout(() => URL.revokeObjectURL(href), 60_000);
  };

  /** A zip entry's options for the time of a file. `prova grade` treats a date in 1980 as unknown. */
  const zipTime = (millis) => {
    if (millis === null) return { mtime: new Date(1980, 0, 2) };
    // An entry's own date is local time. This extra field adds the time in UTC, which compares with that of any file.
    const field = new DataView(new ArrayBuffer(5));
    field.setUint8(0, 1);
    field.setUint32(1, millis / 1000, true);
    return { mtime: new Date(millis), extra: { [ZIP_TIMESTAMP]: new Uint8Array(field.buffer) } };
  };

  /** The times of a zip file's entries, in the order of its central directory. The zip library does not report them. */
  const zipTimes = (bytes) => {
    const data = new DataView(bytes.buffer);
    const short = (at) => data.getUint16(at, true);
    const long = (at) => data.getUint32(at, true);
    let end = bytes.length - 22;
    while (long(end) !== ZIP_END) end--;
    const times = [];
    // In a Zip64 file, the offset of the directory may be a placeholder. Its times are then unknown.
    for (let at = long(end + 16); at < end && long(at) === ZIP_ENTRY;) {
      const [clock, date] = [short(at + 12), short(at + 14)];
      let time = new Date(1980 + (date >> 9), ((date >> 5) & 15) - 1, date & 31, clock >> 11, (clock >> 5) & 63, (clock & 31) * 2);
      const fields = at + 46 + short(at + 28);
      const fieldsEnd = fields + short(at + 30);
      for (let field = fields; field + 9 <= fieldsEnd; field += 4 + short(field + 2)) {
        if (short(field) === ZIP_TIMESTAMP && bytes[field + 4] & 1) time = new Date(long(field + 5) * 1000);
      }
      times.push(time.getFullYear() > 1980 && time.getFullYear() < 2100 ? time.getTime() : null);
      at = fieldsEnd + short(at + 32);
    }
    return times;
  };

  const upload = (name, content) => new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.onload = () => resolve({ name, bytes: reader.result.split(",")[1] ?? "" });
    reader.onerror = () => reject(new Error(name));
    reader.readAsDataURL(new Blob([content]));
  });

  const unzip = async (file) => {
    let room = BYTES_MAX;
    const names = [];
    const filter = ({ name, originalSize }) => {
      names.push(name);
      if (/\/$|(^|\/)(__MACOSX\/|target\/|lock$)/.test(name)) return false;
      if ((room -= originalSize) < 0) throw new Error(`${file.name}. ${words.tooLarge}`);
      return true;
    };
    const archive = new Uint8Array(await file.arrayBuffer());
    const entries = (await tools()).unzipSync(archive, { filter });
    const times = zipTimes(archive);
    names.forEach((name, place) => entries[name] && storage.importedTimes.set(new TextDecoder().decode(entries[name]), times[place] ?? null));
    return Promise.all(Object.entries(entries).map(([name, bytes]) => upload(name, bytes)));
  };

  /** Hands files to the engine. An archive is always an import. */
  const add = async (files, purpose) => {
    if (files.reduce((sum, file) => sum + file.size, 0) > BYTES_MAX) return message({ text: words.tooLarge, bad: true });
    const isZip = (file) => /\.zip$/i.test(file.name);
    try {
      const plain = await Promise.all(files.filter((file) => !isZip(file)).map((file) => upload(file.name, file)));
      const imported = (await Promise.all(files.filter(isZip).map(unzip))).flat().concat(purpose === "import" ? plain : []);
      if (imported.length > 0) await send({ import: imported });
      if (plain.length > 0 && purpose !== "import") await playIfOpened(() => send({ add: { files: plain, purpose } }));
    } catch (error) {
      failed(error);
    } finally {
      storage.importedTimes.clear();
    }
  };

  // What the editor holds. `kind` is "exercise", "stored", "own" (to be run) or "object" (kubectl edit).
  let open = null;
  let view = null;
  const current = () => open.files[$("editor-file").selectedIndex];
  const textOf = (file) => (file === open.shown ? view.state : file.state)?.doc.toString() ?? file.text;
  const isChanged = (file) => textOf(file) !== file.text.replaceAll("\r\n", "\n");
  const hasChanges = () => open?.files.some(isChanged) ?? false;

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
      text: file.text,
      name: shortName(file.name),
      readonly: file.readonly,
      lint: (doc) => lint(file, doc),
      onSave: save,
      onChange: label,
    }));
    label();
  };

  const hide = () => {
    open = null;
    $("editor").hidden = true;
    focus();
  };

  /** False if the reader keeps the editor for its unsaved changes. */
  const close = () => {
    if (hasChanges() && !confirm(words.discard)) return false;
    // The text as it was makes kubectl cancel the edit.
    if (open?.kind === "object") send({ edited: open.files[0].text });
    if (open) hide();
    return true;
  };

  const edit = async (kind, name, files) => {
    const isOpen = open?.kind === kind && kind === "exercise" && open.files.some((file) => file.name === name);
    if (!isOpen) {
      const loaded = await tools().catch(failed);
      if (!loaded || !close()) return kind === "object" && send({ edited: files[0].text });
      view ??= loaded.view($("editor-text"));
      open = { kind, files, shown: null, exercise: frame()?.exercise };
      $("editor-file").replaceChildren(...files.map(() => make("option")));
      $("editor-save").textContent = { exercise: words.save, own: words.run }[kind] ?? words.store;
      $("editor-apply").hidden = kind !== "own" || !frame()?.run || name.endsWith(".ron");
      $("editor").hidden = false;
    }
    $("editor-file").selectedIndex = open.files.findIndex((file) => file.name === name);
    show();
    view.focus();
  };

  const save = (purpose) => {
    const { kind, files, shown } = open;
    const saved = files.filter((file) => !file.readonly && (file === shown || isChanged(file)));
    for (const file of saved) {
      const text = textOf(file);
      // A repaired file may be a dump with secrets. It is not stored, so its changes still count as unsaved.
      if (kind !== "own" || file.isStored) file.text = text;
      if (kind === "object") send({ edited: text });
      else if (kind === "own") {
        if (file.isStored) {
          storage.write({ [file.name]: text });
          send({ stored: { name: file.name, text, conflict: false } });
        }
        add([new File([text], file.name)], purpose === "apply" ? purpose : "open");
      } else {
        // Stored at once: grading it may take long, or stop the engine.
        storage.write({ [file.name]: text });
        send({ save: { name: file.name, text } });
      }
    }
    if (kind === "object") hide();
    else label();
  };

  const editTyped = () => edit("own", TYPED, [{ name: TYPED, text: storage.files.get(TYPED) ?? EXAMPLE, isStored: true }]);

  /** Opens a text that could not be loaded, unless it comes from the editor. */
  const repair = (name, text) => open?.shown?.name !== name && edit("own", name, [{ name, text }]);

  /** Follows a file that the dashboard or another tab has written. Unsaved changes stay. */
  const changed = (name, text, isForeign) => {
    const file = open?.files.find((one) => one.name === name && (open.kind !== "own" || one.isStored));
    if (!file || text === null || text === file.text) return;
    const isEdited = isChanged(file);
    if (isEdited && isForeign) storage.forget(name);
    file.text = text;
    if (!isEdited && file === open.shown) view.dispatch({ changes: { from: 0, to: view.state.doc.length, insert: text } });
    else if (!isEdited) file.state = null;
    label();
  };

  /** An Enter pressed during the grading is no work worth keeping. */
  const withoutBlankLines = (text) => text.split(/\r?\n/).filter((line) => line.trim()).join("\n");
  const hasRealChanges = () => open.files.some((file) => withoutBlankLines(textOf(file)) !== withoutBlankLines(file.text));

  /** The editor closes when its exercise is left or has just been solved, unless it has unsaved changes. */
  const follow = ({ exercise }, isJustSolved) => open?.kind === "exercise" && (isJustSolved || open.exercise !== exercise) && !hasRealChanges() && hide();

  const exportAll = async () => {
    const loaded = await tools().catch(failed);
    const entries = [...storage.files].map(([name, text]) => [name, [new TextEncoder().encode(text), zipTime(storage.savedAt(name))]]);
    if (!loaded) return;
    download(words.archive, loaded.zipSync(Object.fromEntries(entries)));
    // The dialog would hide the warning about solved exercises that no longer pass.
    if ((await send("export"))?.outputs.some((output) => output.do === "message")) $("files-dialog").close();
  };

  /** A session names its files as seen from its folder. */
  const openSession = async (name) => {
    const file = await upload(name.replace(/(\.ron)?(\.\w+(-\d+)?)?$/, ".ron"), storage.files.get(name));
    return send({ add: { files: [file], purpose: "open" } });
  };

  const list = () => {
    const row = ([name, text]) => {
      const button = (word, onclick) => make("button", { type: "button", textContent: word, ariaLabel: `${word}: ${name}`, onclick });
      const isSession = name.startsWith(".prova/oturum");
      const isProgress = name.startsWith(".prova/") && !isSession;
      const opens = button(words.open, async () => {
        $("files-dialog").close();
        if (name === TYPED) return editTyped();
        if (!isSession) return edit("stored", name, [{ name, text }]);
        openSession(name);
      });
      const removes = button(words.remove, () => {
        if (!confirm(`${words.reallyRemove}\n${name}`)) return;
        storage.write({ [name]: null });
        send({ stored: { name, text: null, conflict: false } });
        list();
        $("export").focus();
      });
      return make("li", {}, make("code", { textContent: name }), ...(isProgress ? [] : [opens]),
        button(words.download, () => download(shortName(name), text)), ...(isProgress ? [] : [removes]));
    };
    const own = [...storage.files].filter(([name]) => !/\/(text\.md|revision\.txt)$/.test(name));
    const rows = own.sort(([one], [other]) => one.localeCompare(other, "en", { numeric: true })).map(row);
    $("stored").replaceChildren(...(rows.length > 0 ? rows : [make("li", { textContent: words.nothing })]));
    $("export").disabled = rows.length === 0;
  };

  $("editor-file").onchange = show;
  $("editor-save").onclick = () => save();
  $("editor-apply").onclick = () => save("apply");
  $("editor-close").onclick = close;
  $("export").onclick = exportAll;
  $("open").onclick = () => $("open-dialog").showModal();
  $("files").onclick = () => {
    list();
    $("files-dialog").showModal();
  };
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

  return { edit, repair, download, changed, follow, exportAll, hasChanges, openSession };
};
