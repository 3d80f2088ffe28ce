// Ties a chapter's figures to the workbench's player. The lanes and captions of a stage follow its clock.
import { all, button, fill, find, make, say } from "./dom.js";
import { on, state } from "./engine.js";
import { isVisible, phone } from "./panel.js";
import { idOf, scenes, watch } from "./scenes.js";

/** Draws a stage, and returns its latest caption if it is playing. @param {HTMLElement} stage */
function draw(stage) {
  const [from, step, last] = ["a", "adim", "son"].map((name) => Number(stage.dataset[name]));
  // The lanes were recorded from the unchanged run.
  const player = isVisible() && state.player?.scene === idOf(stage) && !state.player.changed ? state.player : null;
  const resting = stage.matches(".kilitli") ? 0 : last;
  const sample = player ? Math.max(0, Math.min(last, (player.at - from) / step)) : resting;
  stage.style.setProperty("--p", `${(100 * sample) / last}%`);
  for (const lane of all(".serit", stage)) {
    let percent = (100 * sample) / (last + 1) + 0.01;
    const parts = all("i", lane);
    say(find(".simdi", lane), (parts.find((part) => (percent -= parseFloat(part.style.width)) < 0) ?? parts.at(-1))?.textContent ?? "");
  }
  const captions = all(".sozler li", stage);
  const latest = captions.findLast((own) => Number(own.dataset.i) <= sample);
  for (const own of captions) own.classList.toggle("ahead", Number(own.dataset.i) > sample);
  stage.querySelector(".sonuc")?.classList.toggle("ahead", latest !== captions.at(-1));
  const outcome = sample === last && all(".sonuc > :is(em, span)", stage).map((part) => part.textContent).filter(Boolean).join(" — ");
  return player && (outcome || latest?.textContent.replace(/^[\d.,]+\ss\b/, "$& ·"));
}

export function drawStages() {
  say(find("#caption"), all("figure.sahne").map(draw).find(Boolean) ?? "");
}

for (const scene of scenes.filter((own) => !own.matches(".komutlar"))) {
  const isMoment = scene.matches(".an");
  const label = isMoment ? `{{O anı göster|Show the moment}}: ${(scene.querySelector("b") ?? scene).textContent.split(":")[0]}` : scene.matches(".cizim") ? "{{Tezgâhta göster|Show in the workbench}}" : "{{Sahneyi oynat|Play the scene}}";
  const play = button(`▶ ${label}`, () => {
    play.classList.remove("due");
    watch(scene);
  }, phone.matches && scene.matches(".sekil") ? "watch due" : "watch");
  if (isMoment) fill(scene, play);
  else scene.append(make("p", "actions", play));
  if (scene.matches(".sahne")) scene.classList.add("canli");
}
on("player", drawStages);
on("layout", drawStages);
