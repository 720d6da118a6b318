// Tests approvals in a production namespace: a developer requests a change, a colleague comments on a line and
// approves it, and both see it published.
import type { Page } from "@playwright/test";
import { accessible, configPath, expect, Server, shoot, testOn, within, withoutSidewaysScroll } from "./fixture.ts";
import { password } from "./server.ts";

const server = new Server();
const test = testOn(server);
const key = { ns: "prod", group: "shop", dataId: "order-service.yaml" };
const content = (port: number, max: number) => `server:\n  port: ${port}\nspring:\n  redis:\n    host: redis.internal\n    timeout: 3s\npool:\n  max: ${max}\n  idle: 5\nlogging:\n  level: info\n`;

async function pictures(page: Page, name: string): Promise<void> {
  if (!process.env.SHOTS) return;
  for (const theme of ["light", "dark"] as const) {
    await page.emulateMedia({ colorScheme: theme });
    await shoot(page, `approvals-${name}`, theme);
  }
  await page.setViewportSize({ width: 1280, height: 720 });
}

test("a colleague comments on a line and approves, and the author publishes", async ({ page, browser, watch }) => {
  await server.addNamespace("prod", "Production");
  await server.publish(key, content(8080, 20), { type: "yaml" });
  await server.publish({ ...key, dataId: "pay-service.yaml" }, content(8081, 20), { type: "yaml" });
  for (const name of ["alice", "bob"]) {
    await server.send("/console/settings/users", { name, password, role: `${name}s` });
    await server.send("/console/settings/users/permit", { role: `${name}s`, resource: "prod:*:*", action: "rw" });
  }
  await page.goto("/console/settings/namespaces/edit?id=prod");
  await page.getByLabel("Require approval by another user").check();
  await expect(page.locator(".unsaved")).toContainText(/Not saved: Approval.*Another user must approve/);
  await accessible(page);
  await page.getByRole("button", { name: "Save changes" }).click();
  await expect(page.locator(".sentence")).toHaveText("Changes require approval.");
  await page.goto("/console/settings/namespaces");
  await expect(page.getByRole("row").filter({ has: page.getByRole("rowheader", { name: /^Production/ }) })).toContainText("Approval");
  await pictures(page, "namespaces");

  await within(browser, watch, server, { storageState: await server.signIn("alice", password) }, async (alice) => {
    await alice.goto(configPath(key, "edit"));
    await alice.locator(".cm-content").click();
    await alice.keyboard.press("Control+a");
    await alice.keyboard.insertText(content(8080, 40));
    await alice.getByRole("button", { name: "Review and publish" }).click();
    await expect(alice.getByText("Changes in Production require the approval of another user.")).toBeVisible();
  
    await alice.getByLabel("Comment").fill("More connections for the sale");
    await accessible(alice);
    await pictures(alice, "dialog");
    await alice.getByRole("button", { name: "Request approval" }).click();
    await expect(alice.locator("#toasts")).toContainText("Another user must approve it.");
    await expect(alice.getByRole("heading", { level: 1 })).toHaveText("More connections for the sale");
    await expect(alice.getByRole("button", { name: "Approve" })).toHaveCount(0);
    expect(await server.content(key)).toBe(content(8080, 20));

    await within(browser, watch, server, { storageState: await server.signIn("bob", password) }, async (bob) => {
      await bob.goto("/?ns=prod");
      await expect(bob.locator(".nav-count")).toHaveText("1");
      await expect(bob.locator("#waiting")).toContainText(/More connections for the sale.*Review/s);
      await bob.locator("nav .nav a", { hasText: "Approvals" }).click();
      await expect(bob.locator(".sentence")).toContainText("1 request waits for your approval.");
      await expect(bob.getByRole("row").filter({ hasText: "More connections" })).toContainText("alice");
      await accessible(bob);
      await pictures(bob, "list");
      await bob.getByRole("link", { name: "More connections" }).click();
      await bob.locator("tr.add").hover();
      await bob.locator("tr.add .comment-link").click();
      await bob.locator(".line-comments").getByLabel("Comment").fill("Does the database allow 40?");
      await bob.locator(".line-comments").getByRole("button", { name: "Add comment" }).click();
      await expect(bob.locator(".line-comments")).toContainText("Does the database allow 40?");
      await accessible(bob);
      await withoutSidewaysScroll(bob);
      await pictures(bob, "request");

      await alice.getByLabel("Comment", { exact: true }).fill("It allows 30");
      await pictures(alice, "author");
      await alice.getByRole("link", { name: "Edit request" }).click();
      await expect(alice.locator(".cm-content")).toContainText("40");
      await alice.locator(".cm-content").click();
      await alice.keyboard.press("Control+a");
      await alice.keyboard.insertText(content(8080, 30));
      await pictures(alice, "edit");
      await alice.getByRole("button", { name: "Review changes" }).click();
      await alice.getByRole("button", { name: "Update request" }).click();
      await expect(alice.locator("#request-comments")).toContainText(/It allows 30.*alice updated the request/s);
      await bob.locator("#request-actions").getByRole("link", { name: "Show update" }).click();
      await expect(bob.locator("#update")).toContainText("40 → 30");
      await accessible(bob);
      await pictures(bob, "update");

      await bob.locator("#difference tr.add").hover();
      await bob.locator("tr.add .comment-link").click();
      await bob.locator(".line-comments").getByLabel("Comment").fill("Thanks");
      await bob.getByLabel("More actions").click();
      await bob.getByRole("button", { name: "Approve without publishing" }).click();
      await expect(bob.getByText("Approved by bob.")).toBeVisible();
      await expect(bob.locator(".line-comments")).toContainText("Thanks");
    });

    await expect(alice.getByText("Approved by bob.")).toBeVisible(); // without a reload
    await pictures(alice, "approved");
    await alice.getByRole("button", { name: "Publish to Production No clients, now" }).click();
    await expect(alice.locator("#toasts")).toContainText("Published request 1.");
    expect(await server.content(key)).toBe(content(8080, 30));
    await alice.getByRole("link", { name: "Show published change" }).click();
    await expect(alice.getByRole("link", { name: "Undo change" })).toBeVisible();
    await accessible(alice);
    await pictures(alice, "change");
  });
  await page.goto("/console/activity/audit?action=request");
  await expect(page.getByText("Approved a request")).toBeVisible();
});
