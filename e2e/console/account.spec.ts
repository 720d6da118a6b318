// Tests API tokens and two-factor login. Codes are computed the same way as in an authenticator app.
import { createHmac } from "node:crypto";
import type { Page } from "@playwright/test";
import { accessible, expect, Server, shoot, testOn, within } from "./fixture.ts";
import { password, user } from "./server.ts";

const server = new Server({ auth: "on" });
const test = testOn(server);
const nobody = { cookies: [], origins: [] };

/** Returns the TOTP code for a secret, `after` seconds from now. */
function codeOf(secret: string, after = 0): string {
  let bits = "";
  for (const c of secret) bits += "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567".indexOf(c).toString(2).padStart(5, "0");
  const key = Buffer.from(bits.match(/.{8}/g)!.map((byte) => parseInt(byte, 2)));
  const counter = Buffer.alloc(8);
  counter.writeBigUInt64BE(BigInt(Math.floor((Date.now() / 1000 + after) / 30)));
  const mac = createHmac("sha1", key).update(counter).digest();
  return String((mac.readUInt32BE(mac[19]! & 15) & 0x7fffffff) % 1_000_000).padStart(6, "0");
}

async function shootBoth(page: Page, name: string): Promise<void> {
  for (const theme of ["light", "dark"] as const) {
    await page.emulateMedia({ colorScheme: theme, reducedMotion: "reduce" });
    await accessible(page);
    await shoot(page, name, theme);
  }
}

test("a script gets a token for one namespace, which ends when it is revoked", async ({ page }) => {
  const ask = async (token: string, namespace: string) =>
    (await fetch(`${server.url}/nacre/v1/configs?namespace=${namespace}`, { headers: { Authorization: `Bearer ${token}` } })).status;
  await page.goto("/console/account");
  await page.getByRole("link", { name: "API tokens" }).click();
  await expect(page.locator("main")).toContainText("No API tokens");
  await page.getByRole("link", { name: "Create token" }).first().click();
  await shootBoth(page, "token-new");
  await page.getByLabel("Name", { exact: true }).fill("ci-deploy");
  await expect(page.getByRole("checkbox", { name: "public" })).toBeChecked();
  await page.getByRole("button", { name: "Create token" }).click();
  const created = page.getByRole("status").filter({ hasText: "Token created" });
  const token = /nacre_[a-z0-9]{43}/.exec((await created.textContent())!)![0];
  await expect(created).toContainText(`curl -H 'Authorization: Bearer ${token}' '${server.url}/nacre/v1/configs?namespace=public'`);
  await shootBoth(page, "token-created");
  expect([await ask(token, "public"), await ask(token, "prod"), await ask(`${token.slice(0, -1)}!`, "public")]).toEqual([200, 403, 401]);

  await page.goto("/console/account/tokens");
  await expect(page.locator("main")).not.toContainText(token);
  const row = page.getByRole("row").filter({ hasText: "ci-deploy" });
  await expect(row).toContainText("just now");
  await shootBoth(page, "tokens");
  await page.getByRole("link", { name: "All users" }).click();
  await expect(row).toContainText(user);
  await row.getByText("Revoke").first().click();
  await page.getByRole("dialog").getByRole("button", { name: "Revoke" }).click();
  await expect(page.locator("#toasts")).toContainText("Revoked token ci-deploy.");
  expect(await ask(token, "public")).toBe(401);
});

test("signing in takes a code of the app, once", async ({ page, browser, watch }) => {
  watch.allow(/40[01]/);
  await page.goto("/console/account/two-factor");
  await expect(page.getByRole("img", { name: "QR code" })).toBeVisible();
  await shootBoth(page, "two-factor");
  const secret = (await page.locator("#secret").textContent())!.replaceAll(" ", "");
  await page.getByLabel("Current password").fill(password);
  await page.getByLabel("Code", { exact: true }).fill("000000");
  await page.getByRole("button", { name: "Turn on" }).click();
  await expect(page.locator(".error")).toContainText("Incorrect code");
  await expect(page.locator("#secret")).toHaveText(secret.match(/.{4}/g)!.join(" "));
  await page.getByLabel("Current password").fill(password);
  await page.getByLabel("Code", { exact: true }).fill(codeOf(secret));
  await page.getByRole("button", { name: "Turn on" }).click();
  await expect(page.locator(".recovery li")).toHaveCount(10);
  const recovery = await page.locator(".recovery li").allTextContents();
  await shootBoth(page, "recovery-codes");
  await page.getByRole("link", { name: "I have stored the codes" }).click();
  await expect(page.locator("main")).toContainText("10 unused recovery codes");

  const enter = async (other: Page, code: string) => {
    await other.getByLabel("Code").fill(code);
    await other.getByRole("button", { name: "Sign in" }).click();
  };
  let next = "";
  for (const usesApp of [true, false]) {
    await within(browser, watch, server, { storageState: nobody }, async (other) => {
      watch.allow(/401/);
      await other.goto("/console/login?back=%2Fconsole%2Fservices%2Flocks");
      await other.getByLabel("User name").fill(user);
      await other.getByLabel("Password").fill(password);
      await other.getByRole("button", { name: "Sign in" }).click();
      await expect(other.getByRole("heading", { level: 1 })).toHaveText("Enter code");
      if (usesApp) {
        await shootBoth(other, "enter-code");
        next = codeOf(secret, 30); // only now, because it can expire after a minute
      } else {
        await enter(other, next);
        await expect(other.getByRole("alert")).toContainText("Incorrect code");
      }
      await enter(other, usesApp ? next : recovery[0]!);
      await expect(other).toHaveURL(/\/console\/services\/locks/);
    });
  }
  const login = await fetch(`${server.url}/nacos/v3/auth/user/login`, { method: "POST", body: new URLSearchParams({ username: user, password }) });
  expect([login.status, await login.text()]).toEqual([403, expect.stringContaining("API token")]);

  await page.reload();
  await expect(page.locator("main")).toContainText("9 unused recovery codes");
  await page.getByLabel("Code").fill(recovery[1]!);
  await page.getByRole("button", { name: "Turn off" }).click();
  await expect(page.locator("#toasts")).toContainText("Two-factor login is off.");
  await page.goto("/console/activity/audit?action=twofactor");
  for (const done of ["Turned two-factor login on", "Used a recovery code", "Turned two-factor login off"]) await expect(page.locator("main")).toContainText(done);
});
