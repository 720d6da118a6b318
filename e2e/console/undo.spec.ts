// Tests Undo change, Roll back, the update of a stale request, and the way from a key to the editor.
import type { Page } from "@playwright/test";
import { accessible, configPath, expect, Server, shoot, testOn, withoutSidewaysScroll } from "./fixture.ts";
import { password, user } from "./server.ts";

const server = new Server();
const test = testOn(server);
const content = (size: number, idle: number) => `pool:\n  size: ${size}\n  idle: ${idle}\npassword: hunter2\n`;

async function inspect(page: Page, name: string): Promise<void> {
  await accessible(page);
  if (process.env.SHOTS) await shoot(page, `undo-${name}`, "light");
  await page.setViewportSize({ width: 390, height: 800 });
  await withoutSidewaysScroll(page);
  await page.setViewportSize({ width: 1280, height: 720 });
}

test("one change is undone, and the namespace is rolled back", async ({ page }) => {
  await server.addNamespace("prod", "Production");
  const key = { ns: "prod", dataId: "order.yml" };
  for (const text of [content(20, 5), content(0, 5), content(0, 9)]) await server.publish(key, text, { type: "yaml" });
  await server.publish({ ns: "prod", dataId: "new.yml" }, "a: 1\n", { type: "yaml" });
  const nid = 2; // the second change of this server
  await page.goto(`/console/config/undo?nid=${nid}`);
  await inspect(page, "change");
  await page.getByRole("button", { name: "Undo change in Production" }).click();
  await expect(page.locator("#toasts")).toContainText("Undid the change");
  expect(await server.content(key)).toBe(content(20, 9));

  await page.goto(`/console/config/rollback?nid=${nid}`);
  await page.getByRole("link", { name: "Roll back namespace" }).click();
  await expect(page.getByRole("checkbox", { name: /new\.yml/ })).not.toBeChecked();
  await inspect(page, "namespace");
  await page.getByRole("button", { name: "Roll back in Production" }).click();
  await expect(page.locator("#toasts")).toContainText("Not changed: new.yml");
  expect(await server.content(key)).toBe(content(20, 5));
});

test("a key opens the editor at its value", async ({ page }) => {
  await server.publish("cart.yml", content(6, 5), { type: "yaml" });
  await page.goto(configPath("cart.yml", "keys"));
  await page.getByRole("link", { name: "pool.size", exact: true }).click();
  await expect(page.locator(".cm-content")).toBeFocused();
  await page.keyboard.type("77");
  await expect(page.locator(".cm-content")).toContainText("size: 77");
});

test("a request that conflicts is updated in the merge view", async ({ page }) => {
  await server.publish("stock.yml", content(1, 1), { type: "yaml" });
  const opened = await fetch(`${server.url}/nacre/v1/requests`, {
    method: "POST", headers: { Authorization: `Basic ${btoa(`${user}:${password}`)}`, "Content-Type": "application/json" },
    body: JSON.stringify({ changes: [{ group: "DEFAULT_GROUP", dataId: "stock.yml", content: content(2, 1) }] }),
  });
  await server.publish("stock.yml", content(3, 1), { type: "yaml" });
  await page.goto(`/console/requests/request?id=${((await opened.json()) as { id: number }).id}`);
  await expect(page.getByRole("heading", { level: 1 })).toContainText("Change stock.yml");
  await inspect(page, "request");
  await page.getByRole("link", { name: "Update request" }).click();
  await expect(page.locator(".merge")).toContainText("You are editing the change of request");
  await expect(page.locator(".cm-content")).toContainText("<<<<<<< mine");
  await page.locator(".cm-content").click();
  await page.keyboard.press("Control+a");
  await page.keyboard.insertText(content(4, 1));
  await page.getByRole("button", { name: "Review changes" }).click();
  await page.getByRole("button", { name: "Update request" }).click();
  await expect(page.locator("#toasts")).toContainText("Updated request");
  await expect(page.locator("#request-state")).toContainText("Open");
  await expect(page.locator("#request-actions")).not.toContainText(/Conflicts|Changed since/);
  expect(await server.content("stock.yml")).toBe(content(3, 1));
});
