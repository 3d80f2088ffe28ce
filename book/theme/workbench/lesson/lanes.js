// Draws the recorded lanes and captions of a stage up to a sample.
import { all, find, say } from "../dom.js";

/**
 * Returns the latest caption, or the outcome at the sample of the result.
 * @param {HTMLElement} stage @param {number} [wanted] By default, the end. @param {number} [result] By default, the end.
 */
export function drawLanes(stage, wanted = stage.matches(".kilitli") ? 0 : Infinity, result = Infinity) {
  const last = Number(stage.dataset.son);
  const sample = Math.max(0, Math.min(last, wanted));
  stage.classList.add("canli");
  stage.style.setProperty("--p", `${(100 * sample) / last}%`);
  for (const lane of all(".serit", stage)) {
    let percent = (100 * sample) / (last + 1) + 0.01;
    const parts = all("i", lane);
    say(find(".simdi", lane), (parts.find((part) => (percent -= parseFloat(part.style.width)) < 0) ?? parts.at(-1))?.textContent ?? "");
  }
  const captions = all(".sozler li", stage);
  const latest = captions.findLast((own) => Number(own.dataset.i) <= sample);
  for (const own of captions) own.classList.toggle("ahead", Number(own.dataset.i) > sample);
  stage.querySelector(".sonuc")?.classList.toggle("ahead", latest !== captions.at(-1) && sample < result);
  const outcome = sample === Math.min(last, result) && all(".sonuc > :is(em, b, span)", stage).map((part) => part.textContent + (part.matches("em:not(:empty)") ? " —" : "")).join(" ");
  return outcome || latest?.textContent.replace(/^[\d.,]+\ss\b/, "$& ·");
}
