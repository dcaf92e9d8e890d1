// Tests the sections for jobs and runs in a browser, with the data of CrontabRows. The arguments are the URLs of an
// instance and an observer, a viewer's and an operator's token, and the last line of the failed run's output.
import assert from "node:assert/strict";
import {
  browser,
  browserErrors,
  button,
  checkLayoutAndAccessibility,
  confirm,
  expectText,
  openPage,
  useToken,
} from "./browser.mjs";

const [instanceUrl, observerUrl, viewerToken, operatorToken, lastLine] = process.argv.slice(2);

const page = await openPage(instanceUrl);
const jobs = page.getByRole("region", {name: "Jobs"});
const jobFilter = jobs.getByLabel("Filter by name or state");
const runs = page.getByRole("region", {name: "Runs"});
const output = page.getByRole("dialog", {name: "Output of backup"});
const rowOf = (section, name) => section.getByRole("row").filter({has: page.getByRole("button", {name, exact: true})});
const expectFocus = element => element.and(page.locator(":focus")).waitFor();

async function expectRows(section, count) {
  await section.locator(`tbody tr:nth-child(${count}):last-child`).waitFor();
}

async function listsFailedJobFirst() {
  await expectText(jobs.locator("tbody tr").first(), /^Failed$/);
  await expectText(jobs, /backup.*America\/Los_Angeles.*exit code 3.*report-1.*Healthy.*1–20 of 25/);
  assert.equal(await jobs.getByRole("button", {name: "Run now"}).count(), 0);
  await button(jobs, "Next").press("Enter");
  await expectRows(jobs, 5);
  await jobFilter.fill("REPORT-24");
  await expectRows(jobs, 1);
  await jobFilter.clear();
}

async function pagesAndFiltersRuns() {
  await expectText(runs, /cron-1.*1\.5\ss.*Failed exit code 3.*Missed there was no leader.*1\smin 30\ss.*Succeeded/);
  await button(runs, "Older").press("Enter");
  await expectRows(runs, 6);
  await expectFocus(button(runs, "Older"));
  await button(runs, "Newer").press("Enter");
  await expectRows(runs, 20);

  await runs.getByLabel("Result").selectOption("Unsuccessful");
  await expectRows(runs, 2);
  await button(runs, "Clear filters").click();
  const hoursAgo = hours =>
    new Date(Date.now() - hours * 3_600_000).toLocaleString("sv").replace(" ", "T").slice(0, 16);
  await runs.getByLabel("Due from").fill(hoursAgo(84));
  await runs.getByLabel("Due before").fill(hoursAgo(12));
  await expectRows(runs, 3);
  await runs.getByLabel("Result").selectOption("Missed");
  await expectText(runs, "No run matches these filters.");
  await runs.getByRole("searchbox").fill("bakup");
  await expectText(runs, "Similar names: backup.");

  await button(jobs, "backup").press("Enter");
  await expectRows(runs, 2);
  await expectFocus(runs);
}

async function showsOutputAfterSignIn() {
  await button(runs, "Output").press("Enter");
  await expectText(output, "Reading the output requires a viewer or operator token.");
  await button(output, "Sign in").press("Enter");
  await page.getByLabel("Token").fill(viewerToken);
  await page.keyboard.press("Enter");
  await expectText(output, lastLine);
  await expectText(output, "The start of the output is omitted");
  assert.ok(await output.locator("pre").evaluate(text => text.scrollTop > 0), "the output is scrolled to its end");
  await checkLayoutAndAccessibility(page, "output");
  await page.keyboard.press("Escape");
  await output.waitFor({state: "detached"});
  await expectFocus(button(runs, "Output"));
}

async function suspendsAndResumesJob() {
  const row = rowOf(jobs, "report-1");
  await confirm(button(page, "Signed in: viewer"), operatorToken);
  await button(row, "Suspend").click();
  await page.getByRole("dialog").getByLabel("Duration").selectOption("4 hours");
  await page.getByLabel("Reason").fill("<i>migration</i>");
  await checkLayoutAndAccessibility(page, "dialog-suspend");
  const suspended = page.waitForRequest("**/jobs/report-1/suspend");
  await page.getByLabel("Reason").press("Enter");
  assert.deepEqual((await suspended).postDataJSON(), {reason: "<i>migration</i>", forSeconds: 14_400});
  await expectText(row, /^Until .*\d: <i>migration<\/i>$/);
  await expectText(page, /25 jobs, 1\sfailed, 1\ssuspended/);
  await checkLayoutAndAccessibility(page, "jobs");
  await jobFilter.fill("suspended");
  await expectRows(jobs, 1);
  await jobFilter.clear();
  await confirm(button(row, "Resume"));
  await expectText(row, "Healthy");
}

async function observerListsRunsAndStartsJob() {
  await useToken(page, operatorToken);
  await page.goto(observerUrl);
  await expectText(page.getByRole("region", {name: "Groups"}), /^25 jobs, 1\sfailed$/);
  await button(runs, "Output").click();
  await expectText(output, lastLine);
  await button(output, "Close").click();
  await checkLayoutAndAccessibility(page, "runs-of-all-groups");

  await runs.getByRole("link", {name: "cron"}).first().click();
  await confirm(button(rowOf(jobs, "backup"), "Run now"));
  await expectText(runs, /\(manual\).*backup.*Pending/);
  await confirm(button(rowOf(jobs, "backup"), "Run now"), "", "already has a run");
  await confirm(button(rowOf(jobs, "backup"), "Suspend"), "disk full");
  await expectText(jobs, "Until resumed: disk full");
}

try {
  await listsFailedJobFirst();
  await pagesAndFiltersRuns();
  await showsOutputAfterSignIn();
  await suspendsAndResumesJob();
  await observerListsRunsAndStartsJob();
  assert.deepEqual(browserErrors, []);
} catch (error) {
  console.log(browserErrors, await page.locator("body").innerText());
  throw error;
} finally {
  await browser.close();
}
