// Tests an instance's page behind a reverse proxy, which makes the user remote and adds a path prefix.
import assert from "node:assert/strict";
import {
  button,
  checkLayoutAndAccessibility,
  confirm,
  expectHeading,
  expectText,
  openPage,
  startPrefixProxy,
} from "./browser.mjs";

export async function asksRemoteUserForToken(url, token, leader) {
  const proxy = await startPrefixProxy(url);
  const page = await openPage(proxy.url);
  await expectHeading(page, "Sign-in required");
  await expectText(page, "incumbent.access.viewers-file");
  assert.ok(!(await page.locator("body").innerText()).includes(leader));
  await checkLayoutAndAccessibility(page, "sign-in-required");

  await confirm(button(page, "Sign in"), token);
  await expectHeading(page, `Leader: ${leader}`);
  await expectText(page, "standbys are available");

  await page.evaluate(() => sessionStorage.setItem("incumbent-token", "token-that-was-revoked"));
  await expectText(page, "Your token is no longer valid.");
  await page.close();
  proxy.close();
}
