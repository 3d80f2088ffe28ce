// Called by .ci/web-bench: what a first visit, the next page and an idle reader cost in Chromium.
"use strict";
const fs = require("node:fs");
const http = require("node:http");
const os = require("node:os");
const path = require("node:path");
const { setTimeout: sleep } = require("node:timers/promises");
const { gzipSync } = require("node:zlib");
const { chromium } = require("playwright-core");

const site = path.resolve(process.argv[2]);
const runs = Number(process.argv[3] ?? 3);
const IDLE_MILLIS = 8000;
/** @type {Record<string, string>} */
const TYPES = { ".html": "text/html; charset=utf-8", ".css": "text/css", ".js": "text/javascript", ".svg": "image/svg+xml" };
/** @type {Map<string, number[]>} */
const results = new Map();
/** The CPU seconds of each process, also after it has ended. @type {Map<number, number>} */
const processes = new Map();

/** Sends the cache headers of GitHub Pages. */
const server = http.createServer((request, response) => {
  const file = path.join(site, new URL(request.url ?? "", "http://site").pathname);
  if (!fs.statSync(file, { throwIfNoEntry: false })?.isFile()) return void response.writeHead(404).end();
  const headers = { "content-type": TYPES[path.extname(file)] ?? "application/octet-stream", "cache-control": "max-age=600", etag: '"1"' };
  if (request.headers["if-none-match"]) response.writeHead(304, headers).end();
  else response.writeHead(200, headers).end(fs.readFileSync(file));
});

/** Runs in the page. Polling from outside would cost CPU itself. @param {string} selector */
const painted = (selector) => new Promise((resolve) => {
  const check = () => {
    if (!document.querySelector(selector)) return;
    observer.disconnect();
    requestAnimationFrame(() => setTimeout(resolve));
  };
  const observer = new MutationObserver(check);
  observer.observe(document, { subtree: true, attributeFilter: ["class"] });
  check();
});

/** @param {import("playwright-core").BrowserContext} context */
async function meterOf(context) {
  const session = await context.browser()?.newBrowserCDPSession();
  if (!session) throw new Error("the browser has closed");
  const total = async () => {
    for (const { id, cpuTime } of (await session.send("SystemInfo.getProcessInfo")).processInfo) processes.set(id, cpuTime);
    return [...processes.values()].reduce((sum, seconds) => sum + seconds, 0);
  };
  /** The CPU seconds of all browser processes during `action`. @param {() => Promise<unknown>} action */
  return async (action) => {
    const before = await total();
    await action();
    return await total() - before;
  };
}

/** @param {string} name @param {number} value */
function record(name, value) {
  results.set(name, [...results.get(name) ?? [], value]);
}

/** @param {import("playwright-core").BrowserContext} context @param {string} base @param {boolean} measuresIdle */
async function visit(context, base, measuresIdle) {
  const [page] = context.pages();
  const cost = await meterOf(context);
  const settle = async () => {
    for (let round = 0; round < 20; round++) if (await cost(() => sleep(1500)) < 0.03) return;
  };
  /** @param {string} selector */
  const shows = (selector) => Promise.race([
    page.evaluate(painted, selector),
    sleep(120_000, null, { ref: false }).then(() => Promise.reject(new Error(`${page.url()} never shows ${selector}`))),
  ]);
  /** @param {string} name @param {string} selector */
  const open = (name, selector) => page.goto(`${base}/en/${name}`).then(() => shows(selector));
  /** @param {string} name */
  const idle = async (name) => measuresIdle && record(`cores  ${name}`, await cost(() => sleep(IDLE_MILLIS)) * 1000 / IDLE_MILLIS);

  // The browser's own start is not counted.
  await page.goto(`${base}/favicon.svg`);
  await settle();
  record("CPU s  chapter 1 in a new profile: text and still picture", await cost(() => open("01-orkestra-sefi.html", "main")));
  await settle();
  record("CPU s  from the first key to the first live frame", await cost(() => page.keyboard.press("Shift").then(() => shows("#scene.live"))));
  record("CPU s  afterwards, until the offline copy is complete", await cost(async () => {
    await page.evaluate(() => navigator.serviceWorker.ready.then(() => {}));
    await settle();
  }));
  record("CPU s  chapter 2: from the link to its first live frame", await cost(() => open("02-kumenin-haritasi.html", "#scene.live")));
  await settle();
  await idle("idle in that chapter");
  record("CPU s  for comparison, a page of text without the engine", await cost(() => open("ek-izlence.html", "main")));
  if (!measuresIdle) return;
  await open("workbench.html#exercise=03-x", "#scene.playing");
  await sleep(IDLE_MILLIS);
  await idle("idle at an incident's prompt, while its clock runs");
  await open("index.html", "main");
  await sleep(3000);
  await idle("idle on the front page, 3 s after it opened");
}

function recordSizes() {
  const names = fs.readdirSync(path.join(site, "engine")).filter((name) => /^(engine|part-\d+)\.js$/.test(name)).sort();
  const files = names.map((name) => fs.readFileSync(path.join(site, "engine", name)));
  /** @param {number[]} sizes */
  const megabytes = (sizes) => sizes.reduce((sum, size) => sum + size, 0) / 1e6;
  record("MB     the module, compressed", megabytes(JSON.parse(/"sizes": (\[.*?\])/.exec(files[0].toString())?.[1] ?? "")));
  record("MB     its download with the unpacker, from a host that uses gzip", megabytes(files.map((file) => gzipSync(file).length)));
  record("MB     the same from a host that does not", megabytes(files.map((file) => file.length)));
}

server.listen(0, "127.0.0.1", async () => {
  const { port } = /** @type {import("node:net").AddressInfo} */ (server.address());
  for (let run = 0; run < runs; run++) {
    // A private context would keep IndexedDB and the caches in memory.
    const context = await chromium.launchPersistentContext("", {
      executablePath: process.env.CHROMIUM, viewport: { width: 1366, height: 657 }, args: ["--disable-gpu"],
    });
    if (run === 0) console.log(`Chromium ${context.browser()?.version()}, ${os.cpus()[0].model}, load average ${os.loadavg()[0].toFixed(1)}`);
    await visit(context, `http://127.0.0.1:${port}`, run === 0).finally(() => context.close());
  }
  server.close();
  recordSizes();
  for (const [name, values] of results) {
    const sorted = values.sort((one, other) => one - other).map((value) => value.toFixed(2));
    console.log(`${sorted[sorted.length >> 1]} ${name}${sorted.length > 1 ? ` (${sorted[0]} to ${sorted.at(-1)})` : ""}`);
  }
});
