// Tests validation rules: an administrator defines them, and they are enforced when a user edits a configuration.
import { accessible, configPath, expect, Server, testOn } from "./fixture.ts";

const server = new Server();
const test = testOn(server);

const schema = JSON.stringify({
  type: "object",
  properties: {
    server: {
      type: "object",
      properties: {
        port: { type: "integer", minimum: 1, maximum: 65535, description: "Port of the shop", default: 8080 },
        shutdown: { enum: ["immediate", "graceful"], description: "What happens to running requests" },
      },
    },
  },
}, null, 2);

test("a rule shows which configurations break it, and is then enforced", async ({ page, watch }) => {
  watch.allow(/40[09] for .*rules\/edit/, /status of 40[09]/);
  await server.api("PUT", "/config?dataId=old.yml", { content: "server:\n  port: 80800\n" });
  await page.setViewportSize({ width: 1366, height: 650 });
  await page.goto("/console/settings/rules");
  await page.getByRole("link", { name: "New rule" }).first().click();
  const editor = page.locator(".cm-content");
  await editor.click();
  await page.keyboard.press("Control+a");
  await page.keyboard.insertText('{"type": "int"}');
  await expect(page.locator("#problems")).toContainText("type: expected one of: array, boolean");
  await page.keyboard.press("Control+a");
  await page.keyboard.insertText(schema);
  await page.locator("#name").fill("ports");
  await page.locator("#namespaces").fill("public");
  await page.getByLabel("Data ID").fill("*.yml");
  await page.getByLabel("Refuse invalid contents").check();
  await expect(page.getByRole("button", { name: "Save" })).toBeInViewport({ ratio: 1 });
  await page.getByLabel("Data ID").press("Enter");
  await expect(page.getByRole("alert")).toContainText("1 existing configuration breaks this rule");
  await expect(page.getByRole("region", { name: "Existing configurations" })).toContainText("old.yml Line 2, server.port: must be at most 65535");
  await accessible(page);
  await page.getByRole("button", { name: "Enforce anyway" }).click();
  await expect(page.locator("#toasts")).toContainText("Saved ports.");
  await expect(page.locator("#rule-answer")).toContainText("1 of 1 checked configurations break this rule.");
  await expect(page.getByRole("link", { name: /old\.yml/ })).toBeInViewport({ ratio: 1 });
  await expect(editor).toBeVisible();
  await page.getByLabel("More actions").click();
  await page.locator("#remove-rule > summary").click();
  await expect(page.getByRole("dialog", { name: "Delete ports?" })).toBeVisible();
  await page.goto("/console/settings/rules");
  await expect(page.locator("#rules tbody tr")).toContainText(["ports"]);
  await expect(page.locator("#rules")).toContainText("Enforced");
  await accessible(page);
});

test("the editor completes keys and values, and an invalid content isn't published", async ({ page, watch }) => {
  watch.allow(/400 for .*review/, /status of 400/);
  await server.api("PUT", "/schemas/shop", { namespaces: ["public"], dataId: "shop.*", schema, enforced: true });
  await server.api("PUT", "/config?dataId=shop.yml", { content: "server:\n  port: 80\n", type: "yaml" });
  await page.goto("/console/config/edit?group=DEFAULT_GROUP&dataId=shop.yml");
  const editor = page.locator(".cm-content");
  await expect(page.locator("#problems")).toContainText(/No problems/);
  await editor.click();
  await page.keyboard.press("Control+End");
  // The user types on while the request for the indentation, which suggests nothing, is on its way.
  await page.route("**/check/complete*", (route) => page.keyboard.type("sh").then(() => route.continue()), { times: 1 });
  await page.keyboard.insertText("  ");
  const list = page.getByRole("listbox", { name: "Completions" });
  await expect(list).toContainText("shutdown");
  await expect(page.locator(".key-about")).toContainText("What happens to running requests");
  await list.getByRole("option", { name: "shutdown" }).click();
  await expect(list).toContainText("graceful");
  await list.getByRole("option", { name: "graceful" }).click();
  await expect(editor).toContainText("shutdown: graceful");

  await page.locator(".cm-line", { hasText: "port" }).getByText("port").hover();
  await expect(page.locator(".cm-tooltip-hover")).toContainText("Port of the shop");
  await editor.click();
  await page.keyboard.press("Control+Home");
  await page.keyboard.press("ArrowDown");
  await page.keyboard.press("End");
  await page.keyboard.type("800");
  await expect(page.locator("#problems")).toContainText("must be at most 65535");
  await page.getByRole("button", { name: "Review and publish" }).click();
  await expect(page.getByRole("alert")).toContainText(/This content breaks \d validation rules?: .*shop\./);
  expect((await server.api<{ content: string }>("GET", "/config?dataId=shop.yml")).content).toBe("server:\n  port: 80\n");

  await page.goto("/console/config/new");
  await page.getByLabel("Data ID").fill("shop.json");
  await page.getByLabel("Data ID").blur();
  await expect(page.getByLabel("Type").locator("option:checked")).toContainText(/json/i); // the same response says that rules apply
  await editor.click();
  await page.keyboard.type('{"');
  await expect(list).toContainText("server");
  await list.getByRole("option", { name: "server" }).click();
  await expect(editor).toHaveText('{"server": }');
});

test("a refused Publish to all stays on the configuration's page", async ({ page, watch }) => {
  watch.allow(/400 for .*canary\/promote/, /status of 400/);
  await server.publish("late.yml", "workers: 4\n");
  const canary = new URLSearchParams({ dataId: "late.yml", group: "DEFAULT_GROUP", content: "workers: 400\n" });
  await fetch(`${server.url}/nacos/v1/cs/configs`, { method: "POST", headers: { betaIps: "10.0.0.1" }, body: canary });
  const limit = JSON.stringify({ properties: { workers: { maximum: 64 } } });
  await server.api("PUT", "/schemas/late", { namespaces: ["public"], dataId: "late.yml", schema: limit, enforced: true });
  await page.goto(configPath("late.yml"));
  await page.locator("summary", { hasText: "Publish to all" }).click();
  await page.getByRole("dialog").getByRole("button", { name: "Publish to all" }).click();
  await expect(page.locator("#refusal")).toContainText("late.yml breaks the validation rule late");
  await expect(page).toHaveURL(/\/console\/config\?.*dataId=late.yml/);
  await accessible(page);
});
