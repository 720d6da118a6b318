// Tests that the review has an address, that typed text survives, and that an open configuration follows changes.
import type { Page } from "@playwright/test";
import { configPath, expect, keysBound, Server, testOn, within } from "./fixture.ts";
import { startClients, stopClients } from "./shop.ts";

const server = new Server();
const test = testOn(server);
test.use({ viewport: { width: 1440, height: 900 } });

const text = (page: Page) => page.locator(".cm-content");
const press = (page: Page, name: string | RegExp) => page.getByRole("button", { name, exact: true }).click();

async function append(page: Page, line: string): Promise<void> {
  await text(page).click();
  await page.keyboard.press("Control+End");
  await page.keyboard.insertText(line);
}

test("Back, Forward and reload show console pages, with what was typed", async ({ page, watch }) => {
  watch.allow(/400/);
  await server.publish("back.yml", "a: 1\n", { type: "yaml" });
  await page.goto(configPath("back.yml", "edit"));
  await append(page, "b: [2");
  await press(page, "Review and publish");
  await expect(page.getByRole("alert")).toContainText("not valid YAML");
  await append(page, "]\n");
  await press(page, "Review and publish");
  const comment = page.getByLabel("Comment");
  await expect(comment).toBeFocused();
  await comment.fill("my reason");
  await page.reload();
  await expect(comment).toHaveValue("my reason");
  await page.goBack();
  await expect(text(page)).toContainText("b: [2]");
  await page.goForward();
  await expect(comment).toHaveValue("my reason");
  await press(page, /^Publish to /);
  await expect(page.locator("#text")).toContainText("b: [2]");
  await page.goBack();
  await expect(page.getByRole("heading", { name: "Already published" })).toBeVisible();
});

test("the choice of a canary stays in sight through a reload and another review", async ({ page }) => {
  await server.publish("chosen.yml", "a: 1\n", { type: "yaml" });
  await page.goto(configPath("chosen.yml", "edit"));
  await append(page, "b: 2\n");
  await press(page, "Review and publish");
  await expect(page.getByLabel("Comment")).toBeFocused();
  await page.locator("summary", { hasText: "Rollout" }).click();
  const canary = page.getByRole("radio", { name: "Canary" });
  await canary.check();
  await page.reload();
  await expect(canary).toBeVisible();
  await expect(canary).toBeChecked();
  await page.goBack();
  await append(page, "c: 3\n");
  await press(page, "Review and publish");
  await expect(canary).toBeVisible();
  await expect(canary).toBeChecked();
});

test("an absent server loses no text", async ({ page, watch }) => {
  watch.allow(/ERR_/, /Failed to fetch/, /chrome-error/);
  watch.allow(/503 .*\/console\/(standing|config\/edit\/others)\?/); // an open page may poll the server while it starts
  await server.publish("absent.yml", "a: 1\n", { type: "yaml" });
  await page.goto(configPath("absent.yml", "edit"));
  await expect(page.locator("#problems")).toContainText("No problems");
  await server.restart("SIGKILL", async () => {
    await append(page, "b: typed\n");
    await press(page, "Review and publish");
    await expect(page.locator("#connection")).toBeInViewport();
    await expect(page.locator("[data-draft-state]")).toContainText("Could not save");
    await expect(page.reload()).rejects.toThrow();
  });
  await expect(() => page.goto(configPath("absent.yml", "edit"))).toPass(); // the error page may still be loading
  await expect(text(page)).toContainText("b: typed");
  await press(page, "Review and publish");
  await expect(page.locator(".diff")).toContainText("b: typed");

  await keysBound(page);
  await page.getByLabel("Comment").fill("my reason");
  await server.restart();
  await page.reload(); // the server has forgotten the review, and shows the draft
  await expect(text(page)).toContainText("b: typed");
  await press(page, "Review and publish");
  await expect(page.getByLabel("Comment")).toHaveValue("my reason");
});

test("the browser keeps text encrypted, and not after a sign-out", async ({ browser, watch }) => {
  await within(browser, watch, server, { storageState: await server.signIn() }, async (page) => {
    const stored = () => page.evaluate(() => JSON.stringify(Object.entries(sessionStorage)));
    await page.goto("/console/config/new");
    await append(page, "password: hunter2"); // without a name, it has no draft
    await page.reload();
    await expect(text(page)).toContainText("hunter2");
    await page.goto("/console/configs");
    await expect.poll(stored).toContain("config/new");
    expect(await stored()).not.toContain("hunter2");
    await page.locator(".account summary").click();
    await press(page, "Sign out");
    await expect(page.getByLabel("Password")).toBeVisible();
    await expect.poll(stored).not.toContain("config/new");
  });
});

test("a rollout shows its steps, and the open page follows it to the end", async ({ page }) => {
  const key = { ns: "public", group: "DEFAULT_GROUP", dataId: "follow.yml" };
  await server.publish(key, "a: 1\n", { type: "yaml" });
  const clients = await startClients(server, key, "shop", 1, 4);
  await page.goto(configPath(key, "edit"));
  await append(page, "b: 2\n");
  await press(page, "Review and publish");
  await page.getByRole("radio", { name: "Guarded" }).check();
  await keysBound(page);
  await expect(page.getByText("Select clients by")).toBeHidden();
  await page.getByLabel("Steps (%)").fill("50, 100");
  await expect(page.locator("#step-sizes li")).toHaveText([/Step 1\s*2 clients/, /Step 2\s*4 clients/]);
  await expect(page.getByRole("button", { name: "Start rollout" })).toBeInViewport({ ratio: 1 });
  await press(page, /^Start rollout/);
  await expect(page.locator(".variant")).toBeVisible();
  const revision = await page.locator("form[action$='/canary/promote'] [name=revision]").inputValue();
  await server.send("/console/config/canary/promote", { ...key, gray: "percent", revision });
  await expect(page.getByRole("heading", { name: "Rollout completed" })).toBeVisible();
  await expect(page.locator("#text")).toContainText("b: 2");
  await expect(page.locator(".variant")).toHaveCount(0);
  await page.waitForRequest(/shown=\d+(&|$)/); // it asks about the new version
  await stopClients(clients);
});

test("a conflict opens in view", async ({ page, watch }) => {
  watch.allow(/409/);
  const lines = Array.from({ length: 200 }, (_, i) => `key${i}: 1\n`).join("");
  await server.publish("long.yml", `${lines}last: 1`, { type: "yaml" });
  await page.goto(configPath("long.yml", "edit"));
  await append(page, "2");
  await server.publish("long.yml", `${lines}last: 3`, { type: "yaml" });
  await press(page, "Review and publish");
  await expect(page.getByRole("button", { name: "Take mine" })).toBeInViewport();
});
