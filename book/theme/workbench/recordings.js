// Sliders over what the book's build recorded: the table of a setting, and the stages of a page without a workbench.
import {} from "./site.js";
import { all, find, make, say } from "./dom.js";
import { drawLanes } from "./lesson/lanes.js";
import { askPredictions } from "./lesson/predictions.js";

/** @param {HTMLElement} figure @param {Partial<HTMLInputElement>} range @param {(value: number) => string} show Returns the value in words. */
function addSlider(figure, range, show) {
  const [slider, status] = [make("input", { type: "range", ...range }), make("span", "soyle")];
  const draw = () => say(status, slider.ariaValueText = show(slider.valueAsNumber));
  slider.oninput = draw;
  find("figcaption", figure).after(make("div", "kumanda", slider, status));
  return (value = slider.valueAsNumber) => {
    slider.valueAsNumber = value;
    draw();
  };
}

for (const table of all(".ayar")) {
  const [names, rows] = [all("thead th", table).map((cell) => cell.textContent), all("tbody tr", table)];
  const seek = addSlider(table, { max: String(rows.length - 1), ariaLabel: names[0] }, (value) => {
    for (const row of rows) row.classList.toggle("secili", row === rows[value]);
    return all("th, td", rows[value]).map((cell, column) => `${names[column]}: ${cell.textContent}`).join(" · ");
  });
  seek(rows.findIndex((row) => row.matches(".secili")));
}

const stages = all("html:not(.bench) figure.sahne");
if (stages.length) askPredictions((stage) => drawLanes(stage));
for (const stage of stages) {
  const { a: from, adim: step, son: last } = stage.dataset;
  const seek = addSlider(stage, { max: last, value: last, ariaLabel: "{{Sanal saat|Virtual clock}}" }, (sample) => {
    drawLanes(stage, stage.matches(".kilitli") ? 0 : sample);
    return `${((Number(from) + sample * Number(step)) / 1000).toLocaleString("{{tr|en}}")} s`;
  });
  seek();
  for (const link of all(`a[href="#${stage.id}"][data-i]`)) link.onclick = () => void (stage.matches(".kilitli") || seek(Number(link.dataset.i)));
}
