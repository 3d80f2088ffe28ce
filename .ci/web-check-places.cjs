// Called by web-check.cjs: a command uses the text that the learner sees, and her place, her line and her run stay hers.
"use strict";
const assert = require("node:assert/strict");
const { randomBytes } = require("node:crypto");
const fs = require("node:fs");
const { Profile, isLive, openExam, runChecks, shell, shows, write } = require("./web-check-steps.cjs");

/** @typedef {import("playwright-core").Page} Tab */
/** @typedef {InstanceType<typeof Profile>} Browser */

const CHAPTER = "en/01-orkestra-sefi.html";
const PHONE = { width: 390, height: 844 };
const RUN_COMMANDS = ".komutlar .bar button:visible";
/** @param {string} name */
const pod = (name) => `apiVersion: v1\nkind: Pod\nmetadata:\n  name: ${name}\nspec:\n  containers:\n    - name: web\n      image: nginx:1.27\n`;

/** Scrolls, and waits until the page has stored the place. @param {Tab} page @param {string} selector */
async function readAt(page, selector) {
  await page.locator(selector).first().evaluate((node) => node.scrollIntoView());
  await page.waitForTimeout(1000);
}

/** @param {Tab} page @param {string} selector */
async function assertAt(page, selector) {
  await page.waitForTimeout(1500);
  const top = await page.locator(selector).first().evaluate((node) => node.getBoundingClientRect().top);
  assert.ok(Math.abs(top) < 300, `${selector} is ${top} px from the top`);
}

/** @param {Tab} page @param {string} query @param {string} chapter */
async function searchResult(page, query, chapter) {
  await page.click("#sorgu");
  await page.fill("#sorgu", query);
  const result = page.locator("#sonuclar li", { has: page.locator(`a[href*="/${chapter}-"]`) });
  await result.waitFor();
  return result;
}

/** @param {Browser} profile */
async function readFirstChapter(profile) {
  const page = await profile.open(CHAPTER);
  await readAt(page, "#sinama-1-3");
  await page.waitForFunction(() => localStorage.getItem("prova:file:.prova/page/progress.json")?.includes("01-orkestra"));
  return page;
}

/** @type {Record<string, (profile: Browser) => Promise<void>>} */
const TEXTS = {
  async "11 the typed manifest and the prompt's manifest.yaml stay apart"(profile) {
    const page = await profile.open("en/dashboard.html#scenario=first-pod&at=20s");
    await isLive(page);
    await page.click("#kubectl");
    await page.keyboard.type("kubectl run written --image=nginx:1.27 --dry-run=client -o yaml > manifest.yaml; echo is-$((1 + 1))\n");
    await shows(page, "#rows", "is-2");
    await page.click("#open");
    await page.click("#write");
    await write(page, pod("typed"));
    await page.click("#editor-apply");
    await shows(page, "#rows", /pod\/\w+ created/);
    assert.match(await page.innerText("#rows"), /pod\/typed created/);
    await page.click("#editor-close");
    await page.keyboard.type("kubectl apply -f manifest.yaml\n");
    await shows(page, "#rows", "pod/written created");
  },

  async "12 on a phone, Apply uses the edit from before a reload"(profile) {
    const page = await profile.open(CHAPTER, PHONE);
    await page.locator(".dosya button", { hasText: "Edit" }).click();
    await write(page, pod("edited"));
    await page.goto("about:blank");
    await page.goto(profile.site + CHAPTER);
    await page.locator(".dosya button", { hasText: "Apply" }).click();
    await shows(page, "#terminal [role=log]", / (created|configured|unchanged)/);
    assert.match(await page.innerText("#terminal [role=log]"), /pod\/edited created/);
  },

  async "13 a sandbox that fits no link opens in the dashboard with its files, and is downloaded"(profile) {
    const page = await profile.open("en/workbench.html");
    await page.click("#tab-editor");
    await write(page, `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: large\ndata:\n  noise: x${randomBytes(32_000).toString("hex")}\n`);
    await shell(page, "kubectl create -f sample-web.yaml; echo own-$((2 + 2)) > note.txt");
    await page.click("#menu summary");
    await page.click("#share");
    await shows(page, "#notice", "does not fit");
    assert.equal(await page.locator("#notice button", { hasText: "Download" }).count(), 1);
    assert.match(fs.readFileSync(await profile.download(page, "#notice button"), "utf8"), /large/);
    await page.click("#menu summary");
    await page.click("#expert");
    await isLive(page);
    await page.click("#kubectl");
    await page.keyboard.type("cat note.txt; kubectl get configmap large -o name\n");
    await shows(page, "#rows", /own-4[^]*configmap\/large/);
  },

  async "17 Undo in the notice restores the scene that was reset"(profile) {
    const page = await profile.open(CHAPTER);
    await page.locator(RUN_COMMANDS).first().click();
    await shell(page, "kubectl create configmap built");
    await page.click("#rewind");
    await shows(page, "#notice", "started over");
    await readAt(page, "main figure.sahne");
    await page.locator("#panes:not([data-opening])").waitFor();
    await page.locator("#notice button", { hasText: "Undo" }).click();
    await page.locator(RUN_COMMANDS).first().click();
    assert.match(await shell(page, "kubectl get configmaps -o name"), /configmap\/built/);
  },

  async "18 a long output leaves the earlier commands in the transcript"(profile) {
    const page = await profile.open("en/workbench.html");
    await shell(page, "kubectl create configmap early");
    await shell(page, "for line in $(seq 60); do printf '%0400d\\n' $line; done");
    await page.reload();
    await page.click("#tab-shell");
    await shows(page, "#terminal [role=log]", "done-");
    assert.match(await page.innerText("#terminal [role=log]"), /\$ kubectl create configmap early/);
  },

  async "a double click runs a block of commands once"(profile) {
    const page = await profile.open(CHAPTER);
    const first = await page.locator(".komutlar:visible pre b").first().innerText();
    await page.locator(RUN_COMMANDS).first().dblclick();
    await shell(page, "true");
    const count = await page.evaluate((line) => Object.keys(localStorage).filter((key) => key.startsWith("prova:file:.prova/workbench-run-"))
      .flatMap((key) => JSON.parse(localStorage[key]).transcript).filter(([, text]) => text === `$ ${line}`).length, first);
    assert.equal(count, 1);
  },

  async "a phone shows the time left in an exam's shell"(profile) {
    const page = await openExam(profile, PHONE);
    await page.click("#sheet");
    assert.match(await page.innerText("#bench"), /Time left \d+:\d\d/);
  },
};

/** @type {Record<string, (profile: Browser) => Promise<void>>} */
const PLACES = {
  async "14 on a phone, Back closes the workbench where it was last opened"(profile) {
    const page = await profile.open(CHAPTER, PHONE);
    await readAt(page, "main h2");
    for (const state of [true, false]) {
      await page.click("#sheet");
      await page.locator(`#sheet[aria-expanded=${state}]`).waitFor();
      await page.waitForFunction(() => history.state.isSheetEntry);
    }
    await readAt(page, "#sinama-1-3");
    await page.click("#sheet");
    await page.goBack();
    await page.locator("#sheet[aria-expanded=false]").waitFor();
    await assertAt(page, "#sinama-1-3");
  },

  async "15 the chapter that is marked leads to the reader's place"(profile) {
    const page = await readFirstChapter(profile);
    await page.goto(`${profile.site}en/index.html`);
    await page.locator("a[data-exercises]", { hasText: "you are here" }).click();
    await page.waitForURL(/01-/);
    await assertAt(page, "#sinama-1-3");
  },

  async "15 a look at a search result moves neither the place nor Continue"(profile) {
    const page = await readFirstChapter(profile);
    await (await searchResult(page, "nobody brought back", "01")).locator("a").click();
    await page.waitForTimeout(1000);
    await (await searchResult(page, "OOMKilled", "20")).locator("a").click();
    await page.waitForURL(/20-/);
    await page.locator("#player #time:enabled").waitFor();
    await page.waitForTimeout(1000);
    await page.goto(`${profile.site}en/index.html`);
    assert.match(await page.locator(".start .primary", { hasText: "Continue" }).innerText(), /chapter 1\b/);
    await page.click(".start .primary");
    await assertAt(page, "#sinama-1-3");
  },

  async "16 the wheel over the shell does not scroll the lesson"(profile) {
    const page = await profile.open(CHAPTER);
    await page.locator(RUN_COMMANDS).first().click();
    await shell(page, "true");
    await page.locator("#terminal textarea").pressSequentially("echo half");
    const before = await page.evaluate(() => scrollY);
    await page.hover("#terminal");
    for (let turn = 0; turn < 6; turn++) await page.mouse.wheel(0, 500);
    await page.waitForTimeout(1000);
    assert.equal(await page.evaluate(() => scrollY), before);
    await shows(page, ".xterm-rows", "echo half");
  },

  async "19 a result leads to a table's cell"(profile) {
    const page = await profile.open("index.html");
    await (await searchResult(page, "OOMKilled", "06")).locator("a").click();
    await page.waitForURL(/06-/);
    await page.waitForTimeout(1500);
    assert.match(await page.locator(".found").allInnerTexts().then(String), /OOMKilled/);
  },

  async "19 a result quotes no hidden answer"(profile) {
    const page = await profile.open("en/index.html");
    assert.doesNotMatch(await (await searchResult(page, "HPA", "17")).innerText(), /65 seconds/);
  },
};

/** @param {() => Promise<Tab>} visitor @param {string} base @param {string | undefined} program */
const keepPlaces = async (visitor, base, program) => runChecks(new Profile(await visitor(), base, program), { ...TEXTS, ...PLACES });

module.exports = { keepPlaces };
