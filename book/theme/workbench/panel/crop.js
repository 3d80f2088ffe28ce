// Cuts a drawing down to one whole row of boxes, for the strip beside the shell and above the card of a selection.

const MARGIN = 3;
const LANE_TITLE_HEIGHT = 20;

/** The top and the bottom of a part's first box. @param {Element} part */
function extent(part) {
  const box = part.querySelector("rect");
  const top = Number(box?.getAttribute("y"));
  return { top, bottom: top + Number(box?.getAttribute("height")) };
}

/** @param {SVGSVGElement} svg @param {number} top @param {number} bottom */
function keep(svg, top, bottom) {
  svg.setAttribute("viewBox", `0 ${top} ${svg.viewBox.baseVal.width} ${bottom - top}`);
  svg.classList.add("cropped");
}

/** Keeps an election's steps while one is marked and nothing is selected, or else its members. @param {SVGSVGElement} svg */
function cropElection(svg) {
  const lane = svg.querySelector(".lane");
  if (!lane) return;
  const top = Number(lane.getAttribute("y")) - LANE_TITLE_HEIGHT;
  if (svg.querySelector(".selected") || !svg.querySelector(".lane ~ .mark")) return keep(svg, 0, top);
  // Both parts get the same height, so that the shell does not jump when one replaces the other.
  keep(svg, top, Math.max(2 * top, svg.viewBox.baseVal.height));
  for (const part of svg.querySelectorAll("[data-b]")) part.setAttribute("visibility", "hidden");
}

/**
 * Keeps the row of machines or what is above it, whichever has the selected part. Of other drawings, only an election is cut.
 * @param {SVGSVGElement} svg
 * @param {boolean} prefersMachines
 */
export function crop(svg, prefersMachines) {
  const [machine, selected] = [svg.querySelector('[data-b^="node:"]'), svg.querySelector(".selected")];
  if (!machine) return cropElection(svg);
  const row = extent(machine);
  const keepsMachines = row.top <= MARGIN || (selected ? extent(selected).top >= row.top : prefersMachines);
  // Pods without a node are drawn below the machines. They give way only to the card of something else.
  const waiting = (selected ? [selected] : [...svg.querySelectorAll('[data-b^="pod:"]')]).map(extent).find(({ top }) => top > row.bottom);
  const end = waiting ? waiting.bottom + 8 : row.bottom + 1;
  const [top, bottom] = keepsMachines ? [row.top - 1, end] : [0, row.top - MARGIN];
  keep(svg, top, bottom);
  for (const part of svg.querySelectorAll("[data-b]")) {
    if (extent(part).top >= row.top !== keepsMachines || extent(part).top > bottom) part.setAttribute("visibility", "hidden");
  }
}
