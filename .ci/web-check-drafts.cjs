// Called by web-check.cjs: typed text survives a page's button, a reload and a second tab, and reaches the teacher.
"use strict";
const assert = require("node:assert/strict");
const { execFileSync } = require("node:child_process");
const fs = require("node:fs");
const os = require("node:os");
const path = require("node:path");

/** @typedef {import("playwright-core").Page} Tab */

/** @param {Tab} page @param {string} hasText */
const editorShows = (page, hasText) => page.locator(".cm-content:visible", { hasText }).waitFor();
/** @param {Tab} page @param {string | RegExp} hasText */
const prints = (page, hasText) => page.locator("#terminal [role=log]", { hasText }).waitFor({ state: "attached" });

/** Types a comment at the top of the editor. @param {Tab} page @param {string} comment */
async function type(page, comment) {
  await page.locator(".cm-content:visible").press("ControlOrMeta+Home");
  await page.keyboard.insertText(`# ${comment}\n`);
  await editorShows(page, comment);
}

/** Runs a command that opens the editor. @param {Tab} page @param {string} line */
async function edit(page, line) {
  await page.click("#tab-shell");
  await page.locator("#terminal textarea").pressSequentially(`${line}\n`);
  await page.locator("#editor .bar .due:visible").waitFor();
}

/** @param {Tab} page @param {string} label @param {string} comment */
async function findKept(page, label, comment) {
  await page.click("#tab-editor");
  await page.locator("#editor .files button", { hasText: `${label} (kept` }).last().click();
  await editorShows(page, comment);
}

/** @param {Tab} page @param {string} address */
async function openLastCommands(page, address) {
  await page.goto(address);
  const block = page.locator(".komutlar").last();
  await block.locator(".bar button").click();
  await prints(page, "unchanged");
  return block;
}

/** @param {Tab} page @param {string} chapter */
async function interruptEditors(page, chapter) {
  const block = await openLastCommands(page, chapter);
  await edit(page, "nano fiyat.yaml");
  await type(page, "before-the-button");
  await block.locator(".run").last().click();
  await page.locator("#notice button", { hasText: "Show the text" }).click();
  await editorShows(page, "before-the-button");
  await edit(page, "nano fiyat.yaml");
  await editorShows(page, "before-the-button");
  await page.click("#editor .bar .due");
  await page.locator("#terminal textarea").pressSequentially("grep -c before-the fiyat.yaml | sed s/^/saved-/\n");
  await prints(page, "saved-1");

  await edit(page, "kubectl edit configmap fiyat");
  await type(page, "rejected");
  await page.keyboard.insertText("\"");
  await page.click("#editor .bar .due");
  // kubectl reopens the text with the error at its top, and gives up if it is saved unchanged.
  await editorShows(page, "error parsing");
  await page.waitForFunction(() => Object.keys(localStorage).some((key) => key.includes(".eski") && localStorage[key].includes("error parsing")));
  await page.click("#editor .bar .due");
  await page.locator("#notice", { hasText: "kubectl-edit.yaml" }).waitFor();
  await edit(page, "kubectl edit configmap fiyat");
  await editorShows(page, "error parsing");
  await type(page, "before-the-reload");
  await page.reload();
  await page.locator("#editor .files button", { hasText: "(kept)" }).waitFor();
  await findKept(page, "kubectl-edit.yaml", "before-the-reload");
  await page.locator("#editor .bar button", { hasText: "Delete" }).click();
  await page.locator("#editor .files button", { hasText: "(kept)" }).waitFor({ state: "detached" });
}

/** A rejected edit that is then repaired leaves no unsaved text. @param {Tab} page @param {string} chapter */
async function repairEdit(page, chapter) {
  await openLastCommands(page, chapter);
  await edit(page, "kubectl edit configmap fiyat");
  await type(page, "rejected");
  await page.keyboard.insertText("\"");
  await page.click("#editor .bar .due");
  await editorShows(page, "error parsing");
  await page.locator(".cm-content:visible").press("ControlOrMeta+a");
  await page.keyboard.insertText("{apiVersion: v1, kind: ConfigMap, metadata: {name: fiyat, namespace: default}}");
  await page.click("#editor .bar .due");
  await prints(page, "configmap/fiyat edited");
  await page.waitForFunction(() => !Object.keys(localStorage).some((key) => key.includes(".eski") && localStorage[key].includes("ConfigMap")));
}

/** Two scenes of a chapter share its files. @param {Tab} page @param {Tab} other @param {string} chapter */
async function shareChapterFile(page, other, chapter) {
  await other.goto(chapter);
  await other.locator(".dosya button", { hasText: "Edit" }).click();
  await editorShows(other, "before-the-button");
  await type(other, "not-saved");
  await editorShows(page, "not-saved");
  // The shell saves the draft, which the tabs share. The next one then lapses by a command.
  await page.click("#tab-shell");
  await page.waitForFunction(() => !Object.keys(localStorage).some((key) => key.includes("/drafts/")));
  await type(other, "lapses");
  await page.locator("#terminal textarea").pressSequentially("sed -i s/not-saved/saved-first/ fiyat.yaml\n");
  await editorShows(other, "saved-first");
  await findKept(other, "fiyat.yaml", "lapses");
  await edit(page, "nano fiyat.yaml");
  await type(page, "from-nano");
  await other.locator("#editor .files button", { hasText: /^fiyat.yaml$/ }).click();
  await editorShows(other, "saved-first");
  await type(other, "saved-meanwhile");
  await other.click("#tab-shell");
  await page.waitForFunction(() => Object.keys(localStorage).some((key) => key.startsWith("prova:file:.prova/files/") && localStorage[key].includes("saved-meanwhile")));
  // The page hears of the file through its engine, and shows no sign of that while nano is open.
  await page.waitForTimeout(2000);
  await page.click("#editor .bar .due");
  await findKept(page, "fiyat.yaml", "saved-meanwhile");
  await page.click("#notice button:last-child");
  await page.click("#tab-cluster");
  await page.click("#rewind");
  await page.locator("#notice", { hasText: "started over" }).waitFor();
  await page.click("#tab-editor");
  await page.locator("#editor .files button", { hasText: /^fiyat.yaml$/ }).click();
  await editorShows(page, "from-nano");
}

/** @param {Tab} page @param {Tab} other @param {string} exercise */
async function shareDraft(page, other, exercise) {
  for (const tab of [page, other]) {
    await tab.goto(exercise);
    await editorShows(tab, "replicas");
  }
  await type(page, "first-tab");
  await editorShows(other, "first-tab");
  await type(other, "second-tab");
  for (const comment of ["second-tab", "first-tab"]) await editorShows(page, comment);
  // A tab gets no event for its own write, so this stands for one whose event is still on its way.
  await page.evaluate(() => {
    const key = Object.keys(localStorage).find((name) => name.startsWith("prova:file:.prova/drafts/alistirmalar/01-a")) ?? "";
    localStorage.setItem(key, localStorage[key].replace("second-tab", "not-yet-seen"));
  });
  await page.locator(".cm-content").press("#");
  await findKept(page, "bilet.yaml", "not-yet-seen");
  assert.equal(await page.locator("#editor .files button", { hasText: "(kept)" }).count(), 1);
}

/** @param {Tab} page @param {string} chapter */
async function leaveCommandLine(page, chapter) {
  await openLastCommands(page, chapter);
  await page.locator("#terminal textarea").pressSequentially("echo half");
  const asked = page.waitForEvent("dialog");
  await page.close({ runBeforeUnload: true });
  await (await asked).dismiss();
  await page.locator("#terminal textarea").pressSequentially("-and-half | tr h H\n");
  await prints(page, "Half-and-Half");
}

/** @param {() => Promise<Tab>} visitor @param {string} base */
async function keepTypedText(visitor, base) {
  const [page, chapter] = [await visitor(), `${base}13-uzlasma-gunluk.html`];
  await interruptEditors(page, chapter);
  console.log("  found the text of nano after a page's button, and that of kubectl edit after a reload");
  const other = await page.context().newPage();
  await shareChapterFile(page, other, chapter);
  await shareDraft(page, other, `${base}workbench.html#exercise=01-a`);
  console.log("  typed in two tabs and started a scene over, and lost no text");
  await page.context().close();
  const typist = await visitor();
  await repairEdit(typist, chapter);
  await leaveCommandLine(typist, chapter);
  console.log("  was asked before leaving a command that was not yet entered");
  await typist.context().close();
}

/** @typedef {{id: string, file: string}} Exercise */
const TICKETS = { id: "01-a-sefe-devredin", file: "bilet.yaml" };
const SERVICE = { id: "09-a-bos-rehber", file: "servis.yaml" };

/** Saves one of the course's versions of a file in the dashboard. @param {Tab} page @param {string} base @param {Exercise} exercise @param {"start" | "solution"} version */
async function saveAnswer(page, base, { id, file }, version) {
  const text = fs.readFileSync(path.join(__dirname, "../scenarios/exercises", id, version, file), "utf8");
  await page.goto("about:blank");
  await page.goto(`${base}dashboard.html#exercise=${id}`);
  await page.click("#edit");
  await page.click(".cm-content");
  await page.keyboard.press("ControlOrMeta+a");
  await page.keyboard.insertText(`# my ${version}\n${text}`);
  await page.click("#editor-save");
  /** @param {string[]} nameAndPattern */
  const isStored = ([name, pattern]) => new RegExp(pattern).test(localStorage.getItem(`prova:file:${name}`) ?? "");
  await page.waitForFunction(isStored, [`alistirmalar/${id}/${file}`, `# my ${version}`]);
  if (version === "solution") await page.waitForFunction(isStored, [".prova/ilerleme.ron", `"${id}": \\(\\s*state: done`]);
}

/** @param {Tab} page @param {string} file */
async function exportWork(page, file) {
  await page.click("#files");
  const [download] = await Promise.all([page.waitForEvent("download"), page.click("#export")]);
  await download.saveAs(file);
}

/** Each student's name and results. @param {string} program @param {string} folder @param {string} input */
function grade(program, folder, input) {
  const env = { ...process.env, XDG_DATA_HOME: path.join(folder, "data") };
  /** @type {{students: {name: string, exercises: {result: string}[]}[]}} */
  const report = JSON.parse(execFileSync(program, ["grade", input, "--json"], { cwd: folder, env, encoding: "utf8" }));
  return report.students.map(({ name, exercises }) => [name, ...exercises.map(({ result }) => result)].join(" "));
}

/**
 * Grades an export, whose right answer was saved at `savedAt`, beside a wrong answer from a terminal that is ten minutes
 * older or newer. @param {string} program @param {string} folder @param {string} archive @param {number} savedAt
 */
function gradeBesideTerminal(program, folder, archive, savedAt) {
  const starter = fs.readFileSync(path.join(__dirname, "../scenarios/exercises", TICKETS.id, "start", TICKETS.file), "utf8");
  for (const [student, minutes] of Object.entries({ newer: 10, older: -10 })) {
    const file = path.join(folder, "both", student, "alistirmalar", TICKETS.id, TICKETS.file);
    const time = new Date(savedAt + minutes * 60_000);
    fs.mkdirSync(path.dirname(file), { recursive: true });
    fs.writeFileSync(file, starter.replace("replicas: 1", "replicas: 2"));
    fs.utimesSync(file, time, time);
    fs.copyFileSync(archive, path.join(folder, "both", student, "prova.zip"));
  }
  assert.deepEqual(grade(program, folder, "both"), ["newer failed passed", "older passed passed"]);
}

/** Moves the stored time of an answer one hour back, so that it differs from that of an export. @param {Tab} page @param {Exercise} exercise */
async function backdate(page, { id, file }) {
  const key = `prova:saved:alistirmalar/${id}/${file}`;
  const savedAt = Number(await page.evaluate((name) => localStorage.getItem(name), key));
  assert.ok(Math.abs(Date.now() - savedAt) < 600_000, "the time of the save is stored");
  await page.evaluate(([name, time]) => localStorage.setItem(name, time), [key, String(savedAt - 3_600_000)]);
  return savedAt - 3_600_000;
}

/** @param {Tab} page @param {string} base @param {string} hasText */
async function badgeShows(page, base, hasText) {
  await page.goto(`${base}01-orkestra-sefi.html`);
  await page.locator("[id^=alistirma-01-a] .badge", { hasText }).waitFor({ state: "attached" });
}

/** @param {Tab} page @param {string} base @param {string} file */
async function importSolution(page, base, file) {
  await page.goto(`${base}dashboard.html#home`);
  await page.locator("html[data-live]").waitFor({ state: "attached" });
  await page.click("#files");
  const [chooser] = await Promise.all([page.waitForEvent("filechooser"), page.click("#import")]);
  await chooser.setFiles(file);
  const warning = page.locator("#messages > [data-topic=import]", { hasText: /has replaced it: 01-a [^]*Kept versions/ });
  await warning.waitFor();
  await page.click("#home");
  // The page asks for its address half a second after a frame, which must not dismiss the warning.
  await page.waitForTimeout(2000);
  assert.equal(await warning.count(), 1, "the warning of an import stays");
  await warning.locator("button").click();
  await warning.waitFor({ state: "detached" });
}

/** @param {() => Promise<Tab>} visitor @param {string} base @param {string | undefined} program */
async function handInWork(visitor, base, program) {
  const [page, folder] = [await visitor(), fs.mkdtempSync(path.join(os.tmpdir(), "prova-web-"))];
  const [solved, edited] = ["ada.zip", "ben.zip"].map((name) => path.join(folder, "class", name));
  try {
    for (const exercise of [TICKETS, SERVICE]) await saveAnswer(page, base, exercise, "solution");
    const savedAt = await backdate(page, TICKETS);
    await exportWork(page, solved);
    if (program) assert.deepEqual(grade(program, folder, solved), ["ada passed passed"]);
    console.log(program ? "  solved two exercises, and prova grade passed the untouched export" : "  nothing is graded: no native program was named");
    if (program) {
      gradeBesideTerminal(program, folder, solved, savedAt);
      console.log("  the export beat an older answer from a terminal, and lost to a newer one");
    }
    await badgeShows(page, base, "✓ solved");

    await saveAnswer(page, base, TICKETS, "start");
    await exportWork(page, edited);
    await page.locator("#messages > [data-topic=export]", { hasText: "no longer pass: 01-a " }).waitFor();
    await badgeShows(page, base, "the present answer fails");
    if (program) assert.deepEqual(grade(program, folder, "class"), ["ada passed passed", "ben failed passed"]);
    console.log("  broke a solved answer, and was warned by the export and by the badge");

    await importSolution(page, base, solved);
    const importedAt = await page.evaluate((key) => localStorage.getItem(key), `prova:saved:alistirmalar/${TICKETS.id}/${TICKETS.file}`);
    assert.ok(Math.abs(Number(importedAt) - savedAt) < 1000, "an imported answer keeps its time");
    await badgeShows(page, base, "✓ solved");
    console.log("  got the solution back from an import, whose warning stayed until it was closed");
  } finally {
    fs.rmSync(folder, { recursive: true });
  }
  await page.context().close();
}

module.exports = { handInWork, keepTypedText };
