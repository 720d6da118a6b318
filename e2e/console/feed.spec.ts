// The Activity page.
import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import type { Page } from "@playwright/test";
import { accessible, Cluster, expect, Server, shoot, testOn } from "./fixture.ts";

const server = new Server();
const test = testOn(server);
const rows = (page: Page) => page.locator("#activity > .timeline > ol > .timeline-row");
const state = (page: Page) => page.locator("[data-state]");
const news = (page: Page) => page.locator(".activity-new");

test("a change appears live and expands to its differences, while new rows wait", async ({ page }) => {
  await server.publish("live.yaml", "a: 1\n", { type: "yaml" });
  await page.setViewportSize({ width: 1440, height: 900 });
  await page.goto("/console/activity?kind=change");
  await expect(state(page)).toHaveText("Live");
  await server.publish("live.yaml", "a: 2\n", { operator: "alice" });
  const row = rows(page).first();
  await expect(row).toContainText("a 1 → 2");
  expect((await row.boundingBox())!.y).toBeLessThanOrEqual(220);
  await expect(row.locator(".timeline-outcome")).toHaveText("No clients");
  await row.locator("summary").first().click();
  await expect(row.locator(".diff tr.add")).toHaveCount(1);
  await expect(state(page)).toHaveText("Paused");
  const place = await row.boundingBox();
  await server.publish("live.yaml", "a: 1\n", { operator: "bob" });
  await server.publish("later.yaml", "x");
  await expect(news(page)).toHaveText("2 new");
  await expect(row.locator(".timeline-outcome")).toHaveText("Undone");
  expect(await row.boundingBox()).toEqual(place);
  await accessible(page);
  await news(page).click();
  await expect(row).toContainText("later.yaml");
  await expect(rows(page).nth(1)).toContainText(/bob.*live\.yaml.*a\s+2 → 1/);
  await expect(state(page)).toHaveText("Live");
});

test("a live burst is one row that opens, and a search finds live rows by their keys", async ({ page }) => {
  await page.goto("/console/activity?q=key:run");
  await expect(state(page)).toHaveText("Live");
  for (let i = 0; i < 40; i++) await server.publish("job.yaml", `run: ${i}`, { type: "yaml", operator: "robot" });
  await expect(rows(page)).toHaveText([/40 changes/]);
  await rows(page).hover();
  for (let i = 40; i < 52; i++) await server.publish("job.yaml", `run: ${i}`, { operator: "robot" });
  await expect(news(page)).toHaveText("12 new");
  await rows(page).getByText("40 changes").click();
  const changes = rows(page).locator(".timeline-row");
  await expect(changes).toHaveCount(40);
  await changes.first().getByText("38 → 39").click();
  await expect(changes.first().locator(".diff tr.add")).toHaveCount(1);
  await accessible(page);
});

test("scrolling holds the list, and a restart of the server doesn't end it", async ({ page, watch }) => {
  watch.allow(/WebSocket/, /ERR_/, /50[23]/);
  for (let i = 0; i < 30; i++) await server.publish(`row-${i}`, "x", { operator: `user-${i}` });
  await page.goto("/console/activity?kind=change");
  await page.mouse.wheel(0, 400);
  await expect(state(page)).toHaveText("Paused");
  await server.restart();
  await server.publish("after-restart", "x");
  await expect(news(page)).toHaveText("1 new");
  await page.mouse.wheel(0, -2000);
  await expect(rows(page).first()).toContainText("after-restart");
  await expect(rows(page).nth(1)).toContainText("row-29");
});

test("a wall screen says that it is disconnected, and misses nothing when another node takes over", async ({ browser }) => {
  const cluster = new Cluster();
  let behind: Server = cluster;
  const balancer = createServer((near) => {
    const far = connect(behind.port, "127.0.0.1");
    near.pipe(far).pipe(near);
    near.on("error", () => far.destroy());
    far.on("error", () => near.destroy());
  });
  try {
    await cluster.start();
    await once(balancer.listen(0, "127.0.0.1"), "listening");
    const front = new Server();
    front.url = `http://127.0.0.1:${(balancer.address() as AddressInfo).port}`;
    const context = await browser.newContext({ baseURL: front.url, storageState: await front.signIn() });
    const page = await context.newPage();
    await page.goto("/console/activity?wall=1&kind=change");
    await expect(state(page)).toHaveText("Live");
    await expect(page.locator("#menu")).toBeHidden();
    const other = cluster.others[0]!;
    const published: string[] = [];
    const publish = async (count: number) => {
      for (let i = 0; i < count; i++) {
        const name = `file-${published.length}`;
        await expect(() => other.publish(name, "x", { operator: name })).toPass({ timeout: 60_000 }); // during the election
        published.unshift(name);
      }
    };
    await publish(5);
    await cluster.kill();
    await publish(5);
    await expect(state(page)).toContainText(/Disconnected since ([\d-]{10} )?\d\d:\d\d:\d\d/); // with the date after midnight
    await accessible(page);
    await shoot(page, "wall-disconnected", "light");
    behind = other;
    await publish(5);
    const names = async () => [...new Set(await rows(page).locator(".timeline-name b").allTextContents())]; // a retry can publish twice
    await expect.poll(names).toEqual(published);
    await expect(state(page)).toHaveText("Live");
    await context.close();
  } finally {
    balancer.close();
    await cluster.stop();
  }
});

test("a typed period and the filters are in the address", async ({ page }) => {
  await page.goto("/console/activity");
  await page.getByRole("searchbox", { name: "Filter" }).fill("user:carol");
  await page.keyboard.press("Enter");
  await expect(page).toHaveURL(/q=user%3Acarol/);
  await expect(state(page)).toHaveText("Live");
  await page.locator(".filters summary").click();
  await page.getByLabel("From", { exact: true }).fill("2020-01-01 10:00");
  await page.getByLabel("To", { exact: true }).fill("2020-01-01 11:00");
  await page.keyboard.press("Enter");
  await expect(page).toHaveURL(/from=\d+&q=user%3Acarol&to=\d+/);
  await expect(page.locator(".empty")).toContainText("No matching activity");
  await expect(state(page)).toHaveCount(0);
  await page.locator(".filters summary").click();
  await page.getByLabel("To", { exact: true }).fill("");
  await page.getByRole("button", { name: "Show time range" }).click();
  await expect(page).toHaveURL(/from=\d{13}&q=user%3Acarol$/);
  await expect(state(page)).toHaveText("Live");
});

test("filters apply in place, and replace those of the address", async ({ page }) => {
  await server.publish("filtered.yaml", "x");
  await page.goto("/console/activity?q=user:nobody");
  await expect(state(page)).toHaveText("Live");
  await page.getByRole("searchbox", { name: "Filter" }).fill("filtered");
  await expect(rows(page)).toHaveCount(1);
  const kind = page.locator("select[name=kind]");
  await kind.focus();
  await kind.selectOption("incident");
  await expect(page).toHaveURL(/q=filtered&kind=incident/);
  await expect(rows(page)).toHaveCount(0);
  await expect(kind).toBeFocused();
});

test("an invalid filter says why while it is typed", async ({ page, watch }) => {
  watch.allow(/400/);
  await server.publish("mistyped.yaml", "x");
  await page.goto("/console/activity");
  const filter = page.getByRole("searchbox", { name: "Filter" });
  await filter.fill("changed:bogus");
  await expect(page.locator("#activity").getByRole("alert")).toContainText("changed");
  await expect(rows(page)).toHaveCount(0);
  await filter.fill("mistyped");
  await expect(rows(page)).toHaveCount(1);
  await expect(page.locator("#activity").getByRole("alert")).toBeHidden();
});

test("the list of a session that has ended ends, too", async ({ browser, watch }) => {
  watch.allow(/401/, /403/);
  const context = await browser.newContext({ baseURL: server.url, storageState: await server.signIn() });
  const page = await context.newPage();
  await page.goto("/console/activity");
  await expect(state(page)).toHaveText("Live");
  await page.request.post("/console/logout", { headers: { "X-CSRF-Token": (await page.locator("meta[name=csrf]").getAttribute("content"))! } });
  await server.publish("secret-after-logout", "x");
  await expect(state(page)).toContainText("You are signed out");
  await expect(page.locator("#activity")).not.toContainText("secret-after-logout");
  await context.close();
});
