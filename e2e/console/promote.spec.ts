// Tests pending changes, their promotion, the keys by stage, and changes of many files. An action is a click, a shortcut or
// a filled field, from the overview.
import type { Page } from "@playwright/test";
import { accessible, configPath, expect, keysBound, Server, shoot, testOn, within, withoutSidewaysScroll } from "./fixture.ts";

const server = new Server();
const test = testOn(server);
const services = ["cart", "invoice", "order", "payment", "stock"];
const file = (ns: string, service: string) => ({ ns, dataId: `${service}-service.yml` });
const content = (ns: string, service: string, { retries = 3, timeout = "2s", password = `Old-${ns}`, more = "" } = {}) =>
  `spring:\n  datasource:\n    url: jdbc:mysql://mysql.${ns}.example:3306/${service}?useSSL=true\n    password: ${password}\n` +
  `    hikari:\n      maximum-pool-size: ${ns.length * 10} # per instance\n${service}:\n  retries: ${retries}\n  timeout: ${timeout}\n${more}`;

test.beforeAll(async () => {
  for (const [ns, name] of [["dev", "Development"], ["test", "Test"], ["prod", "Production"]] as const) {
    await server.addNamespace(ns, name);
    for (const service of services) await server.publish(file(ns, service), content(ns, service), { type: "yaml", operator: "anna" });
  }
});

async function change(ns: string, service: string, values: Parameters<typeof content>[2], comment: string): Promise<void> {
  await server.publish(file(ns, service), content(ns, service, values), { type: "yaml", operator: "bob", comment });
}

async function task(page: Page, target: number, actions: (() => Promise<unknown>)[]): Promise<void> {
  expect(actions.length).toBeLessThanOrEqual(target);
  await page.goto("/?ns=prod");
  for (const action of actions) {
    await keysBound(page);
    await action();
  }
}

async function inspect(page: Page, name: string): Promise<void> {
  // In a shorter window, axe reports whichever field happens to lie under the bar of a review.
  await page.setViewportSize({ width: 1280, height: 2000 });
  await accessible(page);
  await page.evaluate(() => scrollTo(0, 0));
  for (const colorScheme of ["dark", "light"] as const) {
    await page.emulateMedia({ colorScheme });
    await shoot(page, `promote-${name}`, colorScheme);
  }
  await page.setViewportSize({ width: 390, height: 800 });
  await withoutSidewaysScroll(page);
  await page.setViewportSize({ width: 1280, height: 720 });
}

const answer = (on: Page, key: string, name: string) => on.getByRole("group", { name: `Decision for ${key}`, exact: true }).getByRole("radio", { name });
const press = (page: Page, name: string | RegExp) => page.getByRole("button", { name, exact: true }).click();

test("a value is promoted from the overview in 3 actions, without knowing its file", async ({ page }) => {
  await change("test", "payment", { retries: 5 }, "Retry more often");
  await page.goto("/?ns=prod");
  await expect(page.locator("#waiting")).toContainText(/payment\S* in Test\s*Not yet in Production/);
  await inspect(page, "overview");
  await task(page, 3, [
    () => page.locator("#waiting").getByRole("link", { name: "Promote" }).click(),
    () => page.getByLabel("Comment").fill("Tested for a week"),
    () => page.keyboard.press("Control+Enter"),
  ]);
  await expect(page.locator("#toasts")).toContainText("Promoted 1 configuration to Production.");
  expect(await server.content(file("prod", "payment"))).toBe(content("prod", "payment", { retries: 5 }));
});

test("a week's changes are promoted together, with values for Production", async ({ page }) => {
  await change("test", "cart", { timeout: "5s", more: "cache:\n  size: 500\n  host: redis.test.example\n" }, "Cache the carts");
  await change("test", "order", { retries: 4 }, "Orders time out under load");
  await change("prod", "stock", { timeout: "9s" }, "Slow supplier");
  await server.publish(file("test", "mail"), "mail:\n  host: smtp.test.example\n  password: Test-only-1\n  batch: 50\n", { type: "yaml", operator: "carol" });
  await page.goto(configPath(file("test", "cart")));
  await expect(page.locator("#file-notices")).toContainText("Not yet in Production");
  await inspect(page, "file");

  await page.goto("/console/configs?ns=prod");
  await page.getByRole("link", { name: "Pending", exact: true }).click();
  await expect(page.locator("#changes li")).toHaveCount(3);
  await expect(page.locator("#hot-fixes")).toContainText("stock.timeout");
  await page.locator("#leave summary").click();
  await inspect(page, "pending");
  await page.getByLabel("Data ID or key").fill("order");
  await expect(page.locator("#changes li")).toHaveCount(1);
  await page.getByLabel("Data ID or key").fill("");
  await expect(page.locator("#changes li")).toHaveCount(3);
  await page.getByRole("link", { name: "Promote all" }).click();

  await keysBound(page);
  await expect(page.locator("#tally")).toContainText("1 configuration will be published");
  await expect(page.locator("#tally")).toContainText("2 wait for a decision: cart-service.yml, mail-service.yml");
  await inspect(page, "review");
  const host = page.getByLabel("New value of cache.host");
  await host.fill("redis.prod.example:6379,".repeat(10));
  expect(await host.evaluate((field) => field.scrollWidth <= field.clientWidth && field.scrollHeight <= field.clientHeight)).toBe(true);
  await host.fill("redis.prod.example");
  await host.press("Enter");
  await expect(host).toHaveValue("redis.prod.example");
  await expect(answer(page, "cache.host", "Include")).toBeChecked();
  await page.getByLabel("New value of mail.host").fill("smtp.example");
  await page.getByLabel("New value of mail.password").fill("Own-secret-1");
  await answer(page, "order.retries", "Skip").check();
  await expect(page.locator("#outcome")).not.toContainText("order-service.yml");
  await expect(page.locator("#tally")).toHaveText("2 configurations will be published");
  await expect(page.locator("#open-count")).toHaveText("0 of 3 open");
  await expect(page.locator("#outcome")).toContainText("smtp.example");
  await page.getByLabel("Type Production to confirm").fill("Production");
  await press(page, /^Promote to Production/);
  await expect(page.locator("#changes li")).toHaveCount(1);
  expect(await server.content(file("prod", "cart"))).toBe(content("prod", "cart", { timeout: "5s", more: "cache:\n  size: 500\n  host: redis.prod.example\n" }));
  expect(await server.content(file("prod", "mail"))).toBe("mail:\n  host: smtp.example\n  password: Own-secret-1\n  batch: 50\n");
});

test("a release of nine files is read at a glance, and decided with the keyboard or without scripts", async ({ page, browser, watch }) => {
  const names = ["catalog", "checkout", "gateway", "mailer", "orders", "payments", "search", "shared-mq", "stock"];
  const added: Record<string, string> = {
    payments: "webhook:\n  signing-secret: Test-only-2\n",
    "shared-mq": "rabbitmq:\n  addresses: mq.staging.internal:5672\n  password: Test-only-3\n  prefetch: 20\n  retry: true\n",
    orders: "returns:\n  window-days: 30\n  labels: true\n",
  };
  const publish = (ns: string, name: string, values: Parameters<typeof content>[2], comment = "") =>
    server.publish(file(ns, name), content(ns, name, values), { type: "yaml", operator: "bob", comment });
  await server.addNamespace("shop-staging", "Shop staging");
  await server.addNamespace("shop-prod", "Shop production");
  for (const name of names) for (const ns of ["shop-prod", "shop-staging"]) await publish(ns, name, {});
  await publish("shop-prod", "search", { timeout: "30s" }, "Slow index");
  for (const name of names) await publish("shop-staging", name, { retries: 4, timeout: "1s", more: added[name] }, `Tune ${name}`);
  const review = "/console/configs/promote?from=shop-staging&to=shop-prod";

  await page.goto(review);
  await keysBound(page);
  await expect(page.locator("#tally")).toContainText("6 configurations will be published");
  expect(await page.evaluate(() => document.documentElement.scrollHeight)).toBeLessThan(1800);
  await expect(page.getByRole("button", { name: /^Promote/ })).toBeInViewport();
  await inspect(page, "release");
  await answer(page, "rabbitmq", "Include").press("ArrowRight");
  await expect(page.locator(".overruled")).toHaveCount(4);
  await answer(page, "search.timeout", "Keep").press("Space");
  await expect(page.locator("#tally")).toContainText("1 waits for a decision: payments-service.yml");

  await within(browser, watch, server, { javaScriptEnabled: false }, async (plain) => {
    await plain.goto(review);
    await answer(plain, "rabbitmq", "Keep").check();
    await answer(plain, "search.timeout", "Keep").check();
    await plain.getByLabel("New value of webhook.signing-secret").fill("Own-secret-2");
    await plain.getByLabel("Type Shop production to confirm").fill("Shop production");
    await plain.getByRole("button", { name: /^Promote/ }).click();
    await expect(plain.locator("main")).toContainText("No change in Shop staging is waiting");
  });
  expect(await server.content(file("shop-prod", "shared-mq"))).toBe(content("shop-prod", "shared-mq", { retries: 4, timeout: "1s" }));
  expect(await server.content(file("shop-prod", "search"))).toBe(content("shop-prod", "search", { retries: 4, timeout: "30s" }));
});

test("keys are edited side by side with the keyboard", async ({ page }) => {
  await page.goto(configPath(file("test", "order"), "keys"));
  await keysBound(page);
  await page.getByLabel("order.timeout in Development").fill("3s");
  await inspect(page, "keys");
  await page.getByLabel("Key or value").fill("order.t");
  await expect(page.locator(".key-table tbody tr")).toHaveCount(1);
  await expect(page.locator("textarea.edited")).toHaveValue("3s");
  await page.getByLabel("order.timeout in Development").focus();
  await change("dev", "order", { timeout: "9s" }, "Meanwhile");
  await expect(page.locator("[data-cell-conflicts]")).toContainText("order.timeout in Development was changed to “9s”");
  await shoot(page, "promote-keys-conflict", "light");
  await page.getByLabel("order.timeout in Development").press("Enter");
  await expect(page.locator(".key-changes")).toContainText("order.timeout");
  await page.getByLabel("Overwrite order.timeout in Development").check();
  await shoot(page, "promote-keys-overwrite", "light");
  await press(page, /^Publish to /);
  await expect(page.locator("#toasts").getByRole("link", { name: "Promote to Test" })).toBeVisible();
  expect(await server.content(file("dev", "order"))).toBe(content("dev", "order", { timeout: "3s" }));
});

test("a password is rotated in five files in 7 actions, with one undo", async ({ page }) => {
  const passwords = () => Promise.all(services.map(async (s) => /password: (.*)/.exec((await server.content(file("prod", s)))!)![1]));
  await task(page, 7, [
    () => page.locator("nav .nav a", { hasText: "Configurations" }).click(),
    async () => {
      await page.locator("input[name=q]").fill("key:datasource.password");
      await expect(page.locator("#found-count")).toHaveText("5 matches in 5 configurations");
    },
    () => page.getByRole("checkbox", { name: "Select all on this page" }).check(),
    () => press(page, "Set value…"),
    async () => {
      await page.getByLabel("New value").fill("Rotated-2");
      await expect(page.locator("#outcome")).toContainText("Same change in 5 configurations");
      await inspect(page, "set-value");
    },
    () => page.getByLabel("Type Production to confirm").fill("Production"),
    () => press(page, /^Publish to Production/),
  ]);
  await expect(page.locator("#toasts")).toContainText("Set 5 keys in 5 configurations.");
  expect(await passwords()).toEqual(services.map(() => "Rotated-2"));
  await page.locator("#toasts").getByRole("button", { name: "Undo" }).click();
  await page.getByLabel("Type Production to confirm").fill("Production");
  await press(page, /^Undo change in Production/);
  await expect(page.locator("#toasts")).toContainText("Undid the change");
  expect(await passwords()).toEqual(services.map(() => "Old-prod"));
});

test("one change goes to several namespaces, and its request says where it came from", async ({ page }) => {
  for (const ns of ["berlin", "osaka"]) {
    await server.addNamespace(ns);
    await server.publish(file(ns, "order"), content(ns, "order"), { type: "yaml" });
  }
  await server.requireApproval("prod");
  await page.goto("/console/configs/compare?ns=prod");
  await page.getByRole("link", { name: "Promote to Production" }).click();
  await page.getByText("Select targets").click();
  for (const name of ["berlin", "osaka"]) await page.getByRole("checkbox", { name }).check();
  await press(page, "Apply");
  await expect(page.locator("#outcome")).toContainText("Same change in 3 configurations");
  await inspect(page, "targets");
  await press(page, /^Publish and request/);
  await expect(page.locator("main")).toContainText("2 published · 1 requested");
  await inspect(page, "result");
  await page.getByRole("link", { name: "Request 1" }).click();
  await expect(page.locator(".origin")).toContainText("Promoted from Test");
  await inspect(page, "request");

  await page.goto("/console/configs/compare?ns=prod");
  await page.getByLabel("More actions").click();
  await page.getByRole("link", { name: "Order of stages" }).click();
  await inspect(page, "order");
  await page.getByRole("combobox", { name: "Comes after" }).selectOption("berlin");
  await press(page, "Save changes");
  await page.goto("/console/configs/compare?ns=prod&lang=zh-CN");
  await expect(page.locator("#changes")).toHaveAttribute("aria-label", "已在 berlin 变更，尚未同步到 Production");
});

test("a gateway's routes are reviewed by their names", async ({ page }) => {
  const route = (id: string, timeout: number, path = `/${id}/**`) =>
    `        - id: ${id}\n          uri: lb://${id}\n          predicates:\n            - Path=${path}\n          metadata:\n            timeout: ${timeout}\n`;
  const routes = (...all: string[]) => `spring:\n  cloud:\n    gateway:\n      routes:\n${all.join("")}`;
  const gateway = (ns: string) => ({ ns, dataId: "gateway.yml" });
  const [legacy, own] = [route("legacy", 500), route("website", 100, "/**")];
  for (const ns of ["edge-test", "edge-prod"]) await server.addNamespace(ns, ns);
  await server.publish(gateway("edge-prod"), routes(legacy, route("orders", 1000), route("reports", 9000), own), { type: "yaml" });
  await server.publish(gateway("edge-test"), routes(legacy, route("orders", 1000), route("reports", 3000)), { type: "yaml" });
  await server.publish(gateway("edge-test"), routes(route("orders", 2000), route("reports", 3000), route("pay", 800)), { type: "yaml" });
  await page.goto("/?ns=edge-prod");
  await page.locator("#waiting").getByRole("link", { name: /Promote|Review|Decide/ }).first().click();
  await keysBound(page);
  await expect(page.locator("main")).toContainText("routes[orders].metadata.timeout");
  await inspect(page, "routes");
  await answer(page, "spring.cloud.gateway.routes[pay].id", "Include").check();
  await answer(page, "spring.cloud.gateway.routes[legacy]", "Include").check();
  await press(page, /^Publish to |^Promote to /);
  await expect(page.locator("#toasts")).toContainText("Promoted 1 configuration");
  expect(await server.content(gateway("edge-prod"))).toBe(routes(route("orders", 2000), route("reports", 9000), route("pay", 800), own));
});

test("an empty stage is filled with one answer for each value", async ({ page }) => {
  const depot = (ns: string, name: string) => ({ ns, dataId: `${name}.yml` });
  const text = (host: string, redis: string, db: string) => `redis:\n  host: ${host}\n  password: ${redis}\ndb:\n  password: ${db}\n`;
  const names = ["auth", "files", "jobs"];
  for (const ns of ["depot-test", "depot-prod"]) await server.addNamespace(ns, ns);
  for (const name of names) await server.publish(depot("depot-test", name), text("10.0.0.1", "Same-1", `Own-${name}`), { type: "yaml" });
  await page.goto("/console/configs?ns=depot-test");
  await keysBound(page);
  await page.getByRole("checkbox", { name: "Select all" }).check();
  await press(page, "Promote…");
  await keysBound(page);
  await expect(page.locator("#open-count")).toHaveText("5 of 5 open");
  await expect(page.locator("#decide")).toContainText("Your decision also applies to files.yml, jobs.yml.");
  await inspect(page, "new-stage");
  // The shared questions stand under the first file, and stay open without it.
  await answer(page, "auth.yml", "Skip").check();
  await page.getByLabel("New value of redis.host").fill("10.9.0.1");
  await page.getByLabel("New value of redis.password").fill("Same-2");
  for (const i of [1, 2]) await page.getByLabel("New value of db.password").nth(i).fill(`Prod-${names[i]}`);
  await expect(page.locator("#tally")).toHaveText("2 configurations will be published");
  await page.getByLabel("Type depot-prod to confirm").fill("depot-prod");
  await press(page, /^Publish to |^Promote to /);
  await expect(page.locator("#toasts")).toContainText("Promoted 2 configurations");
  for (const name of names.slice(1)) expect(await server.content(depot("depot-prod", name))).toBe(text("10.9.0.1", "Same-2", `Prod-${name}`));
});

test("edits of keys outlast a filter, another page and Back, in eight stages", async ({ page }) => {
  const rings = ["dev", "test", "uat", "staging", "gray", "prod-eu", "prod-us", "prod-asia"].map((stage) => `big-${stage}`);
  const big = (ns: string) => ({ ns, dataId: "big.properties" });
  const keys = (ns: string) => Array.from({ length: 2000 }, (_, i) => `section${Math.floor(i / 20)}.key${i}=${i === 1999 ? ns : i}\n`).join("");
  for (const ns of rings) {
    await server.addNamespace(ns);
    await server.publish(big(ns), keys(ns), { type: "properties" });
  }
  const cell = (key: string, ns = "big-dev") => page.getByLabel(`${key} in ${ns}`, { exact: true });
  const count = page.locator("[data-edit-count]");
  await page.goto(configPath(big("big-dev"), "keys"));
  await keysBound(page);
  await expect(page.locator(".key-table thead th")).toHaveCount(9);
  await cell("section0.key0").fill("discarded");
  await press(page, "Discard");
  await expect(cell("section0.key0")).toHaveValue("0");
  await cell("section0.key1").fill("first");
  await page.getByRole("link", { name: "Next" }).click();
  await keysBound(page);
  await cell("section5.key100", "big-test").fill("second");
  await page.getByLabel("Key or value").fill("key1500");
  await expect(page.locator(".key-table tbody tr")).toHaveCount(1);
  await cell("section75.key1500").fill("third");
  await expect(count).toHaveText("3");
  await inspect(page, "many-keys");
  await page.getByLabel("Key or value").fill("nothing has this");
  await expect(page.locator(".key-table")).toHaveCount(0);
  await press(page, "Review changes");
  await expect(page.locator("form#review")).toContainText("first");
  await page.goBack();
  await expect(count).toHaveText("3");
  await press(page, "Review changes");
  await press(page, /^Publish to /);
  await expect(page.locator("#toasts")).toContainText("Published 2 configurations.");
  await expect(count).toHaveText("0");
  expect(await server.content(big("big-dev"))).toBe(keys("big-dev").replace("key1=1\n", "key1=first\n").replace("=1500", "=third"));
  expect(await server.content(big("big-test"))).toBe(keys("big-test").replace("=100\n", "=second\n"));
});
