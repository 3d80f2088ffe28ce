// What the checks of the workspace share: a profile with its tabs, and a learner's steps in them.
"use strict";
const assert = require("node:assert/strict");
const { execFileSync } = require("node:child_process");
const fs = require("node:fs");
const os = require("node:os");
const path = require("node:path");
const { strFromU8, unzipSync } = require("fflate");

/** @typedef {import("playwright-core").Page} Tab */

/** @param {string} id @param {string} file */
const courseFile = (id, file) => fs.readFileSync(path.join(__dirname, "../scenarios/exercises", id, file), "utf8");

const TICKETS = "01-a-sefe-devredin";
const SOLUTION = courseFile(TICKETS, "solution/bilet.yaml");
const WRONG = SOLUTION.replace("replicas: 3", "replicas: 1");

/** The repairs of the two parts of the exam that `openExam` sits. */
const EXAM_REPAIRS = [
  `kubectl -n outlet-kcjb patch service frontend -p '{"spec":{"ports":[{"port":80,"targetPort":"http"}]}}'`,
  `kubectl -n edge-ftgc patch service terminal -p '{"spec":{"selector":{"app":"terminal"}}}'`,
];

/** One browser profile, and a folder for its downloads. It keeps the engine when it is emptied, which saves seconds. */
class Profile {
  /** @param {Tab} first @param {string} site The Turkish edition's address. @param {string | undefined} program */
  constructor(first, site, program) {
    this.context = first.context();
    this.site = site;
    this.program = program;
    this.folder = fs.mkdtempSync(path.join(os.tmpdir(), "prova-web-"));
    this.downloads = 0;
    /** Two blank pages, in a process each, that open the tabs in turn and hold the compiled engine between checks. @type {Tab[]} */
    this.openers = [];
    this.opened = 0;
    /** The storage of the computer that is not in use. @type {Record<string, string>} */
    this.otherStorage = {};
  }

  /** A tab shares its opener's process, and so need not compile the engine again. @param {string} url */
  async openFromBlankPage(url) {
    const opener = this.openers[this.opened++ % this.openers.length];
    const [page] = await Promise.all([opener.waitForEvent("popup"), opener.evaluate((own) => void Object.assign(globalThis, { tab: open(own) }), url)]);
    await page.waitForLoadState();
    return page;
  }

  /** Opens a page in a new tab. @param {string} address Relative to the Turkish edition. @param {{ width: number, height: number }} [screen] */
  async open(address, screen) {
    const page = screen ? await this.context.newPage() : await this.openFromBlankPage(this.site + address);
    page.on("dialog", (dialog) => dialog.accept());
    if (screen) await page.setViewportSize(screen).then(() => page.goto(this.site + address));
    if (address.includes("workbench.html")) await page.locator("#next[aria-disabled=false]").waitFor();
    return page;
  }

  async closeTabs() {
    for (const opener of this.openers) await opener.evaluate("void (globalThis.engine ??= globalThis.tab?.Prova?.compiledModule)");
    for (const page of this.context.pages()) if (!this.openers.includes(page)) await page.close();
  }

  /** Closes all tabs, and replaces the storage. @param {Record<string, string>} stored */
  async empty(stored = {}) {
    // The script of `visitor` may miss a tab that a page opens.
    const entries = { "prova:setting:export-advised": "true", ...stored };
    await this.closeTabs();
    while (this.openers.length < 2) {
      const opener = await this.context.newPage();
      await opener.goto(`${this.site}blank.html`);
      this.openers.push(opener);
    }
    this.opened = 0;
    // Each process has its own cache of the storage, and a closed tab's last write may still be on its way.
    for (let attempt = 0; attempt < 100; attempt++) {
      await this.openers[0].evaluate((own) => {
        localStorage.clear();
        Object.assign(localStorage, own);
      }, entries);
      await this.openers[0].waitForTimeout(100);
      const counts = await Promise.all(this.openers.map((opener) => opener.evaluate(() => localStorage.length)));
      if (counts.every((count) => count === Object.keys(entries).length)) return;
    }
    assert.fail("the storage cannot be emptied");
  }

  /** Begins a check with two empty computers. */
  async reset() {
    this.otherStorage = {};
    await this.empty();
  }

  /** Closes all tabs, and goes to the other of two computers. */
  async switchComputer() {
    await this.closeTabs();
    await this.openers[0].waitForTimeout(300);
    const entries = this.otherStorage;
    this.otherStorage = await this.openers[0].evaluate(() => ({ ...localStorage }));
    await this.empty(entries);
  }

  /** Returns the path of the file that a click downloads. @param {Tab} page @param {string} selector */
  async download(page, selector) {
    const [file] = await Promise.all([page.waitForEvent("download"), page.locator(selector).first().click()]);
    const target = path.join(this.folder, String(++this.downloads), file.suggestedFilename());
    await file.saveAs(target);
    return target;
  }

  /** Exports in the dashboard, where every release can. Returns the tab and the archive's path. */
  async exportInDashboard() {
    const page = await this.open("en/dashboard.html#home");
    await isLive(page);
    await page.click("#files");
    return { page, archive: await this.download(page, "#export") };
  }

  /** @param {string} file */
  async importInDashboard(file) {
    const page = await this.open("en/dashboard.html#home");
    await isLive(page);
    await page.click("#files");
    await choose(page, "#import", file);
    await shows(page, "#messages", "Files imported");
    await page.waitForTimeout(200);
    await page.close();
  }

  /** @param {string[]} words */
  run(...words) {
    assert.ok(this.program, "this check needs the native program");
    return execFileSync(this.program, words, { cwd: this.folder, encoding: "utf8", stdio: "pipe", env: { ...process.env, XDG_DATA_HOME: this.folder } });
  }

  /** The only student's row of `prova grade`. @param {string} input @param {string[]} options */
  grade(input, ...options) {
    return JSON.parse(this.run("grade", input, "--json", "--lang", "en", ...options)).students[0];
  }

  async close() {
    await this.context.close();
    fs.rmSync(this.folder, { recursive: true });
  }
}

/** A profile for a site that is opened from a file, where no blank page shares the storage. Each computer is a context. */
class FileProfile extends Profile {
  /** @param {Tab} first @param {string} site @param {string | undefined} program @param {() => Promise<Tab>} visitor */
  constructor(first, site, program, visitor) {
    super(first, site, program);
    this.visitor = visitor;
    /** @type {import("playwright-core").BrowserContext | null} */
    this.otherContext = null;
  }

  /** @param {string} url */
  async openFromBlankPage(url) {
    const page = await this.context.newPage();
    await page.goto(url);
    return page;
  }

  /** Firefox reports no download to its driver, so this takes the file from the page. @param {Tab} page @param {string} selector */
  async download(page, selector) {
    await page.evaluate(() => {
      const [create, { dataset }] = [URL.createObjectURL, document.body];
      /** @type {Blob | undefined} */
      let blob;
      delete dataset.download;
      URL.createObjectURL = (object) => create(blob = /** @type {Blob} */ (object));
      HTMLAnchorElement.prototype.click = function () {
        const reader = new FileReader();
        reader.onload = () => (dataset.download = `${this.download},${String(reader.result).split(",")[1]}`);
        if (blob) reader.readAsDataURL(blob);
      };
    });
    await page.locator(selector).first().click();
    const [name, bytes] = (await page.getAttribute("body[data-download]", "data-download") ?? "").split(",");
    const target = path.join(this.folder, String(++this.downloads), name);
    fs.mkdirSync(path.dirname(target));
    fs.writeFileSync(target, bytes, "base64");
    return target;
  }

  async empty() {
    await this.context.close();
    this.context = (await this.visitor()).context();
  }

  async reset() {
    await this.otherContext?.close();
    this.otherContext = null;
    await this.empty();
  }

  async switchComputer() {
    for (const page of this.context.pages().slice(1)) await page.close();
    [this.context, this.otherContext] = [this.otherContext ?? (await this.visitor()).context(), this.context];
  }
}

/** @param {Tab} page @param {string} selector @param {string | RegExp} hasText */
const shows = (page, selector, hasText) => page.locator(selector, { hasText }).first().waitFor({ state: "attached" });
/** @param {Tab} page */
const isLive = (page) => page.locator("html[data-live] #screen[aria-busy=false]").waitFor();

/** Gives a file to the chooser that a click opens. @param {Tab} page @param {string} selector @param {string} file */
async function choose(page, selector, file) {
  const [chooser] = await Promise.all([page.waitForEvent("filechooser"), page.click(selector)]);
  await chooser.setFiles(file);
}

let commands = 0;

/** Runs a line in the workbench's shell, and returns what it printed. @param {Tab} page @param {string} line */
async function shell(page, line) {
  const number = ++commands;
  await page.click("#tab-shell");
  await page.locator("#terminal textarea").waitFor({ state: "attached" });
  await page.locator("#terminal textarea").evaluate((field, text) => {
    field.dispatchEvent(Object.assign(new Event("paste"), { clipboardData: { getData: () => text } }));
  }, `${line}\necho done-$((${number}))\n`);
  await shows(page, "#terminal [role=log]", `done-${number}`);
  const lines = await page.locator("#terminal [role=log] > *").allTextContents();
  return lines.slice(lines.findLastIndex((own) => own.endsWith(`$ ${line}`)) + 1).join("\n");
}

/** Pastes into the editor. In Firefox, `insertText` presses keys, and the editor would indent each line. @param {Tab} page @param {string} text */
const insert = (page, text) => page.locator(".cm-content:visible").evaluate((field, pasted) => {
  field.dispatchEvent(Object.assign(new Event("paste"), { clipboardData: { getData: () => pasted } }));
}, text);

/** Replaces the editor's text. @param {Tab} page @param {string} text */
async function write(page, text) {
  await page.locator(".cm-content:visible").press("ControlOrMeta+a");
  await insert(page, text);
}

/** Types a comment at the top of the editor. @param {Tab} page @param {string} comment */
async function annotate(page, comment) {
  await page.locator(".cm-content:visible").press("ControlOrMeta+Home");
  await insert(page, `# ${comment}\n`);
  await shows(page, ".cm-content", comment);
}

/** Presses the primary button to check an answer. Returns whether it passed. @param {Tab} page */
async function check(page) {
  await page.locator("#task > .actions button, #parts button").first().waitFor();
  await page.locator("#next[aria-disabled=false]", { hasText: /Check|denetle/ }).click();
  await page.locator("#next[aria-disabled=false]").waitFor();
  await page.locator("#verdict > :first-child:is(.success, .bad)").waitFor();
  return await page.locator("#verdict .success").count() > 0;
}

/** @param {Tab} page */
async function startOver(page) {
  await page.click("#menu summary");
  await page.click("#reset");
  await page.click("#notice .danger");
}

/** @param {Tab} page */
async function changeLanguage(page) {
  const before = await page.getAttribute("html", "lang");
  await page.click("a.dil, #twin");
  await page.locator(`html:not([lang=${before}])`).waitFor({ state: "attached" });
  await page.waitForLoadState();
}

/** @param {string} archive */
const textsOf = (archive) => Object.values(unzipSync(fs.readFileSync(archive))).map((bytes) => strFromU8(bytes)).join("\n");

/** @param {Profile} profile @param {string} id */
async function openExercise(profile, id) {
  const page = await profile.open(`en/workbench.html#exercise=${id}`);
  await page.locator("#task > .actions button").first().waitFor();
  return page;
}

/** @param {Profile} profile */
async function solveTickets(profile) {
  const page = await openExercise(profile, "01-a");
  await write(page, SOLUTION);
  assert.ok(await check(page));
  return page;
}

/** Starts or continues an exam, at its first part. @param {Profile} profile @param {{ width: number, height: number }} [screen] */
async function openExam(profile, screen) {
  fs.writeFileSync(path.join(profile.folder, "class.csv"), "Ada Lovelace\n");
  const codes = profile.run(..."exam class.csv --secret plum-kettle-march --topics services --parts 2 --minutes 60".split(" "));
  fs.writeFileSync(path.join(profile.folder, "codes.csv"), codes);
  const page = await profile.open("en/exam.html", screen);
  await page.locator("#next", { hasText: "the exam" }).waitFor();
  await page.fill("[name=code]", codes.trim().split(",").at(-1) ?? "");
  await page.click("#next");
  await page.waitForURL(/part=/);
  await openPart(page, 0);
  return page;
}

/** @param {Tab} page @param {number} part */
async function openPart(page, part) {
  const button = page.locator("#parts button").nth(part);
  await button.click();
  await button.and(page.locator("[aria-pressed=true]")).waitFor();
  await page.locator("#next[aria-disabled=false]").waitFor();
}

/** @param {Profile} profile @param {string} file An exam's file or an archive, alone in its folder. @returns {number} */
const examPoints = (profile, file) => profile.grade(file.endsWith(".zip") ? file : path.dirname(file), "--exam", "codes.csv").points;

/** @param {Profile} profile @param {Tab} page */
const exportFrom = (profile, page) => profile.download(page, "#work-bar button:nth-child(2)");

/** Returns the notice, and closes it. @param {Tab} page @param {string} archive */
async function importInto(page, archive) {
  await choose(page, "#work-bar button:nth-child(3)", archive);
  const note = page.locator("#notice .note", { hasText: /Files imported|dosya sayısı/ });
  const text = await note.innerText();
  await note.locator("button").last().click();
  return text;
}

/** Presses Restore in the newest row of My work that has this title. @param {Tab} page @param {RegExp} hasText */
async function restoreRow(page, hasText) {
  await page.click("#work-bar button");
  await page.locator("#stored li", { hasText }).locator("button", { hasText: /Restore|Geri yükle/ }).first().click();
  await page.evaluate(() => document.querySelector("dialog")?.close());
}

/** Runs checks by name, each in the emptied profile, and reports all that fail. @param {Profile} profile @param {Record<string, (profile: Profile) => Promise<void>>} checks */
async function runChecks(profile, checks) {
  const failed = [];
  for (const [name, run] of Object.entries(checks)) {
    if (!new RegExp(process.env.CHECKS ?? "").test(name)) continue;
    await profile.reset();
    const error = await run(profile).then(() => null, (thrown) => thrown);
    console.log(error ? `  FAILED ${name}\n${error.stack}` : `  ${name}`);
    if (error) failed.push(name);
  }
  await profile.close();
  assert.deepEqual(failed, []);
}

module.exports = { EXAM_REPAIRS, FileProfile, Profile, SOLUTION, TICKETS, WRONG, annotate, changeLanguage, check, choose, courseFile, examPoints, exportFrom, importInto, isLive, openExam, openExercise, openPart, restoreRow, runChecks, shell, shows, solveTickets, startOver, textsOf, write };
