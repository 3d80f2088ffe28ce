// Turns keys, the mouse, touches and a phone's keyboard into the dashboard's input.
"use strict";
(globalThis.Prova ??= {}).Input = ({ $, screen, input, scrub, frame }) => {
  const element = $("screen");
  const line = $("line");
  const KEYS = { Enter: "Enter", Escape: "Esc", Tab: "Tab", Backspace: "Backspace", Delete: "Delete", ArrowUp: "up",
    ArrowDown: "down", ArrowLeft: "left", ArrowRight: "right", PageUp: "PgUp", PageDown: "PgDn", Home: "Home", End: "End" };
  /** The control keys of the kubectl prompt. All others stay with the browser. */
  const EDITING = "acegkruwy";
  let afterEscape = false;

  const keyOf = (event) => {
    // AltGr, which some systems report as Control and Alt, types a letter.
    const isAltGr = event.getModifierState("AltGraph") || (event.ctrlKey && event.altKey);
    const isLetter = [...event.key].length === 1;
    if (event.metaKey || event.isComposing) return null;
    // On macOS, Alt changes the letter, so the key is known by its place.
    const wordMove = event.altKey ? { KeyB: "left", KeyF: "right" }[event.code] : event.ctrlKey && { ArrowLeft: "left", ArrowRight: "right" }[event.key];
    if (wordMove && !isAltGr && frame()?.prompt) return { key: `ctrl+${wordMove}` };
    if (event.ctrlKey && !isAltGr) {
      const isOurs = frame()?.prompt && isLetter && EDITING.includes(event.key) && getSelection().isCollapsed;
      return isOurs ? { key: `ctrl+${event.key}` } : null;
    }
    if (isLetter) return event.altKey && !isAltGr && /[a-z0-9]/i.test(event.key) ? null : { type: event.key };
    const name = KEYS[event.key];
    if (!name || event.altKey || (name === "Tab" && (event.shiftKey || afterEscape))) return null;
    return { key: event.shiftKey && event.key.startsWith("Arrow") ? `shift+${name}` : name };
  };

  for (const target of [element, $("text")]) {
    target.addEventListener("keydown", (event) => {
      const pressed = keyOf(event);
      afterEscape = event.key === "Escape";
      if (!pressed) return;
      event.preventDefault();
      input(pressed, event.repeat);
    });
  }

  // A phone's keyboard tells no keys and rewrites whole words, so the field is compared with what was sent.
  let sent = [];
  const clear = () => {
    line.value = "";
    sent = [];
  };
  line.addEventListener("input", (event) => {
    const now = [...line.value];
    let same = 0;
    while (same < sent.length && sent[same] === now[same]) same++;
    for (let left = sent.length; left > same; left--) input({ key: "Backspace" });
    const added = now.slice(same).join("");
    if (added) input(event.inputType === "insertFromPaste" ? { paste: added } : { type: added });
    sent = now;
    if (!frame()?.typing && !event.isComposing) clear();
  });
  line.addEventListener("keydown", (event) => {
    const isOurs = ["Enter", "Escape", "ArrowUp", "ArrowDown"].includes(event.key) || (event.key === "Backspace" && !line.value);
    if (!isOurs) return;
    event.preventDefault();
    clear();
    input({ key: KEYS[event.key] });
  });
  line.addEventListener("blur", clear);

  for (const bar of [$("pad"), $("keys")]) {
    // The focus stays where it is, and with it a phone's keyboard.
    bar.addEventListener("mousedown", (event) => event.target.closest("button") && event.preventDefault());
    bar.addEventListener("click", (event) => {
      const key = event.target.closest("button")?.dataset.key;
      if (!key) return;
      clear();
      input({ key });
    });
  }

  /** The number of a lesson's option on this row. */
  const option = ({ hit, text }) => !hit && !frame()?.typing && /^[\s▶❯>│┃]*(\d)\) /u.exec(text)?.[1];
  const share = ([x, , width], column) => Math.round((Math.min(Math.max(column - x, 0), width - 1) * 10000) / Math.max(width - 1, 1));
  let drag = null;
  let wheel = 0;

  element.addEventListener("pointerdown", (event) => {
    if (event.button !== 0 || !event.isPrimary) return;
    const { hit, column } = screen.at(event);
    drag = { strip: hit?.[4] && hit, x: event.clientX, y: event.clientY, moved: false };
    element.style.userSelect = drag.strip ? "none" : "";
    if (!drag.strip) return;
    element.setPointerCapture(event.pointerId);
    scrub(share(hit, column));
  });
  element.addEventListener("pointermove", (event) => {
    const place = screen.at(event);
    element.style.cursor = place.hit || option(place) ? "pointer" : "";
    if (!drag || !event.buttons || !event.isPrimary) return;
    if (drag.strip) return scrub(share(drag.strip, place.column));
    drag.moved ||= Math.hypot(event.clientX - drag.x, event.clientY - drag.y) > 8;
    const rows = Math.trunc((drag.y - event.clientY) / screen.rowHeight());
    if (event.pointerType !== "touch" || rows === 0) return;
    drag.y -= rows * screen.rowHeight();
    input({ scroll: rows });
  });
  element.addEventListener("pointerup", (event) => {
    const isClick = drag && !drag.strip && !drag.moved;
    drag = null;
    if (!isClick) return;
    const place = screen.at(event);
    const number = option(place);
    if (number) input({ type: number });
    else if (place.hit) input({ click: { column: place.column, row: place.row } });
  });
  element.addEventListener("pointercancel", () => { drag = null; });
  // A second click opens a row; it must not select a word of it too.
  element.addEventListener("mousedown", (event) => event.detail > 1 && screen.at(event).hit && event.preventDefault());
  // The browser ends a word at a hyphen, but a pod's name is one word.
  element.addEventListener("dblclick", (event) => {
    const node = event.target.closest("#rows span")?.firstChild;
    if (!node || screen.at(event).hit) return;
    const { left, width } = event.target.getBoundingClientRect();
    const at = ((event.clientX - left) / width) * node.length;
    const word = [...node.data.matchAll(/[\p{L}\d]+(?:[-_.:]+[\p{L}\d]+)*/gu)].find((own) => own.index <= at && at < own.index + own[0].length);
    if (word) getSelection().setBaseAndExtent(node, word.index, node, word.index + word[0].length);
  });
  element.addEventListener("click", (event) => event.pointerType === "touch" && frame()?.typing && !screen.at(event).hit && line.focus());
  element.addEventListener("wheel", (event) => {
    if (event.ctrlKey) return;
    event.preventDefault();
    wheel += event.deltaMode === WheelEvent.DOM_DELTA_PIXEL ? event.deltaY / screen.rowHeight() : event.deltaY;
    const rows = Math.max(-100, Math.min(100, Math.trunc(wheel)));
    wheel %= 1;
    if (rows) input({ scroll: rows });
  }, { passive: false });
};
