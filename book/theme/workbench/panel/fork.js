// Draws a remedy's fork beside the picture of the original run, each under its measured result.
import { button, fill, find, make, say } from "../dom.js";
import { send } from "../engine.js";
import { morph, parseDrawing } from "./morph.js";

const [change, says] = [make("b", {}), make("b", { id: "fork-says" })];
const close = button("{{Kapat|Close}}", async () => {
  await send({ do: "close_fork" });
  find("#picture").focus({ preventScroll: true });
});
const results = [make("p", { id: "original-result" }), make("p", { id: "fork-result" })];
const frame = make("div", { id: "fork-picture", role: "img" });
const parts = [make("div", { id: "fork-bar", className: "bar" }, change, close), ...results, says, frame];

/** @param {Workbench.Picture["fork"]} fork @param {((svg: SVGSVGElement) => void) | null} shorten */
export function drawFork(fork, shorten) {
  const scene = find("#scene");
  scene.classList.toggle("forked", Boolean(fork));
  scene.classList.toggle("stacked", Boolean(shorten));
  if (!fork) return parts.forEach((part) => part.remove());
  if (!frame.isConnected) {
    fill(frame);
    scene.prepend(parts[0], results[0]);
    scene.append(...parts.slice(2));
    close.focus({ preventScroll: true });
  }
  say(change, fork.change);
  ["{{Asıl koşu|Original}}", "{{Dal|Fork}}"].forEach((name, side) => say(results[side], `${name}: ${fork.results[side]}`));
  frame.ariaBusy = String(!fork.picture);
  say(says, fork.picture?.says ?? "{{Dal bu ana kadar oynatılıyor…|Replaying the fork up to this moment…}}");
  frame.ariaLabel = fork.picture?.text ?? says.textContent;
  if (!fork.picture) return;
  const [old, svg] = [frame.querySelector("svg"), parseDrawing(fork.picture.svg)];
  if (svg) shorten?.(svg);
  // Only the parts of the original run can be selected.
  for (const part of svg?.querySelectorAll("[data-b]") ?? []) part.removeAttribute("data-b");
  if (old && svg) morph(old, svg);
  else fill(frame, svg ?? fork.picture.text);
}
