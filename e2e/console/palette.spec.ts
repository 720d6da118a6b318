// Tests the command palette and keyboard shortcuts.
import { accessible, expect, goByKey, keysBound, Server, testOn } from "./fixture.ts";
import { password, user } from "./server.ts";

const server = new Server();
const test = testOn(server);

test.beforeAll(async () => {
  await server.seed("public", 100_000, (i) => ({ group: `team-${i % 50}`, dataId: `service-${i}.yaml`, content: `port: ${i}\n` }));
  await server.addNamespace("staging", "Staging 预发");
  await server.publish({ ns: "staging", group: "pay", dataId: "zebra-crossing.yaml" }, "x: 1");
  await server.publish({ group: "订单", dataId: "quagga.yaml" }, "标题: 数据库");
});

test("three letters and Enter lead to a configuration of any namespace", async ({ page }) => {
  await page.goto("/");
  await page.keyboard.press("Control+k");
  const input = page.locator("#palette").getByRole("combobox");
  await expect(input).toBeFocused();
  await accessible(page);
  await input.pressSequentially("zebr", { delay: 30 });
  await expect(page.locator("#palette").getByRole("option", { name: /zebra-crossing/ })).toBeVisible();
  await expect(input).toHaveAttribute("aria-activedescendant", /palette-/);
  while (!(await page.locator("#palette").getByRole("option", { selected: true }).textContent())?.includes("zebra")) await page.keyboard.press("ArrowDown");
  await page.keyboard.press("Enter");
  await expect(page).toHaveURL(/console\/config\?.*zebra-crossing/);
  await keysBound(page);
  await page.keyboard.press("Control+k");
  await expect(page.locator("#palette").getByRole("option", { name: /zebra-crossing/ }).first()).toBeVisible(); // now listed as a recent item
});

test("pages, namespaces and actions are found, and Escape gives the focus back", async ({ page }) => {
  await page.goto("/console/configs");
  const opener = page.locator("#palette-open");
  await opener.click();
  for (const [text, option] of [["clu", "Cluster"], ["valid", "Validation rules"], ["预发", "Staging 预发"], ["dark", "Theme: Dark"], ["new conf", "New configuration"], ["中文", "Language: 中文"]] as const) {
    await page.locator("#palette").getByRole("combobox").fill(text);
    await expect(page.locator("#palette").getByRole("option", { name: option }).first(), text).toBeVisible();
  }
  await page.keyboard.press("Escape");
  await expect(page.locator("#palette")).toBeHidden();
  await expect(opener).toBeFocused();
  await page.keyboard.press("Control+k");
  await page.locator("#palette").getByRole("combobox").fill("no-such-thing-at-all");
  await expect(page.locator("#palette").getByRole("option")).toHaveText(["Search for “no-such-thing-at-all” in names and contents"]);
});

test("letters that an input method still composes are not searched for, and its Enter does not lead away", async ({ page }) => {
  await page.goto("/console/configs");
  await page.keyboard.press("Control+k");
  const client = await page.context().newCDPSession(page);
  await client.send("Input.imeSetComposition", { text: "yu", selectionStart: 2, selectionEnd: 2 });
  await page.locator("#palette").getByRole("combobox").dispatchEvent("keydown", { key: "Enter", isComposing: true });
  await expect(page.locator("#palette")).toBeVisible();
  await client.send("Input.insertText", { text: "预发" });
  await expect(page.locator("#palette").getByRole("option", { name: "Staging 预发" })).toBeVisible();
  await page.keyboard.press("Enter");
  await expect(page).toHaveURL(/ns=staging/);
});

test("the keys are listed, and each of them works", async ({ page }) => {
  // Approvals have a menu item and a key only once they are used.
  await server.addNamespace("reviewed", "Reviewed");
  const administrator = { Authorization: `Basic ${btoa(`${user}:${password}`)}` };
  expect((await fetch(`${server.url}/nacre/v1/approvals?namespace=reviewed&required=true`, { method: "PUT", headers: administrator })).status).toBe(200);
  await page.goto("/");
  await page.keyboard.press("?");
  await expect(page.getByRole("dialog", { name: "Keyboard shortcuts" })).toBeVisible();
  await accessible(page);
  await page.keyboard.press("Escape");
  for (const [key, path] of [["c", "/console/configs"], ["s", "/console/services"], ["a", "/console/activity"], ["p", "/console/applications"], ["r", "/console/requests"], ["t", "/console/settings/namespaces"], ["n", "/console/cluster"], ["o", "/"]] as const) {
    await goByKey(page, key);
    await expect(page).toHaveURL(new RegExp(`${path === "/" ? `${server.port}/(\\?all=1)?$` : path}`));
    await keysBound(page);
  }
  await page.goto("/console/configs");
  await page.keyboard.press("/");
  await expect(page.getByRole("searchbox", { name: "Search configurations" })).toBeFocused();
  await page.keyboard.type("c?gx"); // typing in a field must not trigger shortcuts
  await expect(page).toHaveURL(/configs/);
  await expect(page.getByRole("dialog")).toHaveCount(0);
});

test("language and theme are chosen and stay", async ({ page }) => {
  await page.goto("/console/configs?q=service-1");
  await page.locator(".account summary").click();
  await page.getByRole("link", { name: "Dark" }).click();
  await expect(page.locator("html")).toHaveAttribute("data-theme", "dark");
  await expect(page).toHaveURL(/q=service-1/);
  await page.locator(".account summary").click();
  await page.getByRole("link", { name: "中文" }).click();
  await expect(page.locator("html")).toHaveAttribute("lang", "zh-CN");
  await page.goto("/console/cluster");
  await expect(page.locator("html")).toHaveAttribute("lang", "zh-CN");
  await expect(page.locator("html")).toHaveAttribute("data-theme", "dark");
  expect(await page.evaluate(() => getComputedStyle(document.documentElement).colorScheme)).toBe("dark");
});

test("pages are found by their other names", async ({ page }) => {
  await page.goto("/");
  await keysBound(page);
  await page.keyboard.press("Control+k");
  for (const [name, title] of [["history", "Activity"], ["Live feed", "Activity"], ["members", "Cluster"]] as const) {
    await page.locator("#palette input").fill(name);
    await expect(page.locator("#palette").getByRole("option").first()).toHaveText(title);
  }
});
