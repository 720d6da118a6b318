// Tests that an entered time counts with every key and button, in the review and on the page of a request.
import type { Page } from "@playwright/test";
import { accessible, configPath, expect, refreshWasDue, Server, shoot, testOn, within, withoutSidewaysScroll } from "./fixture.ts";
import { password, user } from "./server.ts";

const server = new Server();
const test = testOn(server);
const later = new Date(Date.now() + 48 * 3_600_000).toISOString().slice(0, 16);

async function pictures(page: Page, name: string): Promise<void> {
  if (!process.env.SHOTS) return;
  for (const theme of ["light", "dark"] as const) {
    await page.emulateMedia({ colorScheme: theme });
    await shoot(page, `schedule-${name}`, theme);
  }
  await page.setViewportSize({ width: 1280, height: 720 });
}

/** Publishes a file, changes it in the editor, and enters a time in the review. */
async function reviewWithTime(page: Page, dataId: string): Promise<void> {
  await server.publish(dataId, "price: 1\n", { type: "yaml" });
  await page.goto(configPath(dataId, "edit"));
  await page.locator(".cm-content").click();
  await page.keyboard.press("Control+a");
  await page.keyboard.insertText("price: 2\n");
  await page.getByRole("button", { name: "Review and publish" }).click();
  await page.getByText("Publish later").click();
  await page.getByLabel("Publish at").fill(later);
}

async function expectScheduled(page: Page, key: Parameters<Server["content"]>[0]): Promise<void> {
  await expect(page.locator("#request-state")).toContainText("Scheduled");
  expect(await server.content(key)).toBe("price: 1\n");
}

const waysToSend: Record<string, (page: Page) => Promise<void>> = {
  "Enter in the time": (page) => page.getByLabel("Publish at").press("Enter"),
  "Ctrl+Enter in the time": (page) => page.getByLabel("Publish at").press("Control+Enter"),
  "Ctrl+Enter in the comment": (page) => page.getByLabel("Comment").press("Control+Enter"),
  "the filled button": (page) => page.getByRole("button", { name: "Schedule", exact: true }).click(),
};

for (const [i, [name, send]] of Object.entries(waysToSend).entries()) {
  test(`${name} schedules a reviewed change`, async ({ page }) => {
    await reviewWithTime(page, `price-${i}.yaml`);
    await send(page);
    await expectScheduled(page, `price-${i}.yaml`);
  });
}

test("the filled button says whether it schedules, and the time survives the editor and a merge", async ({ page, watch }) => {
  watch.allow(/409/);
  const filled = page.locator("#review button.primary");
  await reviewWithTime(page, "label.yaml");
  await expect(filled).toHaveAccessibleName("Schedule");
  await accessible(page);
  await pictures(page, "review");
  await page.getByLabel("Publish at").fill("");
  await expect(filled).toHaveAccessibleName("Publish");
  await page.getByLabel("Publish at").fill(later);

  await page.getByRole("button", { name: "Back to editor" }).click();
  await page.getByRole("button", { name: "Review and publish" }).click();
  await expect(page.getByLabel("Publish at")).toHaveValue(later);
  await expect(filled).toHaveAccessibleName("Schedule");

  await server.publish("label.yaml", "currency: EUR\n\nprice: 1\n", { type: "yaml" });
  await filled.click();
  await page.getByRole("button", { name: "Review and publish" }).click();
  await expect(page.getByLabel("Publish at")).toHaveValue(later);
  await expect(filled).toHaveAccessibleName("Schedule");
});

test("a time on the page of an approved request survives its refresh, and schedules it", async ({ page, browser, watch }) => {
  await server.addNamespace("prod", "Production");
  await server.send("/console/settings/users", { name: "bob", password, role: "bobs" });
  await server.send("/console/settings/users/permit", { role: "bobs", resource: "prod:*:*", action: "rw" });
  for (const [i, name] of ["Enter in the time", "the filled button"].entries()) {
    const key = { ns: "prod", group: "shop", dataId: `price-${i}.yaml` };
    await server.publish(key, "price: 1\n", { type: "yaml" });
    const changes = [{ group: key.group, dataId: key.dataId, content: "price: 2\n" }];
    const headers = { Authorization: `Basic ${btoa(`${user}:${password}`)}` };
    const { id } = await (await page.request.post("/nacre/v1/requests?namespace=prod", { headers, data: { changes } })).json();
    await within(browser, watch, server, { storageState: await server.signIn("bob", password) }, async (bob) => {
      await bob.goto(`/console/requests/request?id=${id}`);
      await bob.getByRole("button", { name: "Approve", exact: true }).click();
      await expect(bob.getByText("Approved by bob.")).toBeVisible();
    });
    await page.goto(`/console/requests/request?id=${id}`);
    await expect(page.locator("#do-publish")).toHaveAccessibleName("Publish now");
    await page.getByLabel("Publish at").fill(later);
    await page.getByLabel("Publish at").blur();
    await refreshWasDue(page.locator("#clients"));
    await refreshWasDue(page.locator("#clients")); // the answer to the first has arrived
    await expect(page.getByLabel("Publish at")).toHaveValue(later);
    await expect(page.locator("#do-publish")).toHaveAccessibleName("Schedule");
    await withoutSidewaysScroll(page);
    await pictures(page, "request");
    await waysToSend[name]!(page);
    await expectScheduled(page, key);
  }
});
