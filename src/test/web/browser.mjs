// Starts the browser, and provides the steps and checks that the tests of both pages share. The browser is Chromium,
// unless FIREFOX is set to the path of Firefox. PLAYWRIGHT can name the directory of another playwright-core.
import assert from "node:assert/strict";
import {createRequire} from "node:module";
import {once} from "node:events";
import {readFileSync} from "node:fs";
import {createServer, get} from "node:http";

const require = createRequire(new URL("../../main/web/package.json", import.meta.url));
const {chromium, firefox} = require(process.env.PLAYWRIGHT ?? "playwright-core");
const axe = readFileSync(require.resolve("axe-core/axe.min.js"), "utf8");
export const {SHOTS} = process.env;
const {CHROMIUM, FIREFOX} = process.env;

// This channel drives a regular Firefox over WebDriver BiDi. The default channel needs Playwright's patched build.
export const browser = FIREFOX
  ? await firefox.launch({channel: "moz-firefox", executablePath: FIREFOX})
  : await chromium.launch({executablePath: CHROMIUM});
export const browserErrors = [];

/** Opens a page and records its errors and headings. `prepare` is called before the page loads. */
export async function openPage(url, prepare, options) {
  const page = await browser.newPage({viewport: {width: 1440, height: 900}, ...options});
  page.setDefaultTimeout(45_000);
  page.on("console", message => {
    if (message.type() === "error" && !/Failed to load resource|ERR_/.test(message.text()))
      browserErrors.push(message.text());
  });
  page.on("pageerror", error => browserErrors.push(String(error)));
  await prepare?.(page);
  await page.goto(url);
  await page.evaluate(() => {
    globalThis.seenHeadings = new Set();
    new MutationObserver(() => globalThis.seenHeadings.add(document.querySelector("h1")?.textContent)).observe(
      document.body,
      {subtree: true, childList: true, characterData: true},
    );
  });
  return page;
}
export const expectText = (scope, text) => scope.getByText(text).first().waitFor();
export const expectHeading = (page, name) => page.getByRole("heading", {level: 1, name, exact: true}).waitFor();
export const button = (scope, name) => scope.getByRole("button", {name, exact: true}).first();
export const useToken = (page, token) =>
  page.addInitScript(value => {
    // Firefox also runs the script in the initial blank page, which has no storage.
    if (document.URL !== "about:blank") sessionStorage.setItem("incumbent-token", value);
  }, token);

const savedStates = new Set();

/** Saves one screenshot per state, numbered in the order in which the test first reaches it. */
export async function screenshot(page, state) {
  if (!SHOTS || savedStates.has(state)) return;
  savedStates.add(state);
  await page.screenshot({
    path: `${SHOTS}/${String(savedStates.size).padStart(2, "0")}-${state}.png`,
    fullPage: true,
    caret: "initial",
  });
}

/** Opens a dialog and submits it, using only the keyboard. */
export async function confirm(opener, text, expectedError) {
  const page = opener.page();
  const state = `dialog-${(await opener.innerText())
    .toLowerCase()
    .replace(/^signed in.*/, "sign in")
    .replaceAll(" ", "-")}`;
  await opener.press("Enter");
  await page.getByRole("dialog").waitFor();
  if (text) await page.keyboard.insertText(text);
  await screenshot(page, state);
  await page.keyboard.press("Enter");
  if (expectedError) {
    await expectText(page, expectedError);
    await screenshot(page, `${state}-error`);
    await page.keyboard.press("Escape");
  }
  await page.locator("dialog").waitFor({state: "detached"});
}

/**
 * Firefox cannot emulate the user's preference. The style sheets use light-dark(), so the property has the same effect.
 *
 * @param {import("playwright-core").Page} page
 * @param {"dark" | "light"} colorScheme
 */
async function setColorScheme(page, colorScheme) {
  if (FIREFOX)
    await page.evaluate(value => document.documentElement.style.setProperty("color-scheme", value), colorScheme);
  else await page.emulateMedia({colorScheme});
}

/** Checks layout and accessibility in both themes, at desktop and phone widths, and saves a screenshot. */
export async function checkLayoutAndAccessibility(page, state) {
  await screenshot(page, state);
  await page.evaluate(axe);
  for (const colorScheme of ["dark", "light"]) {
    await setColorScheme(page, colorScheme);
    for (const width of [360, 390, 1440]) {
      await page.setViewportSize({width, height: 900});
      assert.ok(
        (await page.evaluate(() => document.documentElement.scrollWidth)) <= width,
        `${state} is wider than ${width}`,
      );
    }
    const {violations} = await page.evaluate(() => globalThis.axe.run());
    assert.deepEqual(
      violations.map(({id, nodes}) => `${state} ${id}: ${nodes.map(node => node.html).join(" ")}`),
      [],
    );
  }
}

/** Starts a reverse proxy that serves a URL only under a path prefix. Its clients are remote. */
export async function startPrefixProxy(url) {
  const proxy = createServer((request, response) => {
    if (!request.url.startsWith("/below/here")) return response.writeHead(404).end();
    const path = request.url.replace(/^\/below\/here/, "") || "/";
    const headers = {...request.headers, "x-forwarded-for": "192.0.2.7"};
    const upstream = get(url + path.slice(1), {headers}, upstreamResponse => {
      response.writeHead(upstreamResponse.statusCode, upstreamResponse.headers);
      upstreamResponse.pipe(response);
    });
    response.on("close", () => upstream.destroy());
    upstream.on("error", () => {});
  }).listen(0, "127.0.0.1");
  await once(proxy, "listening");
  return {url: `http://127.0.0.1:${proxy.address().port}/below/here`, close: () => proxy.close().closeAllConnections()};
}
