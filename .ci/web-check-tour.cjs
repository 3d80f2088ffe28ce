// Called by web-check.cjs: the tour of chapter 1 on a small laptop, in Turkish.
"use strict";
const assert = require("node:assert/strict");

/** @typedef {import("playwright-core").Page} Tab */

/** Presses the primary button until it has this label. @param {Tab} page @param {string} wanted */
async function advanceTo(page, wanted) {
  for (let presses = 0; ; presses++) {
    assert.ok(presses < 30, `the primary button leads to "${wanted}"`);
    await page.waitForTimeout(400);
    await page.locator("#shell:not(.running)").waitFor({ state: "attached" });
    if (await page.innerText("#next[aria-disabled=false]") === wanted) return;
    await page.click("#next[aria-disabled=false]");
  }
}

/** Waits until the clock has stopped with this headline. @param {Tab} page @param {RegExp} headline */
async function stopsWith(page, headline) {
  await page.locator("#scene.playing").waitFor();
  await page.locator("#scene[aria-busy=false]:not(.playing)").waitFor();
  assert.match(await page.textContent("#headline") ?? "", headline);
}

/** Checks the result below a figure. @param {Tab} page @param {string} id @param {RegExp} lines */
async function tells(page, id, lines) {
  assert.match(await page.textContent(`#sekil-${id} .result`) ?? "", lines);
}

/** @param {Tab} page @param {string} label */
const button = (page, label) => page.locator("#breaks button", { hasText: label });

/** @param {() => Promise<Tab>} visitor @param {string} base */
async function playTour(visitor, base) {
  const page = await visitor();
  await page.goto(`${base}01-orkestra-sefi.html`);
  await page.click(".tahmin label");
  await advanceTo(page, "Öldür: n2");
  await page.click("#next");
  await stopsWith(page, /n2/);
  await tells(page, "tour-node", /^52,0 s.*n2.*çöktü.*istek kayboldu.*hazır değil.*tahliye/);
  await button(page, "n2 makinesini aç").waitFor();

  await page.dispatchEvent("#reset", "click");
  await button(page, "Öldür: n2").waitFor();
  await page.locator("#clock", { hasText: /^52 s/ }).waitFor();
  await page.click("#play");
  await page.locator("#clock", { hasText: /^\d{3} s/ }).waitFor();
  assert.equal(await button(page, "Öldür: n2").count(), 1, "the scenario's own crash does not follow");

  await advanceTo(page, "Lideri öldür");
  await page.click("#next");
  await button(page, "Başlat: etcd-3").waitFor();
  await stopsWith(page, /etcd-2 lider/);
  await tells(page, "tour-leader", /etcd-3 çöktü.*etcd-2.*lideri seçildi/);
  await button(page, "Lideri öldür").click();
  await stopsWith(page, /çoğunlu/);
  await button(page, "Başlat: etcd-3").click();
  await stopsWith(page, /etcd-1 lider/);

  await advanceTo(page, "Yükü artır");
  await page.click("#next");
  await stopsWith(page, /\b11\b/);
  await tells(page, "tour-load", /yük artıyor.*frontend büyüyor/);
  await button(page, "Yükü düşür").click();
  await stopsWith(page, /azaltmadı/);
  console.log("  killed a node and two leaders, and changed the load");

  await page.goto(`${base}14-ariza-gunu.html#sekil-turn-node`);
  const answer = page.locator('.yanit[data-sahne="sahne-turn-node"]');
  assert.equal(await answer.getAttribute("open"), null, "the answer waits for a button");
  await page.click("#sekil-turn-node .watch");
  await stopsWith(page, /n1/);
  assert.equal(await answer.getAttribute("open"), "");
  await page.context().close();
}

module.exports = { playTour };
