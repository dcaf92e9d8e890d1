// Tests the observer's page in a browser. The arguments are the observer's URL, a viewer's token, and the names of the
// failed, the overdue and the crash-looping group. With SHOTS=directory, it also saves groups.png for docs/images.
import assert from "node:assert/strict";
import {
  browser,
  browserErrors,
  button,
  checkLayoutAndAccessibility,
  confirm,
  expectHeading,
  expectText,
  openPage,
  SHOTS,
  startPrefixProxy,
} from "./browser.mjs";

const [observerUrl, token, failed, overdue, crashing] = process.argv.slice(2);
const HEADLINE = "3 of 20 groups need attention";

const proxy = await startPrefixProxy(observerUrl);
const page = await openPage(proxy.url, newPage => newPage.clock.install());
const groups = page.getByRole("region", {name: "Groups"});
// The list of runs, which comes later, also links to the groups.
const link = name => page.getByRole("link", {name, exact: true}).first();
const row = name => groups.getByRole("row").filter({has: page.getByRole("link", {name, exact: true})});
const filter = page.getByLabel("Filter by name");

async function requiresSignIn() {
  await expectHeading(page, "Sign-in required");
  assert.equal(await page.getByRole("row").count(), 0);
  await confirm(button(page, "Sign in"), "token-of-nobody-at-all", "Invalid token.");
  await confirm(button(page, "Sign in"), token);
}

async function listsProblemsFirst() {
  await expectHeading(page, HEADLINE);
  const names = await groups.getByRole("rowheader").allInnerTexts();
  const expected = [failed, overdue, crashing].sort();
  assert.equal(names.length, 20);
  assert.deepEqual(names.slice(0, 3), expected);
  assert.deepEqual(await page.locator(".attention th").allInnerTexts(), expected);
  await expectText(row(failed), /^Job failed$/);
  await expectText(row(overdue), /^Job overdue$/);
  await expectText(row(crashing), /^Work failing$/);
  await expectText(page.getByRole("region", {name: "Runs"}), /report.*Succeeded/);
  await checkLayoutAndAccessibility(page, "groups");
}

async function saveManualImage() {
  const width = 1100;
  await page.setViewportSize({width, height: 900});
  await page.getByRole("heading", {level: 1}).click(); // Removes the focus ring from the sign-in button.
  const {y} = await page.getByRole("row").nth(7).boundingBox();
  await page.screenshot({path: `${SHOTS}/groups.png`, caret: "initial", clip: {x: 0, y: 0, width, height: y}});
}

async function linksToReadOnlyStatus() {
  await link(crashing).click();
  await expectText(page, /Work failing.*Recent work failures.*leader change.*Instances/);
  assert.equal(await page.locator("main button[aria-haspopup]").count(), 0);
  assert.equal(await page.getByRole("region", {name: /^(Jobs|Runs)$/}).count(), 0);
  await link("All groups").click();
  await link(failed).click();
  await expectHeading(page, "Idle (last run failed)");
  await page.reload();
  await expectText(page, /Job failed.*Last success.*Expected every.*Runs.*Failed exit code 3.*leader change/);
  await checkLayoutAndAccessibility(page, "group");
  await page.goto(`${proxy.url}#group=no-such-group`);
  await expectHeading(page, "Group not found");
  await link("All groups").click();
}

async function backRestoresFilterAndFocus() {
  await filter.fill("no-such-group");
  await expectText(page, "No group matches this filter.");
  await filter.fill(overdue.toUpperCase());
  await expectText(page, "1 of 20 groups");
  await page.keyboard.press("Tab");
  await page.keyboard.press("Enter");
  await expectHeading(page, "Idle (job overdue)");
  await page.goBack();
  await expectText(page, "1 of 20 groups");
  await link(overdue).and(page.locator(":focus")).waitFor();
  await filter.clear();
}

/** Replaces the response to GET /groups, and skips the wait for the next poll. */
async function simulate(respond) {
  await page.route("**/groups", respond);
  await page.clock.fastForward(5_000);
}

async function showsEmptyAndLongLists() {
  const list = count => ({
    asOf: new Date().toISOString(),
    groups: Array.from({length: count}, (_, index) => ({group: `g-${index}`, state: "healthy", problems: []})),
  });
  await simulate(route => route.fulfill({json: list(0)}));
  await expectHeading(page, "No groups");
  await simulate(route => route.fulfill({json: list(1_000)}));
  await expectText(page, "No group needs attention");
  await filter.fill("g-999");
  await expectText(page, "1 of 1,000 groups");
}

async function neverShowsStaleStateAsHealthy() {
  const colorOf = selector =>
    page
      .locator(selector)
      .first()
      .evaluate(element => getComputedStyle(element).color);
  for (const [respond, text] of [
    [route => route.fulfill({status: 503, json: {type: "/ledger-unavailable"}}), "cannot query PostgreSQL"],
    [route => route.fulfill({status: 502, body: "Bad Gateway"}), "HTTP 502"],
    [route => route.abort(), "The observer is not responding."],
  ]) {
    await simulate(respond);
    await expectText(page, new RegExp(`Status unknown.*${text}.*out of date`));
    assert.equal(await colorOf("td .pill"), await colorOf(".dim"));
  }
  await simulate(route => route.continue());
  await expectHeading(page, HEADLINE);
  await simulate(() => {}); // The request hangs.
  await page.clock.fastForward(6_000);
  await expectHeading(page, "Status unknown");
}

try {
  assert.ok((await (await fetch(observerUrl, {headers: {Accept: "text/html"}})).arrayBuffer()).byteLength < 100_000);
  await requiresSignIn();
  await listsProblemsFirst();
  if (SHOTS) await saveManualImage();
  await linksToReadOnlyStatus();
  await backRestoresFilterAndFocus();
  await showsEmptyAndLongLists();
  await neverShowsStaleStateAsHealthy();
  assert.deepEqual(browserErrors, []);
} catch (error) {
  console.log(browserErrors, await page.locator("body").innerText());
  throw error;
} finally {
  await browser.close();
  proxy.close();
}
