// The dashboard in a page: sends input and time to the engine, and shows what comes back.
"use strict";
Prova.run(() => {
  const $ = (id) => document.getElementById(id);
  const all = (selector) => [...document.querySelectorAll(selector)];
  const make = (tag, properties = {}, ...children) => {
    const element = Object.assign(document.createElement(tag), properties);
    element.append(...children);
    return element;
  };
  if (!Prova.hasEngine) {
    $("no-engine").hidden = false;
    return;
  }
  $("without").hidden = true;
  for (const element of all(".live")) element.hidden = false;

  const FRAME_MS = 33;
  /** After so long without input, the engine may do work that nobody waits for. */
  const IDLE_MS = 1500;
  /** After so long without an answer, the engine counts as stuck. */
  const STUCK_MS = 4000;
  /** With fewer columns, the dashboard shows a list in place of a picture. */
  const PICTURE_COLUMNS = 72;
  const KEYS_SHOWN = 6;
  /** The keys whose commands have a button above the screen. */
  const TOOLBAR_KEYS = /^(Space|⇧?[←→].*|[cwK])$/;
  /** The keys for a hint, the exercises, the actions and closing, which the strip never drops. */
  const VITAL_KEYS = ["h", "l", "m", "Esc"];
  const pageTitle = document.title;
  const words = JSON.parse($("words").textContent);
  const screen = Prova.Screen($("screen"));
  const prefersDark = matchMedia("(prefers-color-scheme: dark)");
  const isTouch = matchMedia("(pointer: coarse)");
  const focus = () => ($("as-text").checked ? $("text") : $("screen")).focus({ preventScroll: true });
  const times = { input: 0, tick: 0, frame: 0, answer: 0, busy: 0 };
  let engine = null;
  let started = null;
  let frame = null;
  /** What the last response said of the work that is left. */
  let state = {};
  let waiting = 0;
  let address = location.hash.slice(1);
  let isFromLink = false;
  let isNavigating = false;
  let shownPlace = "";
  let downloaded = {};
  Prova.onLoading((loading) => (downloaded = loading));
  let [tickTimer, addressTimer] = [0, 0];
  const cancelAddress = () => {
    clearTimeout(addressTimer);
    addressTimer = 0;
  };

  /** Shows a message until it is closed, or replaced by the next one of its `topic`. */
  const message = ({ text, bad = false, topic = "engine", action = null }) => {
    dismiss(topic);
    const box = make("div", { className: bad ? "bad" : "" }, make("p", { textContent: text, className: text.includes("-->") ? "code" : "" }));
    const button = (textContent, then) => make("button", { type: "button", textContent, onclick: () => {
      box.remove();
      focus();
      then?.();
    } });
    box.append(...(action ? [button(...action)] : []), button(words.close));
    box.dataset.topic = topic;
    $("messages").append(box);
  };
  const dismiss = (topic) => all("#messages > *").forEach((box) => box.dataset.topic === topic && box.remove());

  let hasWarned = false;
  const { workspace } = Prova;
  workspace.watch({
    onChange: (stored) => {
      // The editor may be in the middle of the change.
      queueMicrotask(() => files.changed(stored.name));
      if (!workspace.isPageFile(stored.name)) send({ stored });
    },
    onConflict: (version) => files.tellKept(version, words.conflict),
    onStored: (fails) => {
      if (!fails) dismiss("storage");
      else if (!hasWarned) message({ text: words.unstored, bad: true, topic: "storage", action: [words.export, files.exportAll] });
      hasWarned = fails;
    },
  });

  workspace.adviseExport((text) => message({ text, topic: "advice", action: [words.export, files.exportAll] }));

  const chooseKeys = () => {
    const offered = frame.keys.slice(0, -1).filter(({ label }, place) => place === 0 || !frame.run || !TOOLBAR_KEYS.test(label));
    const isVital = ({ label }) => Number(VITAL_KEYS.includes(label));
    const chosen = [...offered].sort((one, other) => isVital(other) - isVital(one)).slice(0, KEYS_SHOWN);
    // The last key opens the help, which a line of input would take for a letter.
    return [...offered.filter((key) => chosen.includes(key)), ...(frame.typing ? [] : frame.keys.slice(-1))];
  };

  const showKeys = (keys, leadsOn) => {
    const signature = JSON.stringify([keys, leadsOn]);
    if ($("keys").dataset.signature === signature) return;
    const hadFocus = [...$("keys").children].indexOf(document.activeElement);
    const button = (key, label, word) => {
      const element = make("button", { type: "button" }, make("kbd", { textContent: label }), word && ` ${word}`);
      element.dataset.key = key;
      element.classList.toggle("main", leadsOn && key === "Enter");
      return element;
    };
    $("keys").dataset.signature = signature;
    $("keys").replaceChildren(...keys.flatMap(({ label, word, presses }) => {
      if (presses.length === 0) return make("span", { textContent: `${label} ${word}` });
      return presses.map((key, place) => button(key, presses.length > 1 ? key : label, place === presses.length - 1 ? word : ""));
    }));
    if (hadFocus >= 0) ($("keys").children[hadFocus] ?? $("keys").firstChild).focus();
  };

  const setText = (element, text) => element.textContent !== text && (element.textContent = text);
  const showSentences = (sentences) => {
    const list = $("sentences");
    const before = new Set([...list.children].map((item) => item.textContent));
    sentences.forEach((sentence, place) => setText(list.children[place] ?? list.appendChild(make("li")), sentence));
    while (list.children.length > sentences.length) list.lastChild.remove();
    return sentences.filter((sentence) => !before.has(sentence));
  };

  /** Shows the controls that apply. Only the one that leads on is bright. */
  const showControls = (isJustSolved) => {
    const { run, exercise, chapter, solved, editable, typing } = frame;
    files.follow(frame, isJustSolved);
    const keys = chooseKeys();
    $("controls").hidden = !run && !editable && !solved;
    for (const control of all("[data-run]")) control.disabled = !run;
    $("next").hidden = !solved;
    $("edit").hidden = !editable || typing;
    $("edit").classList.toggle("main", !solved);
    const enterLeadsOn = !solved && $("edit").hidden && keys[0]?.label === "Enter";
    $("play").classList.toggle("main", !exercise && !enterLeadsOn);
    showKeys(keys, enterLeadsOn);
    if (isJustSolved && document.activeElement === $("screen") && !typing) $("next").focus();
    $("book").href = `${chapter ?? "index"}.html`;
    const title = [exercise ?? chapter ?? run?.name, pageTitle].filter(Boolean).join(" - ");
    if (document.title !== title) document.title = title;
  };

  let isScrolling = false;
  const showScrollBar = () => {
    const { above = 0, visible = 0, below = 0 } = frame.scrollback ?? {};
    Object.assign($("scroll"), { hidden: above + below === 0, max: above + below });
    $("scroll").style.setProperty("--thumb", `${Math.max(40, (screen.rowHeight() * visible ** 2) / (above + visible + below || 1))}px`);
    if (!isScrolling) $("scroll").value = above;
  };
  /** The engine scrolls a limited number of rows at once, so this goes on while the output moves. */
  const followScrollBar = async () => {
    if (isScrolling) return;
    isScrolling = true;
    for (let from = null; frame?.scrollback && ![from, $("scroll").valueAsNumber].includes(frame.scrollback.above);) {
      from = frame.scrollback.above;
      await input({ scroll: Math.max(-200, Math.min(200, $("scroll").valueAsNumber - from)) });
    }
    isScrolling = false;
  };

  let hasInput = false;
  const show = (next) => {
    const hadPicture = frame?.picture;
    const isJustSolved = next.solved && frame?.solved === false && !$("editor").hidden;
    const { run, notice, headline, sentences } = (frame = next);
    if (hadPicture !== frame.picture) fit();
    screen.draw(frame);
    showScrollBar();
    showControls(isJustSolved);
    // A screen reader hears what a key has changed, and the headline while a run plays.
    const news = sentences ? showSentences(sentences) : [];
    if (hasInput && news.length > 0) setText($("spoken"), [frame.chosen, ...news.slice(0, 12)].filter(Boolean).join(" "));
    else if (notice || (hasInput && frame.chosen) || run?.playing) setText($("spoken"), notice || (hasInput && frame.chosen) || headline);
    hasInput = false;
    $("play").classList.toggle("playing", Boolean(run?.playing));
    $("play").ariaLabel = $("play").title = run?.playing ? words.pause : words.play;
    $("digest-line").hidden = !run;
    for (const part of ["time", "pace", "digest"]) setText($(part), run?.[part] ?? "");
    $("timeline").ariaValueText = run?.time ?? null;
    if (scrubbed === null && !$("timeline").matches(":active")) $("timeline").value = run?.share ?? 0;
    document.documentElement.dataset.live = "";
  };

  const showShare = ({ moment, why, place, own_text: hasOwnText }) => {
    const link = (fragment) => `${location.href.split("#")[0]}#${fragment}`;
    $("share-moment").hidden = !moment;
    $("link").value = moment ? link(moment) : "";
    $("place").value = link(place ?? "home");
    $("share-place").hidden = Boolean(moment) && !place;
    $("share-digest").textContent = new URLSearchParams(moment ?? "").get("digest");
    $("share-own").hidden = !hasOwnText;
    $("share-why").textContent = frame?.run ? why : "";
    $("share-local").hidden = location.protocol !== "file:";
    $("copied").textContent = "";
    $("share-dialog").showModal();
  };

  /** The overview, lesson, exercise, session or scenario of an address, without the moment in it. */
  const placeOf = (fragment) => (/\b(exercise|quiz|lesson|session)=[^&]*/.exec(fragment) ?? /\bscenario=[^&]*/.exec(fragment))?.[0] ?? fragment;
  /** The current history entry as Back should find it. Null until the engine has named its address. */
  let entry = null;

  const showAddress = ({ fragment }) => {
    if (isNavigating) return;
    // A link that could not be opened stays, to be looked at or copied.
    const isRefused = all("#messages > [data-topic=engine]").length > 0 && !fragment.startsWith("session=");
    if (isRefused || location.hash.slice(1) !== address) return;
    // So does one to a run that has no address of its own.
    if (fragment === "home" && frame?.run && isFromLink) fragment = address;
    isFromLink &&= Boolean(frame?.run);
    const url = `${location.href.split("#")[0]}${fragment && `#${fragment}`}`;
    // The current lesson has an empty address, which no longer leads to it once the reader has left.
    const kept = !fragment && frame?.chapter ? { lesson: frame.chapter } : null;
    // A run that is too large to store has the address of the overview.
    const isSameRun = entry?.run === frame?.run?.number;
    const isOtherPlace = placeOf(fragment) === placeOf(address) ? fragment === "home" && !isSameRun : !(isSameRun && frame?.run);
    if (entry && isOtherPlace) {
      history.replaceState(entry.kept, "");
      history.pushState(kept, "", url);
    } else if (fragment !== address || kept?.lesson !== history.state?.lesson) history.replaceState(kept, "", url);
    entry = { kept, run: frame?.run?.number };
    address = location.hash.slice(1);
    for (const twin of [$("twin"), $("twin-too")]) twin.hash = address;
  };

  const OUTPUTS = {
    message: ({ text, bad, anyway }, topic) => message({ text, bad, topic, action: anyway && [words.anyway, () => send({ link: { fragment: anyway, anyway: true } })] }),
    edit: ({ name, files: own }) => files.edit("exercise", name, own),
    repair: ({ name, text }) => files.repair(name, text),
    edit_object: ({ name, text }) => files.edit("object", name, [{ name, text }]),
    download: ({ name, text }) => Prova.archive.download(name, text),
    unstored: ({ text }) => message({ text, bad: true, topic: "session", action: [words.download, () => send("download")] }),
    // Each file has a message of its own.
    file_not_stored: ({ text }) => message({ text, bad: true, topic: text }),
    answer_kept: () => message({ text: words.passing, topic: "kept", action: [words.work, files.showWork] }),
    address: showAddress,
    share: showShare,
  };

  const showBusy = () => {
    const now = performance.now();
    const silence = waiting > 0 ? now - times.answer : 0;
    const grading = state.grading?.awaited && state.grading;
    const word = !frame ? words.loading : grading ? words.grading : state.seeking ? words.seeking : silence > (state.grading && waiting === 1 ? STUCK_MS : 500) && words.working;
    if (!word || (!engine && waiting === 0)) times.busy = now;
    $("busy").hidden = now - times.busy < 250;
    const { phase, loaded, total } = downloaded;
    const megabytes = (bytes) => (bytes / 1e6).toLocaleString(document.documentElement.lang, { maximumFractionDigits: 1 });
    const amount = phase === "fetching" && total > 0 ? ` ${megabytes(loaded)} / ${megabytes(total)} MB` : "";
    setText($("busy-words"), $("busy").hidden ? "" : word + amount);
    const bar = $("busy").querySelector("progress");
    if (amount) bar.value = loaded / total;
    else if (grading && grading.done > 0) bar.value = grading.done / grading.all;
    else bar.removeAttribute("value");
    $("stop").hidden = !engine;
    $("screen").ariaBusy = String(Boolean(word));
  };

  /** Asks for the next tick when one is due. Nothing is asked while a request is on its way. */
  const schedule = () => {
    clearTimeout(tickTimer);
    if (waiting > 0 || !engine || !(state.busy || state.grading)) return;
    const now = performance.now();
    const idleIn = times.input + IDLE_MS - now;
    const tick = () => {
      const then = performance.now();
      const millis = Math.floor(then - times.tick);
      times.tick += millis;
      // Playing ahead changes little on the screen.
      const gap = frame?.run?.playing ? FRAME_MS - 8 : state.seeking || state.grading?.awaited ? 100 : 400;
      call({ dashboard: { tick: { millis, idle: then - times.input >= IDLE_MS } }, draw: then - times.frame >= gap });
    };
    if (state.urgent) tick();
    else tickTimer = setTimeout(tick, Math.max(0, state.busy ? times.tick + FRAME_MS - now : idleIn));
  };

  const call = async (request) => {
    const own = engine;
    if (!own) return null;
    if (waiting++ === 0) times.answer = performance.now();
    const since = workspace.revision();
    let response;
    try {
      response = await own.call(request);
    } catch (error) {
      if (engine === own) crashed(error, Boolean(request.start));
      return null;
    } finally {
      waiting--;
      times.answer = performance.now();
    }
    if (response.error) {
      message({ text: response.error, bad: true });
      return null;
    }
    // Time in which nothing played is not made up for.
    if (!state.busy) times.tick = performance.now();
    state = response;
    workspace.write(response.writes, since);
    for (const [name, text] of Object.entries(response.writes)) {
      // After a reset, a draft would hide the starter file.
      if (text === null && !workspace.isPageFile(name)) workspace.setAside(workspace.DRAFTS + name);
      files.changed(name);
    }
    if (response.frame) {
      times.frame = performance.now();
      show(response.frame);
      // A session's address follows its clock, but browsers limit how often the history may change.
      if (!address.startsWith("session=") || !frame.run?.playing) cancelAddress();
      addressTimer ||= setTimeout(() => (cancelAddress(), state.seeking || send("address")), 500);
      // A run that plays never rests, but needs its history entry.
      const place = [frame.run?.number, frame.exercise, frame.chapter].join();
      if (place !== shownPlace && !state.seeking && !isNavigating) {
        shownPlace = place;
        send("address");
      }
    }
    // Update the address as soon as a run is stored as a session, because the old one opens the unchanged run.
    if (Object.keys(response.writes).some((name) => name.startsWith(".prova/oturum")) && (!frame?.run?.playing || !address.startsWith("session="))) send("address");
    // What an import or an export has to say is not replaced by the engine's other messages.
    const topic = request.dashboard?.import || request.dashboard?.restore_exam ? "import" : request.dashboard === "export" ? "export" : "engine";
    for (const output of response.outputs) OUTPUTS[output.do]?.(output, topic);
    schedule();
    return response;
  };

  const send = (dashboard) => {
    if (dashboard === "export") dismiss("export");
    if (Object.hasOwn(dashboard, "link") || dashboard.add || dashboard.typed || dashboard.input?.button === "lessons") dismiss("engine");
    if (dashboard.add || dashboard.typed) isFromLink = false;
    // A command, a file or a link that comes while the engine loads waits for it.
    const waits = typeof dashboard === "string" || ["add", "typed", "unchecked", "import", "restore_exam", "link"].some((name) => dashboard[name]);
    return !engine && waits ? started.then(() => call({ dashboard })) : call({ dashboard });
  };

  const input = (pressed, isRepeat = false) => {
    times.input = performance.now();
    hasInput = true;
    // A key that is held does not pile up behind a slow step.
    return isRepeat && waiting > 2 ? null : send({ input: pressed });
  };

  /** Plays the run that `open` opens, since a paused cluster at 0 s is empty. */
  const playIfOpened = async (open, onlyAtStart = false) => {
    const before = frame?.run?.number;
    await open();
    const opened = frame?.run?.number;
    while (engine && state.seeking) await new Promise((resolve) => setTimeout(resolve, FRAME_MS));
    if (onlyAtStart && frame?.run?.share > 0) return;
    if (frame?.run && opened !== before && opened === frame.run.number && !frame.run.playing) await send({ input: { button: "play" } });
  };

  /** Only the latest position of a drag is sent. */
  let scrubbed = null;
  const scrub = async (share) => {
    const isFirst = scrubbed === null;
    scrubbed = share;
    if (!isFirst) return;
    for (let sent = null; sent !== scrubbed;) await input({ scrub: (sent = scrubbed) });
    scrubbed = null;
  };

  const isDark = () => ($("scheme").value ? $("scheme").value === "dark" : prefersDark.matches);
  let size = [];
  const fit = () => {
    const isWidened = $("widen").matches(".on");
    const next = screen.measure(Number($("size").value), frame?.picture && isWidened ? PICTURE_COLUMNS : 1);
    $("widen").hidden = !frame?.picture || next[0] >= PICTURE_COLUMNS + Number(isWidened);
    if (String(next) !== String(size)) send({ size: (size = next) });
  };

  const start = async (fragment) => {
    [frame, state] = [null, {}];
    waiting++;
    const loaded = await Prova.engine().catch((error) => {
      message({ text: `${words.unloadable}\n${error.message}`, bad: true, topic: "crash", action: [words.retry, () => start(fragment)] });
    });
    waiting--;
    if (!loaded) return;
    // A copy, by which `call` tells this worker from one that has stopped.
    engine = { ...loaded };
    const still = matchMedia("(prefers-reduced-motion: reduce)").matches;
    await call({ start: { lang: document.documentElement.lang, size, dark: isDark(), still, files: workspace.engineFiles(), fragment } });
  };

  /** Starts anew at the overview, since what was open may stop the engine again. */
  const crashed = (error, wasStarting) => {
    engine = null;
    const text = error.message === words.stopped ? words.stopped : `${words.crashed}\n${error.message}`;
    const isStuck = wasStarting && address === "home";
    message({ text, bad: true, topic: "crash", action: isStuck && [words.retry, () => start("home")] });
    history.replaceState(null, "", `#${(address = "home")}`);
    if (!isStuck) start("home");
  };

  const files = Prova.Files({ $, make, words, send, message, frame: () => frame, focus, playIfOpened });
  Prova.Input({ $, screen, input, scrub, frame: () => frame });

  for (const button of all("[data-command]")) {
    if (button.ariaLabel) button.title = button.ariaLabel;
    button.onclick = (event) => {
      input({ button: button.dataset.command });
      // Who works the transport by keyboard stays on its button; all other commands go on in the screen.
      if (button.id === "kubectl" && isTouch.matches && !frame?.prompt) $("line").focus();
      else if (event.detail > 0 || !button.ariaLabel) focus();
    };
  }
  $("timeline").oninput = () => scrub(Number($("timeline").value));
  $("timeline").onkeydown = (event) => {
    const by = { ArrowLeft: -100, ArrowDown: -100, ArrowRight: 100, ArrowUp: 100 }[event.key];
    if (!by) return;
    event.preventDefault();
    $("timeline").valueAsNumber += by;
    $("timeline").oninput();
  };
  $("timeline").onpointerup = $("scroll").onpointerup = focus;
  $("scroll").oninput = followScrollBar;
  $("widen").onclick = () => ($("widen").classList.toggle("on"), fit());
  $("next").onclick = () => input({ key: "Enter" }).then(focus);
  $("share").onclick = () => send("share");
  $("download").onclick = $("share-download").onclick = () => send("download").then(focus);
  // A seek ends where it is, as long as the engine answers.
  $("stop").onclick = () => (state.seeking && performance.now() - times.answer < STUCK_MS ? input("stop").then(focus) : engine?.stop(words.stopped));
  $("view").onclick = () => $("view-dialog").showModal();
  $("sentences").onclick = (event) => {
    const number = [...$("sentences").children].indexOf(event.target) + 1;
    if (number > 0 && getSelection().isCollapsed) input({ choose: number });
  };
  for (const button of all("[data-close]")) button.addEventListener("click", () => button.closest("dialog").close());
  addEventListener("close", () => $("editor").contains(document.activeElement) || focus(), true);
  for (const button of all("[data-copy]")) {
    button.onclick = async () => {
      const field = $(button.dataset.copy);
      field.select();
      // A page that is served without TLS has no clipboard.
      const isCopied = await navigator.clipboard?.writeText(field.value).then(() => true, () => false);
      $("copied").textContent = isCopied || document.execCommand("copy") ? words.copied : words.copyByHand;
    };
  }

  const restyle = () => {
    document.documentElement.dataset.scheme = isDark() ? "dark" : "light";
    send({ dark: isDark() });
  };
  const showAsText = () => {
    const isText = $("as-text").checked;
    $("text").classList.toggle("unseen", !isText);
    $("screen").style.visibility = isText ? "hidden" : "";
    if (isText) $("text").tabIndex = 0;
    else $("text").removeAttribute("tabindex");
  };
  $("size").value = workspace.setting("size") ?? (innerWidth < 1500 ? 14 : 16);
  $("scheme").value = workspace.setting("scheme") ?? "";
  $("as-text").checked = workspace.setting("text") === "true";
  $("size").oninput = () => (workspace.setting("size", $("size").value), fit());
  $("scheme").onchange = () => (workspace.setting("scheme", $("scheme").value), restyle());
  $("as-text").onchange = () => (workspace.setting("text", $("as-text").checked), showAsText());
  prefersDark.onchange = restyle;
  /** The fragment for the engine. `#manifest` is the page's own: it asks for the reader's files. */
  const arrive = () => {
    address = location.hash.slice(1);
    isFromLink = /(^|&)(scenario|text)=/.test(address);
    document.querySelector("dialog[open]")?.close();
    if (address !== "manifest") return address;
    $("open-dialog").showModal();
    return "home";
  };
  /** Opens what the address names. `&play` is the page's own. */
  const openEntry = async (open) => {
    const kept = history.state;
    // Up to 0.13.0, a history entry named its session.
    const fragment = kept?.session ? (arrive(), `session=${Prova.archive.shortName(kept.session)}`) : arrive() || (engine && kept?.lesson ? `lesson=${kept.lesson}` : "");
    const before = frame?.run?.number;
    entry = null;
    cancelAddress();
    dismiss("restored");
    if (/^scenario=[^&]*$|&play$/.test(fragment)) return playIfOpened(() => open(fragment.replace(/&play$/, "")));
    if (!fragment.startsWith("session=")) return open(fragment);
    await playIfOpened(() => open(fragment), true);
    if (frame?.run && frame.run.number !== before) message({ text: words.restored, topic: "restored" });
  };
  const navigate = async (open) => {
    isNavigating = true;
    await openEntry(open).finally(() => ([isNavigating, shownPlace] = [false, ""]));
    if (!state.seeking) send("address");
  };
  // Unlike `hashchange`, this also comes between two entries with the same address.
  addEventListener("popstate", () => navigate((fragment) => send({ link: { fragment, anyway: false } })));
  addEventListener("beforeunload", (event) => state.unstored && event.preventDefault());
  addEventListener("resize", fit);
  new ResizeObserver(fit).observe($("screen"));
  setInterval(showBusy, 125);

  restyle();
  showAsText();
  fit();
  focus();
  navigate((fragment) => (started = start(fragment)));
});
