// Ties a chapter's figures to the workbench's player. The lanes and captions of a stage follow its clock.
import { all, button, fill, find, make, redraw, reveal, say } from "../dom.js";
import { on, state } from "../engine.js";
import { drawLanes } from "./lanes.js";
import { isVisible, phone } from "../panel/panel.js";
import { askPredictions } from "./predictions.js";
import { idOf, pressFirstButton, scenes, watch } from "./scenes.js";

/** Draws a stage, and returns its latest caption if it is playing. @param {HTMLElement} stage */
function draw(stage) {
  // The lanes were recorded from the unchanged run.
  const player = isVisible() && state.player?.scene === idOf(stage) && !state.player.changed ? state.player : null;
  const [at, result] = [player?.at, player?.result].map((millis) => (typeof millis === "number" ? (millis - Number(stage.dataset.a)) / Number(stage.dataset.adim) : undefined));
  const caption = drawLanes(stage, at, result);
  return player && caption;
}

function drawStages() {
  say(find("#caption"), all("figure.sahne").map(draw).find(Boolean) ?? "");
}

// In a figure that is a step, nothing happens until the student acts. So its first button is due, as Enter is in the terminal.
for (const figure of all(".sekil[data-script]")) {
  const label = find(".breaks button", figure).textContent;
  const start = button(label, () => {
    start.classList.remove("due");
    pressFirstButton(figure);
  }, "watch due");
  const result = make("ul", { className: "result", ariaLive: "polite" });
  figure.append(result, make("p", "actions", start));
  on("picture", (picture) => {
    if (!picture || state.player?.scene !== idOf(figure)) return;
    // The last result stays while the clock runs again, so that the text below it does not jump.
    if (!picture.result.length && state.player.changed) return;
    redraw(result, picture.result, () => picture.result.map(({ time, text }) => make("li", {}, make("b", {}, time), make("span", {}, text))));
    if (picture.result.length) all(".yanit").find((answer) => answer.dataset.sahne === figure.id.replace("sekil-", "sahne-"))?.setAttribute("open", "");
  });
  on("player", (player) => {
    if (player?.scene !== idOf(figure)) return;
    if (player.changed) start.classList.remove("due");
    say(start, player.changed ? "▶ {{Tezgâhta göster|Show in the workbench}}" : label);
  });
}

for (const scene of scenes.filter((own) => !own.matches(".komutlar, .sekil[data-script]"))) {
  const isMoment = scene.matches(".an");
  // A moment plays on from its bookmark until the picture shows its subject, so a time in seconds would mislead.
  const name = (scene.querySelector("b") ?? scene).textContent.split(":")[0].replace(/^\d+m?s$/, "").replace(/^(\d+)m$/, "{{$1. dakika|minute $1}}");
  const label = isMoment ? `{{O anı göster|Show the moment}}${name && ": "}${name}` : scene.matches(".cizim") ? "{{Tezgâhta göster|Show in the workbench}}" : "{{Sahneyi oynat|Play the scene}}";
  const play = button(`▶ ${label}`, () => {
    play.classList.remove("due");
    if (scene.matches(".sahne")) reveal(scene, "start");
    watch(scene);
  }, phone.matches && scene.matches(".sekil") ? "watch due" : "watch");
  if (isMoment) fill(scene, play);
  else scene.append(make("p", "actions", play));
  // On a phone the workbench would cover the slider, so there the button replays the chosen value.
  if (scene.matches(".ayar")) scene.addEventListener("change", () => isVisible() && watch(scene));
}
askPredictions(watch);
drawStages();
on("player", drawStages);
on("layout", drawStages);
