// Called by web-check.cjs: the Raft figure of chapters 12 and 13 on a small laptop, in Turkish.
"use strict";
const assert = require("node:assert/strict");

/** @typedef {import("playwright-core").Page} Tab */

const FONT_PIXELS_MIN = 11;

/** Waits until the scene has opened and come to rest. @param {Tab} page */
async function rest(page) {
  await page.waitForTimeout(400);
  await page.locator("#panes:not([data-opening]) #scene[aria-busy=false]").waitFor();
  await page.waitForTimeout(400);
  if (await page.innerText("#next") === "Sonuca atla") await page.click("#next");
  await page.locator("#scene[aria-busy=false]:not(.playing)").waitFor();
  await page.waitForTimeout(200);
}

/** @param {Tab} page @param {string} name */
async function checkFigure(page, name) {
  const { overflow, pixels } = await page.locator("#picture").evaluate((frame) => {
    const text = /** @type {SVGTextElement} */ (frame.querySelector("text"));
    return { overflow: frame.scrollHeight - frame.clientHeight, pixels: parseFloat(getComputedStyle(text).fontSize) * Number(text.getScreenCTM()?.a) };
  });
  assert.ok(overflow <= 4 && pixels >= FONT_PIXELS_MIN, `${name}: ${overflow} px are cut off, and the text is ${pixels} px high`);
  assert.ok((await page.textContent("#spoken"))?.startsWith(await page.innerText("#says")), `${name}: a screen reader hears the headline`);
}

/** Presses only the primary button, which must show every moment before the commands below it. @param {Tab} page */
async function readMoments(page) {
  const unseen = new Set(await page.locator(".an").evaluateAll((moments) => moments.map((moment) => moment.id)));
  const count = unseen.size;
  for (let presses = 0; unseen.size > 0; presses++) {
    assert.ok(presses < 90, `the primary button leads to ${[...unseen]}`);
    if (/Tahminimi/.test(await page.innerText("#next"))) await page.locator(".tahmin label:has(:enabled)").first().click();
    await page.click("#next[aria-disabled=false]");
    await rest(page);
    await page.locator("#shell:not(.running)").waitFor({ state: "attached" });
    const scenes = await page.locator("main :is(.an, .shown)").evaluateAll((nodes) => nodes.slice(0, nodes.findIndex((node) => node.matches(".shown")) + 1).map((node) => node.id));
    const id = scenes.pop() ?? "";
    assert.deepEqual(scenes.filter((above) => unseen.has(above)), [], "no moment is passed over");
    if (!unseen.delete(id)) continue;
    await checkFigure(page, id);
    assert.ok(await page.isVisible("#more"), `${id}: the headline has its second sentence`);
  }
  console.log(`  saw ${count} moments in order, each with its whole figure`);
}

/** @param {() => Promise<Tab>} visitor @param {string} base */
async function readRaftChapters(visitor, base) {
  const page = await visitor();
  for (const chapter of ["13-uzlasma-gunluk", "12-uzlasma-lider-secimi"]) {
    await page.goto(`${base}${chapter}.html`);
    await readMoments(page);
  }
  await page.locator(".komutlar", { hasText: "move-leader" }).locator(".due").click();
  await page.locator("#says", { hasText: /^etcd-2 lider/ }).waitFor();
  await rest(page);
  // The page's own commands start no playback.
  await page.click("#play");
  await rest(page);
  assert.match(await page.innerText("#says"), /^etcd-2 lider/);
  assert.equal(await page.locator("#note", { hasText: "önce durdu" }).count(), 0);
  await checkFigure(page, "below the shell");
  console.log("  moved the leader, and no scripted crash followed");
  await page.context().close();
}

module.exports = { readRaftChapters };
