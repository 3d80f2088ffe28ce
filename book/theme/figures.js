// Plays the figures of a page without a workbench. The engine draws every frame; this file keeps the time and the reader's actions.
(() => {
  "use strict";
  // The container width from which figures.css shows the wide layout, and the shortest time between two frames.
  const WIDE = 620, FRAME_MS = 60;
  const reducedMotion = matchMedia("(prefers-reduced-motion: reduce)");
  const keyOf = (node) => node.dataset?.k ?? node.dataset?.b;
  const make = (tag, attributes) => Object.assign(document.createElement(tag), attributes);
  const say = (node, text) => { if (node.textContent !== text) node.textContent = text; };

  // Changes `old` into `fresh` and keeps what both have, so that focus, clicks and animations survive.
  function morph(old, fresh) {
    for (const { name } of [...old.attributes]) if (!fresh.hasAttribute(name)) old.removeAttribute(name);
    for (const { name, value } of fresh.attributes) if (old.getAttribute(name) !== value) old.setAttribute(name, value);
    if (!fresh.firstElementChild) return say(old, fresh.textContent);
    const spare = [...old.children];
    const children = [...fresh.children].map((child) => {
      const place = spare.findIndex((own) => own.tagName === child.tagName && keyOf(own) === keyOf(child));
      if (place < 0) return child;
      const [own] = spare.splice(place, 1);
      morph(own, child);
      return own;
    });
    spare.forEach((own) => own.remove());
    // Moving an element takes its focus and restarts its animation, so those with a key stay and the others move.
    let next = null;
    for (const child of children.reverse()) {
      const stays = child.parentNode === old && (child.nextSibling === next ||
        keyOf(child) && (!next || child.compareDocumentPosition(next) & Node.DOCUMENT_POSITION_FOLLOWING));
      if (!stays) old.insertBefore(child, next);
      next = child;
    }
  }

  // The dashboard's links carry steps as JSON, compressed with zlib, in URL-safe base64.
  async function packed(steps) {
    const stream = new Blob([JSON.stringify(steps)]).stream().pipeThrough(new CompressionStream("deflate"));
    const bytes = new Uint8Array(await new Response(stream).arrayBuffer());
    return btoa(String.fromCharCode(...bytes)).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
  }

  function player(figure) {
    const find = (selector) => figure.querySelector(selector);
    const stills = find(".stills"), main = find(".main"), picture = main.querySelector(".picture"), head = main.querySelector(".head");
    const [play, slider, undo, buttons, link] = [".play", "[type=range]", ".undo", ".breaks", ".foot a"].map(find);
    const { spec, words, ...start } = JSON.parse(stills.dataset.figure);
    const status = make("p", { className: "status" }), spoken = make("p", { className: "spoken" });
    status.setAttribute("role", "status");
    spoken.setAttribute("aria-live", "polite");
    find(".controls").append(status, spoken);
    undo.after(find(".reset"));
    find(".reset").classList.remove("plain");
    find(".controls").hidden = false;
    figure.classList.add("ready");

    let state = { ...start, until: spec.until }, history = [], room = 0, narrow;
    let live = false, playing = false, busy = false, lastFrame = 0, timer, speech, steps = "[]", packedSteps = "";
    // What the reader asked for while a frame was being drawn, in order.
    const queuedInputs = [];
    const isNarrow = () => stills.clientWidth < WIDE;

    function setPlaying(on) {
      playing = on;
      lastFrame = performance.now();
      figure.classList.toggle("playing", on);
      labelPlay();
    }

    // Until the engine is needed, the same button pauses the loop of stills.
    const hold = find(".hold input");
    const isLooping = () => hold && !hold.checked && !reducedMotion.matches;
    const labelPlay = () => say(play, (live ? playing : isLooping()) ? `❚❚ ${words.pause}` : `▶ ${words.play}`);
    labelPlay();

    function showLoading({ phase, loaded, total }) {
      const megabytes = (bytes) => (bytes / 1e6).toLocaleString(document.documentElement.lang, { maximumFractionDigits: 1 });
      const isKnown = phase === "fetching" && total > 0;
      const bar = make("progress", { ariaLabel: words.loading, ...(isKnown && { value: loaded / total }) });
      status.replaceChildren(words.loading, isKnown ? ` ${megabytes(loaded)} / ${megabytes(total)} MB` : "", bar);
    }

    // An input changes the state, and may return the key of a break to press.
    function enqueue(change) {
      if (!live && !busy) {
        // A loop goes live at the moment that it shows.
        const covers = (still) => still !== main && still.offsetParent && getComputedStyle(still).opacity > 0.5;
        state.at = +([...stills.children].findLast(covers) ?? main).dataset.at;
        if (hold) hold.checked = true;
        labelPlay();
      }
      queuedInputs.push(change);
      draw();
    }

    async function draw() {
      if (busy) return;
      clearTimeout(timer);
      busy = true;
      const began = performance.now();
      if (playing && live && !queuedInputs.length) {
        state.at = Math.min(state.until, state.at + Math.ceil(spec.pace * Math.min(began - lastFrame, 250) / 1000));
      }
      lastFrame = began;
      let press;
      while (queuedInputs.length && !press) press = queuedInputs.shift()();
      if (narrow !== isNarrow()) [narrow, room, head.style.minHeight] = [isNarrow(), 0, ""];
      const unsubscribe = live ? null : Prova.onLoading(showLoading);
      try {
        const { at, actions, until } = state, lang = document.documentElement.lang;
        const engine = await Prova.engine();
        const frame = await engine.call({ figure: { spec: { ...spec, until }, lang, narrow, room, at, actions, press } });
        if (frame.error) throw new Error(frame.error);
        if (JSON.stringify(frame.actions) !== JSON.stringify(actions)) history.push(state);
        state = { at: frame.at, actions: frame.actions, until: frame.until };
        room = frame.room;
        await show(frame);
        if (state.at >= state.until) setPlaying(false);
      } catch (error) {
        queuedInputs.length = 0;
        setPlaying(false);
        say(status, `${words.failed} ${error.message ?? error}`);
      }
      unsubscribe?.();
      busy = false;
      if (queuedInputs.length) draw();
      else if (playing) timer = setTimeout(draw, Math.max(0, FRAME_MS - (performance.now() - began)));
    }

    async function show(frame) {
      const svg = make("div", { innerHTML: frame.svg }).firstChild, focused = document.activeElement;
      const offered = new Map(frame.breaks.map((own) => [own.key, own]));
      for (const part of svg.children) {
        const label = offered.get(part.dataset.b)?.label;
        if (!label) { part.setAttribute("aria-hidden", "true"); continue; }
        part.setAttribute("role", "button");
        part.setAttribute("tabindex", "0");
        part.appendChild(document.createElementNS(svg.namespaceURI, "title")).textContent = label;
      }
      if (live) morph(picture.firstChild, svg);
      else {
        live = true;
        picture.replaceChildren(svg);
        picture.setAttribute("role", "group");
        stills.replaceChildren(main);
        stills.classList.remove("loop");
        labelPlay();
        figure.classList.add("live");
      }
      picture.setAttribute("aria-label", frame.text);
      say(find(".clock"), frame.clock);
      say(head.querySelector("b"), frame.says);
      say(find(".more"), frame.more);
      say(status, "");
      head.style.minHeight = `${head.offsetHeight}px`;
      slider.max = state.until;
      if (!queuedInputs.length) slider.value = state.at;
      slider.setAttribute("aria-valuetext", frame.clock);
      undo.hidden = !history.length;
      if (undo.hidden && focused === undo) play.focus();
      showButtons(offered);
      // What had the focus may be gone, such as a deleted pod.
      if (document.activeElement !== focused && document.activeElement === document.body) {
        const same = [...figure.querySelectorAll("[data-b]")].find((own) => own.dataset.b === keyOf(focused));
        (focused.isConnected ? focused : same ?? play).focus({ preventScroll: true });
      }
      // A headline that only counts is not news.
      const news = frame.says.replace(/\b\d+\b/g, "");
      if (news !== speech) { speech = news; say(spoken, frame.says); }
      if (steps !== JSON.stringify(frame.steps)) {
        steps = JSON.stringify(frame.steps);
        packedSteps = frame.steps.length && window.CompressionStream ? `&do=${await packed(frame.steps)}` : "";
      }
      link.hash = frame.link + packedSteps;
    }

    // The author's buttons keep their places; every repair gets one too.
    function showButtons(offered) {
      const repairs = [...offered.values()].filter((own) => own.repairs).map((own) => own.key);
      const keys = new Set([...spec.buttons, ...repairs]);
      for (const button of [...buttons.children]) if (!keys.has(button.dataset.b)) button.remove();
      for (const key of keys) {
        const own = offered.get(key);
        const button = [...buttons.children].find((it) => it.dataset.b === key) ?? buttons.appendChild(make("button", { className: "button" }));
        button.dataset.b = key;
        button.setAttribute("aria-disabled", !own);
        button.classList.toggle("danger", !own?.repairs);
        if (own) say(button, own.label);
      }
    }

    function press(key) {
      setPlaying(playing || !reducedMotion.matches);
      enqueue(() => key);
    }

    figure.addEventListener("click", ({ target }) => {
      const part = target.closest("[data-b]");
      if (part?.getAttribute("aria-disabled") === "true") return;
      if (part) press(part.dataset.b);
      else if (!live && target.closest(".picture")) togglePlaying();
    });
    picture.addEventListener("keydown", (event) => {
      if (event.key !== "Enter" && event.key !== " " || !event.target.dataset.b) return;
      event.preventDefault();
      press(event.target.dataset.b);
    });
    play.onclick = () => {
      if (!isLooping()) return togglePlaying();
      hold.checked = true;
      labelPlay();
    };
    const togglePlaying = () => {
      setPlaying(!playing);
      enqueue(() => { if (playing && state.at >= state.until) state.at = spec.from; });
    };
    const seek = (at) => {
      setPlaying(false);
      enqueue(() => { state.at = Math.max(spec.from, Math.min(state.until, at(state.at))); });
    };
    slider.oninput = () => { const to = +slider.value; seek(() => to); };
    // The slider counts milliseconds; an arrow key moves by half a second of playing.
    slider.onkeydown = (event) => {
      const way = { ArrowRight: 1, ArrowUp: 1, ArrowLeft: -1, ArrowDown: -1 }[event.key];
      if (!way || event.altKey || event.metaKey) return;
      event.preventDefault();
      seek((at) => at + way * Math.ceil(spec.pace / 2));
    };
    find(".reset").onclick = () => {
      setPlaying(false);
      enqueue(() => { [state, history, room] = [{ ...start, until: spec.until }, [], 0]; });
    };
    undo.onclick = () => {
      if (!history.length) return;
      setPlaying(false);
      enqueue(() => { state = history.pop() ?? state; });
    };
    new ResizeObserver(() => { if (live && narrow !== isNarrow()) requestAnimationFrame(() => enqueue(() => {})); }).observe(stills);
    new IntersectionObserver((seen) => { if (!seen.at(-1).isIntersecting) setPlaying(false); }).observe(figure);
    document.addEventListener("visibilitychange", () => { if (document.hidden) setPlaying(false); });
  }

  if (window.Prova?.hasEngine) document.querySelectorAll("figure.sekil").forEach(player);
})();
