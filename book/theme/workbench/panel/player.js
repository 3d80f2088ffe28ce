// The one player of the workbench: play, seek and undo.
import { find, say } from "../dom.js";
import { on, send, state } from "../engine.js";
import { dismiss } from "./notices.js";
import { isVisible } from "./panel.js";
import { canUndoReset, undoReset } from "./reset.js";

const slider = /** @type {HTMLInputElement} */ (find("#time"));
/** How many presses of an arrow key cross the slider. */
const KEY_STEPS = 50;
let isSeeking = false;

/** Dragging asks for more moments than the engine can draw, so only the latest is sent. */
async function seek() {
  if (isSeeking) return;
  isSeeking = true;
  for (let at = -1; at !== slider.valueAsNumber;) {
    at = slider.valueAsNumber;
    await send({ do: "seek", at });
  }
  isSeeking = false;
}

const showUndo = () => (find("#undo").hidden = !(state.player?.changed || canUndoReset()) || Boolean(state.exercise));

on("player", (player) => {
  if (!player) return;
  Object.assign(slider, { min: player.from, max: player.until, disabled: false, ariaValueText: player.clock });
  if (!isSeeking && !player.seeking) slider.valueAsNumber = player.at;
  say(find("#clock"), player.clock);
  say(find("#play"), player.playing ? "❚❚ {{Duraklat|Pause}}" : "▶ {{Oynat|Play}}");
  find("#scene").classList.toggle("playing", player.playing);
  find("#scene").ariaBusy = String(player.seeking);
  find("#rewind").hidden = Boolean(state.exercise);
  showUndo();
});
on("layout", showUndo);
on("layout", () => !isVisible() && state.player?.playing && send({ do: "play", on: false }));

slider.oninput = seek;
slider.addEventListener("keydown", (event) => {
  const way = { ArrowRight: 1, ArrowUp: 1, ArrowLeft: -1, ArrowDown: -1 }[event.key];
  if (!way || event.altKey || event.metaKey) return;
  event.preventDefault();
  slider.valueAsNumber += way * Math.ceil((Number(slider.max) - Number(slider.min)) / KEY_STEPS);
  seek();
});
find("#play").onclick = () => void (state.player && send({ do: "play", on: !state.player.playing }));
find("#undo").onclick = () => {
  // The notice may be the one that offers this button.
  dismiss();
  if (state.player?.changed) send({ do: "undo" });
  else undoReset();
};
