// Called by web-check.cjs: seeded random walks through the workspace. WALKS is their number, and SEED that of the first.
//
// A walk types marked texts and commands between reloads, tabs, languages, resets, an exam and two computers. At its end
// every mark is where the learner left it, or else in the export, and `prova grade` agrees with the page's last check.
// No step but her own edit lowers what `prova grade` gives.
"use strict";
const assert = require("node:assert/strict");
const { EXAM_REPAIRS, FileProfile, Profile, annotate, changeLanguage, check, examPoints, exportFrom, importInto, openExam, openPart, restoreRow, runChecks, shell, shows, startOver, textsOf } = require("./web-check-steps.cjs");

/** @typedef {import("playwright-core").Page} Tab */

const STEPS = 8;
const ADDRESSES = { sandbox: "", manifest: "#exercise=01-a", questions: "#exercise=01-b" };
/** The number of the right choice in each question of 01-b. */
const RIGHT = [0, 1, 0, 1];

/** Returns a generator of whole numbers below its argument. @param {number} seed */
function randomSource(seed) {
  let state = seed;
  return (/** @type {number} */ count) => {
    state = (state + 0x9e3779b9) | 0;
    const mixed = Math.imul(state ^ (state >>> 16), 0x21f0aaad);
    return (Math.imul(mixed ^ (mixed >>> 15), 0x735a2d97) >>> 8) % count;
  };
}

class Walk {
  /** @param {InstanceType<typeof Profile>} profile @param {Tab} page @param {number} seed */
  constructor(profile, page, seed) {
    this.profile = profile;
    this.page = page;
    this.random = randomSource(seed);
    /** @type {Tab | null} */
    this.otherTab = null;
    /** The marks by where they were typed. @type {Record<"objects" | "notes" | "sandbox" | "manifest" | "exam", string[]>} */
    this.marks = { objects: [], notes: [], sandbox: [], manifest: [], exam: [] };
    /** The choices in the form of 01-b. @type {number[]} */
    this.choices = [];
    /** The result of the last check of each exercise. @type {Record<string, string>} */
    this.results = {};
    this.count = 0;
    this.hasExam = false;
  }

  /** @param {keyof Walk["marks"]} kind */
  mark(kind) {
    this.marks[kind].push(`mark-${++this.count}-end`);
    return `mark-${this.count}-end`;
  }

  /** @param {keyof typeof ADDRESSES} place */
  async go(place) {
    await this.page.evaluate((hash) => location.hash === hash || (location.hash = hash), ADDRESSES[place]);
    if (place === "sandbox") await this.page.locator("#start:visible").waitFor();
    else await shows(this.page, "#crumbs", ADDRESSES[place].slice(-4));
    await this.page.locator("#next[aria-disabled=false]").waitFor();
  }

  /** Opens the editor, in which all earlier marks must stand. @param {"sandbox" | "manifest"} place */
  async edit(place) {
    await this.go(place);
    await this.page.click("#tab-editor");
    await this.page.locator("#editor .files button", { hasText: place === "sandbox" ? /^sample-web.yaml$/ : /^bilet.yaml$/ }).click();
    await shows(this.page, ".cm-content", place === "sandbox" ? "nginx" : "bilet");
    for (const mark of this.marks[place]) await shows(this.page, ".cm-content", mark);
  }

  async command() {
    await this.go("sandbox");
    await shell(this.page, `kubectl create configmap ${this.mark("objects")}; echo ${this.mark("notes")} >> notes.txt`);
  }

  async typeInSandbox() {
    await this.edit("sandbox");
    await annotate(this.page, this.mark("sandbox"));
  }

  async typeInExercise() {
    await this.edit("manifest");
    await annotate(this.page, this.mark("manifest"));
  }

  async answer() {
    await this.go("questions");
    this.choices = RIGHT.map((right) => (this.random(6) ? right : 1 - right));
    for (const [index, choice] of this.choices.entries()) await this.page.locator(".questions fieldset").nth(index).locator("input").nth(choice).check();
    if (this.random(3) === 0 || await this.page.locator("#verdict .success").count()) return;
    this.results["01-b"] = await check(this.page) ? "passed" : "failed";
    assert.equal(this.results["01-b"] === "passed", String(this.choices) === String(RIGHT));
  }

  async reload() {
    await this.page.reload();
  }

  async language() {
    await this.page.locator("#next[aria-disabled=false]").waitFor();
    await changeLanguage(this.page);
  }

  async tab() {
    const next = this.otherTab ?? await this.profile.open(this.page.url().replace(this.profile.site, ""));
    [this.page, this.otherTab] = [next, this.page];
  }

  /** Resets the sandbox or the exercise, and undoes that: at once, after a reload, or in My work. */
  async resetAndUndo() {
    const isSandbox = this.marks.manifest.length === 0 || this.random(2) === 0;
    if (isSandbox && this.marks.objects.length === 0) await this.command();
    await this.go(isSandbox ? "sandbox" : "manifest");
    await this.page.click("#menu summary");
    await this.page.click("#reset");
    if (!isSandbox) await this.page.click("#notice .danger");
    await shows(this.page, "#notice", /started over|Baştan başladınız/);
    if (isSandbox && this.random(3) === 0) return restoreRow(this.page, /^(Playground|Deneme alanı): .*\((kept|saklanan)/);
    const isReloaded = this.random(2) === 0;
    if (isReloaded) await this.reload();
    await this.page.locator(!isReloaded ? "#notice button" : isSandbox ? "#undo" : "#task > .actions button").filter({ hasText: /Undo|eri al/ }).click();
    await this.page.locator("#task > .actions button", { hasText: /Undo|eri al/ }).waitFor({ state: "hidden" });
    await this.page.waitForFunction((place) => !Object.keys(localStorage).some((key) => key.includes(`/undo/${place}`)), isSandbox ? "playground" : "01-a");
  }

  async export() {
    await this.page.locator("#next[aria-disabled=false]").waitFor();
    return exportFrom(this.profile, this.page);
  }

  /** The exam's points, and one for each exercise that passes. @param {string} archive */
  pointsOf(archive) {
    const passed = this.results["01-b"] ? JSON.parse(this.profile.run("grade", archive, "--json")).students[0].exercises : [];
    const exam = textsOf(archive).includes("prova.exam") ? examPoints(this.profile, archive) : 0;
    return exam + passed.filter((/** @type {{ result: string }} */ { result }) => result === "passed").length;
  }

  /** Repairs a part of the exam, or makes a marked write in it. Returns its tab. */
  async writeInExam() {
    const [page, part] = [await openExam(this.profile), this.random(2)];
    await openPart(page, part);
    await shell(page, this.random(3) ? EXAM_REPAIRS[part] : `kubectl create configmap ${this.mark("exam")}`);
    this.hasExam = true;
    return page;
  }

  /** @param {Tab} page */
  async closeExam(page) {
    await page.close();
    await this.page.bringToFront();
  }

  async exam() {
    await this.closeExam(await this.writeInExam());
  }

  /** Starts a part over, and brings it back in My work. */
  async restoreExam() {
    const page = await openExam(this.profile);
    const part = this.random(2);
    await openPart(page, part);
    await shell(page, `kubectl create configmap ${this.mark("exam")}`);
    const before = this.pointsOf(await exportFrom(this.profile, page));
    await startOver(page);
    await shows(page, "#notice", "started over");
    await restoreRow(page, new RegExp(`part ${part + 1} \\(kept`));
    await shows(page, "#notice", "Restored");
    assert.equal(this.pointsOf(await exportFrom(this.profile, page)), before);
    this.hasExam = true;
    await this.closeExam(page);
  }

  /** Changes the computer, and imports an archive there. @param {() => Promise<unknown>} change @param {string} archive */
  async arrive(change, archive) {
    const address = this.page.url().replace(this.profile.site, "");
    await change();
    [this.page, this.otherTab] = [await this.profile.open(address), null];
    const notice = await importInto(this.page, archive);
    // This computer had the right answer, which she has since changed at the other.
    if (/(here passes|yanıtınız geçtiği).*01-b/.test(notice)) [this.choices, this.results["01-b"]] = [[], "passed"];
    assert.ok(this.pointsOf(await this.export()) >= this.pointsOf(archive), "the imported work earns less here");
  }

  async moveToEmptyProfile() {
    if (this.count === 0) await this.command();
    await this.arrive(() => this.profile.empty(), await this.export());
  }

  /** Goes on at the other computer, which may have an older state of everything. */
  async moveToOtherComputer() {
    if (this.count === 0) await this.command();
    await this.arrive(() => this.profile.switchComputer(), await this.export());
  }

  /** Works on the exam at the other computer without taking anything there, and brings that back. */
  async workApart() {
    const address = this.page.url().replace(this.profile.site, "");
    await this.profile.switchComputer();
    const page = await this.writeInExam();
    const file = await this.profile.download(page, "#parts > button:last-of-type");
    await this.profile.switchComputer();
    [this.page, this.otherTab] = [await this.profile.open(address), null];
    await importInto(this.page, file);
    assert.ok(this.pointsOf(await this.export()) >= examPoints(this.profile, file), "the imported work earns less here");
  }

  /** @param {typeof ACTIONS[number]} action */
  async take(action) {
    const isGraded = !EDITS.includes(action) && (this.hasExam || this.results["01-b"]);
    const before = isGraded ? this.pointsOf(await this.export()) : 0;
    await this[action]();
    if (isGraded) assert.ok(this.pointsOf(await this.export()) >= before, `${action} has lowered the mark`);
  }

  async verify() {
    await this.edit("sandbox");
    const output = await shell(this.page, "kubectl get configmaps -o name; cat notes.txt");
    for (const mark of [...this.marks.objects, ...this.marks.notes]) assert.ok(output.includes(mark), `${mark} is missing from\n${output}`);
    if (this.marks.manifest.length) await this.edit("manifest");
    if (this.choices.length) await this.go("questions");
    for (const [index, choice] of this.choices.entries()) assert.ok(await this.page.locator(".questions fieldset").nth(index).locator("input").nth(choice).isChecked());
    const archive = await this.export();
    for (const mark of this.marks.exam) assert.ok(textsOf(archive).includes(`\\"name\\":\\"${mark}`), `no exam has ${mark}`);
    if (!this.results["01-b"]) return;
    const report = JSON.parse(this.profile.run("grade", archive, "--json", "--lang", "en"));
    /** @type {{ id: string, result: string }[]} */
    const graded = report.students[0].exercises;
    assert.equal(graded.find(({ id }) => id.startsWith("01-b"))?.result, this.results["01-b"]);
    assert.ok(graded.every(({ id, result }) => id.startsWith("01-b") || result !== "passed" && result !== "not-graded"));
    assert.deepEqual(report.students[0].remarks ?? [], []);
  }
}

const ACTIONS = /** @type {const} */ (["command", "typeInSandbox", "typeInExercise", "answer", "reload", "language", "tab", "tab", "resetAndUndo", "moveToEmptyProfile",
  "exam", "restoreExam", "moveToOtherComputer", "moveToOtherComputer", "workApart"]);
/** The steps in which the learner changes an answer herself. */
const EDITS = ["answer", "exam", "restoreExam"];

/** @param {number} seed @returns {[string, (profile: InstanceType<typeof Profile>) => Promise<void>]} */
const walkOf = (seed) => [`walk ${seed}`, async (profile) => {
  const walk = new Walk(profile, await profile.open("en/workbench.html"), seed);
  const taken = [];
  try {
    for (let step = 0; step < STEPS; step++) {
      const action = ACTIONS[walk.random(ACTIONS.length)];
      taken.push(action);
      await walk.take(action);
    }
    taken.push("verify");
    await walk.verify();
  } catch (error) {
    console.log(`  steps: ${taken.join(" ")}`);
    throw error;
  }
}];

/** @param {() => Promise<Tab>} visitor @param {string} base @param {string | undefined} program */
async function walkAtRandom(visitor, base, program) {
  const seeds = Array.from({ length: Number(process.env.WALKS ?? 5) }, (_, index) => Number(process.env.SEED ?? 1) + index);
  const profile = base.startsWith("file:") ? new FileProfile(await visitor(), base, program, visitor) : new Profile(await visitor(), base, program);
  await runChecks(profile, Object.fromEntries(seeds.map(walkOf)));
}

module.exports = { walkAtRandom };
