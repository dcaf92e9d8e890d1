// Tests the web UI in a browser. The arguments are the URL of the test's network fault control, followed by "URL PID"
// for each of four instances, the leader first. With SHOTS=directory, it saves a screenshot of every UI state, and
// page.png and page-phone.png for docs/images.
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
  screenshot,
  useToken,
} from "./browser.mjs";
import {asksRemoteUserForToken} from "./remote-user.mjs";

const [faultControl, web1, web2, web3, web4] = process.argv
  .slice(2)
  .map(text => ({url: text.split(" ")[0], pid: Number(text.split(" ")[1])}));
const MARKUP = `<img src=x onerror="document.title='broken'">`;
const OPERATOR_TOKEN = "token-of-an-operator";

const instanceRow = (page, name) =>
  page.getByRole("region", {name: "Instances"}).getByRole("listitem").filter({hasText: name});
const partitionFrom = store => fetch(faultControl.url, {method: "POST", body: store});

/**
 * Saves the images for the README and the manual. One appears next to the guarantees, so they must show a healthy
 * group with no outage.
 */
async function saveReadmeImages(leader) {
  const page = await openPage(leader.url, newPage => useToken(newPage, OPERATOR_TOKEN));
  await page.waitForTimeout(20_000); // Let the new leader's bar in the history grow to a visible width.
  for (const text of ["2 standbys are available", "No failures", "1 leader change and 0 outages"])
    await expectText(page, text);
  for (const [file, colorScheme, width, lastSection] of [
    ["page", "light", 1280, "Sources"],
    ["page-phone", "dark", 390, "Instances"],
  ]) {
    await page.emulateMedia({colorScheme});
    await page.setViewportSize({width, height: 900});
    const {y, height} = await page.getByRole("region", {name: lastSection}).boundingBox();
    await page.screenshot({
      path: `${SHOTS}/${file}.png`,
      fullPage: true,
      caret: "initial",
      clip: {x: 0, y: 0, width, height: y + height + 12},
    });
  }
  await page.close();
}

/** Covers states that are slow or impossible to produce in a real group, by editing a healthy leader's responses. */
async function checkSimulatedStates(leader) {
  const healthy = {};
  for (const path of [
    "leadership",
    "leadership/history",
    "status",
    "coordinator/metrics",
    "queue",
    "queue/traffic",
    "signals",
    "access",
  ]) {
    const response = await fetch(leader.url + path, {headers: {Authorization: `Bearer ${OPERATOR_TOKEN}`}});
    assert.equal(response.status, 200, path);
    healthy[path] = await response.json();
  }
  const states = {
    "token-rejected": [
      "Token rejected",
      api => {
        api.access = {role: "none"};
      },
    ],
    "unrecognized-state": [
      "A state from a newer version",
      api => Object.assign(api.status, {state: "newer", title: "A state from a newer version"}),
    ],
    "idle-job": [
      /Between runs.*MON-FRI.*Runs.*cron-2.*A newer result.*cron-1.*1\.5\ss.*Failed its remaining processes were killed/,
      api => {
        const run = {id: null, group: "orders", job: "orders", dueAt: api.status.asOf, millis: null};
        const detail = "its remaining processes were killed";
        const runs = [
          {...run, term: 2, hostname: "cron-2", result: "a_newer_result"},
          {...run, term: 1, hostname: "cron-1", millis: 1500, result: "failed", detail},
        ];
        api.runs = {runs, next: null};
        const job = {expectCron: "CRON_TZ=America/Los_Angeles 0 2 * * MON-FRI"};
        Object.assign(api.status, {state: "idle", title: "Idle", leader: null, job});
      },
    ],
    "overdue-job": [
      /Job failed Job overdue.*Last success2\sh ago.*Expected every1\sh.*Overdue for54\smin/,
      api => {
        const minutesAgo = minutes => new Date(Date.parse(api.leadership.asOf) - minutes * 60_000).toISOString();
        const job = {
          expectEveryMillis: 3_600_000,
          lastSuccessAt: minutesAgo(120),
          overdueAt: minutesAgo(54),
          failed: true,
          overdue: true,
        };
        Object.assign(api.status, {state: "idle", problems: ["job_failed", "job_overdue"], job});
        api["leadership/pause"] = {notice: "The next run starts anyway."};
      },
      page => confirm(button(page, "Pause failover"), "", "The next run starts anyway."),
    ],
    "first-minute-of-traffic": [
      /45 received.*Peak: 45 per minute/,
      api => {
        api.leadership.asOf = api.leadership.asOf.replace(/[\d.]+Z$/, "00Z");
        api["queue/traffic"] = [{source: "shop", minute: api.leadership.asOf, received: 45, completed: 45, open: 0}];
      },
    ],
    "work-failing": [
      /Running, not yet stable.*Recent work failures.*<img src=x.*Exit code 3.*Disconnected.*did not stop in time/,
      api => {
        const failure = {term: 1, instance: "web-1", failedAt: api.status.asOf};
        const failures = [
          {...failure, hostname: MARKUP, cause: "exited", exitCode: 3},
          {...failure, hostname: "orders-7d9c6b5f4d-x2k8p", cause: "disconnected", exitCode: null},
        ];
        Object.assign(api.status, {state: "degraded", work: {state: "running", failing: true, failures}});
        api["leadership/history"].history.find(entry => entry.kind === "leadership").workOverran = true;
        api["leadership/step-down"] = {warning: "The work was slow."};
      },
      page => confirm(button(page, "Step down"), "", "The work was slow."),
    ],
    "webhooks-delayed": ["Delayed by", api => Object.assign(api.queue, {queued: 120, oldestDueSeconds: 150})],
    "preferred-instance-in-backoff": [
      /Backoff after failed health checks.*, priority 10/,
      api =>
        Object.assign(
          api.status.instances.find(instance => instance.role === "standby"),
          {priority: 10, role: "backoff", roleLabel: "Backoff after failed health checks"},
        ),
    ],
    loading: [
      "Loading…",
      api => {
        api.leadership = null;
      },
    ],
  };
  for (const [state, [text, edit, interact]] of Object.entries(states)) {
    const api = structuredClone(healthy);
    edit(api);
    const page = await openPage(leader.url, async newPage => {
      await useToken(newPage, OPERATOR_TOKEN);
      // The loading message gives way after a few timer ticks, so stop the timers to keep it on screen.
      if (state === "loading")
        await newPage.addInitScript(() => {
          globalThis.setInterval = () => 0;
        });
      await newPage.route(
        url => url.pathname.slice(1) in api,
        route => {
          const url = new URL(route.request().url());
          const json = url.searchParams.has("status") && api.signals ? {signals: []} : api[url.pathname.slice(1)];
          return json ? route.fulfill({json}) : route.abort();
        },
      );
    });
    await expectText(page, text);
    await screenshot(page, `simulated-${state}`);
    await interact?.(page);
    await page.close();
  }
}

async function post(instance, path, body, headers = {}) {
  const response = await fetch(instance.url + path, {
    method: "POST",
    body,
    headers: {"Content-Type": "application/json", Authorization: `Bearer ${OPERATOR_TOKEN}`, ...headers},
  });
  const json = await response.json();
  // The time limit for storing a webhook is not configurable, and a busy machine can exceed it. Every other error,
  // including a rejection by an instance that is not the leader, fails the test.
  if (json.type?.endsWith("/not-stored")) return post(instance, path, body, headers);
  assert.equal(response.status, 200, JSON.stringify(json));
  return json;
}

async function createFailedSignal(instance, key, failure) {
  await post(
    instance,
    "signals?source=tradingview",
    `{"side": "buy", "order": 9007199254740993, "note": ${JSON.stringify(key)}}`,
    {"Idempotency-Key": key},
  );
  const [{id, token}] = (await post(instance, "signals/claims", "{}")).signals;
  await post(instance, `signals/${id}/fail`, JSON.stringify({token, ...failure}));
}

try {
  assert.equal(
    (await fetch(web2.url, {headers: {Accept: "*/*"}})).status,
    503,
    "a health check must not mistake a standby for the leader",
  );
  assert.ok((await (await fetch(web2.url, {headers: {Accept: "text/html"}})).arrayBuffer()).byteLength < 100_000);

  // Tokens are verified before they are stored.
  const page = await openPage(web3.url);
  await expectHeading(page, "Leader: web-1");
  await expectText(page, "Sign in to view the status of the group.");
  await expectText(page, "Sign in to view instances.");
  await screenshot(page, "signed-out");
  await confirm(button(page, "Sign in"), "token-of-nobody-at-all", "Invalid token.");
  await confirm(button(page, "Sign in"), "token-of-a-viewer");
  await expectText(page, "3 standbys are available");
  await expectText(page, "1 instance with no heartbeat for more than 10 minutes");
  await confirm(button(page, "Signed in: viewer"), OPERATOR_TOKEN);

  await asksRemoteUserForToken(web2.url, "token-of-a-viewer", "web-1");

  // When only this instance is partitioned from a store, the UI must never claim that there is no leader.
  for (const [store, heading] of [
    ["Redis", "Leader: web-1 (Redis unreachable)"],
    ["PostgreSQL", "Leader unknown"],
  ]) {
    await partitionFrom(store);
    await expectHeading(page, heading);
    await expectText(page, `web-3 cannot reach ${store}.`);
    await expectText(page, `Restore access to ${store}.`);
    await checkLayoutAndAccessibility(page, `partitioned-from-${store.toLowerCase()}`);
    await partitionFrom("none");
    await expectText(page, "3 standbys are available");
  }
  process.kill(web3.pid, "SIGSTOP");
  await expectText(page, "The information below may be out of date.");
  await screenshot(page, "instance-not-responding");
  process.kill(web3.pid, "SIGCONT");
  await expectText(page, "3 standbys are available");
  assert.deepEqual(
    (await page.evaluate(() => [...globalThis.seenHeadings])).filter(
      heading => heading && !heading.startsWith("Leader: web-1"),
    ),
    ["Leader unknown"],
  );

  // An instance that shuts down gracefully disappears from the list.
  process.kill(web4.pid, "SIGTERM");
  await instanceRow(page, "host").waitFor({state: "detached"});
  await confirm(button(instanceRow(page, "web-2"), "Make leader"), "kernel upgrade");
  await expectHeading(page, "Leader: web-2");
  await expectText(page, "2 standbys are available");
  assert.doesNotMatch(await instanceRow(page, "web-2").innerText(), /priority/);
  await checkLayoutAndAccessibility(page, "healthy");
  if (SHOTS) await saveReadmeImages(web2);
  await checkSimulatedStates(web2);

  // Stepping down is covered by the API tests, so this only opens the dialog and cancels it.
  await button(page, "Step down").click();
  await expectText(page.getByRole("dialog"), "Make web-2 step down");
  assert.equal(await page.getByRole("checkbox", {name: /^Force/}).isChecked(), false);
  await screenshot(page, "dialog-step-down");
  await button(page, "Cancel").click();
  await page.locator("dialog").waitFor({state: "detached"});

  await page.route("**/leadership/step-down", route => route.fulfill({json: {}}), {times: 1});
  await button(page, "Step down").click();
  await page.getByRole("checkbox", {name: /^Force/}).check();
  const forced = page.waitForRequest("**/leadership/step-down");
  await button(page.getByRole("dialog"), "Make web-2 step down").click();
  assert.equal((await forced).postDataJSON().force, true);
  await page.locator("dialog").waitFor({state: "detached"});

  // A viewer sees failed deliveries but is offered no actions.
  await createFailedSignal(web2, "order-17", {dead: true, detail: "422: the account is closed"});
  for (const key of ["order-21", "order-22", "order-23", `sha256:${"9f86d081".repeat(8)}`])
    await createFailedSignal(web2, key, {retryAfterSeconds: 900, detail: "connection refused"});
  await createFailedSignal(web2, MARKUP, {dead: true, detail: MARKUP});
  await confirm(button(page, "Signed in: operator"), "token-of-a-viewer");
  await button(page, "Signed in: viewer").waitFor();
  await page.getByRole("combobox", {name: "Source"}).fill("tradingview");
  await button(page, "Search").click();
  await expectText(page.getByRole("row", {name: "order-21"}), "connection refused");
  await expectText(page.getByRole("row", {name: "order-17"}), "422: the account is closed");
  assert.equal(
    await page.getByRole("button", {name: /Pause|Step down|Make leader|Cordon|Retry|Replay|Delete/}).count(),
    0,
  );
  await screenshot(page, "viewer-with-failures");
  await confirm(button(page, "Signed in: viewer"), OPERATOR_TOKEN);
  await expectText(page.getByRole("row", {name: "tradingview"}), "Failing");
  await expectText(page.getByRole("row", {name: "stripe"}), "Healthy");

  // Markup and large numbers in a signal are displayed exactly as they were received.
  await page.getByRole("link", {name: MARKUP}).click();
  await expectText(page, '"order": 9007199254740993');
  await expectText(page.getByRole("dialog"), `Dead-lettered: ${MARKUP}`);
  await button(page, "Retry").click();
  await button(page, "Retry signal").click();
  await page.getByRole("dialog").getByText("Queued", {exact: true}).waitFor();
  await button(page, "Close").click();

  // Cordoning every standby leaves the leader without a successor.
  await confirm(button(instanceRow(page, "web-1"), "Cordon"));
  await confirm(button(instanceRow(page, "web-3"), "Cordon"));
  await expectHeading(page, "Leader: web-2 (no standby available)");
  await expectText(page, "Uncordon an instance");
  await screenshot(page, "standbys-cordoned");
  const runbookOpened = page.waitForEvent("popup");
  await page.getByRole("link", {name: "Runbook: IncumbentNoTakeover"}).click();
  const runbook = await runbookOpened;
  assert.equal(await runbook.locator("h2:target").innerText(), "IncumbentNoTakeover");
  await screenshot(runbook, "runbook");
  await runbook.close();
  await confirm(button(instanceRow(page, "web-3"), "Uncordon"));

  // The leader crashes during maintenance mode.
  await confirm(button(page, "Pause failover"), "network maintenance");
  await expectHeading(page, "Leader: web-2 (failover paused)");
  await expectText(page, "network maintenance");
  await expectText(page, "1 signal is dead-lettered");
  assert.deepEqual(await page.locator(".status .pill").allTextContents(), ["Maintenance mode", "Dead letters"]);
  await checkLayoutAndAccessibility(page, "maintenance-mode");
  process.kill(web2.pid, "SIGKILL");
  const killedAt = Date.now();
  await expectHeading(page, "No leader");
  await expectText(page, "Incoming webhooks are rejected with a retry response");
  await expectText(page, "(ongoing): web-2 crashed");
  assert.match(await instanceRow(page, "web-2").innerText(), /No heartbeat/);
  await checkLayoutAndAccessibility(page, "no-leader");
  const overflow = await instanceRow(page, "web-2")
    .locator(".pill")
    .evaluate(pill => {
      const role = pill.firstChild.data;
      pill.firstChild.data = "PostgreSQL error: certificate-untrusted";
      const pixels = pill.getBoundingClientRect().right - pill.parentElement.getBoundingClientRect().right;
      pill.firstChild.data = role;
      return pixels;
    });
  assert.ok(overflow < 1, `a long role label overlaps the next column by ${overflow} pixels`);
  const outage = (Date.now() - killedAt) / 1000;
  await confirm(button(page, "Resume failover"));
  await expectHeading(page, "Leader: web-3 (no standby available)");
  await confirm(button(instanceRow(page, "web-1"), "Uncordon"));
  await expectHeading(page, "Leader: web-3");
  const outageText = await page.getByText(/without a leader from [^(]*: web-2/).innerText();
  assert.ok(
    outageText.includes("min") || parseFloat(outageText) >= outage - 0.1,
    `the UI shows "${outageText}", but the outage lasted at least ${outage} s`,
  );
  await checkLayoutAndAccessibility(page, "after-outage");

  // The last standby crashes.
  process.kill(web1.pid, "SIGKILL");
  await expectHeading(page, "Leader: web-3 (no standby available)");
  await expectText(page, "Start another instance.");
  await checkLayoutAndAccessibility(page, "no-standby");
  assert.deepEqual(browserErrors, []);
} catch (error) {
  console.log(browserErrors, await browser.contexts()[0]?.pages()[0]?.locator("body").innerText());
  throw error;
} finally {
  await browser.close();
}
