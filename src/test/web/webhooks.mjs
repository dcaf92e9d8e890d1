// Tests the webhook screens in a browser. The arguments are the URL of an instance, a URL that partitions it from
// PostgreSQL, an operator's token and the secret of the GitHub sources. The delivery target dead-letters a body that
// contains "reject" on its first attempt, and accepts everything else.
import assert from "node:assert/strict";
import {readFileSync} from "node:fs";
import {
  browser,
  browserErrors,
  button,
  checkLayoutAndAccessibility,
  expectText,
  openPage,
  SHOTS,
  useToken,
} from "./browser.mjs";
import {
  awaitCount,
  close,
  createDeadLetters,
  dialog,
  find,
  get,
  keys,
  link,
  partitionControl,
  pause,
  post,
  search,
  send,
  sendAll,
  sendGithubEvent,
  show,
  signals,
  submit,
  token,
  url,
} from "./webhook-steps.mjs";

const UUID_KEY = "01890a5d-ac96-774b-bcce-b302099a8057";
const LONG_KEY = `sha256:${"9f86d081".repeat(8)}`;

async function showsWhyWebhooksWereRejected(page) {
  await sendGithubEvent("forged", "{}", {secret: "a-different-secret", status: 401});
  await send("gihtub", "{}", {}, 400);
  await sendGithubEvent("broken", "{not json", {source: "builds", status: 400});
  const row = name => page.getByRole("region", {name: "Rejected webhooks"}).getByRole("row", {name});
  await expectText(row("github"), "The signature or secret does not match.");
  await expectText(row("(unknown)"), "The source is not configured.");
  await expectText(row("builds"), "The body is not valid JSON");
  await expectText(page.getByRole("region", {name: "Status"}), "Some rejected in the last hour");
}

async function pagesThroughAllSignals(page) {
  await show(page, "status=DEAD");
  await expectText(page, "1–20 of 1,105");
  await button(signals(page), "Older").click();
  await expectText(page, "21–40 of 1,105");
  await page.reload();
  await expectText(page, "21–40 of 1,105");
  await checkLayoutAndAccessibility(page, "signals-second-page");

  await link(page, "old-40").focus();
  await link(page, "old-40").scrollIntoViewIfNeeded();
  const top = async () => Math.round((await link(page, "old-40").boundingBox()).y);
  const topBefore = await top();
  await page.keyboard.press("Enter");
  await dialog(page, "Signal old-40").waitFor();
  await close(page);
  assert.ok(Math.abs((await top()) - topBefore) <= 2, "closing a signal keeps the scroll position");
  // In Firefox, :focus matches nothing while the other operator's window is active.
  assert.equal(await page.evaluate(() => document.activeElement.textContent), "old-40");
}

async function followsCursorOfSlowSearch(page) {
  const {next} = await get("signals?source=archive&limit=5");
  const isFirstRequest = ({pathname, searchParams}) =>
    pathname === "/signals" && searchParams.has("source") && !searchParams.has("cursor");
  await page.route(isFirstRequest, route => route.fulfill({json: {signals: [], next}}));
  await show(page, "source=archive");
  await link(page, "old-6").waitFor();
  await page.unroute(isFirstRequest);
}

async function continuesInterruptedOperation(page) {
  await show(page, "source=archive&status=DEAD");
  await button(page, "Delete all").click();
  await expectText(page, "1,105 signals (1,105 dead-lettered) will be erased");
  await page.getByLabel("Reason").fill("obsolete");
  await checkLayoutAndAccessibility(page, "dialog-delete-all");

  const firstStep = Promise.withResolvers();
  await page.route("**/queue/delete", route => firstStep.resolve(route), {times: 1});
  await button(page, "Delete 1,105 signals").click();
  await button(page, "Stop").click();
  const route = await firstStep.promise;
  await route.continue();
  await expectText(page, "Stopped: 1,000 signals deleted, 105 remaining.");

  await page.route("**/queue/delete", lost => lost.abort(), {times: 1});
  await button(page, "Continue").click();
  await expectText(page, "The request may still have taken effect.");
  await button(page, "Continue").click();
  await expectText(page, "Finished: 1,105 signals deleted.");
  await close(page);
}

async function retriesSourceWhoseErrorsDiffer(page) {
  await createDeadLetters("shop", keys("order", 40), "cus_001");
  await createDeadLetters("billing", keys("invoice", 3), "cus_002");
  assert.notEqual((await find("order-1")).detail, (await find("order-2")).detail);
  await show(page, "status=DEAD");
  await search(page, "Error contains", "account closed");
  await expectText(page, "1–20 of 43");
  await search(page, "Source", "shop");
  await expectText(page, "1–20 of 40");
  if (SHOTS) await signals(page).screenshot({path: `${SHOTS}/signals.png`, caret: "initial"});
  await button(page, "Retry all").click();
  await expectText(page, "Source: shop · Error contains: account closed · Status: Dead-lettered");
  await button(page, "Retry 40 signals").click();
  await expectText(page, "Finished: 40 signals queued.");
  await close(page);
  await awaitCount("source=shop&status=COMPLETED", 40);
  await awaitCount("source=billing&status=DEAD", 3);
}

async function deletesSignalThatItNames(page) {
  await show(page, "");
  await link(page, "invoice-1").click();
  await dialog(page, "Signal invoice-1").waitFor();
  await page.goBack();
  await page.locator("dialog").waitFor({state: "detached"});
  await search(page, "Key or ID", "invoice-2");
  await link(page, "invoice-2").click();
  await button(page, "Delete").click();
  await expectText(dialog(page, "Delete signal"), "The dead-lettered signal “invoice-2” from billing will be erased");
  await submit(page, "Delete signal");
  await expectText(page, "The body was erased.");
  await close(page);
  assert.equal((await find("invoice-1")).status, "DEAD");
}

async function retry(page, key) {
  await show(page, `signal=${(await find(key)).id}`);
  await button(dialog(page, `Signal ${key}`), "Retry").click();
  await submit(page, "Retry signal");
  await awaitCount(`key=${key}&status=COMPLETED`, 1);
}

async function rejectsRetryOfDeliveredSignal(page, colleague) {
  await show(page, `signal=${(await find("invoice-1")).id}`);
  await button(page, "Retry").click();
  await expectText(dialog(page, "Retry signal"), "“invoice-1” from billing will be queued for delivery immediately");
  await retry(colleague, "invoice-1");
  const delivered = await find("invoice-1");
  await button(page, "Retry signal").click();
  await expectText(dialog(page, "Retry signal"), "delivered in the meantime");
  assert.deepEqual(await find("invoice-1"), delivered);
  await button(page, "Cancel").click();
  await close(page);
}

async function reportsSignalsThatItLeft(page, colleague) {
  await createDeadLetters("billing", keys("refund", 6), "cus_003");
  await show(page, "status=DEAD");
  await page.getByText("Filter by header, body, or time").click();
  await search(page, "Body value", "/customer=cus_003");
  await expectText(page, "1–6 of 6");
  await button(page, "Delete all").click();
  await button(page, "Delete 6 signals").waitFor();
  for (const key of ["refund-1", "refund-2"]) await retry(colleague, key);
  await sendAll("billing", ["refund-7"], {customer: "cus_003", action: "reject"});
  await awaitCount("key=refund-7&status=DEAD", 1);
  await button(page, "Delete 6 signals").click();
  await expectText(page, "Finished: 4 signals deleted.");
  await expectText(page, "2 signals left unchanged: delivered in the meantime.");
  await close(page);
  await expectText(page, "1–1 of 1");
  await link(page, "refund-7").waitFor();
}

async function showsBodyAsSent(page) {
  const json = '{"price":100.00,  "big":1e999,"a":1,"a":2,"name":"Zoë"}';
  const form = "name=Müller";
  for (const [key, text, encoding, contentType] of [
    ["numbers", json, "utf8", "application/json"],
    ["latin-1", form, "latin1", "text/plain"],
  ]) {
    const bytes = Buffer.from(text, encoding);
    await sendGithubEvent(key, bytes, {contentType});
    await show(page, `key=${key}&header=X-GitHub-Event=push`);
    await expectText(signals(page).getByRole("row", {name: key}), "push");
    await link(page, key).click();
    const download = page.waitForEvent("download");
    await page.getByRole("link", {name: "Download"}).click();
    assert.deepEqual(readFileSync(await (await download).path()), bytes);
    assert.equal(await page.locator("dialog pre").first().textContent(), text);
    await close(page);
  }
}

async function findsByKeyOrId(page) {
  await sendAll("shop", [UUID_KEY]);
  await show(page, "status=DEAD");
  await expectText(page, "1–2 of 2");
  for (const [text, key] of [
    [` ${(await find("order-7")).id} `, "order-7"],
    [`${UUID_KEY} `, UUID_KEY],
    [" order-8", "order-8"],
  ]) {
    await search(page, "Key or ID", text);
    await expectText(page, "1–1 of 1");
    await link(page, key).waitFor();
    assert.equal(await page.getByText("No signals match.").count(), 0);
  }
  await page.reload();
  await link(page, "order-8").waitFor();
  assert.equal(await page.getByLabel("Key or ID").inputValue(), "order-8");
}

async function fitsOnPhone(page) {
  await sendAll("shop", [LONG_KEY]);
  await page.setViewportSize({width: 360, height: 640});
  await search(page, "Key or ID", LONG_KEY);
  const assertOnScreen = async locator => {
    const {x, y, width, height} = await locator.boundingBox();
    assert.ok(x >= 0 && x + width <= 360 && y >= 0 && y + height <= 641, `${locator} is off screen`);
  };
  const source = signals(page).getByRole("row", {name: LONG_KEY}).locator("[data-label=Source]");
  await source.scrollIntoViewIfNeeded();
  await assertOnScreen(source);
  if (SHOTS) await signals(page).screenshot({path: `${SHOTS}/signals-phone.png`, caret: "initial"});
  await link(page, LONG_KEY).click();
  await page.getByRole("link", {name: "Download"}).waitFor();
  await assertOnScreen(page.getByRole("heading", {name: LONG_KEY}));
  await assertOnScreen(page.locator("dialog pre").first());
  await checkLayoutAndAccessibility(page, "signal-details");
  await close(page);
}

async function keepsPauseOfOneSource(page) {
  await pause(page, "Only mail");
  await sendAll("mail", keys("message", 31));
  await pause(page, "All sources");
  await expectText(page, "Delivery from all sources");

  await show(page, "key=refund-7");
  await link(page, "refund-7").click();
  await button(page, "Retry").click();
  await expectText(dialog(page, "Retry signal"), "Delivery from all sources is paused until you resume it.");
  await submit(page, "Retry signal");
  await close(page);

  await button(page, "Resume delivery").click();
  await expectText(page, "except those from mail, which will remain paused");
  await submit(page, "Resume delivery");
  await awaitCount("key=refund-7&status=COMPLETED", 1);
  await show(page, "status=QUEUED");
  await expectText(page, "1–20 of 31");
}

/** São Paulo has been at UTC-3 since its daylight saving time was abolished, so no current time is ambiguous. */
const TIME_ZONE = "America/Sao_Paulo";
const localTime = timestamp => new Date(Date.parse(timestamp) - 3 * 3_600_000).toISOString().slice(0, 19);
/** Browsers omit the seconds from the value of a field if they are zero. */
const fieldValue = timestamp => localTime(timestamp).replace(/:00$/, "");
const parameter = (page, name) => new URLSearchParams(new URL(page.url()).hash.slice(1)).get(name);

async function filtersByLocalTime(page) {
  const receivedAt = async number => new Date((await find(`payment-${number}`)).receivedAt).toISOString();
  const completedAt = async number => new Date(Date.parse(await receivedAt(number)) + 3_600_000).toISOString();
  await show(page, "source=payments&status=COMPLETED");
  await expectText(page, "1–20 of 1,005");
  await page.getByText("Filter by header, body, or time").click();
  // Each filter narrows the previous selection. A range includes its start and excludes its end.
  const filters = [
    ["Received after", "receivedAfter", await receivedAt(10), "1–10 of 10"],
    ["Received before", "receivedBefore", await receivedAt(2), "1–8 of 8"],
    ["Completed after", "completedAfter", await completedAt(7), "1–5 of 5"],
    ["Completed before", "completedBefore", await completedAt(4), "1–3 of 3"],
  ];
  for (const [label, name, time, total] of filters) {
    await page.getByLabel(label).fill(fieldValue(time));
    await button(page, "Search").click();
    await expectText(page, total);
    assert.equal(parameter(page, name), time);
  }
  await page.reload();
  await expectText(page, "1–3 of 3");
  assert.deepEqual(await signals(page).getByRole("rowheader").allInnerTexts(), ["payment-5", "payment-6", "payment-7"]);
  await expectText(signals(page).getByRole("row", {name: "payment-5"}), localTime(await receivedAt(5)).slice(11));
  for (const [label, , time] of filters)
    assert.equal((await page.getByLabel(label).inputValue()).slice(0, 19).padEnd(19, ":00"), localTime(time));
}

/** Replays the selection of the previous test. */
async function replaysCompletedSignals(page) {
  await button(page, "Replay all").click();
  await expectText(page, "3 signals (3 completed) will be queued for delivery immediately");
  await expectText(page.getByRole("dialog"), localTime(parameter(page, "receivedAfter")).slice(11));
  await button(page, "Replay 3 signals").click();
  await expectText(page, "Finished: 3 signals queued.");
  await close(page);
  await awaitCount("source=payments&status=COMPLETED", 1_005);
  const attempted = (await get("signals?source=payments&limit=20")).signals.filter(signal => signal.attempt > 0);
  assert.deepEqual(
    attempted.map(({key, attempt}) => `${key} ${attempt}`),
    ["payment-5 1", "payment-6 1", "payment-7 1"],
  );
}

async function keepsTimesThatWereNotEdited(page) {
  // The clocks were set back that night, so this is the second time that they showed 23:30.
  const [repeated, precise] = ["2019-02-17T02:30:00.000Z", "2019-02-18T12:00:00.250Z"];
  await show(page, `receivedAfter=${repeated}&receivedBefore=${precise}`);
  await expectText(page, "No signals match.");
  await search(page, "Source", "payments");
  await page.waitForFunction(() => location.hash.includes("source=payments"));
  assert.deepEqual([parameter(page, "receivedAfter"), parameter(page, "receivedBefore")], [repeated, precise]);
}

async function finishesReplayWithNothingLeft(page) {
  await post("queue/replay", {key: "payment-9"});
  await awaitCount("source=payments&status=COMPLETED", 1_005);
  await show(page, "key=payment-9&status=COMPLETED");
  await link(page, "payment-9").waitFor();
  await button(page, "Replay all").click();
  await button(page, "Finish that operation").click();
  await expectText(page, "Finished: 0 signals queued.");
  await close(page);
  await button(page, "Replay all").click();
  await button(page, "Replay 1 signal").waitFor();
  await close(page);
}

async function continuesReplayAfterReload(page) {
  await show(page, "source=payments&status=COMPLETED");
  await expectText(page, "1–20 of 1,005");
  await pause(page, "Only payments");
  await button(page, "Replay all").click();
  await button(page, "Replay 1,005 signals").waitFor();
  // Until the page is reloaded, a step takes effect but its response is lost.
  await page.evaluate(() => {
    const original = fetch;
    globalThis.fetch = async (path, options) => {
      const response = await original(path, options);
      if (path.endsWith("/queue/replay")) throw new TypeError("connection reset");
      return response;
    };
  });
  await button(page, "Replay 1,005 signals").click();
  await expectText(page, "The request may still have taken effect.");

  const [remaining] = (await get("signals?source=payments&status=COMPLETED")).signals;
  await post(`signals/${remaining.id}/retry`, {});
  await page.reload();
  await button(page, "Replay all").click();
  await expectText(page, "This continues the unfinished operation");
  await button(page, "Replay 4 signals").click();
  await expectText(page, "Finished: 4 signals queued.");
  await close(page);
  await awaitCount("source=payments&status=QUEUED", 1_005);
}

async function showsPauseDuringOutage(page) {
  await page.getByText("Delivery from all sources").waitFor({state: "detached"});
  await fetch(partitionControl, {method: "POST", body: "PostgreSQL"});
  await expectText(page, "Paused (last known) Delivery from mail");
}

try {
  const signIn = newPage => useToken(newPage, token);
  const [page, colleague] = await Promise.all([openPage(url, signIn), openPage(url, signIn, {timezoneId: TIME_ZONE})]);
  await pagesThroughAllSignals(page);
  await followsCursorOfSlowSearch(page);
  await continuesInterruptedOperation(page);
  await showsWhyWebhooksWereRejected(page);
  await retriesSourceWhoseErrorsDiffer(page);
  await deletesSignalThatItNames(page);
  await rejectsRetryOfDeliveredSignal(page, colleague);
  await reportsSignalsThatItLeft(page, colleague);
  await filtersByLocalTime(colleague);
  await replaysCompletedSignals(colleague);
  await keepsTimesThatWereNotEdited(colleague);
  await colleague.close();
  await showsBodyAsSent(page);
  await findsByKeyOrId(page);
  await fitsOnPhone(page);
  await keepsPauseOfOneSource(page);
  await finishesReplayWithNothingLeft(page);
  await continuesReplayAfterReload(page);
  await showsPauseDuringOutage(page);
  assert.deepEqual(browserErrors, []);
} catch (error) {
  console.log(browserErrors);
  for (const context of browser.contexts()) console.log(await context.pages()[0]?.locator("body").innerText());
  throw error;
} finally {
  await browser.close();
}
