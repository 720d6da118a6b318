// Tests the audit log.
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { accessible, configPath, expect, hard, Server, testOn, within } from "./fixture.ts";
import { password } from "./server.ts";

const server = new Server();
const test = testOn(server);
const rows = (page: import("@playwright/test").Page) => page.locator("#audit tr[id]");

test("what is published in the console is one line, which leads to what it changed", async ({ page }) => {
  const key = { group: "orders", dataId: "app.txt" };
  await server.publish(key, "before");
  await page.goto(configPath(key, "edit"));
  await page.locator(".cm-content").click();
  await page.keyboard.press("Control+a");
  await page.keyboard.insertText("after");
  await page.getByRole("button", { name: "Review and publish" }).click();
  await page.getByRole("button", { name: /^Publish to / }).click();
  await expect(page).toHaveURL(/published=/);
  await page.waitForLoadState(); // the shortcut needs the page's script

  await page.keyboard.press("Control+k");
  await page.keyboard.type("audit");
  await page.keyboard.press("Enter");
  await expect(page).toHaveURL(/\/console\/activity\/audit(\?(ns=\w+|all=1))?$/);
  await expect(page.locator("#logs")).toContainText("verified");
  await page.getByRole("searchbox", { name: "Resource" }).fill("APP.txt");
  await expect(rows(page)).toHaveCount(2);
  await page.getByRole("searchbox", { name: "User or address" }).fill("nacos");
  await expect(rows(page)).toHaveCount(1);
  await expect(page).toHaveURL(/actor=nacos/);
  await expect(rows(page)).toContainText(["Published a configuration"]);
  await expect(rows(page)).toContainText(["console"]);
  await accessible(page);

  const download = page.waitForEvent("download");
  await page.locator("#exports summary").click();
  await page.getByRole("link", { name: "Export CSV" }).click();
  const lines = readFileSync(await (await download).path(), "utf8").trim().split("\n");
  expect(lines).toHaveLength(2);
  expect(lines[1]).toContain("config.publish");

  await page.reload(); // the filters are stored in the URL
  await expect(rows(page)).toHaveCount(1);
  await rows(page).getByRole("link", { name: /^Revision / }).click();
  await expect(page.locator(".diff")).toContainText("before");
  await expect(page.locator(".diff")).toContainText("after");
  await page.goBack();
  await expect(rows(page)).toHaveCount(1);
});

test("ten rows are in sight on a laptop, and the days are chosen by keyboard", async ({ page }) => {
  for (let i = 0; i < 10; i++) await server.publish(`row-${i}.txt`, "x");
  await page.setViewportSize({ width: 1366, height: 650 });
  await page.goto("/console/activity/audit?ns=public");
  await expect(page.locator("#logs")).toContainText("verified");
  await expect(rows(page).nth(9)).toBeInViewport({ ratio: 1 });

  await page.locator("#logs summary").press("Enter");
  await expect(page.getByText(/lines, hash/)).toBeVisible();
  await page.keyboard.press("Escape");
  await page.locator(".audit-days summary").press("Enter");
  await expect(page.getByLabel("From", { exact: true })).toBeFocused();
  await page.getByLabel("To", { exact: true }).fill("2000-01-01");
  await expect(page.locator("#period")).toHaveText("Until 2000-01-01");
  await expect(rows(page)).toHaveCount(0);
  await accessible(page);
});

test("a new line appears by itself, whatever people write", async ({ page }) => {
  await page.goto("/console/activity/audit?action=login.failed");
  await fetch(`${server.url}/nacre/v1/audit`, { headers: { authorization: `Basic ${Buffer.from(`${hard.markup.replaceAll(":", "")}:x`).toString("base64")}` } });
  await expect(rows(page)).toHaveCount(1);
  await expect(rows(page)).toContainText([hard.markup.replaceAll(":", "")]);
});

test("who is refused is there, too", async ({ page, browser, watch }) => {
  watch.allow(/40[13]/);
  await within(browser, watch, server, { storageState: { cookies: [], origins: [] } }, async (other) => {
    await other.goto("/console/login");
    await other.getByLabel("User name").fill("mallory");
    await other.getByLabel("Password").fill("not this one");
    await other.getByRole("button", { name: "Sign in" }).click();
    await expect(other.locator("main")).toContainText("Incorrect user name or password");
  });
  await page.goto("/console/activity/audit");
  await page.getByRole("combobox", { name: "All results" }).or(page.getByRole("combobox", { name: "Result" })).selectOption("Denied");
  await expect(rows(page).filter({ hasText: "mallory" })).toContainText(["Failed to sign in"]);
  await expect(page.locator("main")).not.toContainText(password);
});

test("it can be read and filtered without script", async ({ browser, watch }) => {
  await server.publish("plain.txt", "x");
  await within(browser, watch, server, { javaScriptEnabled: false }, async (page) => {
    await page.goto("/console/activity/audit");
    await page.getByRole("searchbox", { name: "Resource" }).fill("plain.txt");
    await page.getByRole("button", { name: "Apply" }).click();
    await expect(rows(page)).toHaveCount(1);
  });
});

test("a line that was changed on disk is told", async ({ page }) => {
  await server.publish("tampered.txt", "x");
  await page.goto("/console/activity/audit");
  await expect(page.locator("#logs")).toContainText("verified");
  const dir = join(server.folder, "audit");
  const file = join(dir, readdirSync(dir)[0]!);
  writeFileSync(file, readFileSync(file, "utf8").replace("tampered.txt", "harmless.txt"));
  await page.reload();
  await expect(page.locator("#logs")).toContainText("The audit log was tampered with");
  await accessible(page);
});
