// Called by .ci/web-check: a learner's way through the site.
"use strict";
const assert = require("node:assert/strict");
const { execFileSync, spawnSync } = require("node:child_process");
const fs = require("node:fs");
const http = require("node:http");
const os = require("node:os");
const path = require("node:path");
const { pathToFileURL } = require("node:url");
const { unzipSync, zipSync } = require("fflate");
const { chromium } = require("playwright-core");
// An older release, because the newer one needs a command that Firefox ESR lacks.
const { firefox } = require("playwright-esr");
const { useCards } = require("./web-check-cards.cjs");
const { takeCourse } = require("./web-check-course.cjs");
const { handInWork, keepTypedText } = require("./web-check-drafts.cjs");
const { moveWork, shareFromFile } = require("./web-check-moving.cjs");
const { publishOwnCourse } = require("./web-check-own-course.cjs");
const { keepPlaces } = require("./web-check-places.cjs");
const { readRaftChapters } = require("./web-check-raft.cjs");
const { comeBack } = require("./web-check-return.cjs");
const { playTour } = require("./web-check-tour.cjs");
const { walkAtRandom } = require("./web-check-walk.cjs");
const { keepWork } = require("./web-check-work.cjs");

const site = path.resolve(process.argv[2]);
const program = process.argv[3] && path.resolve(process.argv[3]);
const SUB_PATH = "/school/prova/";
const KINDS = { ".html": "text/html; charset=utf-8", ".css": "text/css", ".js": "text/javascript", ".svg": "image/svg+xml" };
const EXERCISE = "09-a-bos-rehber";
const SOLUTION = fs.readFileSync(path.join(__dirname, "../scenarios/exercises", EXERCISE, "solution/servis.yaml"), "utf8");

const server = http.createServer((request, response) => {
  const name = decodeURIComponent(new URL(request.url, "http://site").pathname);
  // A page of the site's origin that runs no script, from which a check can set the storage.
  if (name === `${SUB_PATH}blank.html`) return response.writeHead(200, { "content-type": KINDS[".html"] }).end('<link rel="icon" href="favicon.svg">');
  const file = path.join(site, path.normalize(`/${name.slice(SUB_PATH.length)}`));
  if (!name.startsWith(SUB_PATH) || !fs.statSync(file, { throwIfNoEntry: false })?.isFile()) return response.writeHead(404).end();
  response.writeHead(200, { "content-type": KINDS[path.extname(file)] ?? "application/octet-stream" });
  fs.createReadStream(file).pipe(response);
});

/** A page with a storage of its own. What goes wrong in it is added to `faults`. */
const visitor = async (browser, base, faults, options = {}) => {
  const context = await browser.newContext({ viewport: { width: 1300, height: 800 }, ...options });
  const isOwn = (address) => address.startsWith(base) || /^(blob|data):/.test(address);
  context.setDefaultTimeout(Number(process.env.PROVA_TIMEOUT_SECONDS ?? 120) * 1000);
  // The advice to export would stand among the notices of every check. One check removes this setting.
  await context.addInitScript(() => location.pathname.endsWith(".html") && !location.pathname.endsWith("/blank.html") && localStorage.setItem("prova:setting:export-advised", "true"));
  context.on("request", (request) => isOwn(request.url()) || faults.push(`request: ${request.url()}`));
  context.on("console", (line) => line.type() === "error" && faults.push(`console: ${line.text()}`));
  context.on("weberror", (error) => faults.push(`uncaught: ${error.error().stack}`));
  return context.newPage();
};

const shows = (page, text) => page.locator("#rows").filter({ hasText: text }).waitFor().catch(async (error) => {
  throw new Error(`the screen lacks ${text}:\n${await page.innerText("#messages")}\n${await page.innerText("#rows")}`, { cause: error });
});
const isLive = (page) => page.locator("html[data-live]").waitFor({ state: "attached" });
const isSettled = (page) => page.locator("#screen[aria-busy=false]").waitFor();
const enter = async (page, line) => {
  await page.keyboard.type(line);
  await page.keyboard.press("Enter");
};
const download = async (page, button) => {
  const [file] = await Promise.all([page.waitForEvent("download"), page.click(button)]);
  return fs.readFileSync(await file.path());
};
const share = async (page) => {
  await page.click("#share");
  await page.locator("#share-dialog[open]").waitFor();
  const shared = { link: await page.inputValue("#link"), digest: await page.textContent("#digest") };
  await page.keyboard.press("Escape");
  return shared;
};

/** The native program plays the session to the digest of the page, and reads the exported work. */
const checkNatively = (session, digest, archive) => {
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), "prova-web-"));
  const options = { cwd: folder, encoding: "utf8", maxBuffer: 1 << 28, env: { ...process.env, XDG_DATA_HOME: path.join(folder, "data") } };
  try {
    for (const [name, bytes] of Object.entries({ ...unzipSync(archive), "session.ron": session })) {
      fs.mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
      fs.writeFileSync(path.join(folder, name), bytes);
    }
    // The verdict may fail: the run was changed.
    const played = spawnSync(program, ["run", "session.ron", "--json"], options);
    assert.equal(/"digest":"(\w+)"/.exec(played.stdout.trim().split("\n").pop())?.[1], digest, played.stderr);
    execFileSync(program, ["frame", "session.ron"], options);
    const list = execFileSync(program, ["learn", "--list", "--lang", "en"], options);
    assert.match(list.split("\n").find((line) => line.includes(EXERCISE)), /done|solved/, list);
  } finally {
    fs.rmSync(folder, { recursive: true });
  }
};

/** The front page's figure: its loop, its controls, a break by keyboard, and its link. */
const playFigure = async (page, base, step) => {
  const loopTime = () => document.querySelector(".loop").getAnimations({ subtree: true })[0].currentTime;
  await page.emulateMedia({ reducedMotion: "reduce" });
  await page.goto(`${base}index.html`);
  assert.equal(await page.evaluate(() => document.getAnimations().length), 0, "nothing moves under reduced motion");
  assert.equal(await page.locator(".sekil .still:visible").count(), 1);

  await page.emulateMedia({ reducedMotion: "no-preference" });
  await page.reload();
  await page.waitForFunction(`(${loopTime})() > 3000`, null, { polling: 200 });
  const faintest = await page.evaluate(() => Math.min(...Array.from({ length: 280 }, (_, place) => {
    for (const own of document.getAnimations()) own.currentTime = place * 50;
    const stills = [...document.querySelectorAll(".sekil .still")].filter((own) => own.checkVisibility({ visibilityProperty: true }));
    return Math.max(...stills.map((own) => getComputedStyle(own).opacity));
  })));
  assert.equal(faintest, 1, "a frame is visible at every instant of the loop");

  const [slider, picture] = [page.locator("#time"), page.locator("#picture")];
  const showsTime = (text) => page.locator("#scene[aria-busy=false] ~ #player #clock", { hasText: new RegExp(`^${text}$`) }).waitFor();
  await page.click(".play");
  const paused = await page.evaluate(loopTime);
  await page.waitForTimeout(4000);
  assert.equal(await page.evaluate(loopTime), paused, "the first press pauses the loop");
  await page.click(".play");
  await page.locator("figure.sekil.live").waitFor();
  const began = await slider.inputValue();
  await page.waitForFunction((at) => document.querySelector("#time").valueAsNumber > at, Number(began));
  await slider.fill("55000");
  await showsTime("55 s");
  const [machine, whole] = [picture.locator('[data-b="node:n1"]'), await picture.textContent()];
  await machine.focus();
  await page.keyboard.press("Enter");
  await page.locator("#selection > details > summary").waitFor();
  await page.locator("#selection > details > summary").press("Enter");
  await page.locator("#selection .danger", { hasText: "öldür" }).first().press("Enter");
  await page.locator("#selection").waitFor({ state: "hidden" });
  await picture.locator('.lo[data-b="node:n1"]').waitFor();
  assert.notEqual(await picture.textContent(), whole, "a break changes the picture");
  assert.ok(await machine.evaluate((own) => own === document.activeElement), "the focus returns to the machine");
  await slider.fill("58000");
  await showsTime("58 s");
  await page.click("#menu summary");
  await page.click("#share");
  const link = (await page.inputValue("#notice input")).replace("workbench.html", "dashboard.html");
  await page.click("#undo");
  await showsTime("55 s");
  assert.equal(await picture.textContent(), whole, "undo brings the picture back");

  await page.goto(link);
  await page.locator("#time", { hasText: /58/ }).waitFor();
  await shows(page, /n1 öldü/);
  // The address follows half a second after the last frame, and playing ahead draws frames.
  await page.keyboard.press("ArrowDown");
  await page.waitForTimeout(3000);
  assert.equal(page.url(), link, "the link stays in the address bar");
  assert.equal(await page.innerText("#messages"), "");
  step("played, scrubbed, broke and restored the front page's figure, and followed its link");
};

/** A typed manifest outlasts a reload, and an archive's skipped entries do not count towards its size. */
const keepOwnFiles = async (page, base, step) => {
  await page.goto("about:blank");
  await page.goto(`${base}dashboard.html#manifest`);
  await isLive(page);
  await page.click("#write");
  await page.click(".cm-content");
  await page.keyboard.press("ControlOrMeta+End");
  await page.keyboard.insertText("# my own line");
  await page.click("#editor-save");
  await page.locator("#play.playing").waitFor();
  await page.reload();
  await isLive(page);
  await page.click("#open");
  await page.click("#write");
  await page.locator(".cm-content", { hasText: "# my own line" }).waitFor();

  const entries = { "work/target/large": new Uint8Array(65 << 20), [`work/alistirmalar/${EXERCISE}/servis.yaml`]: Buffer.from(SOLUTION) };
  await page.click("#files");
  const [chooser] = await Promise.all([page.waitForEvent("filechooser"), page.click("#import")]);
  await chooser.setFiles({ name: "work.zip", mimeType: "application/zip", buffer: Buffer.from(zipSync(entries, { level: 1 })) });
  assert.match(await page.innerText("#messages [data-topic=import] p"), /dosya sayısı: 1/);
  step("found a typed manifest after a reload, and imported an archive with a large build folder");
};

const journey = async (browser, base) => {
  const faults = [];
  const step = (what) => console.log(`  ${what}`);
  // Each profile has to fetch and unpack the engine, so there are only two.
  const page = await visitor(browser, base, faults);
  await playFigure(page, base, step);
  await page.goto(`${base}index.html`);
  const began = performance.now();
  await page.locator('a[href^="dashboard.html"]:visible').first().click();
  await isLive(page);
  step(`first live frame after ${Math.round(performance.now() - began)} ms`);

  await page.click("#home");
  await shows(page, "access");
  const row = page.locator("#rows > div", { hasText: /^\s*node-failure\s/ });
  await page.hover("#screen");
  for (let turns = 0; (await row.count()) === 0; turns++) {
    assert.ok(turns < 400, "node-failure is in the list");
    const before = await page.innerHTML("#rows");
    await page.mouse.wheel(0, 150);
    // Otherwise the turns queue up on a slow machine, and scroll past the row.
    await page.waitForFunction((html) => document.getElementById("rows").innerHTML !== html, before);
  }
  await page.waitForTimeout(1000);
  await row.click();
  await page.keyboard.press("Enter");
  await page.click("#play");
  await page.waitForFunction(() => document.getElementById("timeline").valueAsNumber > 0);
  await page.locator("#timeline").fill("2500");
  await page.locator("#time", { hasText: /135|2 dk 15|2:15/ }).waitFor();
  await isSettled(page);
  const plain = await page.textContent("#digest");
  step(`played node-failure to ${await page.textContent("#time")}`);

  await page.click("#fork");
  await page.keyboard.press("ArrowDown");
  await page.keyboard.press("Enter");
  await enter(page, 'crash(node("n3"))');
  await page.locator("#digest", { hasNotText: plain }).waitFor();
  step("forked it");

  await page.click("#kubectl");
  await enter(page, "kubectl get pods");
  await shows(page, /NAME\s+READY\s+STATUS/);
  await shows(page, /frontend-\w+-\w+\s+\d\/1/);
  await enter(page, "kubectl scale deployment frontend --replicas 5");
  await shows(page, "frontend scaled");
  step("ran kubectl get pods, and a write");
  const shared = await share(page);
  await page.locator("#timeline").fill("10000");
  await page.locator("#time", { hasText: /540|9 dk|9:00/ }).waitFor();
  await isSettled(page);
  const [lastDigest, session] = [await page.textContent("#digest"), await download(page, "#download")];
  await page.reload();
  await page.locator("#messages [data-topic=restored]").waitFor();
  step("reloaded, and was back in the changed run");

  await page.goto(`${base}dashboard.html#exercise=${EXERCISE}`);
  await page.click("#edit");
  const write = async (text) => {
    await page.click(".cm-content");
    await page.keyboard.press("ControlOrMeta+a");
    await page.keyboard.insertText(text);
  };
  await write(SOLUTION.replace("port: 80", "port: x"));
  await page.locator("#problems .error", { hasText: /^9:/ }).waitFor();
  await page.locator(".cm-lint-marker-error").waitFor();
  await write(SOLUTION);
  await page.click("#editor-save");
  await page.waitForFunction(() => /state: done/.test(localStorage.getItem("prova:file:.prova/ilerleme.ron")));
  await page.locator("#next:focus").waitFor();
  step(`solved ${EXERCISE}, after an error was shown in its line`);

  await page.reload();
  await isLive(page);
  await page.click("#home");
  await page.keyboard.press("l");
  await page.keyboard.type(EXERCISE);
  await shows(page, new RegExp(`${EXERCISE}\\s+\\S+ bitti`));
  await page.click("#files");
  const archive = await download(page, "#export");
  step("reloaded, and found the progress");
  await page.context().close();

  const other = await visitor(browser, base, faults);
  await other.goto(shared.link);
  await shows(other, `damga aynı: ${shared.digest}`);
  assert.equal(await other.textContent("#digest"), shared.digest);
  // `visitor` has stored the setting, and every page from a file notes that its storage is shared.
  const expectedKeys = ["prova:setting:export-advised", ...(base.startsWith("file:") ? ["prova:shared"] : [])];
  assert.deepEqual(await other.evaluate(() => Object.keys(localStorage).sort()), expectedKeys, "a link stores nothing");
  step(`opened the link (${shared.link.length} characters) elsewhere: ${shared.digest}`);
  await keepOwnFiles(other, base, step);

  if (program) checkNatively(session, lastDigest, archive);
  step(program ? `the native program plays the session to ${lastDigest}, and reads the progress` : "no native program was named");
  await other.context().close();
  assert.deepEqual(faults, []);
};

const LAPTOP = { viewport: { width: 1366, height: 657 } };
const PHONE = { viewport: { width: 390, height: 664 }, hasTouch: true, isMobile: true };

/** Without smooth scrolling, the primary button does not change between reading and pressing it. */
const course = async (browser, base, edition, screen, walk = takeCourse) => {
  const faults = [];
  await walk(() => visitor(browser, base, faults, { reducedMotion: "reduce", ...screen }), base + edition, program);
  assert.deepEqual(faults, []);
};

const ownCourse = async (browser) => {
  const faults = [];
  await publishOwnCourse((base) => visitor(browser, base, faults, { reducedMotion: "reduce", ...LAPTOP }), site, program);
  assert.deepEqual(faults, []);
};

const courseInFirefox = async (base, edition, walk) => {
  assert.ok(process.env.FIREFOX, "no Firefox in PATH; name it in FIREFOX");
  // Firefox cannot emulate media features, so a preference reduces the motion. The others undo what automation relaxes.
  const firefoxUserPrefs = { "ui.prefersReducedMotion": 1, "security.fileuri.strict_origin_policy": true, "network.cookie.cookieBehavior": 5 };
  const browser = await firefox.launch({ channel: "moz-firefox", executablePath: process.env.FIREFOX, firefoxUserPrefs });
  await course(browser, base, edition, LAPTOP, walk).finally(() => browser.close());
};

server.listen(0, "127.0.0.1", async () => {
  const args = ["--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update", "--disable-sync"];
  const browser = await chromium.launch({ executablePath: process.env.CHROMIUM, args, chromiumSandbox: process.getuid?.() !== 0 });
  try {
    const [served, local] = [`http://127.0.0.1:${server.address().port}${SUB_PATH}`, `${pathToFileURL(site)}/`];
    const passes = Object.entries({
      "laptop http": () => course(browser, served, "en/", LAPTOP),
      "phone file": () => course(browser, local, "en/", PHONE),
      "laptop file": () => course(browser, local, "", LAPTOP),
      "phone http": () => course(browser, served, "", PHONE),
      "cards laptop": () => course(browser, served, "en/", LAPTOP, useCards),
      "cards phone": () => course(browser, local, "", PHONE, useCards),
      "raft laptop": () => course(browser, served, "", LAPTOP, readRaftChapters),
      "tour laptop": () => course(browser, served, "", LAPTOP, playTour),
      "drafts http": () => course(browser, served, "en/", LAPTOP, keepTypedText),
      "firefox http": () => courseInFirefox(served, "en/"),
      "firefox file": () => courseInFirefox(local, "", shareFromFile),
      "handin http": () => course(browser, served, "en/", LAPTOP, handInWork),
      "work http": () => course(browser, served, "", LAPTOP, keepWork),
      "return http": () => course(browser, served, "", LAPTOP, comeBack),
      "moving http": () => course(browser, served, "", LAPTOP, moveWork),
      "places http": () => course(browser, served, "", LAPTOP, keepPlaces),
      "walk http": () => course(browser, served, "", LAPTOP, walkAtRandom),
      "walk firefox": () => courseInFirefox(local, "", walkAtRandom),
      "own course file": () => ownCourse(browser),
      "dashboard http": () => journey(browser, served),
      "dashboard file": () => journey(browser, local),
    }).filter(([name]) => new RegExp(process.env.ONLY ?? "").test(name));
    assert.ok(passes.length > 0, "ONLY matches no pass");
    const failed = [];
    for (const [name, pass] of passes) {
      console.log(name);
      // One run reports all failing passes.
      await pass().catch(async (error) => {
        console.error(error);
        failed.push(name);
        await Promise.all(browser.contexts().map((context) => context.close()));
      });
    }
    assert.deepEqual(failed, []);
    console.log("no error in the console, and no request outside the site");
  } catch (error) {
    console.error(error);
    process.exitCode = 1;
  } finally {
    await browser.close();
    server.close();
  }
});
