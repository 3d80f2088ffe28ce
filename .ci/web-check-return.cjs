// Called by web-check.cjs: the dashboard comes back as it was left, and the course can be read and searched on a phone.
"use strict";
const assert = require("node:assert/strict");
const { Profile, changeLanguage, isLive, runChecks, shell, shows } = require("./web-check-steps.cjs");

/** @typedef {import("playwright-core").Page} Tab */
/** @typedef {InstanceType<typeof Profile>} Browser */

const PHONE = { width: 390, height: 844 };
const POD = "apiVersion: v1\nkind: Pod\nmetadata:\n  name: mine\nspec:\n  containers:\n    - name: web\n      image: nginx:1.27\n";
const FIRST_POD = "scenario=first-pod&at=20s";

/** @param {Browser} profile @param {string} fragment @param {typeof PHONE} [screen] */
async function openDashboard(profile, fragment, screen) {
  const page = await profile.open(`en/dashboard.html#${fragment}`, screen);
  await isLive(page);
  return page;
}

/** @param {Tab} page @param {string} name */
const drop = (page, name, content = POD) => page.evaluate(([file, text]) => {
  const dataTransfer = new DataTransfer();
  dataTransfer.items.add(new File([text], file));
  document.body.dispatchEvent(new DragEvent("drop", { dataTransfer, bubbles: true, cancelable: true }));
}, [name, content]);

/** @param {Tab} page @param {string} line @param {string | RegExp} output */
async function enter(page, line, output) {
  await page.keyboard.type(`${line}\n`);
  await shows(page, "#rows", output);
}

/** Returns the digest and the time. The address follows half a second after the last frame. @param {Tab} page */
async function rest(page) {
  await isLive(page);
  await page.waitForTimeout(1500);
  return page.locator("#time, #digest").allTextContents();
}

/** @param {Tab} page */
async function reload(page) {
  await page.reload();
  await isLive(page);
}

/** @param {Tab} page @param {string} query */
async function search(page, query) {
  await page.click("#sorgu");
  await page.fill("#sorgu", query);
  await page.locator("#sonuclar a").first().waitFor();
}

/** Follows a result, and waits until its sentence is on the screen. @param {Tab} page @param {import("playwright-core").Locator} result */
async function follow(page, result) {
  const sentence = (await result.locator("p").innerText()).slice(0, 30);
  await result.locator("a").click();
  await page.waitForFunction((text) => [...document.querySelectorAll("main :is(p, li, td)")].some((node) => {
    const { top, bottom } = node.getBoundingClientRect();
    return node.textContent.replace(/\s+/g, " ").includes(text) && node.checkVisibility() && bottom > 0 && top < innerHeight;
  }), sentence);
}

/** @type {Record<string, (profile: Browser) => Promise<void>>} */
const DASHBOARD = {
  async "8 the prompt's files and a dropped one survive a reload"(profile) {
    const page = await openDashboard(profile, FIRST_POD);
    await page.click("#kubectl");
    await enter(page, "echo written > note.txt; kubectl create configmap mine", "created");
    await drop(page, "dropped.yaml");
    await shows(page, "#rows", "was added");
    await rest(page);
    await reload(page);
    await shows(page, "#messages", "open again");
    await page.click("#kubectl");
    await enter(page, "echo $(cat note.txt)-$(grep -c nginx dropped.yaml)", "written-1");
  },

  async "9 a dropped manifest is open again after a reload"(profile) {
    const page = await openDashboard(profile, "home");
    await drop(page, "dropped.yaml");
    await page.locator("#play.playing").click();
    const before = await rest(page);
    await reload(page);
    assert.deepEqual(await rest(page), before);
    await page.click("#files");
    await shows(page, "#stored", "dropped.yaml");
  },

  async "reopened: a run that has slept past its end keeps that end"(profile) {
    const page = await openDashboard(profile, FIRST_POD);
    await page.focus("#screen");
    await enter(page, ':do crash(node("n1"))', /branch 2/i);
    await page.click("#kubectl");
    await enter(page, "sleep 400; echo is-$((1 + 1))", "is-2");
    const before = await rest(page);
    await reload(page);
    assert.deepEqual(await rest(page), before);
  },

  async "reopened: a write before an action opens a branch"(profile) {
    const page = await openDashboard(profile, FIRST_POD);
    await page.focus("#screen");
    await enter(page, ':do crash(node("n1"))', /branch 2/i);
    await rest(page);
    await reload(page);
    await page.focus("#screen");
    await enter(page, ":goto 10s", "10.0");
    await page.click("#kubectl");
    await enter(page, "kubectl create configmap instead", "created");
    assert.match(await page.innerText("#rows"), /branch 3/i);
  },

  async "reopened: a bookmark and the namespace return"(profile) {
    const page = await openDashboard(profile, FIRST_POD);
    await page.focus("#screen");
    await enter(page, ":mark my-moment", "my-moment");
    await page.click("#kubectl");
    await enter(page, "kubectl config set-context --current --namespace=kube-public", "modified");
    await rest(page);
    await reload(page);
    await page.click("#kubectl");
    await enter(page, "kubectl create configmap a -o jsonpath=namespace:{.metadata.namespace}", /namespace:\w/);
    assert.match(await page.innerText("#rows"), /namespace:kube-public/);
    await page.keyboard.press("Escape");
    await enter(page, ":marks", "my-moment");
  },

  async "the projector moves by stops"(profile) {
    const page = await openDashboard(profile, "scenario=leader-election&at=59s");
    await page.focus("#screen");
    await page.keyboard.type(":projector\n");
    for (const sentence of ["crashed", "election timer runs out", "is a candidate", "votes for"]) {
      await page.keyboard.press("ArrowRight");
      await shows(page, "#rows", sentence);
    }
    await page.keyboard.press("PageUp");
    await shows(page, "#rows", "is a candidate");
  },

  async "a dropped manifest with errors is stored, and a cut-off dump is reported"(profile) {
    const page = await openDashboard(profile, "home");
    await drop(page, "dump.yaml", `${POD.replace("name: mine", 'name: dumped\n  uid: a\n  resourceVersion: "812"')}status: [`);
    await shows(page, "#messages", "dump.yaml is not stored");
    await drop(page, "broken.yaml", `${POD}status: [`);
    await shows(page, ".cm-content", "status: [");
    await reload(page);
    await page.click("#files");
    await shows(page, "#stored", "broken.yaml");
    assert.doesNotMatch(await page.evaluate(() => JSON.stringify(localStorage)), /dumped/);
  },

  async "16 a remedy's fork comes back beside its original"(profile) {
    const page = await openDashboard(profile, "scenario=node-failure&at=130s");
    await page.click("#why");
    await shows(page, "#rows", "open the selected remedy");
    await page.keyboard.press("c");
    await shows(page, "#rows", /original +branch 2/);
    const before = await rest(page);
    await reload(page);
    assert.deepEqual(await rest(page), before);
    await shows(page, "#rows", /original +branch 2/);
    await page.focus("#screen");
    await page.keyboard.type(":save\n");
    await page.waitForTimeout(500);
    assert.doesNotMatch(await page.innerText("#rows"), /nothing/i);
  },

  async "17 a changed run survives the other language, and no address passes for it"(profile) {
    const page = await openDashboard(profile, FIRST_POD);
    await rest(page);
    await page.click("#kubectl");
    await enter(page, "kubectl create configmap mine", "created");
    const [digest] = await rest(page);
    await changeLanguage(page);
    assert.equal((await rest(page))[0], digest);
    const address = page.url().replace(profile.site, "en/");
    await profile.empty();
    await shows(await profile.open(address), "#messages", "not stored in this browser");
  },

  async "25 a session has a title and a date, and opens where it was left"(profile) {
    const page = await openDashboard(profile, FIRST_POD);
    await page.click("#kubectl");
    await enter(page, "kubectl create configmap mine", "created");
    const other = await openDashboard(profile, "home");
    await other.click("#files");
    await other.locator("#stored li", { hasText: new RegExp(`first pod.*${new Date().getFullYear()}`, "i") }).locator("button", { hasText: "Open" }).click();
    await shows(other, "#time", /^20/);
    const workbench = await profile.open("en/workbench.html");
    await workbench.click("#work-bar button");
    await workbench.locator("#stored button", { hasText: "Open" }).click();
    await shows(workbench, "#messages", "open again");
  },
};

/** @type {Record<string, (profile: Browser) => Promise<void>>} */
const READING = {
  async "22 on a phone, a result closes the list, and the front page has the search"(profile) {
    const page = await profile.open("en/01-orkestra-sefi.html", PHONE);
    await search(page, "nobody brought back");
    await page.locator('#sonuclar a[href*="01-orkestra"]').click();
    await page.locator("#sonuclar").waitFor({ state: "hidden" });
    await search(await profile.open("en/index.html", PHONE), "conductor");
  },

  async "23 a hit is shown, the count is true, and a failed index is loaded again"(profile) {
    const page = await profile.context.newPage();
    // The first load of the index fails, without an error in the console.
    await page.addInitScript(() => {
      const { append } = Element.prototype;
      Element.prototype.append = function (/** @type {(Node | string)[]} */ ...nodes) {
        if (!(nodes[0] instanceof HTMLScriptElement && nodes[0].src.endsWith("dizin.js")) || sessionStorage.failed) return append.apply(this, nodes);
        setTimeout(() => {
          sessionStorage.failed = true;
          /** @type {Node} */ (nodes[0]).dispatchEvent(new Event("error"));
        });
      };
    });
    await page.goto(`${profile.site}en/index.html`);
    await page.click("#sorgu");
    await page.waitForFunction(() => sessionStorage.failed);
    await search(page, "pod");
    assert.ok(parseInt(await page.innerText("#sonuclar > p")) > 8);
    await search(page, "quorum");
    await follow(page, page.locator("#sonuclar li", { hasText: "Glossary" }));
    assert.match(page.url(), /#.*quorum/);
    await search(page, "counts five violins");
    await follow(page, page.locator("#sonuclar li", { hasText: "counts five violins" }));
  },

  async "24 a phone shows the glossary's meanings and the dashboard's pods"(profile) {
    const glossary = await profile.open("en/sozluk.html", PHONE);
    const meaning = await glossary.locator("main td:last-child").first().boundingBox();
    assert.ok(meaning && meaning.width > 300 && meaning.x + meaning.width <= PHONE.width, "a meaning has the width of the screen");
    await shows(await openDashboard(profile, "scenario=node-failure&at=55s", PHONE), "#rows", /● frontend/);
  },

  async "on a phone, a table stays whole and Back closes the workbench"(profile) {
    const page = await profile.open("en/01-orkestra-sefi.html", PHONE);
    await page.locator(".komutlar .bar button:visible").first().click();
    await shell(page, "kubectl get pods -o wide");
    await page.locator("#shell.cut").waitFor();
    await page.goBack();
    await page.locator("#sheet[aria-expanded=false]").waitFor();
    assert.match(page.url(), /01-orkestra/);
  },
};

/** @param {() => Promise<Tab>} visitor @param {string} base @param {string | undefined} program */
const comeBack = async (visitor, base, program) => runChecks(new Profile(await visitor(), base, program), { ...DASHBOARD, ...READING });

module.exports = { comeBack };
