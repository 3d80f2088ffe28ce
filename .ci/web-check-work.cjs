// Called by web-check.cjs: the ordinary ways in which the workbench could lose a learner's work, or misreport it.
"use strict";
const assert = require("node:assert/strict");
const fs = require("node:fs");
const path = require("node:path");
const { zipSync } = require("fflate");
const { EXAM_REPAIRS, Profile, SOLUTION, WRONG, annotate, changeLanguage, check, choose, examPoints, isLive, openExam, openExercise, runChecks, shell, shows, solveTickets, startOver, textsOf, write } = require("./web-check-steps.cjs");
const { CHECKED_WORK } = require("./web-check-answers.cjs");
const { STORED_WORK } = require("./web-check-stored.cjs");

/** @typedef {import("playwright-core").Page} Tab */
/** @typedef {InstanceType<typeof Profile>} Browser */

const CHAPTER = "en/01-orkestra-sefi.html";
const LIST = "kubectl get configmaps -o name";

/** Moves the items of an order question into this order. @param {Tab} page @param {string[]} items */
async function arrange(page, items) {
  for (const [place, hasText] of items.entries()) {
    const present = (await page.locator(".order li span").allTextContents()).indexOf(hasText);
    for (let moves = present - place; moves > 0; moves--) await page.locator(".order li", { hasText }).locator("button").first().click();
  }
}

/** @param {Tab} page @param {string[]} answers */
async function pick(page, answers) {
  for (const [index, answer] of answers.entries()) await page.locator(".questions fieldset").nth(index).locator(`[value=${answer}]`).check();
}

/** @param {Browser} profile */
async function editChapterManifest(profile) {
  const page = await profile.open(CHAPTER);
  await page.locator(".dosya button", { hasText: "Edit" }).click();
  await annotate(page, "my-edit");
  return page;
}

const HAND_IN = "#parts > button:last-of-type";

/** Returns the file of an exam whose first part is repaired. @param {Browser} profile */
async function finishExam(profile) {
  const page = await openExam(profile);
  await shell(page, EXAM_REPAIRS[0]);
  return profile.download(page, HAND_IN);
}

/** @param {Tab} page */
const fillStorage = (page) => page.evaluate(() => {
  for (let size = 1 << 22, number = 0; size > 0;) {
    try {
      localStorage.setItem(String(number++), "x".repeat(size));
    } catch {
      size >>= 1;
    }
  }
});

/** @type {Record<string, (profile: Browser) => Promise<void>>} */
const LOST_WORK = {
  async "1 a read in an older tab keeps what another tab built"(profile) {
    const [first, second] = [await profile.open("en/workbench.html"), await profile.open("en/workbench.html")];
    await shell(first, "true");
    await shell(second, "kubectl create configmap second");
    await second.close();
    await shell(first, "kubectl get pods");
    await first.reload();
    assert.match(await shell(first, LIST), /configmap\/second/);
  },

  async "2 Reset is undone after a reload, and leaves the chapter's manifests alone"(profile) {
    const sandbox = await profile.open("en/workbench.html");
    await shell(sandbox, "kubectl create configmap built");
    await sandbox.click("#rewind");
    await sandbox.waitForFunction(() => !document.querySelector(".xterm-rows")?.textContent.includes("built"));
    await sandbox.reload();
    await sandbox.click("#undo");
    await shows(sandbox, ".xterm-rows", "configmap/built created");
    assert.match(await shell(sandbox, LIST), /configmap\/built/);

    const chapter = await editChapterManifest(profile);
    await shell(chapter, "true");
    await chapter.locator(".komutlar .bar button:visible").first().click();
    await shell(chapter, "true");
    await chapter.click("#rewind");
    assert.match(await shell(chapter, "head -1 web.yaml"), /my-edit/);
    await chapter.click("#tab-editor");
    await chapter.locator("#editor .bar button", { hasText: "Original" }).click();
    await chapter.locator("#notice button", { hasText: "Show the text" }).click();
    await chapter.locator("#editor .bar button", { hasText: "Restore" }).click();
    assert.match(await shell(chapter, "head -1 web.yaml"), /my-edit/);
  },

  async "3 a request loop does not stop the saving"(profile) {
    const page = await profile.open("en/workbench.html");
    await shell(page, `kubectl create service nodeport sef --tcp=80 --node-port=30080`);
    await shell(page, "while true; do curl -s n1:30080 > /dev/null; done &");
    await shell(page, `sleep ${process.env.LOOP_SECONDS ?? 120}; kill %1`);
    await shell(page, "kubectl create configmap after-the-loop");
    assert.equal(await page.innerText("#notice"), "");
    assert.ok(await page.evaluate(() => JSON.stringify(localStorage).length) < 100_000, "the loop is stored compactly");
    await page.reload();
    assert.match(await shell(page, LIST), /after-the-loop/);
  },

  async "4 unchecked text travels as a draft, and changes no mark"(profile) {
    const page = await openExercise(profile, "01-a");
    await write(page, WRONG);
    assert.ok(!await check(page));
    await write(page, SOLUTION);
    const questions = await openExercise(profile, "07-b");
    await questions.locator(".questions input").first().fill("40");
    const { page: dashboard, archive } = await profile.exportInDashboard();
    await shows(dashboard, "#messages", /not checked: 01-a.*07-b/);
    const { exercises, remarks = [] } = profile.grade(archive);
    assert.deepEqual([exercises.map((/** @type {{ result: string }} */ own) => own.result), remarks], [["failed"], []]);
    await profile.empty();
    await profile.importInDashboard(archive);
    const restored = await openExercise(profile, "01-a");
    await shows(restored, ".cm-content", "replicas: 3");
    await shows(restored, "#verdict", "Changed, not checked");
    assert.equal(await (await openExercise(profile, "07-b")).locator(".questions input").first().inputValue(), "40");
  },

  async "5 the note under an exam downloads the present answers"(profile) {
    const page = await openExam(profile);
    await profile.download(page, HAND_IN);
    await shell(page, EXAM_REPAIRS[0]);
    assert.equal(examPoints(profile, await profile.download(page, "#receipt :is(a, button)")), 50);
  },

  async "6 an imported exam takes the place of an empty one"(profile) {
    const file = await finishExam(profile);
    await profile.empty();
    await (await openExam(profile)).close();
    await profile.importInDashboard(file);
    const page = await profile.open("en/exam.html");
    const label = await page.innerText("#next");
    await page.click("#next");
    assert.equal(examPoints(profile, await profile.download(page, HAND_IN)), 50);
    assert.match(label, /Continue the exam/);
  },

  async "7 with a full storage, the warning exports from memory"(profile) {
    const page = await openExercise(profile, "01-a");
    await fillStorage(page);
    await write(page, `# from-memory\n${WRONG}`);
    await check(page);
    assert.match(textsOf(await profile.download(page, "#notice button:has-text('Export')")), /from-memory/);
    const dashboard = await profile.open("en/dashboard.html#home");
    await dashboard.click("#files");
    await shows(dashboard, "#stored", "full or off");
  },

  async "10 an edited manifest is the same in the other language"(profile) {
    const page = await profile.open("en/workbench.html");
    await page.click("#tab-editor");
    await annotate(page, "my-edit");
    await shell(page, "kubectl apply -f sample-web.yaml");
    await changeLanguage(page);
    assert.match(await shell(page, "head -1 sample-web.yaml"), /my-edit/);
  },

  async "11 a chapter's draft is there after Continue, in any of its scenes"(profile) {
    const page = await editChapterManifest(profile);
    await page.goto(`${profile.site}en/index.html`);
    await page.locator(".start .primary", { hasText: "Continue" }).click();
    await page.click("#tab-editor");
    await shows(page, ".cm-content", "my-edit");
    const top = await profile.open(CHAPTER);
    await top.click("#tab-editor");
    await shows(top, ".cm-content", "my-edit");
  },
};

/** @type {Record<string, (profile: Browser) => Promise<void>>} */
const WRONG_STATE = {
  async "12 Solved is withdrawn after a breaking command, and after an edit"(profile) {
    const incident = await openExercise(profile, "03-x");
    await shell(incident, "kubectl set image deployment/kampanya kampanya=nginx:alpine");
    assert.ok(await check(incident));
    await shell(incident, "kubectl delete deployment kampanya");
    await shows(incident, "#verdict", "Not yet");
    const questions = await openExercise(profile, "01-b");
    await pick(questions, ["cluster", "you", "cluster", "you"]);
    assert.ok(await check(questions));
    await pick(questions, ["you"]);
    await shows(questions, "#verdict", "Changed, not checked");
    assert.equal(await questions.locator("#verdict .success").count(), 0);
  },

  async "13 a reload shows the last verdict before the engine runs, and an imported exam its solved parts"(profile) {
    const page = await solveTickets(profile);
    const verdictWithoutEngine = async () => {
      const tab = await profile.context.newPage();
      await tab.addInitScript(() => Object.assign(globalThis, { Prova: { get engine() { return () => new Promise(() => {}); }, set engine(_) {} } }));
      await tab.goto(page.url());
      return tab.locator("#verdict h2").innerText().finally(() => tab.close());
    };
    assert.equal(await verdictWithoutEngine(), "Solved!");
    await page.click("#tab-editor");
    await write(page, WRONG);
    await check(page);
    assert.equal(await verdictWithoutEngine(), "Not yet");
    const file = await finishExam(profile);
    await profile.empty();
    const exam = await profile.open("en/exam.html");
    await choose(exam, "#work-bar button:has-text('Import')", file);
    await exam.locator("#next", { hasText: "Continue the exam" }).click();
    await shows(exam, "#parts [aria-pressed=false]", "1 ✓");
  },

  async "14 answers are the same in both languages"(profile) {
    const order = await openExercise(profile, "03-a");
    await arrange(order, ["pod scheduled", "image being pulled", "image pulled", "container started", "pod ready"]);
    assert.ok(await check(order));
    await changeLanguage(order);
    await order.locator("#task > .actions button").first().waitFor();
    await shows(order, "#verdict", "Çözdünüz!");
    assert.deepEqual(await order.locator(".order li span").allTextContents(), ["pod yerleşti", "imaj çekiliyor", "imaj indi", "konteyner başladı", "pod hazır"]);
    const choices = await openExercise(profile, "01-b");
    await pick(choices, ["cluster"]);
    await changeLanguage(choices);
    assert.equal(await choices.inputValue(".questions :checked"), "küme");
    const quiz = await profile.open("en/03-bir-podun-dogusu.html");
    await quiz.locator(".sinama label").first().click();
    const moved = quiz.locator("#sinama-3-4 li", { hasText: "Binding" });
    for (let moves = 0; moves < 6; moves++) await moved.locator("button").last().click();
    await changeLanguage(quiz);
    assert.equal(await quiz.locator(".sinama :checked").count(), 1);
    assert.match(await quiz.locator("#sinama-3-4 li").last().innerText(), /Binding/);
  },

  async "15 the place in a chapter survives the other language and Continue"(profile) {
    const page = await profile.open(CHAPTER);
    const isAtQuiz = () => page.waitForFunction(() => Math.abs(Number(document.querySelector("#sinama-1-3")?.getBoundingClientRect().top)) < 300);
    await page.locator("#sinama-1-3").evaluate((node) => node.scrollIntoView());
    await page.waitForFunction(() => localStorage.getItem("prova:file:.prova/dersler.ron"));
    await changeLanguage(page);
    await isAtQuiz();
    await page.click("header .ad a");
    await page.locator(".start .primary", { hasText: "devam" }).click();
    await page.waitForURL(/01-/);
    await isAtQuiz();
  },

  async "18 a double click presses a button once"(profile) {
    const page = await profile.open(CHAPTER);
    await page.locator("#sekil-tour-node .watch").dblclick();
    await shows(page, "#sekil-tour-node .result", /n2/);
    assert.equal(await page.locator('#picture .lo[data-b="node:n2"]').count(), 1);
    await page.locator("#breaks button", { hasText: "n2" }).dblclick({ delay: 100 });
    await page.waitForTimeout(1000);
    assert.equal(await page.locator('#picture .lo[data-b="node:n2"]').count(), 0);
  },

  async "19 Start over draws no remark from prova grade, and is undone"(profile) {
    const page = await solveTickets(profile);
    await startOver(page);
    await page.locator("#verdict .success").waitFor({ state: "detached" });
    const row = profile.grade((await profile.exportInDashboard()).archive);
    assert.doesNotMatch(JSON.stringify(row), /eski|not-graded/);
    await page.reload();
    await page.locator("#task button", { hasText: "Undo Start over" }).click();
    await page.locator("#verdict .success").waitFor();
  },

  async "20 the choices of English 10-e are its colours"(profile) {
    const page = await openExercise(profile, "10-e");
    assert.deepEqual((await page.locator(".questions fieldset").first().locator("label").allInnerTexts()).sort(), ["mavi", "yesil"]);
  },

  async "21 Next exercise passes over one that needs Rust"(profile) {
    const page = await openExercise(profile, "06-d");
    await arrange(page, ["n2", "n1", "n3"]);
    assert.ok(await check(page));
    await page.locator("#next", { hasText: "Next exercise" }).click();
    await shows(page, "#crumbs", "06-x");
  },
};

/** @type {Record<string, (profile: Browser) => Promise<void>>} */
const WORKSPACE = {
  async "two versions of one file both stay, and either can be restored"(profile) {
    const page = await profile.open("en/workbench.html");
    await shell(page, "echo first > note.txt");
    // A tab gets no event for its own write, so this stands for one whose event is still on its way.
    await page.evaluate(() => localStorage.setItem("prova:file:.prova/files/playground/note.txt", "theirs\n"));
    await shell(page, "echo mine > note.txt");
    await page.locator("#notice", { hasText: "Another tab" }).locator("button", { hasText: "My work" }).click();
    for (const text of ["theirs", "mine"]) {
      await page.locator("#stored button", { hasText: "Restore" }).click();
      await page.keyboard.press("Escape");
      assert.match(await shell(page, "cat note.txt"), new RegExp(text));
      await page.click("#work-bar button");
    }
  },

  async "a damaged draft in an import is named, and the others arrive"(profile) {
    const archive = path.join(profile.folder, "damaged.zip");
    const answers = { "03-a/damaged": "{", "01-b/second": JSON.stringify({ value: "marked-answer" }) };
    fs.writeFileSync(archive, zipSync(Object.fromEntries(Object.entries(answers).map(([name, text]) => [`.prova/answers/${name}.json`, Buffer.from(text)]))));
    const page = await profile.open("en/workbench.html");
    await choose(page, "#work-bar button:has-text('Import')", archive);
    await shows(page, "#notice", "03-a/damaged.json");
    assert.match(textsOf(await profile.download(page, "#work-bar button:has-text('Export')")), /marked-answer/);
  },

  async "the answers alone hold no file, run, history or draft"(profile) {
    const sandbox = await profile.open("en/workbench.html");
    await shell(sandbox, "echo marked-secret > web.yaml");
    const page = await openExercise(profile, "01-a");
    await write(page, WRONG);
    await check(page);
    await annotate(page, "marked-secret");
    await page.click("#work-bar button");
    const archive = await profile.download(page, "#answers");
    assert.doesNotMatch(textsOf(archive), /marked-secret/);
    assert.equal(profile.grade(archive).exercises[0].result, "failed");
  },

  async "the prompt's history is shared by all pages, and searched by Ctrl-R"(profile) {
    const sandbox = await profile.open("en/workbench.html");
    await shell(sandbox, "echo needle-$((6 * 7))");
    const page = await openExercise(profile, "03-x");
    await shell(page, "true");
    await page.locator("#terminal textarea").press("Control+r");
    await page.keyboard.type("needle\n");
    await shows(page, "#terminal [role=log]", "needle-42");
    await page.keyboard.type("echo one two");
    for (const key of ["Alt+b", "Control+k", "Control+ArrowLeft", "Control+y", "Enter"]) await page.keyboard.press(key);
    await shows(page, "#terminal [role=log]", "twoone");
    const dashboard = await profile.open("en/dashboard.html#scenario=first-pod&at=20s");
    await isLive(dashboard);
    await dashboard.click("#kubectl");
    await shows(dashboard, "#rows", "$");
    await dashboard.keyboard.press("Control+r");
    await dashboard.keyboard.type("needle\n");
    await shows(dashboard, "#rows", "needle-42");
  },

  async "what 0.13.0 stored opens whole"(profile) {
    await profile.empty(JSON.parse(fs.readFileSync(path.join(__dirname, "../tests/compatibility/0.13.0/browser/page-storage.json"), "utf8")));
    const sandbox = await profile.open("en/workbench.html");
    assert.match(await shell(sandbox, `${LIST}; head -1 sample-web.yaml; cat note.txt`), /configmap\/old-run[^]*old-edit[^]*old-note/);
    await sandbox.click("#tab-editor");
    await sandbox.locator("#editor .files button", { hasText: "(kept)" }).click();
    await shows(sandbox, ".cm-content", "old-unsaved");
    await shows(await openExercise(profile, "01-a"), ".cm-content", "old-draft");
    assert.equal(await (await openExercise(profile, "01-b")).inputValue(".questions :checked"), "you");
    const chapter = await profile.open(CHAPTER);
    assert.equal(await chapter.locator(".tahmin :checked, .sinama :checked").count(), 3);
    await chapter.locator("#sinama-1-1 .note:is(.good, .bad)").waitFor();
    await chapter.click("#tab-editor");
    await shows(chapter, ".cm-content", "old-chapter-draft");
    assert.deepEqual(await chapter.evaluate(() => Object.keys(localStorage).filter((key) => key.startsWith("prova:page:"))), []);
    const dashboard = await profile.open("en/dashboard.html#home");
    await dashboard.click("#files");
    await dashboard.locator("#stored li", { hasText: /first pod/i }).locator("button", { hasText: "Open" }).click();
    await dashboard.click("#kubectl");
    await isLive(dashboard);
    await dashboard.keyboard.type(`${LIST}\n`);
    await shows(dashboard, "#rows", "configmap/old-session");
  },
};

/** @param {() => Promise<Tab>} visitor @param {string} base @param {string | undefined} program */
const keepWork = async (visitor, base, program) => runChecks(new Profile(await visitor(), base, program), { ...LOST_WORK, ...WRONG_STATE, ...WORKSPACE, ...CHECKED_WORK, ...STORED_WORK });

module.exports = { keepWork };
