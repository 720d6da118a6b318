// Tests namespaces and the namespace switcher shown on every page.
import { accessible, expect, hard, keysBound, Server, testOn } from "./fixture.ts";

const server = new Server();
const test = testOn(server);

test("a namespace is made, changed and removed", async ({ page }) => {
  await page.goto("/console/settings/namespaces");
  await keysBound(page);
  await page.keyboard.press("c");
  await expect(page.getByLabel("Name", { exact: true })).toBeFocused();
  await page.getByLabel("Name", { exact: true }).fill("Staging, Frankfurt");
  await page.getByRole("textbox", { name: "ID", exact: true }).fill("staging");
  await page.getByLabel("Description").fill(hard.arabic);
  await page.getByRole("button", { name: "Create namespace" }).click();
  await expect(page.locator("#toasts")).toContainText("Created Staging, Frankfurt.");
  const row = page.getByRole("row").filter({ hasText: "staging" });
  await expect(row).toContainText(hard.arabic);
  expect((await server.api<{ name: string }>("GET", "/namespaces/staging")).name).toBe("Staging, Frankfurt");

  await row.getByRole("link", { name: "Staging, Frankfurt" }).click();
  await expect(page.locator(".switcher summary")).toContainText("Staging, Frankfurt");
  await keysBound(page);
  await expect(page.getByRole("button", { name: "Save changes" })).toBeHidden();
  await page.getByLabel("Name", { exact: true }).fill("Staging, Dublin");
  await expect(page.locator(".unsaved")).toContainText("Not saved: Name");
  await page.keyboard.press("Enter");
  await expect(page.getByRole("heading", { level: 1 })).toHaveText("Staging, Dublin");

  await page.getByLabel("More actions").click();
  await page.locator("#remove > summary").click();
  await page.getByRole("dialog").getByRole("button", { name: "Delete" }).click();
  await expect(page.locator("#toasts")).toContainText("Deleted Staging, Dublin.");
  await expect(page.getByRole("row").filter({ hasText: "staging" })).toHaveCount(0);
});

test("what is wrong is said at the field, and what was typed stays", async ({ page, watch }) => {
  watch.allow(/400/, /409/);
  await server.addNamespace("taken");
  await page.goto("/console/settings/namespaces#new");
  for (const [name, id, said, status] of [
    ["A name", "with space", "letters, digits, _ and -", 400],
    ["A name", "taken", "This ID is already in use", 409],
    ["50% off", "percent", "Enter 1 to 256 characters, without", 400],
  ] as const) {
    await page.getByLabel("Name", { exact: true }).fill(name);
    await page.getByRole("textbox", { name: "ID", exact: true }).fill(id);
    const answer = page.waitForResponse((r) => r.request().method() === "POST");
    await page.getByRole("button", { name: "Create namespace" }).click();
    expect((await answer).status()).toBe(status);
    await expect(page.locator(".error")).toContainText(said);
    await expect(page.getByLabel("Name", { exact: true })).toHaveValue(name);
    await expect(page.getByRole("textbox", { name: "ID", exact: true })).toHaveValue(id);
  }
  await accessible(page);
});

test("one that holds something can't be removed", async ({ page }) => {
  await server.addNamespace("full");
  await server.publish({ ns: "full", dataId: "a" }, "x");
  await page.goto("/console/settings/namespaces/edit?id=full");
  await expect(page.locator("main")).toContainText("This namespace still has 1 configuration");
  await expect(page.locator("#remove")).toHaveCount(0);
});

test("one of production has a frame and a word, not only a colour, and asks for its name", async ({ page, watch }) => {
  watch.allow(/400/);
  await server.addNamespace("live", "Production, Frankfurt");
  await page.goto("/console/configs?ns=live");
  await expect(page.locator("body")).toHaveClass(/production/);
  await expect(page.locator(".switcher summary")).toContainText("PROD");
  await page.setViewportSize({ width: 390, height: 844 });
  await expect(page.locator(".switcher summary")).toBeInViewport(); // without opening the menu
  await expect(page.locator(".switcher summary .icon-rules")).toBeInViewport();
  await page.setViewportSize({ width: 1280, height: 900 });
  await page.goto("/console/settings/namespaces/edit?id=live");
  await page.getByLabel("More actions").click();
  await page.locator("#remove > summary").click();
  const dialog = page.getByRole("dialog");
  const typed = dialog.getByRole("textbox");
  await expect(typed).toBeFocused();
  await dialog.getByRole("button", { name: "Delete" }).click();
  expect(await typed.evaluate((input: HTMLInputElement) => input.validity.valueMissing)).toBe(true);
  await typed.fill("production");
  await dialog.getByRole("button", { name: "Delete" }).click();
  await expect(page.locator("main")).toContainText("Type Production, Frankfurt to confirm");
  await page.goto("/console/settings/namespaces");
  await expect(page.getByRole("row").filter({ hasText: "Production, Frankfurt" })).toHaveCount(1);
});

test("among 500 the switcher finds one by what is typed, by keyboard alone", async ({ page }) => {
  for (let i = 0; i < 500; i += 50) {
    await Promise.all(Array.from({ length: 50 }, (_, k) => server.addNamespace(`team-${i + k}`, `Team ${i + k} 团队`)));
  }
  await page.goto("/console/configs");
  await page.keyboard.press("Alt+n");
  const filter = page.getByRole("searchbox", { name: "Filter namespaces" });
  await expect(filter).toBeFocused();
  await filter.pressSequentially("team 347");
  const entries = page.locator("#namespace-list li:visible");
  await expect(entries).toHaveCount(1);
  await page.keyboard.press("Enter");
  await expect(page).toHaveURL(/ns=team-347/);
  await expect(page.locator(".switcher summary")).toContainText("Team 347 团队");
  await keysBound(page);
  await page.keyboard.press("Alt+n");
  await page.keyboard.press("Escape");
  await expect(page.locator(".switcher summary")).toBeFocused();
  await page.goto("/console/configs?deleted=1&ns=team-1");
  await page.locator(".switcher summary").click();
  await page.locator("#namespace-list").getByRole("link", { name: "Team 2 团队" }).click();
  await expect(page).toHaveURL(/\/console\/configs\?ns=team-2&deleted=1/); // switching namespaces keeps the current page
});

test("the table of namespaces is filtered as one types", async ({ page }) => {
  await page.goto("/console/settings/namespaces");
  await page.getByRole("searchbox", { name: "Filter namespaces" }).last().fill("team-34");
  await expect(page.locator("#namespaces-table tbody tr:visible")).toHaveCount(11);
});
