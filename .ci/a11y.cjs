// Called by .ci/a11y: serves a built site on this machine and checks its pages in Chromium.
"use strict";
const fs = require("node:fs");
const http = require("node:http");
const path = require("node:path");
const axe = require("axe-core");
const puppeteer = require("puppeteer-core");

const [folder, ...named] = process.argv.slice(2);
/** The site is served below this path, where a link that is not relative is dead. */
const BASE = "/class/prova/";
/** What a page and all that it loads may weigh, uncompressed and without the engine folder. */
const PAGE_BYTES_MAX = 150_000;
const WIDTHS = [1300, 390];
const KINDS = { ".html": "text/html; charset=utf-8", ".css": "text/css", ".js": "text/javascript", ".svg": "image/svg+xml" };
const ALL = { type: "tag", values: ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice"] };
const COLOUR = { type: "rule", values: ["color-contrast", "link-in-text-block"] };
const LAYOUT = { type: "rule", values: ["target-size", "scrollable-region-focusable"] };
/**
 * A page is loaded once. Names, roles and order do not depend on how it looks, so all rules are asked
 * once; another theme asks those of colour again, another width or a closed box those of layout.
 */
const LOOKS = [
  { scheme: "light", width: 390, state: "closed", rules: LAYOUT },
  { scheme: "light", width: 1300, state: "closed", rules: LAYOUT },
  { scheme: "light", width: 1300, state: "open", rules: ALL },
  { scheme: "dark", width: 1300, state: "open", rules: COLOUR },
  { scheme: "dark", width: 390, state: "open", rules: LAYOUT },
];
/** The search is the same on every page, and its index is large. */
const SEARCHED = "index.html";
const DASHBOARD = "dashboard.html";
/** Their fragments name sessions, not elements, and they load the engine without being touched. */
const APPS = [DASHBOARD, "workbench.html", "practice.html"];
/** The states of the workbench: a fragment to open, what to click, and what then appears. */
const WORKBENCH = [
  ["", "#tab-shell", ".xterm-rows"],
  ["", "#tab-cluster", "#picture > svg"],
  ["", "#tab-objects", "#objects button"],
  ["", "#objects button", "#selection button"],
  ["exercise=01-a", "#task .actions button", ".hint"],
  ["exercise=01-a", "#next", "#verdict .bad"],
  ["exercise=01-b", ".questions label", ".questions :checked"],
];

/** The file of a path on the server, if the site has it. */
const fileOf = (pathname) => {
  if (!pathname.startsWith(BASE)) return undefined;
  const file = path.join(folder, path.normalize(`/${decodeURIComponent(pathname.slice(BASE.length))}`));
  return fs.existsSync(file) && fs.statSync(file).isFile() ? file : undefined;
};

// The plainest static host: it gives no index of a folder, and answers all else with 404.html.
const server = http.createServer((ask, answer) => {
  const found = fileOf(new URL(ask.url, "http://site").pathname);
  const file = found ?? path.join(folder, "404.html");
  answer.writeHead(found ? 200 : 404, { "content-type": KINDS[path.extname(file)] ?? "application/octet-stream" });
  fs.createReadStream(file).pipe(answer);
});

/** Shows everything that a reader can come to see, also what stands there only without scripts. */
const open = async (page, name) => {
  await page.evaluate(() => {
    const each = (which, act) => document.querySelectorAll(which).forEach(act);
    each("main details, html:not(.bench) details", (box) => { box.open = true; });
    each(".tahmin label:first-of-type input, .sinama label:first-of-type input", (answer) => answer.click());
    each(".tahmin .due", (button) => button.click());
    each(".sahne input[type=range]", (slider) => {
      slider.value = slider.max;
      slider.dispatchEvent(new Event("input"));
    });
    each(".canli", (stage) => stage.classList.remove("canli"));
  });
  if (path.basename(name) !== SEARCHED) return;
  if (await page.$(".poster")) {
    await page.locator(".poster .play").click();
    await page.locator("figure.live #time").click();
  }
  await page.type("#sorgu", name === SEARCHED ? "küme" : "clusters");
  await page.waitForSelector("#sonuclar a");
};

const violations = (page, rules) => page.evaluate(async (runOnly) => {
  // Whatever is passing under the sticky header would count as too small.
  scrollTo(0, 0);
  const found = await window.axe.run(document, { resultTypes: ["violations"], runOnly });
  return found.violations.flatMap((one) => one.nodes.map((node) =>
    `${one.id} (${one.impact}): ${node.target.join(" ")}: ${node.failureSummary.replace(/\s+/g, " ")}`));
}, rules);

const overflow = async (page) => {
  const over = await page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth);
  return over > 0 ? [`overflow: the page is ${over} px too wide`] : [];
};

const idsByFile = new Map();
const idsOf = (file) => {
  if (!idsByFile.has(file)) {
    const all = fs.readFileSync(file, "utf8").matchAll(/\sid=(?:"([^"]*)"|([^\s>]+))/g);
    idsByFile.set(file, new Set(Array.from(all, (one) => one[1] ?? one[2])));
  }
  return idsByFile.get(file);
};

/** Links into the site that lead to no file, or to no element of it. */
const deadLinks = async (page, origin) => {
  const links = await page.$$eval("a[href]", (all) => all.map((link) => new URL(link.getAttribute("href"), link.baseURI).href));
  const isDead = ({ pathname, hash }) => {
    const file = fileOf(pathname);
    if (!file) return true;
    return hash !== "" && !APPS.includes(path.basename(file)) && !idsOf(file).has(decodeURIComponent(hash.slice(1)));
  };
  const inside = [...new Set(links)].map((link) => new URL(link)).filter((url) => url.origin === origin);
  return inside.filter(isDead).map((url) => `dead link: ${url.pathname}${url.hash}`);
};

/** A tab that lets no request leave the site. It reports into `faults`, and notes the files that it loads. */
const watchedTab = async (browser, origin, faults, loaded) => {
  // In a shared profile, the offline copy would answer the requests that are to be weighed.
  const page = await (await browser.createBrowserContext()).newPage();
  page.setDefaultTimeout(120_000);
  await page.setRequestInterception(true);
  page.on("request", (request) => {
    const url = new URL(request.url());
    if (["blob:", "data:"].includes(url.protocol)) return request.continue();
    if (url.origin !== origin) {
      faults.push(`outside request: ${url}`);
      return request.abort();
    }
    const file = fileOf(url.pathname);
    if (file) loaded.add(file);
    else faults.push(`missing file: ${url.pathname}`);
    return request.continue();
  });
  page.on("pageerror", (why) => faults.push(`script: ${why.message}`));
  page.on("console", (message) => message.type() === "error" && faults.push(`console: ${message.text()}`));
  return page;
};

/** The bytes of a page that has loaded and was not touched, and what is wrong with them. */
const weigh = (name, loaded) => {
  const isEngine = (file) => path.relative(folder, file).startsWith(`engine${path.sep}`);
  const bytes = [...loaded].filter((file) => !isEngine(file)).reduce((sum, file) => sum + fs.statSync(file).size, 0);
  const faults = bytes < PAGE_BYTES_MAX ? [] : [`weight: ${bytes} bytes, at most ${PAGE_BYTES_MAX}`];
  if ([...loaded].some(isEngine) && !APPS.includes(path.basename(name))) faults.push("weight: the engine loads before the first touch");
  return { bytes, faults };
};

/** What is wrong in the states of the workbench: in both themes, and as a phone's sheet. */
const workbenchFaults = async (page) => {
  const faults = [];
  for (const [fragment, control, result] of WORKBENCH) {
    await page.setViewport({ width: 1300, height: 900 });
    await page.evaluate((hash) => { location.hash = hash; }, fragment);
    await page.locator(control).click();
    await page.waitForSelector(result);
    for (const [scheme, width] of [["light", 1300], ["dark", 1300], ["dark", 390]]) {
      await page.emulateMediaFeatures([{ name: "prefers-color-scheme", value: scheme }, { name: "prefers-reduced-motion", value: "reduce" }]);
      await page.setViewport({ width, height: 900 });
      if (width === 390 && await page.$("html:not(.solo)")) await page.locator("#sheet").click();
      const found = await violations(page, scheme === "light" ? ALL : width === 390 ? LAYOUT : COLOUR);
      faults.push(...found.map((fault) => `[${result}, ${scheme}, ${width} px] ${fault}`));
    }
  }
  return faults;
};

/** What is wrong on a page in any of its looks, and what it weighs. */
const visit = async (browser, origin, name) => {
  const [faults, loaded] = [[], new Set()];
  const note = (look, found) => faults.push(...found.map((fault) => `[${look}] ${fault}`));
  const page = await watchedTab(browser, origin, faults, loaded);
  const address = `${origin}${BASE}${encodeURI(name)}`;
  await page.goto(address, { waitUntil: "networkidle0" });
  if (path.basename(name) === DASHBOARD) await page.waitForSelector("html[data-live], html:not([data-engine])");
  const weight = weigh(name, loaded);
  faults.push(...weight.faults, ...await deadLinks(page, origin));
  await page.evaluate(axe.source);
  let opened = false;
  for (const { scheme, width, state, rules } of LOOKS) {
    // In the middle of a fade, no text has its contrast.
    await page.emulateMediaFeatures([{ name: "prefers-color-scheme", value: scheme }, { name: "prefers-reduced-motion", value: "reduce" }]);
    await page.setViewport({ width, height: 900 });
    if (state === "open" && !opened) await open(page, name);
    opened = state === "open";
    note(`${scheme}, ${width} px, ${state}`, [...await violations(page, rules), ...await overflow(page)]);
  }
  if (path.basename(name) === "workbench.html" && await page.$("#bench")) faults.push(...await workbenchFaults(page));
  await page.emulateMediaFeatures([]);
  await page.setJavaScriptEnabled(false);
  await page.goto("about:blank");
  await page.goto(address);
  await page.evaluate(() => { for (const box of document.querySelectorAll("details")) box.open = true; });
  for (const width of WIDTHS) {
    await page.setViewport({ width, height: 900 });
    note(`no scripts, ${width} px`, await overflow(page));
  }
  await page.browserContext().close();
  return { bytes: weight.bytes, faults: [...new Set(faults)] };
};

/** The 404 page must find its style sheet and its links from a missing address of any depth. */
const lostFaults = async (browser, origin) => {
  const page = await browser.newPage();
  await page.goto(`${origin}${BASE}no/such/page.html`);
  const isBased = await page.waitForSelector("base", { timeout: 20_000 }).then(() => true, () => false);
  const links = await page.$$eval("header a, nav a", (all) => all.map((link) => link.pathname));
  await page.close();
  return isBased && links.every(fileOf) ? [] : ["the links are dead under a missing address"];
};

(async () => {
  if (!fileOf(BASE + SEARCHED)) throw new Error(`${folder} holds no site`);
  const all = fs.readdirSync(folder, { recursive: true }).filter((name) => name.endsWith(".html") && !name.includes("theme")).sort();
  const unknown = named.find((name) => !all.includes(name));
  if (unknown) throw new Error(`${folder} has no page ${unknown}; name it as in en/index.html`);
  const pages = named.length > 0 ? named : all;
  await new Promise((ready) => { server.listen(0, "127.0.0.1", ready); });
  const origin = `http://127.0.0.1:${server.address().port}`;
  // Chromium refuses its sandbox to root; everybody else keeps it.
  const sandbox = process.getuid?.() === 0 ? ["--no-sandbox"] : [];
  const quiet = ["--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update", "--disable-sync"];
  const browser = await puppeteer.launch({ executablePath: process.env.CHROMIUM, args: [...sandbox, ...quiet] });
  let [wrong, heaviest] = [0, 0];
  for (const [place, name] of pages.entries()) {
    const began = Date.now();
    const { bytes, faults } = await visit(browser, origin, name);
    if (name === "404.html") faults.push(...await lostFaults(browser, origin));
    [wrong, heaviest] = [wrong + faults.length, Math.max(heaviest, bytes)];
    const seconds = Math.round((Date.now() - began) / 1000);
    console.log(`${place + 1}/${pages.length} ${name}: ${bytes} bytes, ${faults.length} violations (${seconds} s)`);
    faults.forEach((fault) => console.log(`  ${fault}`));
  }
  await browser.close();
  server.close();
  console.log(`${pages.length} pages, the heaviest of ${heaviest} bytes, ${wrong} violations`);
  process.exit(wrong === 0 ? 0 : 1);
})().catch((why) => {
  console.error(why.message);
  process.exit(2);
});
