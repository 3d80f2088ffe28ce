// Called by web-check-work.cjs: what release 0.14.0 stored in a browser, or exported from it, opens whole.
"use strict";
const assert = require("node:assert/strict");
const fs = require("node:fs");
const path = require("node:path");
const { examPoints, isLive, openExercise, shell, shows } = require("./web-check-steps.cjs");

/** @typedef {InstanceType<typeof import("./web-check-steps.cjs").Profile>} Browser */

const SAMPLES = path.join(__dirname, "../tests/compatibility/0.14.0");

/** @param {Browser} profile */
async function findRunsAndDrafts(profile) {
  const sandbox = await profile.open("en/workbench.html");
  const printed = await shell(sandbox, "kubectl get configmaps -o name; kubectl get pods -l inspected=true; head -1 sample-web.yaml; cat note.txt");
  assert.match(printed, /configmap\/old-run[^]*sef-67858b998f-2sl77[^]*old-edit[^]*old-note/);

  await shows(await openExercise(profile, "01-a"), ".cm-content", "old-draft");
  assert.equal(await (await openExercise(profile, "01-b")).inputValue(".questions :checked"), "you");

  const chapter = await profile.open("en/01-orkestra-sefi.html");
  await chapter.locator("#sinama-1-1 :checked").waitFor({ state: "attached" });
  await chapter.click("#tab-editor");
  await shows(chapter, ".cm-content", "old-chapter-draft");

  const dashboard = await profile.open("en/dashboard.html#home");
  await dashboard.click("#files");
  await dashboard.locator("#stored li", { hasText: /first pod/i }).locator("button", { hasText: "Open" }).click();
  await dashboard.click("#kubectl");
  await isLive(dashboard);
  await dashboard.keyboard.type("kubectl get configmaps -o name\n");
  await shows(dashboard, "#rows", "configmap/old-session");
}

/** @param {Browser} profile */
async function findMarks(profile) {
  const { archive } = await profile.exportInDashboard();
  const results = profile.grade(archive).exercises.map((/** @type {{ result: string }} */ { result }) => result);
  assert.deepEqual(results, ["passed", "passed"]);
  fs.copyFileSync(path.join(SAMPLES, "stored/codes.csv"), path.join(profile.folder, "codes.csv"));
  assert.equal(examPoints(profile, archive), 50);
}

/** @type {Record<string, (profile: Browser) => Promise<void>>} */
const STORED_WORK = {
  async "what 0.14.0 stored opens whole"(profile) {
    await profile.empty(JSON.parse(fs.readFileSync(path.join(SAMPLES, "browser/page-storage.json"), "utf8")));
    await findRunsAndDrafts(profile);
    await findMarks(profile);
  },

  async "what 0.14.0 exported is imported whole"(profile) {
    await profile.importInDashboard(path.join(SAMPLES, "browser/export.zip"));
    await findRunsAndDrafts(profile);
    await findMarks(profile);
  },
};

module.exports = { STORED_WORK };
