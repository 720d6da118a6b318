// Counts the actions of the tasks of a bad day. An action is a click, a shortcut or a filled field, from the overview, in
// Production.
import type { Page } from "@playwright/test";
import { accessible, configPath, expect, keysBound, Server, shoot, testOn, withoutSidewaysScroll } from "./fixture.ts";
import { noHeartbeats, user } from "./server.ts";
import { causeIncident, inProduction, orderService, pool, startClients, stopClients } from "./shop.ts";

const server = new Server();
const test = testOn(server);
test.use({ timezoneId: "Asia/Shanghai" });

/** An incident takes over a minute to start, so it does while the tasks run that need none. */
let incident: Promise<Date>;
test.beforeAll(async () => {
  await server.addNamespace("prod", "Production");
  incident = causeIncident(server);
  incident.catch(() => {}); // the tasks that need it report the error
});

type Action = () => Promise<unknown>;

/** Does a task, and checks that it takes no more actions than its target. */
async function task(page: Page, target: number, actions: Action[], from = "/?ns=prod"): Promise<void> {
  expect(actions.length).toBeLessThanOrEqual(target);
  if (from) await page.goto(from);
  for (const action of actions) {
    await keysBound(page);
    await action();
  }
}

const link = (page: Page, name: string) => () => page.getByRole("link", { name, exact: true }).first().click();
const button = (page: Page, name: string | RegExp) => () => page.getByRole("button", { name, exact: true }).click();
const palette = (page: Page, text: string): Action[] => [
  () => page.keyboard.press("Control+k"),
  () => page.locator("#palette").getByRole("combobox").fill(text),
  () => page.keyboard.press("Enter"),
];

async function undone(page: Page): Promise<void> {
  await expect(page.locator("#toasts")).toContainText("Undid the change");
}

test("find and change a value", async ({ page }) => {
  const key = inProduction("checkout.yml");
  await server.publish(key, "checkout:\n  timeout: 4711\n  retries: 3\n", { type: "yaml" });
  await task(page, 8, [
    ...palette(page, "checkout.timeout"),
    () => page.getByLabel("checkout.timeout in Production").fill("5000"),
    button(page, "Review changes"),
    () => page.getByLabel("Comment").fill("Longer timeout"),
    button(page, /^Publish to Production/),
  ]);
  await expect(page.locator("#toasts")).toContainText("Published 1 configuration");
  expect(await server.content(key)).toBe("checkout:\n  timeout: 5000\n  retries: 3\n");
});

test("open the file that I edited yesterday, in another browser", async ({ page }) => {
  const key = inProduction("shipping.yml");
  await server.publish(key, pool(10), { type: "yaml", operator: user });
  await server.publish(key, pool(11), { operator: "bob" });
  await task(page, 1, [() => page.getByRole("region", { name: "Recent", exact: true }).getByRole("link", { name: "shipping.yml" }).click()]);
  await expect(page.getByRole("heading", { level: 1 })).toHaveText("shipping.yml");
});

test("open a starred application and its file", async ({ page }) => {
  await server.publish(inProduction("rates.yml"), pool(10), { type: "yaml", appName: "billing" });
  await task(page, 4, [...palette(page, "billing"), button(page, "Star")]);
  await expect(page.getByRole("button", { name: "Star" })).toHaveAttribute("aria-pressed", "true");
  await accessible(page);
  await task(page, 2, [
    () => page.getByRole("region", { name: "Starred" }).getByRole("link", { name: "billing" }).click(),
    () => page.getByRole("link", { name: "rates.yml", exact: true }).click(),
  ]);
  await expect(page.getByRole("heading", { level: 1 })).toHaveText("rates.yml");
  await task(page, 2, [() => page.keyboard.press("Control+k"), () => page.keyboard.press("Enter")], "");
  await expect(page.getByRole("heading", { level: 1 })).toHaveText("billing");
});

test("roll back the last change", async ({ page }) => {
  const key = inProduction("invoice.yml");
  for (const size of [10, 11]) await server.publish(key, pool(size), { type: "yaml" });
  await task(page, 4, [...palette(page, "undo invo"), button(page, /^Undo change in Production/)]);
  await undone(page);
  expect(await server.content(key)).toBe(pool(10));
});

test("restore an older version", async ({ page }) => {
  const key = inProduction("refund.yml");
  for (const size of [9, 10, 11, 12]) await server.publish(key, pool(size), { type: "yaml" });
  await task(page, 4, [
    () => page.keyboard.press("Control+k"),
    () => page.locator("#palette").getByRole("combobox").fill("restore refund"),
    () => page.getByRole("option", { name: "pool.size 9 → 10" }).click(),
    button(page, /^Restore this version in Production/),
  ]);
  await expect(page.locator("#toasts")).toContainText("Restored refund.yml");
  expect(await server.content(key)).toBe(pool(10));
});

test("restore an older version, from its file", async ({ page }) => {
  const key = inProduction("voucher.yml");
  const revision = await server.publish(key, pool(9), { type: "yaml" });
  await server.publish(key, pool(10));
  await task(page, 3, [link(page, "History"), link(page, `Restore revision ${revision}`), button(page, /^Restore this version in Production/)], configPath(key));
  await expect.poll(() => server.content(key)).toBe(pool(9));
});

test("create a namespace and its first file", async ({ page }) => {
  await task(page, 8, [
    () => page.locator(".switcher summary").click(),
    link(page, "New namespace"),
    async () => {
      await page.getByLabel("Name", { exact: true }).fill("books");
      await expect(page.getByRole("textbox", { name: "ID", exact: true })).toHaveAttribute("placeholder", "books");
    },
    button(page, "Create with configuration"),
    () => page.getByLabel("Data ID").fill("first.txt"),
    () => page.locator(".cm-content").fill("hello"),
    button(page, "Review and publish"),
    () => page.getByRole("button", { name: /^Publish/ }).click(),
  ]);
  await expect(page.getByRole("heading", { level: 1 })).toHaveText("first.txt");
  expect(await server.content({ ns: "books", dataId: "first.txt" })).toBe("hello");
});

test("one key in three namespaces, with authors", async ({ page }) => {
  for (const [ns, name] of [["test", "Test"], ["staging", "Staging"]] as const) await server.addNamespace(ns, name);
  const values = [["test", "2000", "alice"], ["staging", "500", "bob"], ["prod", "50", "carol"]] as const;
  for (const [ns, value, operator] of values) await server.publish({ ns, dataId: "cache.yml" }, `spring:\n  redis:\n    timeout: ${value}\n`, { type: "yaml", operator });
  await task(page, 3, palette(page, "redis.timeout"));
  for (const [, value, operator] of values) await expect(page.locator(".key-table td", { hasText: operator }).getByRole("textbox")).toHaveValue(value);
});

test("roll out in three steps, from the review", async ({ page }) => {
  const key = inProduction("cart.yml");
  await server.publish(key, pool(10), { type: "yaml" });
  const clients = await startClients(server, key, "cart", 2, 10);
  await page.goto(configPath(key, "edit"));
  await page.locator(".cm-content").click();
  await page.keyboard.press("Control+End");
  await page.keyboard.insertText("color: green\n");
  await button(page, "Review and publish")();
  await expect(page).toHaveURL(/review/);
  await task(page, 2, [() => page.getByRole("radio", { name: "Guarded" }).check(), button(page, /^Start rollout in Production/)], "");
  await expect(page.locator(".canary")).toContainText("Rollout running");
  await expect(page.locator(".canary li")).toHaveText([/Step 1.*client.*\d:\d\d left/, /Step 2.*client/, /Step 3.*client/]);
  await accessible(page);

  await task(page, 4, [...palette(page, "stop canary cart"), () => page.getByRole("dialog").getByRole("button", { name: "Roll back" }).click()]);
  await expect(page.locator("#toasts")).toContainText("Rolled back the rollout");
  await stopClients(clients);
});

test("stop a failing canary", async ({ page }) => {
  const key = inProduction("stock.yml");
  await server.publish(key, pool(10), { type: "yaml" });
  const clients = await startClients(server, key, "stock", 3, 5);
  const selected = clients.slice(0, 3);
  await server.publish(key, pool(0), { gray: { ips: selected.map((c) => c.ip).join(",") } });
  await stopClients(selected);
  const item = page.locator("#attention li:has(.overview-bad)", { hasText: "3 of 3 canary clients disconnected, 0 of 2 others" });
  await task(page, 3, [
    () => item.getByRole("link", { name: "View" }).click({ timeout: 120_000 }), // the overview is live
    () => page.locator("summary", { hasText: "Stop canary" }).click(),
    () => page.getByRole("dialog").getByRole("button", { name: "Stop canary" }).click(),
  ]);
  await expect(page.locator("#toasts")).toContainText("Stopped");
  await stopClients(clients);
});

test("drain a host", async ({ page }) => {
  const metadata = JSON.stringify(noHeartbeats);
  for (const [serviceName, port] of Object.entries({ mail: "8080", search: "8081" })) {
    for (const ip of ["127.0.9.1", "127.0.9.2"]) {
      const body = new URLSearchParams({ namespaceId: "prod", serviceName, ip, port, metadata });
      expect(await (await fetch(`${server.url}/nacos/v1/ns/instance`, { method: "POST", body })).text()).toBe("ok");
    }
  }
  await task(page, 4, [
    ...palette(page, "drain 127.0.9.1"),
    button(page, "Drain host"),
  ]);
  await expect(page.locator("#live tbody tr")).toHaveText([/mail.*(Draining|Offline)/s, /search.*(Draining|Offline)/s]);
});

test("find and undo what broke a service, from its incident on the overview", async ({ page }) => {
  await incident;
  await page.goto(configPath(orderService));
  await expect(page.locator(".outcome-long")).toContainText(/order-service lost 20 of 20 instances.*Undo change/s);
  await page.goto("/?ns=prod");
  await expect(page.locator(".incident").first()).toContainText(/bob changed order-service\.yml.*20 failed.*in order-service/s);
  await accessible(page);
  await shoot(page, "overview-incident", "light");
  await page.setViewportSize({ width: 390, height: 800 });
  await withoutSidewaysScroll(page);
  await task(page, 2, [link(page, "Undo change"), button(page, /^Undo change in Production/)]);
  await undone(page);
  expect(await server.content(orderService)).toBe(pool(20));

  await page.goto(configPath(orderService, "edit"));
  await page.locator(".cm-content").click();
  await page.keyboard.press("Control+a");
  await page.keyboard.insertText(`${pool(0)}color: red\n`);
  await button(page, "Review and publish")();
  await expect(page.locator("#disturbs")).toContainText(/this value of pool\.size was published at .*probably caused an incident/);
  await expect(page.getByRole("radio", { name: /All clients/ })).not.toBeChecked();
});

test("find what broke a service at a time", async ({ page }) => {
  const time = (await incident).toLocaleTimeString("sv", { timeZone: "Asia/Shanghai", timeStyle: "short" });
  await server.publish(orderService, pool(20)); // as after the previous task
  await task(page, 3, palette(page, `order ${time}`));
  await expect(page.locator(".incident.caused")).toContainText(/bob changed.*20 →\s*0.*Undone by/s);
  await expect(page.locator(".incident .button")).toHaveCount(0);
});

test("roll back five configurations", async ({ page }) => {
  await incident; // nothing else changes from here on
  const keys = ["a", "b", "c", "d", "e"].map((name) => inProduction(`price-${name}.yml`));
  for (const size of [1, 2]) for (const key of keys) await server.publish(key, pool(size), { type: "yaml" });
  await task(page, 6, [
    link(page, "Activity"),
    () => page.getByLabel("More actions").click(),
    link(page, "Roll back namespace"),
    () => page.getByRole("region", { name: "Roll back to before a change" }).getByRole("link", { name: "price-a.yml" }).first().click(),
    () => page.locator("input[name=typed]").fill("Production"),
    button(page, /^Roll back in Production/),
  ]);
  await expect(page.locator("#toasts")).toContainText("Rolled back 5 configurations");
  for (const key of keys) expect(await server.content(key)).toBe(pool(1));
});
