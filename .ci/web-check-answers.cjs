// Run by web-check-work.cjs: only a check changes a mark, and the page says plainly what became of an answer.
"use strict";
const assert = require("node:assert/strict");
const { SOLUTION, WRONG, annotate, check, choose, openExercise, shell, shows, solveTickets, startOver, textsOf, write } = require("./web-check-steps.cjs");

/** @typedef {import("playwright-core").Page} Tab */
/** @typedef {InstanceType<typeof import("./web-check-steps.cjs").Profile>} Browser */

/** The visible controls that are hidden by the notice, or out of the window, once it has appeared. @param {Tab} page @param {() => Promise<unknown>} cause */
async function coveredBy(page, cause) {
  const isOnTop = (/** @type {Element} */ control) => {
    const { left, right, top, bottom } = control.getBoundingClientRect();
    return [top + 2, bottom - 2].every((y) => control.contains(document.elementFromPoint((left + right) / 2, y)));
  };
  const visible = [];
  for (const control of await page.locator(":is(#work-bar, #task > .actions, #player, #keys, #faults) :is(button, input):visible, #pager > button:visible").all()) {
    if (await control.evaluate(isOnTop)) visible.push(await control.elementHandle());
  }
  assert.ok(visible.length > 2);
  await cause();
  await page.locator("#notice .note").waitFor();
  await page.waitForTimeout(300);
  const covered = await Promise.all(visible.map(async (control) => (await control?.evaluate(isOnTop) ? [] : [await control?.textContent()])));
  await page.click("#notice button:last-child");
  return covered.flat();
}

/** @param {Tab} page */
const fileTabs = (page) => page.locator("#editor .files button").allTextContents();

/** @type {Record<string, (profile: Browser) => Promise<void>>} */
const CHECKED_WORK = {
  async "only a check grades a draft: not another tab of the workbench, nor Restore"(profile) {
    const page = await solveTickets(profile);
    const mark = async () => profile.grade(await profile.download(page, "#work-bar button:has-text('Export')")).exercises[0].result;
    await page.click("#tab-editor");
    await write(page, WRONG);
    for (const tab of ["#tab-cluster", "#tab-objects"]) await page.click(tab);
    assert.match(await shell(page, "grep replicas: bilet.yaml"), /replicas: 3/);
    await page.locator("#unchecked", { hasText: "bilet.yaml" }).waitFor();
    await page.reload();
    await page.locator("#unchecked").waitFor();
    assert.equal(await mark(), "passed");
    await startOver(page);
    await page.locator("#notice button", { hasText: "Undo" }).click();
    await page.locator("#unchecked").waitFor();
    assert.ok(!await check(page));
    // The check has kept the answer that passed.
    await page.reload();
    await page.click("#work-bar button");
    await page.locator("#stored li", { hasText: "bilet.yaml (kept)" }).locator("button", { hasText: "Restore" }).click();
    await page.keyboard.press("Escape");
    await shows(page, "#verdict", "Changed, not checked");
    assert.equal(await mark(), "failed");
    assert.ok(await check(page));
  },

  async "a passing answer that a command replaces is kept"(profile) {
    const page = await solveTickets(profile);
    await page.click("#tab-shell");
    await page.locator("#terminal textarea").pressSequentially("echo broken > bilet.yaml\n");
    await page.locator("#notice button", { hasText: "Show the text" }).click();
    await shows(page, ".cm-content", "replicas: 3");
  },

  async "the dialog says when the answers hold an incident's commands"(profile) {
    const page = await openExercise(profile, "03-x");
    await page.click("#work-bar button");
    assert.doesNotMatch(await page.innerText("#files-dialog"), /commands that you sent/);
    await page.keyboard.press("Escape");
    await shell(page, "kubectl create secret generic mine --from-literal=key=marked-secret");
    await page.click("#work-bar button");
    await shows(page, "#files-dialog", "commands that you sent");
    assert.ok(textsOf(await profile.download(page, "#answers")).includes(btoa("marked-secret")));
  },

  async "a notice covers no control"(profile) {
    const page = await openExercise(profile, "01-a");
    const askToStartOver = () => page.dispatchEvent("#reset", "click");
    await page.click("#tab-cluster");
    for (const width of [1366, 390]) {
      await page.setViewportSize({ width, height: 664 });
      await page.locator("#work-bar").evaluate((bar) => bar.scrollIntoView());
      assert.deepEqual(await coveredBy(page, askToStartOver), []);
    }
    await page.click("#sheet");
    assert.deepEqual(await coveredBy(page, askToStartOver), []);
  },

  async "a starter file in the other language displaces no draft, on either side of an import"(profile) {
    const exportAll = (/** @type {Tab} */ page) => profile.download(page, "#work-bar button:nth-of-type(2)");
    const importAll = (/** @type {Tab} */ page, /** @type {string} */ archive) => choose(page, "#work-bar button:nth-of-type(3)", archive);
    const startOverInTurkish = async () => {
      const page = await profile.open("workbench.html#exercise=01-a");
      await annotate(page, "undone");
      await check(page);
      await startOver(page);
      await shows(page, "#editor .files", "(saklanan)");
      return page;
    };
    const starter = await exportAll(await startOverInTurkish());
    await profile.empty();
    const english = await openExercise(profile, "01-a");
    await annotate(english, "english-draft");
    const draft = await exportAll(english);
    await importAll(english, starter);
    await shows(english, "#editor .files", "(kept)");
    await english.reload();
    await shows(english, ".cm-content", "english-draft");
    await profile.empty();
    const turkish = await startOverInTurkish();
    await importAll(turkish, draft);
    await shows(turkish, ".cm-content", "english-draft");
  },

  async "an import names each draft that it sets aside, and their tabs differ"(profile) {
    const home = await solveTickets(profile);
    await home.click("#tab-editor");
    await annotate(home, "home-draft");
    const archive = await profile.download(home, "#work-bar button:has-text('Export')");
    await profile.empty();
    const page = await openExercise(profile, "01-a");
    await annotate(page, "lab-draft");
    await choose(page, "#work-bar button:has-text('Import')", archive);
    await shows(page, "#notice", /you typed here.*01-a .*bilet.yaml\s+The editor now has the imported draft/);
    await shows(page, ".cm-content", "home-draft");
    await write(page, `# second-lab-draft\n${SOLUTION}`);
    await choose(page, "#work-bar button:has-text('Import')", archive);
    await shows(page, "#notice", /further along.*bilet.yaml/);
    await shows(page, "#editor .files", "(imported)");
    assert.deepEqual(await fileTabs(page), ["bilet.yaml", "servis.yaml (read-only)", "bilet.yaml (kept)", "bilet.yaml (imported)"]);
    for (const [index, text] of Object.entries({ 2: /^# lab-draft/, 3: /^# home-draft/, 0: /^# second-lab-draft/ })) {
      await page.locator("#editor .files button").nth(Number(index)).click();
      await shows(page, ".cm-content", text);
    }
  },
};

module.exports = { CHECKED_WORK };
