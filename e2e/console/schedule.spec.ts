// Tests the decision of a review and of a request: its button says what will happen, and an entered time counts with every key.
import type { Page } from "@playwright/test";
import { accessible, configPath, expect, refreshWasDue, Server, shoot, testOn, within, withoutSidewaysScroll } from "./fixture.ts";
import { password, user } from "./server.ts";
import { inProduction, startClients, stopClients } from "./shop.ts";

const server = new Server();
const test = testOn(server);
test.use({ timezoneId: "UTC" });
const later = new Date(Date.now() + 48 * 3_600_000).toISOString().slice(0, 16);
/** Matches `later` as the console writes it. */
const laterText = `${Number(later.slice(8, 10))} [A-Z][a-z]{2}( \\d{4})?, ${later.slice(11)} UTC`;
const schedules = new RegExp(`^Schedule for ${laterText} No clients in `);
const setTime = (page: Page) => page.getByRole("button", { name: "Set a time" }).click();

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
  await setTime(page);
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
  "the filled button": (page) => page.getByRole("button", { name: schedules }).click(),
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
  await expect(filled).toHaveAccessibleName(schedules);
  await accessible(page);
  await pictures(page, "review");
  await page.getByLabel("Publish at").fill("");
  await expect(filled).toHaveAccessibleName(/^Schedule for …/);
  await page.getByLabel("Comment").press("Control+Enter"); // an empty time is an error, not "now"
  await expect(page.getByLabel("Publish at")).toBeFocused();
  await page.getByRole("button", { name: "Remove time" }).click();
  await expect(filled).toHaveAccessibleName("Publish to public No clients, now");
  await setTime(page);
  await page.getByLabel("Publish at").fill(later);

  await page.getByRole("button", { name: "Back to editor" }).click();
  await page.getByRole("button", { name: "Review and publish" }).click();
  await expect(page.getByLabel("Publish at")).toHaveValue(later);
  await expect(filled).toHaveAccessibleName(schedules);

  await server.publish("label.yaml", "currency: EUR\n\nprice: 1\n", { type: "yaml" });
  await filled.click();
  await page.getByRole("button", { name: "Review and publish" }).click();
  await expect(page.getByLabel("Publish at")).toHaveValue(later);
  await expect(filled).toHaveAccessibleName(schedules);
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
      await bob.getByLabel("More actions").click();
      await bob.getByRole("button", { name: "Approve without publishing" }).click();
      await expect(bob.getByText("Approved by bob.")).toBeVisible();
    });
    await page.goto(`/console/requests/request?id=${id}`);
    await expect(page.locator("#do-publish")).toHaveAccessibleName("Publish to Production No clients, now");
    await setTime(page);
    await page.getByLabel("Publish at").fill(later);
    await page.getByLabel("Publish at").blur();
    await refreshWasDue(page.locator("#request-status"));
    await refreshWasDue(page.locator("#request-status")); // the answer to the first has arrived
    await expect(page.getByLabel("Publish at")).toHaveValue(later);
    await expect(page.locator("#do-publish")).toHaveAccessibleName(schedules);
    await withoutSidewaysScroll(page);
    await pictures(page, "request");
    await waysToSend[name]!(page);
    await expectScheduled(page, key);
  }
});

test("each decision is in sight and says what will happen, and a phone approves one", async ({ page, browser, watch }) => {
  const key = inProduction("orders.yml");
  await server.publish(key, "price: 1\n", { type: "yaml" });
  const clients = await startClients(server, key, "orders", 1, 6);
  const filled = page.locator("#commit");
  const review = async () => {
    await page.goto(configPath(key, "edit"));
    await page.locator(".cm-content").click();
    await page.keyboard.press("Control+a");
    await page.keyboard.insertText("price: 2\n");
    await page.getByRole("button", { name: "Review and publish" }).click();
  };
  const expectState = async (button: string, sentence: string) => {
    await expect(filled).toHaveAccessibleName(new RegExp(`^${button}$`));
    await expect(page.locator("#answer")).toHaveText(new RegExp(`1 key will change in Production ${sentence}`), { useInnerText: true });
    await expect(page.locator(".decision")).toBeInViewport({ ratio: 1 });
    await accessible(page);
  };
  await page.setViewportSize({ width: 1366, height: 650 });
  await review();
  await expectState("Publish to Production All 6 clients, now", "for 6 clients: orders");
  await page.getByRole("radio", { name: "Guarded" }).check();
  await expectState("Start rollout in Production 2 of 6 clients first, now", "for 6 clients, in 3 steps");
  await page.getByRole("radio", { name: "Canary" }).check();
  await page.getByLabel("Percentage").fill("100");
  await expectState("Start canary in Production 6 of 6 clients, now", "for 6 of 6 clients");
  await page.getByLabel("Select clients by").selectOption("IP address");
  await page.getByRole("checkbox", { name: /127\.0\.1\.1/ }).check();
  await expectState("Start canary in Production 1 of 6 clients, now", "for 1 of 6 clients");
  await page.getByRole("radio", { name: "All clients" }).check();
  await setTime(page);
  await page.getByLabel("Publish at").fill(later);
  await expectState(`Schedule for ${laterText} All 6 clients in Production`, `for 6 clients \\(orders\\) on ${laterText}`);

  await within(browser, watch, server, { javaScriptEnabled: false }, async (plain) => {
    await plain.goto(configPath(key, "edit"));
    await plain.getByRole("button", { name: "Review and publish" }).click();
    await plain.getByRole("radio", { name: "Canary" }).check();
    await expect(plain.getByLabel("Publish at")).toBeVisible();
    await expect(plain.locator("#commit")).toHaveAccessibleName("Start canary in Production Selected clients, now or at the time that you enter");
  });

  await server.requireApproval("prod");
  await review();
  await page.getByRole("button", { name: "Remove time" }).click(); // the time of the previous review has stayed
  await page.getByRole("radio", { name: "Guarded" }).check();
  await page.getByLabel("Steps (%)").fill("50, 100");
  const rollout = "Rollout in Production: 3 of 6 clients first";
  await expectState(`Request approval ${rollout}`, "for 6 clients, in 2 steps");
  await setTime(page);
  await page.getByLabel("Publish at").fill(later);
  await expectState(`Request approval ${rollout} ${laterText}`, `for 6 clients, in 2 steps on ${laterText}`);
  await expect(page.getByRole("button", { name: "Publish without approval" })).toBeHidden();
  await filled.click();
  await expect(page.locator("#request-state")).toContainText("Open");

  const phone = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true, timezoneId: "UTC" };
  await within(browser, watch, server, { ...phone, storageState: await server.signIn("bob", password) }, async (bob) => {
    await bob.goto(page.url());
    await withoutSidewaysScroll(bob);
    await accessible(bob);
    await bob.locator("tr.add td").last().tap({ position: { x: 10, y: 10 } });
    await bob.locator("tr.add .comment-link").tap();
    await bob.locator(".line-comments").getByRole("link", { name: "Cancel" }).tap();
    await bob.getByRole("textbox", { name: "Comment" }).fill("Agreed");
    await bob.getByRole("button", { name: new RegExp(`^Approve for ${laterText} ${rollout}$`) }).tap();
    await expect(bob.locator("#request-status")).toContainText(new RegExp(`Approved by bob.*Starts its rollout on ${laterText}`, "s"));
    await expect(bob.locator("#request-comments")).toContainText("Agreed");
    await expect(bob.locator("button.primary:visible")).toHaveCount(0); // a second tap publishes nothing
    await expectScheduled(bob, key);
  });
  await stopClients(clients);
});
