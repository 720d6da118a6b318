// Publishing several drafts as one change.
import type { Page } from "@playwright/test";
import { accessible, configPath, expect, Server, testOn, withoutSidewaysScroll, within } from "./fixture.ts";

const server = new Server();
const test = testOn(server);
const key = (dataId: string) => ({ ns: "shop", dataId });
const names = ["cart.yaml", "order.yaml", "stock.yaml"];
const contents = () => Promise.all(names.map((name) => server.content(key(name))));

async function saveDraft(page: Page, dataId: string, content: string): Promise<void> {
  await page.goto(configPath(key(dataId), "edit"));
  await page.locator(".cm-content").click();
  await page.keyboard.press("Control+a");
  await page.keyboard.insertText(content);
  await expect(page.locator("[data-draft-state]")).toHaveText("Draft saved");
}

test("a team member publishes several drafts as one change, or none if one is stale", async ({ browser, watch }) => {
  watch.allow(/409/);
  await server.addNamespace("shop", "Shop");
  for (const name of names) await server.publish(key(name), "port: 1\n", { type: "yaml" });
  await server.send("/console/settings/users", { name: "dora", password: "battery staple horse", role: "shop-team" });
  await server.send("/console/settings/users/permit", { role: "shop-team", resource: "shop:*:*", action: "rw" });
  const storageState = await server.signIn("dora", "battery staple horse");
  await within(browser, watch, server, { storageState }, async (page) => {
    for (const name of names) await saveDraft(page, name, "port: 2\n");
    await page.goto("/console/configs?ns=shop");
    await page.getByRole("link", { name: "3 drafts" }).click();
    await expect(page.locator(".review-file")).toContainText("Same change in 3 configurations");
    await accessible(page);
    await page.getByLabel("Comment").fill("Move to port 2");

    await server.publish(key("stock.yaml"), "port: 9\n", { type: "yaml", operator: "bob" });
    await page.getByRole("button", { name: /^Publish to / }).click();
    await expect(page.locator(".review-file", { hasText: "stock.yaml" })).toContainText("has changed");
    expect(await contents()).toEqual(["port: 1\n", "port: 1\n", "port: 9\n"]);
    await expect(page.getByLabel("Comment")).toHaveValue("Move to port 2");
    await page.setViewportSize({ width: 320, height: 800 });
    await withoutSidewaysScroll(page);
    await page.setViewportSize({ width: 1280, height: 800 });

    await page.getByRole("button", { name: /^Publish to / }).click();
    await expect(page.locator("#toasts")).toContainText("Published 2 configurations");
    expect(await contents()).toEqual(["port: 2\n", "port: 2\n", "port: 9\n"]);
    await expect(page.getByRole("link", { name: "1 draft", exact: true })).toBeVisible();

    await page.goto("/console/activity?kind=change");
    await expect(page.locator(".timeline-row", { hasText: "Move to port 2" })).toContainText("2 configurations");
    await page.getByText("Move to port 2").click();
    await page.getByRole("link", { name: "View differences" }).click();
    await expect(page.locator("main .diff")).toHaveCount(2);
  });
});
