// Tests reviewing and publishing a change, either to all clients or first as a canary release by IP address.
import { Polls } from "./listeners.ts";
import { accessible, configPath, expect, hard, keysBound, Server, testOn } from "./fixture.ts";

const server = new Server({ "trusted-proxies": "127.0.0.1" });
const test = testOn(server);
const publish = (page: import("@playwright/test").Page) => page.getByRole("button", { name: /^(Publish to|Start canary in) / });

async function change(page: import("@playwright/test").Page, key: Parameters<typeof configPath>[0], content: string): Promise<void> {
  await page.goto(configPath(key, "edit"));
  await write(page, content);
}

async function write(page: import("@playwright/test").Page, content: string): Promise<void> {
  await page.locator(".cm-content").click();
  await page.keyboard.press("Control+a");
  await page.keyboard.insertText(content);
  await page.getByRole("button", { name: "Review and publish" }).click();
  await expect(page).toHaveURL(/review/);
  await keysBound(page);
}

test("the review shows what changes by line and by key, both ways, and whom it reaches", async ({ page }) => {
  const key = { group: "orders", dataId: "app.yaml" };
  await server.publish(key, "db:\n  pool:\n    max: 20\n  url: old\nport: 1\nkeep: x\n", { type: "yaml" });
  const polls = new Polls(server, key, 14);
  await expect.poll(async () => (await server.api<{ listeners: number }>("GET", `/delivery?${new URLSearchParams({ group: key.group, dataId: key.dataId })}`)).listeners).toBe(14);
  await change(page, key, `db:\n  url: new ${hard.markup.replaceAll("'", "")}\nport: 2\nkeep: x\nadded: 1\n`);
  await expect(page.locator(".part-title").first()).toContainText("1 removed · 2 changed · 1 added");
  await expect(page.locator(".key-changes li")).toContainText([/db.pool.max\s*Removed/, "db.url", "port", /added\s*Added/]);
  await expect(page.locator(".diff mark").first()).toBeVisible();
  await expect(page.locator(".diff.split")).toHaveCount(0);
  await page.getByRole("button", { name: "Side by side" }).click();
  await expect(page.locator(".diff.split")).toBeVisible();
  await page.getByRole("button", { name: "Unified" }).click();
  await expect(page.locator(".diff.split")).toHaveCount(0);
  await expect(page.locator(".sentence")).toHaveText(/4 keys will change\s+in\s+public/);
  await expect(page.locator("#reach")).toContainText("for 14 clients: poll-0 5, poll-1 5, poll-2 4.");
  await accessible(page);
  await page.getByLabel("Comment").fill(hard.emoji);
  await publish(page).click();
  await expect(page).toHaveURL(/config\/clients.*published=/);
  await expect(page.locator(".sync-count")).toContainText("All 14 received");
  await page.goto(configPath(key, "history"));
  await expect(page.locator(".version-row").first()).toContainText(hard.emoji);
  await expect(page.locator(".version-row").first()).toContainText("nacos");
  await polls.stop();
});

test("what changes nothing is said, and not published", async ({ page }) => {
  const revision = await server.publish("same.txt", "as it is");
  await change(page, "same.txt", "as it is");
  await expect(page.locator(".empty")).toContainText("No changes");
  await expect(publish(page)).toHaveCount(0);
  expect((await server.api<{ formal: { revision: number } | null }>("GET", "/config?dataId=same.txt"))).toBeTruthy();
  await page.goto(configPath("same.txt", "history"));
  await expect(page.locator(".version-row")).toHaveCount(1);
  await expect(page.locator(".version-row")).toContainText(String(revision));
});

test("the button names production", async ({ page }) => {
  await server.addNamespace("live", "Production, Frankfurt");
  const key = { ns: "live", dataId: "p.txt" };
  await server.publish(key, "one");
  await change(page, key, "two");
  await page.getByRole("button", { name: "Publish to Production, Frankfurt" }).click();
  await expect(page).toHaveURL(/published=/);
  expect(await server.content(key)).toBe("two");
});

test("a change while one reviews leads to the merge", async ({ page, watch }) => {
  watch.allow(/409/);
  await server.publish("race.yaml", "a: 1\nb: 2\nc: 3\nd: 4\n", { type: "yaml" });
  await change(page, "race.yaml", "a: 1\nb: 2\nc: 3\nd: mine\n");
  await server.publish("race.yaml", "a: theirs\nb: 2\nc: 3\nd: 4\n", { type: "yaml" });
  await publish(page).click();
  await expect(page.getByRole("heading", { name: "Newer version" })).toBeVisible();
  await page.getByRole("button", { name: "Review and publish" }).click();
  await publish(page).click();
  await expect(page).toHaveURL(/published=/);
  expect(await server.content("race.yaml")).toBe("a: theirs\nb: 2\nc: 3\nd: mine\n");
});

test("a canary reaches the chosen address, is changed, promoted or stopped", async ({ page, watch }) => {
  watch.allow(/400/);
  const key = { group: "orders", dataId: "canary.properties" };
  await server.publish(key, "color=blue\n", { type: "properties" });
  const polls = new Polls(server, key, 2);
  await page.goto(configPath(key));
  await expect(page.locator(".canary")).toHaveCount(0);
  await expect.poll(async () => (await server.api<{ listeners: number }>("GET", `/delivery?${new URLSearchParams({ group: key.group, dataId: key.dataId })}`)).listeners).toBe(2);
  await change(page, key, "color=green\n");
  await page.getByRole("radio", { name: "Canary" }).check();
  await page.getByLabel("Select clients by").selectOption("IP address");
  await publish(page).click();
  await expect(page.locator(".error").first()).toContainText("Select or enter at least one address");
  await page.getByRole("radio", { name: "Canary" }).check();
  await page.getByLabel("Other addresses").fill("not-an-address");
  await publish(page).click();
  await expect(page.locator("main")).toContainText("not-an-address is not a valid IP address");
  await page.getByLabel("Other addresses").fill("");
  await page.getByRole("checkbox", { name: /127\.0\.0\.1/ }).check();
  await page.evaluate(() => scrollTo(0, 0)); // axe treats links under the page header as obscured
  await accessible(page);
  await publish(page).click();
  await expect(page).toHaveURL(/published=/);
  expect(await server.content(key)).toBe("color=blue\n");
  await page.goto(configPath(key));
  await expect(page.locator("main")).toContainText("Clients at 127.0.0.1");
  await expect(page.locator("main")).toContainText("2 clients receive this canary");
  await expect(page.locator(".diff")).toContainText("green");
  await accessible(page);
  await page.getByText("Publish to all", { exact: true }).first().click();
  await page.locator("details[open]").getByRole("button", { name: "Publish to all" }).click();
  await expect(page.locator("#toasts")).toContainText("to all clients");
  expect(await server.content(key)).toBe("color=green\n");
  await page.goto(configPath(key, "history"));
  await expect(page.locator(".versions")).toContainText("Canary published to all");

  await server.publish(key, "color=red\n", { gray: { ips: "10.0.0.1" } });
  await page.goto(configPath(key));
  await page.getByText("Stop canary", { exact: true }).first().click();
  await page.locator("details[open]").getByRole("button", { name: "Stop" }).click();
  await expect(page.locator("#toasts")).toContainText("Stopped canary");
  await expect(page.locator(".canary")).toHaveCount(0);
  await polls.stop();
});

test("publishing works once, however often one presses", async ({ page }) => {
  await server.publish("once.txt", "zero");
  await change(page, "once.txt", "one");
  await page.route("**/config/publish", async (route) => {
    await new Promise((done) => setTimeout(done, 400)); // not a wait: a slow server
    await route.continue();
  });
  await publish(page).dblclick();
  await expect(page).toHaveURL(/published=/);
  await page.goto(configPath("once.txt", "history"));
  await expect(page.locator(".version-row")).toHaveCount(2);
});

test("a canary starts with 10 %, is widened and promoted", async ({ page }) => {
  const key = { group: "orders", dataId: "share.properties" };
  await server.publish(key, "color=blue\n", { type: "properties" });
  const addresses = Array.from({ length: 20 }, (_, i) => `10.0.3.${i + 1}`);
  const polls = addresses.map((ip) => new Polls(server, key, 1, { "X-Forwarded-For": ip }));
  const green = async (): Promise<string[]> => {
    const query = new URLSearchParams({ dataId: key.dataId, group: key.group });
    const texts = await Promise.all(addresses.map(async (ip) => (await fetch(`${server.url}/nacos/v1/cs/configs?${query}`, { headers: { "X-Forwarded-For": ip } })).text()));
    return addresses.filter((_, i) => texts[i] === "color=green\n");
  };
  await expect.poll(async () => (await server.api<{ listeners: number }>("GET", `/delivery?${new URLSearchParams({ group: key.group, dataId: key.dataId })}`)).listeners).toBe(addresses.length);

  const matches = page.locator("#matches");
  const matching = async () => parseInt((await matches.textContent())!);
  await change(page, key, "color=green\n");
  await page.getByRole("radio", { name: "Canary" }).check();
  await expect(page.getByLabel("Percentage")).toHaveValue("10");
  await expect(matches).toContainText(/^\s*[1-9]\d* of 20 clients match/);
  const few = await matching();
  await expect(matches.getByRole("listitem")).toHaveCount(few);
  await accessible(page);
  await publish(page).click();
  await expect(page).toHaveURL(/published=/);
  await expect(page.locator("main")).toContainText(new RegExp(`(?<!\\d)${few} clients? receives? this canary`));
  await expect(page.locator(".canary")).toContainText(`${few}/${few} received`);
  const first = await green();
  expect(first).toHaveLength(few);

  await page.locator(".canary").getByLabel("More actions").click();
  await page.getByRole("link", { name: "Change clients" }).click();
  await expect(page).toHaveURL(/widen=/);
  await keysBound(page);
  await page.getByLabel("Percentage").fill("50");
  await expect.poll(matching).toBeGreaterThan(few);
  const more = await matching();
  await accessible(page);
  await page.getByRole("button", { name: "Change clients" }).click();
  await expect(page.locator("#toasts")).toContainText("Changed the clients");
  await expect(page.locator(".canary")).toContainText(`${more}/${more} received`);
  const second = await green();
  expect(second).toHaveLength(more);
  expect(second).toEqual(expect.arrayContaining(first));

  await page.getByText("Publish to all", { exact: true }).first().click();
  await page.locator("details[open]").getByRole("button", { name: "Publish to all" }).click();
  await expect(page.locator(".sync-count")).toContainText("All 20 received");
  expect(await green()).toHaveLength(addresses.length);
  await Promise.all(polls.map((one) => one.stop()));
});

test("a guarded rollout takes two actions, and rolls back when its clients stop", async ({ page }) => {
  const key = { group: "orders", dataId: "guarded.properties" };
  await server.publish(key, "color=blue\nsize=1\npool=20\n", { type: "properties" });
  const query = new URLSearchParams({ dataId: key.dataId, group: key.group });
  const clients = Array.from({ length: 20 }, (_, i) => ({ "X-Forwarded-For": `10.0.4.${i + 1}` })).map((headers) => ({ headers, polls: new Polls(server, key, 1, headers) }));
  await expect.poll(async () => (await server.api<{ listeners: number }>("GET", `/delivery?${query}`)).listeners).toBe(clients.length);
  await change(page, key, "color=blue\nsize=1\npool=0\n");
  await page.getByRole("radio", { name: "Guarded" }).check();
  await page.getByLabel("Time per step").fill("60s");
  await accessible(page);
  await page.getByRole("button", { name: "Start rollout" }).click();
  const banner = page.locator(".canary");
  await expect(banner).toContainText("Rollout running");
  await expect(banner).toContainText("2/2 received"); // axe could outlast the step, so tasks.spec.ts runs it on this banner
  await server.publish(key, "color=red\nsize=1\npool=20\n"); // a hot fix is merged
  await server.publish(key, "color=red\nsize=1\npool=30\n"); // a fix of the same key pauses the rollout
  await expect(banner).toContainText(/Update the rollout.*was published after this canary/s);
  await expect(banner.getByRole("button", { name: "Finish now" })).toBeDisabled();
  await server.publish(key, "color=red\nsize=1\npool=20\n"); // without the conflict, it continues
  await expect(banner).toContainText("Rollout running");
  await banner.getByRole("button", { name: "Pause" }).click();
  await expect(banner).toContainText("Paused by");
  await banner.getByRole("button", { name: "Resume" }).click();
  await expect(banner).toContainText("Rollout running");
  for (const { headers, polls } of clients) {
    if ((await (await fetch(`${server.url}/nacos/v1/cs/configs?${query}`, { headers })).text()).includes("pool=0")) await polls.stop();
  }
  await expect(banner).toContainText("2 of 2 canary clients failed, 0 of 18 others.", { timeout: 90_000 });
  await expect(banner).toContainText("Rollout rolled back", { timeout: 90_000 });
  expect(await server.content(key)).toBe("color=red\nsize=1\npool=20\n");
  await expect(banner.locator("li")).toHaveText([/Step 1\s*2 clients\s*Rolled back/, /Step 2\s*\d+ clients/, /Step 3\s*20 clients/]);
  await change(page, key, "color=red\nsize=2\npool=0\n");
  await expect(page.locator("#disturbs")).toContainText(/this value of pool was rolled back.*2 of 2 clients failed/);
  await expect(page.getByRole("radio", { name: "Guarded" })).toBeChecked();
  await page.goto(configPath(key, "history", { lang: "zh-CN" }));
  await expect(page.locator(".versions")).toContainText(/Nacre.*分批发布已回滚|分批发布已回滚.*Nacre/s);
  await expect(page.locator(".versions")).not.toContainText(/Rolled back|percent/);
  await Promise.all(clients.map((one) => one.polls.stop()));
});
