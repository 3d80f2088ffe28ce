// Called by web-check.cjs: the tour of chapter 1, the "Your turn" steps and a correction, on a small laptop, in Turkish.
"use strict";
const assert = require("node:assert/strict");
const fs = require("node:fs");
const path = require("node:path");

/** @typedef {import("playwright-core").Page} Tab */

const STARTER = fs.readFileSync(path.join(__dirname, "../scenarios/exercises/01-a-sefe-devredin/start/bilet.yaml"), "utf8");
const FIRST_ELECTION = ["50,0 s arıza: etcd-3 çöktü", "51,3 s etcd-2, 2/3 oyla etcd lideri seçildi (dönem 2)", "50–51 s hiçbir istek kaybolmadı"];
const TURNS = [
  { chapter: "12-uzlasma-lider-secimi", id: "turn-leader", headline: /etcd-2 lider/, answer: /Artmaz/, result: FIRST_ELECTION },
  {
    chapter: "14-ariza-gunu", id: "turn-node", headline: /n1/, answer: /n1 ölünce/,
    result: ["52,0 s arıza: n1 adlı düğüm çöktü", "54–96 s frontend servisine giden 346 istek kayboldu", "93,7 s n1 adlı düğüm hazır değil"],
  },
  {
    chapter: "17-kampanya-gunu", id: "turn-load", headline: /12 pod/, answer: /İndiremez/,
    result: ["100,0 s yük artıyor", "110–185 s frontend büyüyor: 3 → 6 → 9 → 12 pod", "105–157 s frontend servisine giden 5.747 istek kayboldu"],
  },
];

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

/**
 * Checks the result below a figure against the beginnings of the terminal's lines, which 80 columns may shorten.
 * The first is the action, and the others follow it in this order.
 * @param {Tab} page @param {string} id @param {string[]} expected
 */
async function tells(page, id, ...expected) {
  const result = page.locator(`#sekil-${id} .result`);
  await result.waitFor();
  const lines = await result.locator("li").evaluateAll((items) => items.map((item) => [...item.children].map((part) => part.textContent).join(" ")));
  const found = lines.map((line) => expected.find((start) => line.startsWith(start)));
  assert.deepEqual(found.filter((start, index) => start || index === 0), expected, `${id} tells:\n${lines.join("\n")}\ninstead of:\n${expected.join("\n")}`);
}

/** @param {Tab} page @param {string} label */
const button = (page, label) => page.locator("#breaks button", { hasText: label });

/** Each "Your turn" step tells its result, and only then its written answer. @param {Tab} page @param {string} base */
async function takeTurns(page, base) {
  for (const { chapter, id, headline, result, answer } of TURNS) {
    await page.goto(`${base}${chapter}.html#sekil-${id}`);
    const fold = page.locator(`.yanit[data-sahne="sahne-${id}"]`);
    assert.doesNotMatch(await fold.innerText(), answer, "the answer waits for a button");
    await page.click(`#sekil-${id} .watch`);
    await stopsWith(page, headline);
    await tells(page, id, ...result);
    assert.match(await fold.innerText(), answer);
  }
  console.log('  read the result and the answer of each "Your turn" step');
}

/** @param {Tab} page @param {string} base */
async function readCorrection(page, base) {
  await page.goto(`${base}workbench.html#exercise=01-a`);
  await page.locator("#task > .actions button").first().waitFor();
  await page.locator(".cm-content", { hasText: "replicas: 1" }).click();
  await page.keyboard.press("ControlOrMeta+a");
  await page.keyboard.insertText(STARTER.replace("replicas: 1", "replicas: 3"));
  await page.locator(".cm-content", { hasText: "replicas: 3" }).waitFor();
  await page.click("#next[aria-disabled=false]");
  assert.match(await page.locator("#verdict .note.bad p", { hasText: "etiketi yok" }).innerText(), /^Not: Podlarınızda/);
  console.log("  found the terminal's neutral label before a correction");
}

/** @param {() => Promise<Tab>} visitor @param {string} base */
async function playTour(visitor, base) {
  const page = await visitor();
  await page.goto(`${base}01-orkestra-sefi.html`);
  await page.click(".tahmin label");
  await advanceTo(page, "Öldür: n2");
  await page.click("#next");
  await stopsWith(page, /n2/);
  await tells(page, "tour-node", "52,0 s arıza: n2 adlı düğüm çöktü", "54–107 s frontend servisine giden 455 istek kayboldu",
    "58–418 s database servisine giden 765 istek kayboldu", "103,7 s n2 adlı düğüm hazır değil", "403,7 s tolerans süresi doldu", "418,7 s database: 1 pod");
  await button(page, "n2 makinesini aç").click();
  await stopsWith(page, /Eski siparişler kayboldu/);
  await tells(page, "tour-node", "502,0 s n2 adlı düğüm yeniden başlatıldı", "502,8 s n2 adlı düğüm hazır", "502–952 s hiçbir istek kaybolmadı");

  await page.dispatchEvent("#reset", "click");
  await button(page, "Öldür: n2").waitFor();
  await page.locator("#clock", { hasText: /^52 s/ }).waitFor();
  await page.locator("#sekil-tour-node .result:empty").waitFor({ state: "attached" });
  await page.click("#play");
  await page.locator("#clock", { hasText: /^\d{3} s/ }).waitFor();
  assert.equal(await button(page, "Öldür: n2").count(), 1, "the scenario's own crash does not follow");

  await advanceTo(page, "Lideri öldür");
  await page.click("#next");
  await button(page, "Başlat: etcd-3").waitFor();
  await stopsWith(page, /etcd-2 lider/);
  await tells(page, "tour-leader", ...FIRST_ELECTION);
  await button(page, "Lideri öldür").click();
  await stopsWith(page, /çoğunlu/);
  await tells(page, "tour-leader", "51,3 s arıza: etcd-2 çöktü", "51,3 s etcd yazamıyor", "51–59 s hiçbir istek kaybolmadı");
  await button(page, "Başlat: etcd-3").click();
  await stopsWith(page, /etcd-1 lider/);
  await tells(page, "tour-leader", "58,8 s etcd-3 yeniden başlatıldı", "59,8 s etcd-1, 2/3 oyla etcd lideri seçildi (dönem 3)");

  await advanceTo(page, "Yükü artır");
  await page.click("#next");
  await stopsWith(page, /\b11\b/);
  await tells(page, "tour-load", "100,0 s yük artıyor", "110–155 s frontend büyüyor: 3 → 5 → 9 → 11 pod", "100–195 s hiçbir istek kaybolmadı");
  await button(page, "Yükü düşür").click();
  await stopsWith(page, /alt sınırda/);
  await tells(page, "tour-load", "195,0 s yük azalıyor", "485–500 s frontend küçülüyor: 11 → 10 → 3 pod", "195–525 s hiçbir istek kaybolmadı");
  console.log("  killed a node and two leaders, and changed the load");

  await takeTurns(page, base);
  await readCorrection(page, base);
  await page.context().close();
}

module.exports = { playTour };
