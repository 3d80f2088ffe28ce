// Called by web-check.cjs: a student's way through the front page, a chapter, an exercise, a practice incident and an exam.
"use strict";
const assert = require("node:assert/strict");
const { execFileSync } = require("node:child_process");
const fs = require("node:fs");
const os = require("node:os");
const path = require("node:path");
const { SOLUTION, shows } = require("./web-check-steps.cjs");

/** @typedef {import("playwright-core").Page} Tab */

const HERE_DOCUMENT = `kubectl apply -f - <<EOF
apiVersion: v1
kind: Pod
metadata: {name: probe}
spec:
  containers: [{name: probe, image: "busybox:1.36", command: [sleep, "3600"]}]
EOF
kubectl wait --for=condition=Ready pod/probe
`;
// For the incident that sitExam's student draws. A new edition of the causes draws another one.
const EXAM_REPAIR = `kubectl -n outlet-kcjb patch service frontend -p '{"spec":{"ports":[{"port":80,"targetPort":"http"}]}}'\n`;

/** @param {Tab} page */
const isPhone = (page) => (page.viewportSize()?.width ?? 0) < 500;
/** @param {Tab} page @param {string | RegExp} text */
const prints = (page, text) => shows(page, "#terminal [role=log]", text);
/** Presses the primary button. @param {Tab} page @param {RegExp} hasText */
const next = (page, hasText = /./) => page.locator("#next[aria-disabled=false]", { hasText }).click();
/** @param {Tab} page @param {boolean} open */
const setSheet = async (page, open) => {
  if (isPhone(page) && await page.getAttribute("#sheet", "aria-expanded") !== String(open)) await page.click("#sheet");
};
/** @param {Tab} page @param {string} line */
const enter = async (page, line) => {
  await page.click("#terminal .xterm");
  await page.keyboard.type(line);
  await page.keyboard.press("Enter");
};
/** @param {Tab} page @param {string} text */
const paste = (page, text, selector = "#terminal textarea") => page.locator(selector).evaluate((field, pasted) => {
  field.dispatchEvent(Object.assign(new Event("paste"), { clipboardData: { getData: () => pasted } }));
}, text);

/** On a phone: text of 14 px (12 in a figure) and controls of 40 px, except links in a sentence and parts of a drawing. @param {Tab} page */
async function checkSizes(page) {
  if (!isPhone(page)) return;
  const small = await page.evaluate(() => [...document.querySelectorAll("body *")].flatMap((node) => {
    if (!node.checkVisibility({ visibilityProperty: true, opacityProperty: true }) || node.closest(".gizli, .atla")) return [];
    const style = getComputedStyle(node);
    const size = parseFloat(style.fontSize) * (node instanceof SVGGraphicsElement ? node.getScreenCTM()?.a ?? 1 : 1);
    const hasText = [...node.childNodes].some((child) => child instanceof Text && child.data.trim());
    const isControl = node.matches("button, summary, select, input, a") && style.display !== "inline";
    const { width, height } = (node.closest("label") ?? node).getBoundingClientRect();
    const isSmall = hasText && size > 0 && size < (node.closest("figure, svg, #bench")?.matches("figure, svg") ? 12 : 14) || isControl && Math.min(width, height) < 39.9;
    return isSmall ? `${node.tagName}.${node.getAttribute("class")} "${node.textContent.slice(0, 20)}": ${size} px in ${width} x ${height}` : [];
  }));
  assert.deepEqual(small, []);
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), page.viewportSize()?.width);
}

/** Runs in each page. The engine answers nothing from `?held` or the event `hold` until the event `release`. */
function installGate() {
  let [gate, start] = [Promise.resolve(), () => {}];
  const hold = () => (gate = new Promise((open) => addEventListener("release", () => open())));
  addEventListener("hold", hold);
  if (location.search === "?held") hold();
  Object.assign(globalThis, { Prova: { get engine() { return () => gate.then(start); }, set engine(real) { start = real; } } });
}

/** @param {Tab} page @param {string} base */
async function readWithoutEngine(page, base) {
  await page.goto(`${base}workbench.html?held#exercise=01-a`);
  await page.locator("#task code", { hasText: "bilet.yaml" }).first().waitFor();
  // Release 0.2.0 stored the option's place in the source, and did not shuffle.
  await page.evaluate(() => localStorage.setItem("sahne-kim-kimi", "1"));
  await page.goto(`${base}03-bir-podun-dogusu.html?held`);
  assert.equal(await page.inputValue("[name=t-kim-kimi]:checked"), "1");
  await page.goto(`${base}01-orkestra-sefi.html?held`);
  await page.locator("#sinama-1-2").scrollIntoViewIfNeeded();
  await page.click("#sinama-1-2 form label");
  await page.reload();
  await page.locator("#sinama-1-2 form").waitFor();
  assert.equal(await page.locator("#sinama-1-2 :checked").count(), 1, "an unchecked quiz answer survives a reload");
  await page.click("#sinama-1-2 .due");
  await shows(page, "#sinama-1-2 .note", /saved|kaydedildi/);
}

/** @param {Tab} page @param {string} selectors */
async function checkOnScreen(page, selectors) {
  for (const selector of selectors.split(",")) {
    const box = await page.locator(selector).boundingBox();
    assert.ok(box && box.y >= 0 && box.y + box.height <= Number(page.viewportSize()?.height), `${selector} is on the screen`);
  }
}

/** @param {Tab} page */
async function breakFrontPage(page) {
  await checkOnScreen(page, '.pitch p, .main .head, .main .picture, .breaks [data-b="node:n1"]');
  await checkSizes(page);
  // In Firefox, `page.click` scrolls even a visible button to the middle of the screen.
  const kill = await page.locator('.breaks [data-b="node:n1"]').boundingBox();
  assert.ok(kill);
  await page.mouse.click(kill.x + kill.width / 2, kill.y + kill.height / 2);
  await page.locator('#picture .lo[data-b="node:n1"]').waitFor();
  await checkOnScreen(page, "#says, #picture, #breaks > :first-child");
  if (isPhone(page)) assert.ok(Number((await page.locator("#time").boundingBox())?.width) > 200, "the slider has a row of its own");
  await page.locator("#time").evaluate((slider) => Object.assign(slider, { value: "100000" }).dispatchEvent(new Event("input")));
  await page.waitForFunction(() => /^100\b|^1:40/.test(document.querySelector("#clock")?.textContent ?? "") && document.querySelector("#scene[aria-busy=false]"));
  assert.equal(await page.locator('#picture .lo[data-b^="node:"]').count(), 1, "the visitor's fault replaces the scripted one");
  await page.click("#undo");
  await page.locator("#scene[aria-busy=false] [data-b='node:n1']:not(.lo)").waitFor();
  await page.locator('#picture [data-b^="pod:"]').first().click();
  await shows(page, "#selection code", "kubectl delete pod");
  await checkSizes(page);
  await page.locator("#selection button", { hasText: "kubectl delete pod" }).first().click();
  await prints(page, /pod .* deleted/);
  assert.match(await page.evaluate(() => localStorage.getItem("prova:file:.prova/dersler.ron") ?? ""), /"1-2"/, "the early answer is recorded");
}

/** In chapter 2: the commands run in their own scene, although one scene is loading and the reader scrolls to another. @param {Tab} page */
async function runWhileLoading(page) {
  const [trial, figure] = [page.locator(".komutlar").last(), page.locator("figure.sekil").first()];
  assert.equal(await trial.locator("samp:visible").count(), 0, "the output does not spoil the prediction");
  await setSheet(page, true);
  await page.locator("#breaks button").first().waitFor();
  await setSheet(page, false);
  await page.dispatchEvent("body", "hold");
  await figure.locator(".watch").click();
  assert.equal(await page.locator("#faults button:visible, #player button:visible").count(), 0, "the buttons of the scene before are gone");
  await setSheet(page, false);
  await trial.locator(".due").click();
  await figure.evaluate((node) => node.scrollIntoView());
  await page.waitForTimeout(400);
  await page.dispatchEvent("body", "release");
  await prints(page, /ekip +web/);
  assert.ok(await trial.evaluate((node) => node.matches(".shown:not(:has(samp[hidden]))")));
}

/** Presses only the primary button, until the first exercise. @param {Tab} page */
async function readChapter(page) {
  await page.click(".tahmin label");
  await page.locator(".tahmin input:checked").press("Enter");
  assert.equal(await page.evaluate(() => document.activeElement?.id), "next", "a prediction leaves the focus on the primary button");
  await page.keyboard.press("F2");
  assert.equal(await page.evaluate(() => document.activeElement?.id), "tab-cluster", "one key reaches the workbench");
  if (!isPhone(page)) await page.keyboard.press("F2");
  await page.locator("#picture > svg").waitFor();
  await checkSizes(page);
  let blocks = 0;
  for (let presses = 0; ; presses++) {
    assert.ok(presses < 90, "the primary button leads on");
    await page.waitForTimeout(300);
    const label = await page.innerText("#next[aria-disabled=false]");
    if (label.includes("01-a")) break;
    await next(page);
    if (!/commands|Komutlar/.test(label)) continue;
    // The greeting names a command too, so this waits for the output below a prompt.
    await shows(page, "#terminal [role=log] > :not(:last-child)", `$ ${await page.locator(".komutlar.shown b").last().innerText()}`);
    await page.locator("#shell:not(.running)").waitFor();
    blocks++;
  }
  const later = await page.locator(".alistirma ~ .komutlar").count();
  assert.equal(blocks, await page.locator(".komutlar").count() - later, "every block of commands before the exercise was offered");
}

/** Returns a link to a changed scene. @param {Tab} page */
async function reloadAndShare(page) {
  // The scene below the exercise has no Kubernetes, so return to the commands above it.
  await page.locator(".komutlar:has(~ [id^=alistirma-01-a])").last().evaluate((block) => block.scrollIntoView());
  await page.locator(".komutlar.shown").waitFor();
  await setSheet(page, true);
  await enter(page, "kubectl create cm mine --from-literal 'a=<img src=x>'");
  await prints(page, "configmap/mine created");
  // A table has ended the wrapping of long lines. Two presses make that the reader's own choice.
  for (const selector of isPhone(page) ? ["#terminal:not(.wrapped)", "#terminal.wrapped"] : []) await page.locator(`${selector} + #keys button`).first().click();
  const before = await page.locator(".shown").boundingBox();
  await page.reload();
  await prints(page, "configmap/mine created");
  if (isPhone(page)) await page.locator("#shell.cut #keys button").first().click();
  assert.ok(Math.abs(Number((await page.locator(".shown").boundingBox())?.y) - Number(before?.y)) < 3, "the text is where it was");
  await enter(page, "kubectl get cm mine -o yaml");
  await prints(page, "a: <img src=x>");
  assert.equal(await page.locator("#bench img").count(), 0);
  await page.click("#tab-cluster");
  await page.locator('#picture [data-b^="pod:"]').first().click();
  await shows(page, "#selection code", "kubectl delete pod");
  await checkSizes(page);
  await page.click("#menu summary");
  await page.click("#share");
  const link = await page.inputValue("#notice input");
  await setSheet(page, false);
  return link;
}

/** @param {Tab} page */
async function solveExercise(page) {
  await page.click("[id^=alistirma-01-a] a.button");
  await shows(page, "#task", "bilet.yaml");
  // The task is shown ahead of the engine, when there can be no verdict yet.
  await page.locator("#task > .actions button").first().waitFor();
  assert.equal(await page.innerText("#verdict"), "", "an exercise does not open as a failure");
  await shows(page, "#crumbs", /01-a \(1\/\d\)/);
  await shows(page, "#task > .actions", /Start over|Baştan başla/);
  if (isPhone(page)) await next(page);
  await shows(page, ".cm-content", "replicas");
  await next(page);
  await page.locator("#verdict li.bad").first().waitFor();
  await checkSizes(page);
  await setSheet(page, true);
  await page.click(".cm-line");
  await page.keyboard.press("ControlOrMeta+a");
  await paste(page, SOLUTION, ".cm-content");
  await shows(page, ".cm-content", "replicas: 3");
  // Input that arrives before the editor has switched files must not be stored in the new file.
  await page.locator("#editor .files button", { hasText: "servis.yaml" }).evaluate((tab) => {
    tab.dispatchEvent(new MouseEvent("click"));
    document.querySelector(".cm-content")?.dispatchEvent(new KeyboardEvent("keydown", { key: "Enter" }));
  });
  await shows(page, ".cm-content", "kind: Service");
  await page.locator("#editor .files button", { hasText: "bilet.yaml" }).click();
  await page.reload();
  await shows(page, ".cm-content", "replicas: 3");
  await checkSizes(page);
  await next(page);
  await page.locator("#verdict .success").waitFor();
  await page.keyboard.press("Enter");
  // The story of the shop stands between the first exercise and the second.
  await page.waitForURL(/01-orkestra-sefi\.html#after-01-a/);
  await page.locator("#an-before-kubernetes-29m .watch").waitFor();
  await checkOnScreen(page, "#an-before-kubernetes-29m");
  await page.click("[id^=alistirma-01-b] a.button");
  const option = page.locator(".questions [type=radio]").last();
  await option.check();
  await page.reload();
  await page.locator("#task > .actions button").first().waitFor();
  assert.ok(await option.isChecked(), "an answer that was not yet checked survives a reload");
  await checkSizes(page);
  // On a phone, the workbench of the first exercise has an entry of its own.
  await page.evaluate((steps) => history.go(steps), isPhone(page) ? -4 : -3);
  await shows(page, ".alistirma .badge", "✓");
}

/** @param {Tab} page */
async function takeQuiz(page) {
  await page.locator("#sinama-1-2 .note:is(.good, .bad)").waitFor();
  const question = page.locator(".sinama").first();
  for (const option of await question.locator("label").all()) {
    await option.click();
    await question.locator(".due").click();
    await question.locator(".note:is(.good, .bad)").waitFor();
    if (await question.locator(".note.good").count()) break;
  }
  await checkSizes(page);
  await page.reload();
  await shows(page, "#sinama-1-1 .badge", "✓");
  await page.click("#sinama-1-4 .skip");
  await page.locator("footer").scrollIntoViewIfNeeded();
  await next(page, /→/);
  await page.waitForURL(/02-/);
  await checkOnScreen(page, ".finished");
  await shows(page, 'nav a[href^="01-"] .badge', /✓.*1\/\d/);
}

/** @param {Tab} page */
async function repairIncident(page) {
  await page.fill("[name=seed]", "1");
  await checkSizes(page);
  await next(page);
  await page.locator("#task p").first().waitFor();
  await setSheet(page, true);
  await paste(page, HERE_DOCUMENT);
  await prints(page, "pod/probe condition met");
  await paste(page, "who=ada; alias ns='kubectl config view --minify -o jsonpath={..namespace}'\nkubectl config set-context --current --namespace=kube-system\n");
  await prints(page, /Context .* modified/);
  await page.reload();
  await prints(page, "pod/probe condition met");
  await enter(page, "echo $who-in-$(ns); kubectl config set-context --current --namespace=default");
  await prints(page, "ada-in-kube-system");
  await enter(page, "kubectl exec -it probe -- sh");
  await shows(page, ".xterm-rows", "/ #");
  await enter(page, "echo in-$(hostname); exit");
  await prints(page, "in-probe");
  await checkSizes(page);
  await next(page);
  await page.locator("#verdict .note.bad").waitFor();
  await page.locator("#task > .actions .plain").first().click();
  await page.locator("#notice button").first().click();
  await page.click("#task .note pre + button");
  await paste(page, "echo done-$?\n");
  await prints(page, "done-0");
  await next(page);
  await page.locator("#verdict .success").waitFor();
  await prints(page, "sleep 120 #");
}

/** In the playground nothing breaks by itself. @param {Tab} page */
async function usePlayground(page) {
  // On a phone the workbench opens by itself, so a click could close it again.
  await page.locator("#terminal .xterm").waitFor();
  await paste(page, "sleep 120; echo ready-nodes-$(kubectl get nodes | grep -cw Ready)-not-$(kubectl get nodes | grep -c NotReady)\n");
  await prints(page, /ready-nodes-[1-9]-not-0/);
  await page.click("#tab-editor");
  await shows(page, ".cm-content", "kind: Deployment");
  await page.click("#editor .bar > .button");
  await prints(page, "deployment.apps/web created");
}

/** Clicks a button, and returns the file that it downloads. @param {Tab} page @param {string} selector @returns {Promise<{ name: string, text: string }>} */
async function downloadText(page, selector) {
  if (page.context().browser()?.browserType().name() === "chromium") {
    const [file] = await Promise.all([page.waitForEvent("download"), page.click(selector)]);
    return { name: file.suggestedFilename(), text: fs.readFileSync(await file.path(), "utf8") };
  }
  // Playwright reports no download in Firefox ESR, so the file is read from the link that the page clicks.
  await page.evaluate(`window.clickedLink = new Promise((resolve) => {
    HTMLAnchorElement.prototype.click = function () { resolve(this); };
  }); undefined`);
  await page.click(selector);
  return page.evaluate("clickedLink.then(async (link) => ({ name: link.download, text: await (await fetch(link.href)).text() }))");
}

/** @param {Tab} page @param {string} program */
async function sitExam(page, program) {
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), "prova-exam-"));
  /** @param {string} line */
  const prova = (line) => execFileSync(program, line.split(" "), { cwd: folder, encoding: "utf8", stdio: "pipe", env: { ...process.env, XDG_DATA_HOME: folder } });
  const handIn = async () => {
    const { name, text } = await downloadText(page, "#parts > button:last-of-type");
    await shows(page, "#receipt .good", name);
    fs.mkdirSync(path.join(folder, "in"), { recursive: true });
    fs.writeFileSync(path.join(folder, "in", name), text);
    const [student] = JSON.parse(prova("grade in --exam codes.csv --json")).students;
    return [student.result, student.parts[0].result, student.points];
  };
  try {
    fs.writeFileSync(path.join(folder, "class.csv"), "Ada Lovelace\n");
    const codes = prova("exam class.csv --secret plum-kettle-march --topics services --parts 2 --minutes 60");
    fs.writeFileSync(path.join(folder, "codes.csv"), codes);
    await checkSizes(page);
    await page.fill("[name=code]", codes.trim().split(",").at(-1) ?? "");
    await next(page);
    await page.locator("[role=timer]").waitFor();
    assert.equal(await page.locator("#task button").count(), 0, "an exam offers no hint or solution");
    // On a phone, the part closes the sheet to show its task once it has opened.
    await page.locator("#panes:not([data-opening])").waitFor({ state: "attached" });
    await setSheet(page, true);
    await enter(page, "name=mine; kubectl create cm $name");
    await prints(page, "configmap/mine created");
    await setSheet(page, false);
    for (const part of [1, 0]) {
      await page.locator("#parts > button").nth(part).click();
      await shows(page, "#parts [aria-pressed=true]", String(part + 1));
    }
    await setSheet(page, true);
    await paste(page, "echo still-$name\n");
    await prints(page, "still-mine");
    await setSheet(page, false);
    await checkSizes(page);
    assert.deepEqual(await handIn(), ["graded", "failed", 0], "a write that repairs nothing earns nothing");
    await setSheet(page, true);
    await paste(page, `kubectl delete cm mine\n${EXAM_REPAIR}`);
    await prints(page, "service/frontend patched");
    await next(page);
    await page.locator("#verdict .success").waitFor();
    await setSheet(page, false);
    await shows(page, "#parts > button", "1 ✓");
    await checkOnScreen(page, "[role=timer]");
    assert.deepEqual(await handIn(), ["graded", "passed", 50]);
  } finally {
    fs.rmSync(folder, { recursive: true });
  }
}

/** @param {() => Promise<Tab>} visitor Opens a tab with a storage of its own. @param {string} base @param {string | undefined} program */
async function takeCourse(visitor, base, program) {
  const page = await visitor();
  await page.addInitScript(installGate);
  await readWithoutEngine(page, base);
  await page.goto(`${base}index.html`);
  await breakFrontPage(page);
  console.log("  read a task and answered a question without the engine, and broke the front page's cluster");
  await page.locator('main a[href^="01-"]:visible').first().click();
  await readChapter(page);
  const link = await reloadAndShare(page);
  console.log("  read chapter 1 with the primary button, and found a command again after a reload");
  await solveExercise(page);
  await takeQuiz(page);
  console.log("  solved 01-a and a question of the quiz, and saw the progress in the list of chapters");
  await runWhileLoading(page);
  console.log("  ran commands while another scene was loading");
  await page.goto(`${base}workbench.html`);
  await usePlayground(page);
  console.log("  applied the playground's sample, and found no hidden fault");
  await page.goto(`${base}practice.html`);
  await repairIncident(page);
  console.log("  repaired a generated incident, after a pasted here-document and exec -it");
  await page.goto(`${base}exam.html`);
  if (program) await sitExam(page, program);
  console.log(program ? "  prova grade accepts the file of an exam" : "  no exam: no native program was named");
  await page.context().close();

  const other = await visitor();
  await other.goto(link);
  await other.locator("#scene[aria-busy=false] #picture > svg").waitFor();
  await other.click("#tab-shell");
  await enter(other, "kubectl get cm -o name");
  await prints(other, "configmap/mine");
  console.log("  opened the shared link elsewhere");
  await other.context().close();
}

module.exports = { EXAM_REPAIR, checkOnScreen, checkSizes, isPhone, setSheet, takeCourse };
