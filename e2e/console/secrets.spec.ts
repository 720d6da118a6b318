// Passwords in configurations are hidden until a user with the permission reveals them.
import type { Page } from "@playwright/test";
import { configPath, expect, keysBound, Server, shoot, testOn, within } from "./fixture.ts";
import { password, user } from "./server.ts";

const server = new Server({ auth: "on" });
const test = testOn(server);

/** Calls the API as the administrator. */
async function api(method: string, path: string, body?: unknown): Promise<string> {
  const headers = { "Content-Type": "application/json", Authorization: `Basic ${btoa(`${user}:${password}`)}` };
  const answer = await fetch(`${server.url}/nacre/v1${path}`, { method, headers, body: JSON.stringify(body) });
  const text = await answer.text();
  if (!answer.ok) throw new Error(`${method} ${path}: ${answer.status} ${text}`);
  return text;
}

async function shot(page: Page, name: string): Promise<void> {
  for (const theme of ["light", "dark"] as const) {
    await page.emulateMedia({ colorScheme: theme });
    await shoot(page, name, theme);
  }
  await page.setViewportSize({ width: 1280, height: 900 });
}

test("a user edits a configuration without seeing its password, and an administrator reveals it", async ({ browser, watch, page }) => {
  const key = { ns: "orders", group: "team", dataId: "db.yaml" };
  const secret = "tr0ub4dor-3";
  const address = `/config?namespace=${key.ns}&group=${key.group}&dataId=${key.dataId}`;
  await api("POST", "/namespaces", { id: "orders", name: "Orders", desc: "" });
  await api("PUT", address, { content: `db:\n  user: shop\n  password: ${secret}\n  pool: 5\n`, type: "yaml" });
  await server.send("/console/settings/users", { name: "vera", password: "battery staple horse", "access-orders": "vw" });
  await within(browser, watch, server, { storageState: await server.signIn("vera", "battery staple horse") }, async (page) => {
    await page.goto(configPath(key));
    await expect(page.locator("#text")).toContainText("password: ((hidden))");
    await expect(page.getByRole("button", { name: "Reveal secrets" })).toHaveCount(0);
    await page.goto(configPath(key, "edit"));
    await keysBound(page);
    await expect(page.locator("#secrets")).toContainText("Keep a placeholder");
    await page.locator(".cm-content").click();
    await page.keyboard.press("Control+End");
    await page.keyboard.type("  timeout: 3s\n");
    await page.keyboard.press("Control+Enter");
    await expect(page).toHaveURL(/config\/review/);
    expect(await page.content()).not.toContain(secret);
    await keysBound(page);
    await page.keyboard.press("Control+Enter");
    await expect(page).toHaveURL(/published=/);
  });
  expect(JSON.parse(await api("GET", address)).content).toContain(`password: ${secret}\n  pool: 5\n  timeout: 3s`);

  await page.goto(configPath(key));
  expect(await page.content()).not.toContain(secret);
  await shot(page, "secrets-hidden");
  await page.getByRole("button", { name: "((hidden))" }).click();
  await expect(page.locator("#text mark")).toHaveText(secret);
  await expect(page.locator("#text")).toHaveText(`db:\n  user: shop\n  password: ${secret}\n  pool: 5\n  timeout: 3s\n`);
  await page.goto(configPath(key));
  await page.getByRole("button", { name: "Reveal secrets" }).click();
  await expect(page.locator("#text")).toContainText(`password: ${secret}`);
  await shot(page, "secrets-shown");
  await page.goto(configPath(key, "edit"));
  await shot(page, "secrets-edit");
  await page.locator("#secrets").getByRole("button", { name: "Reveal secrets" }).click();
  await expect(page.locator(".cm-content")).toContainText(`password: ${secret}`);

  await page.keyboard.press("Control+End");
  await page.keyboard.insertText("token: typed-4\n");
  await expect(page.locator("[data-draft-state]")).toHaveText("Draft saved");
  await page.keyboard.insertText("last: key\n");
  await page.reload();
  await expect(page.getByRole("heading", { name: "Your draft contains secrets" })).toBeVisible();
  await shot(page, "secrets-draft");
  await page.getByRole("button", { name: "Reveal and continue" }).click();
  await expect(page.locator(".cm-content")).toContainText(/token: typed-4\s*last: key/);
  await page.goto("/console/activity/audit?action=config.reveal");
  await expect(page.locator("main")).toContainText("Revealed secrets");
  await expect(page.locator("main")).toContainText(user);
  await page.goto("/console/settings/users/user?user=vera");
  await shot(page, "secrets-user");
});
