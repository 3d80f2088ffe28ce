// Called by web-check.cjs: the cards of pods and nodes, a remedy's fork and a slider, in chapters 14 and 17.
"use strict";
const assert = require("node:assert/strict");
const { checkOnScreen, checkSizes, isPhone, setSheet } = require("./web-check-course.cjs");
const { shows } = require("./web-check-steps.cjs");

/** @typedef {import("playwright-core").Page} Tab */

/** In chapter 14: a pod on a dead machine has a card, without the faults that cannot happen to it. @param {Tab} page */
async function inspectLostPod(page) {
  assert.doesNotMatch(await page.innerText("#picture"), /Unknown|Terminating/, "the preview does not give away the prediction");
  await page.locator(".tahmin .plain").first().click();
  await setSheet(page, false);
  await page.locator("#sekil-iki-kusak .watch").click();
  await page.locator("#play", { hasText: "❚❚" }).click();
  await page.locator('#picture .lo[data-b="node:n2"]').waitFor();
  await page.locator('#picture .of[data-b^="pod:database"]').first().click();
  await shows(page, "#selection code", "kubectl describe pod");
  assert.equal(await page.locator("#selection .danger").count(), 0);
  await page.locator("#selection .bar button").first().click();
  await shows(page, "#picture svg", /makinesi öldü|its machine is dead/);
}

/** Presses a chapter's button for a scene, and moves to the scene's end. @param {Tab} page @param {import("playwright-core").Locator} watch */
async function showEnd(page, watch) {
  await setSheet(page, false);
  await watch.evaluate((button) => {
    button.closest("details")?.setAttribute("open", "");
    button.dispatchEvent(new MouseEvent("click"));
  });
  await seekToEnd(page);
}

/** @param {Tab} page */
async function seekToEnd(page) {
  await page.locator("#panes:not([data-opening]) #play", { hasText: "❚❚" }).waitFor();
  await page.locator("#time").evaluate((slider) => Object.assign(slider, { value: slider.getAttribute("max") }).dispatchEvent(new Event("input")));
  await page.locator("#scene[aria-busy=false] ~ #player #play", { hasText: "▶" }).waitFor();
}

/** In chapter 14: a card shows its whole causal chain on request, beside the player, and a remedy opens beside the run. @param {Tab} page */
async function readCardAndFork(page) {
  await setSheet(page, false);
  await page.locator("#sekil-iki-kusak .watch").click();
  await page.locator("#play", { hasText: "❚❚" }).click();
  // The preview, which has a wide and a narrow drawing, stays until the engine has reached the scene.
  await page.locator('#picture > svg :is(.up, .ok)[data-b^="pod:database"]').click();
  await page.click("#selection .explanation summary");
  await shows(page, "#selection .explanation [open] li", /300 s/);
  await shows(page, "#selection .explanation li", /n2.*(crashed|çöktü)/);
  const clipped = await page.locator("#selection *").evaluateAll((parts) => parts.filter((part) => getComputedStyle(part).overflowY !== "visible" && part.scrollHeight > part.clientHeight + 1).length);
  assert.equal(clipped, 0, "nothing scrolls inside the card");
  assert.equal(await page.locator("#selection .danger:visible").count(), 0, "the faults are folded away");
  await checkOnScreen(page, "#play,#clock");
  await checkSizes(page);
  await page.locator("#selection .bar button").last().click();
  await page.locator('#picture [data-b="node:n2"]').click({ position: { x: 20, y: 12 } });
  await page.locator("#selection .explanation li", { hasText: "317" }).locator("button").click();
  await page.locator("#fork-picture[aria-busy=false] svg").waitFor();
  await checkOnScreen(page, "#original-result,#fork-result,#picture svg,#play");
  await shows(page, "#original-result", /1[.,]125/);
  await shows(page, "#clock", "254 s");
  assert.notEqual(await page.textContent("#fork-picture"), await page.textContent("#picture"));
  await page.click("#fork-bar button");
  await page.locator("#fork-picture").waitFor({ state: "detached" });
}

/** In chapter 14: the picture loses as many requests as the table says for the chosen grace period. @param {Tab} page */
async function moveSlider(page) {
  await setSheet(page, false);
  await page.locator(".ayar input").fill("0");
  if (isPhone(page)) await page.click(".ayar .watch");
  await seekToEnd(page);
  const lost = await page.locator(".ayar .secili td").last().innerText();
  assert.match(await page.getAttribute("#picture", "aria-label") ?? "", new RegExp(`\\b${lost} (lost|kayıp)`));
}

/** In chapter 17: a pod without a node has a card, and each control plane is drawn with its leaders. @param {Tab} page */
async function inspectScaling(page) {
  await showEnd(page, page.locator('.an[data-run="add-node"] .watch').first());
  await page.locator('#picture .wa[data-b^="pod:"]').first().click();
  await shows(page, "#selection .explanation", /cpu/i);
  assert.equal(await page.locator("#selection .danger").count(), 0, "a pod that does not run cannot crash");
  await showEnd(page, page.locator('.an[data-run="high-availability"] .watch'));
  for (const [component, leaders] of [["apiserver", 0], ["scheduler", 1], ["etcd", 1]]) {
    const count = (/** @type {string} */ tone) => page.locator(`#picture ${tone}[data-b^="${component}-"]`).count();
    assert.deepEqual([await count(""), await count(".lo"), await count(".ok")], [3, 1, leaders], `replicas, stopped ones and leaders of ${component}`);
  }
}

/** A student's questions to the cards of chapters 14 and 17. @param {() => Promise<Tab>} visitor @param {string} base */
async function useCards(visitor, base) {
  const page = await visitor();
  await page.goto(`${base}14-ariza-gunu.html`);
  await inspectLostPod(page);
  await page.reload();
  await readCardAndFork(page);
  console.log("  opened a pod on a dead machine, read a whole causal chain, and compared a remedy's fork");
  await moveSlider(page);
  console.log("  replayed the scene with the slider's grace period");
  await page.goto(`${base}17-kampanya-gunu.html`);
  await inspectScaling(page);
  console.log("  opened a Pending pod, and found three control planes with their leaders");
  await page.context().close();
}

module.exports = { useCards };
