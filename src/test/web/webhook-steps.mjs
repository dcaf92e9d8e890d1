// The arguments of webhooks.mjs, and the API requests and page actions that its tests share.
import assert from "node:assert/strict";
import {createHmac} from "node:crypto";
import {setTimeout as sleep} from "node:timers/promises";
import {button} from "./browser.mjs";

export const [url, partitionControl, token, githubSecret] = process.argv.slice(2);

export const signals = page => page.getByRole("region", {name: "Signals"});
export const link = (page, key) => signals(page).getByRole("link", {name: key, exact: true});
export const dialog = (page, name) => page.getByRole("dialog", {name});
export const show = (page, fragment) => page.goto(`${url}#${fragment}`);
export const get = async path => (await fetch(url + path, {headers: {Authorization: `Bearer ${token}`}})).json();
export const find = async key => (await get(`signals?key=${key}`)).signals[0];
export const keys = (prefix, count) => Array.from({length: count}, (_, index) => `${prefix}-${index + 1}`);

export async function post(path, body) {
  const headers = {Authorization: `Bearer ${token}`, "Content-Type": "application/json"};
  const response = await fetch(url + path, {method: "POST", headers, body: JSON.stringify(body)});
  assert.ok(response.ok, await response.text());
}

export async function awaitCount(query, expected) {
  const deadline = Date.now() + 45_000;
  while ((await get(`queue/count?${query}`)).count !== expected) {
    assert.ok(Date.now() < deadline, `${query} never matched ${expected} signals`);
    await sleep(50);
  }
}

export async function send(source, body, headers, expectedStatus = 200) {
  const response = await fetch(`${url}signals/${source}`, {
    method: "POST",
    body,
    headers: {"Content-Type": "application/json", ...headers},
  });
  const text = await response.text();
  // A busy machine can exceed the time limit for storing a webhook.
  if (text.includes("/not-stored")) return send(source, body, headers, expectedStatus);
  assert.equal(response.status, expectedStatus, text);
}

export const sendAll = (source, signalKeys, fields = {}) =>
  Promise.all(signalKeys.map(key => send(source, JSON.stringify({key, ...fields}), {"Idempotency-Key": key})));

export async function createDeadLetters(source, signalKeys, customer) {
  await sendAll(source, signalKeys, {customer, action: "reject"});
  await awaitCount(`status=DEAD&where=/customer=${customer}`, signalKeys.length);
}

export function sendGithubEvent(key, body, options = {}) {
  const {source = "github", secret = githubSecret, contentType = "application/json", status = 200} = options;
  const headers = {
    "Content-Type": contentType,
    "X-GitHub-Delivery": key,
    "X-GitHub-Event": "push",
    "X-Hub-Signature-256": `sha256=${createHmac("sha256", secret).update(body).digest("hex")}`,
  };
  return send(source, body, headers, status);
}

export async function search(page, label, text) {
  await signals(page).getByLabel(label).first().fill(text);
  await page.keyboard.press("Enter");
}

export async function close(page) {
  await page.keyboard.press("Escape");
  // A canceled confirmation stays in the document until its close event, so there can be two dialogs.
  await page.locator("dialog").first().waitFor({state: "detached"});
}

export async function submit(page, title) {
  await button(dialog(page, title), title).click();
  await dialog(page, title).waitFor({state: "detached"});
}

export async function pause(page, label) {
  await button(page, "Pause delivery").click();
  await dialog(page, "Pause delivery").getByLabel("Sources").selectOption({label});
  await submit(page, "Pause delivery");
}
