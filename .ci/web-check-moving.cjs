// Called by web-check.cjs: Restore and Import lose no work and lower no mark, and the workspace is one in Firefox too.
"use strict";
const assert = require("node:assert/strict");
const fs = require("node:fs");
const path = require("node:path");
const { pathToFileURL } = require("node:url");
const { EXAM_REPAIRS, FileProfile, Profile, SOLUTION, TICKETS, WRONG, annotate, check, examPoints, exportFrom, importInto, isLive, openExam, openExercise, openPart, restoreRow, runChecks, shell, shows, solveTickets, startOver, textsOf, write } = require("./web-check-steps.cjs");

/** @typedef {import("playwright-core").Page} Tab */
/** @typedef {InstanceType<typeof Profile>} Browser */

const SOLVED_DELAYS = ["44", "344", "348"];
/** The kept exam, and not the output of its shell. */
const KEPT_EXAM = /^(exam-[-0-9A-Z]+\.json|Exam [-\w]+, part \d) \(kept\)/;

/** @param {Tab} page @param {string[]} answers */
async function fillIn(page, answers) {
  for (const [index, answer] of answers.entries()) await page.locator(".questions input").nth(index).fill(answer);
}

/** @param {Tab} page */
async function startPartOver(page) {
  await startOver(page);
  await shows(page, "#notice", "started over");
}

/** @param {Browser} profile @param {string} archive @returns {string[]} */
const resultsOf = (profile, archive) => profile.grade(archive).exercises.map((/** @type {{ result: string }} */ { result }) => result);

/** @type {Record<string, (profile: Browser) => Promise<void>>} */
const MOVING = {
  async "1 a restored exam is stored, and has its part after a reload"(profile) {
    const page = await openExam(profile);
    await shell(page, EXAM_REPAIRS[0]);
    await startPartOver(page);
    await openPart(page, 1);
    await shell(page, "kubectl create configmap second-part");
    await restoreRow(page, KEPT_EXAM);
    await shows(page, "#parts button", /Part 1 [✓…✎]/);
    assert.doesNotMatch(await page.innerText("#notice"), /full or off/);
    await page.reload();
    await openPart(page, 1);
    assert.equal(examPoints(profile, await exportFrom(profile, page)), 50);
  },

  async "2 restoring a kept exam rolls back no solved part, and says so"(profile) {
    const page = await openExam(profile);
    await shell(page, "kubectl create configmap first-try");
    await startPartOver(page);
    await shell(page, EXAM_REPAIRS[0]);
    await openPart(page, 1);
    await shell(page, EXAM_REPAIRS[1]);
    await restoreRow(page, KEPT_EXAM);
    assert.equal(examPoints(profile, await exportFrom(profile, page)), 100);
    await shows(page, "#notice", /Not restored.*part 1/);
    await page.click("#work-bar button");
    await shows(page, "#stored summary", "part 1: shell output (kept)");
  },

  async "3 unchecked answers hide no imported solution, and a check keeps the answer that passed"(profile) {
    const school = await openExercise(profile, "14-a");
    await fillIn(school, SOLVED_DELAYS);
    assert.ok(await check(school));
    const archive = await exportFrom(profile, school);
    await profile.switchComputer();
    const page = await openExercise(profile, "14-a");
    await fillIn(page, ["1111", "2222", "3333"]);
    await importInto(page, archive);
    await page.locator("#verdict :is(.success, h2)").first().waitFor();
    assert.equal(await page.locator(".questions input").first().inputValue(), "44");
    await fillIn(page, ["4444"]);
    assert.ok(!await check(page));
    await restoreRow(page, /14-a .*: your answers \(kept\)/);
    await page.locator("#verdict .success").waitFor();
    assert.match(textsOf(await exportFrom(profile, page)), /2222/);
  },

  async "4 the parts of an exam that were solved on two computers add up"(profile) {
    await shell(await openExam(profile), EXAM_REPAIRS[0]);
    await profile.switchComputer();
    const school = await openExam(profile);
    await openPart(school, 1);
    await shell(school, EXAM_REPAIRS[1]);
    const archive = await exportFrom(profile, school);
    await profile.switchComputer();
    const page = await openExam(profile);
    await importInto(page, archive);
    const merged = await exportFrom(profile, page);
    assert.equal(examPoints(profile, merged), 100);
  },

  async "5 work that was continued elsewhere replaces the older work, and the notice names its tasks"(profile) {
    const incident = await openExercise(profile, "03-x");
    await shell(incident, "kubectl create configmap at-home");
    const home = await openExercise(profile, "01-a");
    await write(home, WRONG);
    await check(home);
    const unfinished = await exportFrom(profile, home);
    await profile.switchComputer();
    const school = await openExercise(profile, "01-a");
    await importInto(school, unfinished);
    await shows(school, ".cm-content", "replicas: 1");
    await write(school, WRONG.replace("replicas: 1", "replicas: 0"));
    await check(school);
    const other = await openExercise(profile, "03-x");
    await shell(other, "kubectl create configmap at-school");
    const continued = await exportFrom(profile, other);
    await profile.switchComputer();
    const page = await openExercise(profile, "03-x");
    const notice = await importInto(page, continued);
    assert.match(await shell(page, "kubectl get configmaps -o name"), /at-home[^]*at-school/);
    assert.match(notice, /continues yours.*01-a .*03-x /);
    assert.doesNotMatch(notice, /alistirmalar|\.prova|\.eski/);
    await shows(await openExercise(profile, "01-a"), ".cm-content", "replicas: 0");
  },

  async "the answers alone draw no remark from grade --exam"(profile) {
    await solveTickets(profile);
    const page = await openExam(profile);
    await shell(page, EXAM_REPAIRS[0]);
    await page.click("#work-bar button");
    const archive = await profile.download(page, "#answers");
    assert.doesNotMatch(profile.run("grade", archive, "--exam", "codes.csv", "--json", "--lang", "en"), /alistirmalar/);
  },

  async "the first work asks the browser to keep the storage, and advises an export once"(profile) {
    const page = await openExercise(profile, "01-a");
    await page.evaluate(() => {
      localStorage.removeItem("prova:setting:export-advised");
      navigator.storage.persist = async () => Boolean(document.body.dataset.asked = "true");
    });
    await annotate(page, "first");
    await shows(page, "body[data-asked] #notice", "Only an export is safe");
    await page.click("#notice button:last-child");
    await annotate(page, "second");
    assert.equal(await page.innerText("#notice"), "");
  },
};

/** @type {Record<string, (profile: Browser) => Promise<void>>} */
const FIREFOX = {
  async "6 from a file, all pages have one workspace"(profile) {
    const first = await solveTickets(profile);
    const exam = await openExam(profile);
    await shell(exam, EXAM_REPAIRS[0]);
    const turkish = await profile.open("workbench.html");
    await shell(turkish, "echo in-turkish > note.txt");
    await first.bringToFront();
    const archive = await exportFrom(profile, first);
    assert.match(textsOf(archive), /in-turkish/);
    assert.equal(examPoints(profile, archive), 50);
    assert.deepEqual(resultsOf(profile, (await profile.exportInDashboard()).archive), ["passed"]);
  },

  async "what each page of 0.14.0 stored for itself is brought together"(profile) {
    const answer = `prova:file:alistirmalar/${TICKETS}/bilet.yaml`;
    const stores = { "workbench.html": { [answer]: WRONG }, "en/workbench.html": { [answer]: SOLUTION }, "en/practice.html": { "prova:file:.prova/files/playground/note.txt": "from-practice" } };
    for (const [address, entries] of Object.entries(stores)) {
      const page = await profile.context.newPage();
      // The page's scripts never run.
      await page.addInitScript(() => Object.assign(globalThis, { Prova: { get waiting() { throw new Error("stopped"); }, set waiting(_) { throw new Error("stopped"); }, get run() { return () => {}; }, set run(_) {} } }));
      await page.goto(profile.site + address);
      await page.evaluate((own) => void Object.assign(localStorage, own), entries);
      await page.close();
    }
    const page = await profile.open("en/exam.html");
    await shows(page, "#notice", "Only the imported answer passes");
    const archive = await exportFrom(profile, page);
    assert.deepEqual(resultsOf(profile, archive), ["passed"]);
    assert.match(textsOf(archive), /from-practice/);
    assert.match(textsOf(archive), /replicas: 1/);
  },

  async "without the shared frame, a page says that it stores its work apart"(profile) {
    const copy = path.join(profile.folder, "site");
    fs.cpSync(new URL(profile.site), copy, { recursive: true, filter: (file) => !file.endsWith("storage-frame.js") });
    const page = await profile.context.newPage();
    await page.goto(`${pathToFileURL(copy)}/en/workbench.html`);
    await shows(page, "main [role=alert]", "stores your work separately");
    await shell(page, "true");
    assert.match(await exportFrom(profile, page), /one-page\.zip$/);
  },
};

/** @type {Record<string, (profile: Browser) => Promise<void>>} */
const BACK = {
  async "7 after Back, the dashboard exports what another page has stored"(profile) {
    const page = await profile.open("en/dashboard.html#home");
    await isLive(page);
    // Stands for a page that comes from the back/forward cache, which a browser under remote control turns off.
    await page.evaluate(([name, text]) => {
      localStorage.setItem(name, text);
      setTimeout(() => dispatchEvent(new PageTransitionEvent("pageshow", { persisted: true })));
    }, [`prova:file:alistirmalar/${TICKETS}/bilet.yaml`, SOLUTION]);
    await page.waitForTimeout(1000);
    await isLive(page);
    await page.click("#files");
    assert.match(textsOf(await profile.download(page, "#export")), /replicas: 3/);
  },
};

/** @param {() => Promise<Tab>} visitor @param {string} base @param {string | undefined} program */
const moveWork = async (visitor, base, program) => runChecks(new Profile(await visitor(), base, program), { ...MOVING, ...BACK });
/** @param {() => Promise<Tab>} visitor @param {string} base @param {string | undefined} program */
const shareFromFile = async (visitor, base, program) => runChecks(new FileProfile(await visitor(), base, program, visitor), FIREFOX);

module.exports = { moveWork, shareFromFile };
