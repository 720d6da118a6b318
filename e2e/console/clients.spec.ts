// Tests the live list of listeners, using long-polling clients and the Nacos Go SDK.
import { readFileSync } from "node:fs";
import { accessible, configPath, expect, measured, Server, testOn } from "./fixture.ts";
import { GrpcListener } from "./grpc-listener.ts";
import { Polls, SDK } from "./listeners.ts";

const server = new Server();
const test = testOn(server);
const key = { group: "orders", dataId: "listened.yaml" };
const rows = "#live tbody tr";
const groups = ".client-groups > details";
let sdks: SDK[] = [];

test.beforeAll(() => SDK.build());
test.afterAll(async () => {
  await Promise.all(sdks.map((s) => s.stop()));
});

/**
 * Starts SDK clients, at most five per process, because the SDK limits each process to five reads of a
 * configuration per second.
 */
async function sdk(clients: number, app: string, of = key): Promise<void> {
  sdks.push(await SDK.start(server, of, Math.min(clients, 5), app));
  if (clients > 5) await sdk(clients - 5, app, of);
}

test("nobody listens: the page says what makes a client appear", async ({ page }) => {
  await server.publish(key, "a: 1\n", { type: "yaml" });
  await page.goto(configPath(key, "clients"));
  await expect(page.locator(".empty")).toContainText("No clients yet");
  await accessible(page);
  await page.goto("/console/applications/clients");
  await expect(page.locator(".empty")).toContainText("No connected clients");
});

test("fifty that listen receive it after a publish, without a reload; who is stopped is behind, with for how long", async ({ page }) => {
  const polls = new Polls(server, key, 35);
  await sdk(13, "orders-svc");
  const slow = Array.from({ length: 2 }, () => new GrpcListener(server, key, "pay-svc"));
  const holdBack = (stuck: boolean) => slow.forEach((client) => (client.stuck = stuck));
  await page.goto(configPath(key, "clients"));
  await expect(page.locator(`${groups} li`)).toHaveCount(50);
  await expect(page.locator(".sync-count")).toContainText("All 50 received");
  await expect(page.locator(groups).filter({ hasText: "orders-svc" })).toContainText(/13\/13\s*Go \d/);
  await expect(page.getByRole("heading", { name: "Not received" })).toHaveCount(0);

  holdBack(true);
  const from = Date.now();
  const revision = await server.publish(key, "a: 2\n", { type: "yaml" });
  await page.goto(configPath(key, "clients", { published: String(revision) }));
  await expect(page.locator(".sync-count")).toContainText("2 of 50 clients have not received it.");
  measured("from the publish to 48 of 50 received on screen", Date.now() - from, 1_000);
  const behind = page.locator(rows).filter({ hasText: "pay-svc" }).first();
  await expect(behind).toContainText(/(Pending|Stale) +for \d+ (s|min)/); // stale if the page took seconds to load
  const seconds = async () => {
    const [, number, unit] = /for (\d+) (s|min)/.exec((await behind.textContent()) ?? "") ?? [];
    return Number(number) * (unit === "min" ? 60 : 1);
  };
  const first = await seconds();
  await expect.poll(seconds).toBeGreaterThan(first);
  await expect(page.locator(groups).first()).toContainText(/pay-svc\s*0\/2/);

  // A filter opens the matching application, and keeps its text and the focus while the page refreshes.
  await page.getByRole("searchbox").fill("pay-");
  await expect(page.locator(`${groups}[open]`)).toHaveText([/pay-svc/]);
  const filtered = await seconds();
  await expect.poll(seconds).toBeGreaterThan(filtered);
  await expect(page.getByRole("searchbox")).toBeFocused();
  await expect(page.getByRole("searchbox")).toHaveValue("pay-");
  await expect(page.locator("#csv")).toHaveAttribute("href", /text=pay-/);

  holdBack(false);
  const back = Date.now();
  await page.goto(configPath(key, "clients", { published: String(revision) }));
  await expect(page.locator(".sync-count")).toContainText("All 50 received after");
  measured("from going on to all received on screen", Date.now() - back, 5_000);

  await page.getByRole("combobox").first().selectOption({ label: "Not received" });
  await expect(page).toHaveURL(/state=/);
  holdBack(true);
  await server.publish(key, "a: 3\n", { type: "yaml" });
  await expect(page.locator(rows)).toHaveCount(2);
  await page.getByRole("button", { name: /Notify 2 clients/ }).click();
  await expect(page.locator("#toasts")).toContainText("Notified 2 clients");
  holdBack(false);
  await expect(page.locator(".sync-count")).toContainText("All 50 received");

  // Clients that ignore notifications aren't dropped: they stay out of sync for as long as axe runs.
  polls.stuck = true;
  await server.publish(key, "a: 2\nb: 1\n", { type: "yaml" });
  await page.goto(configPath(key, "clients"));
  await expect(page.locator(".sync-count")).toContainText("35 of 50 clients have not received it.");
  await accessible(page);
  polls.stuck = false; // clients that leave between polls still count for a while
  await expect(page.locator(".sync-count")).toContainText("All 50 received");
  await Promise.all([polls, ...slow].map((clients) => clients.stop()));
});

test("fourteen clients of the SDK reach 14 of 14 as one watches", async ({ page }) => {
  await Promise.all(sdks.splice(0).map((s) => s.stop()));
  const other = { ...key, dataId: "fourteen.yaml" }; // the clients that left `key` stay in its total
  await server.publish(other, "a: 2\n", { type: "yaml" });
  await sdk(14, "orders-svc", other);
  await page.goto(configPath(other, "clients"));
  await expect(page.locator(".sync-count")).toContainText("All 14 received");
  await page.goto(configPath(other, "edit"));
  await page.locator(".cm-content").click();
  await page.keyboard.press("Control+a");
  await page.keyboard.insertText("a: 3\n");
  await page.getByRole("button", { name: "Review and publish" }).click();
  const from = Date.now();
  await page.getByRole("button", { name: /^Publish to / }).click();
  await expect(page.locator(".sync-count")).toContainText("All 14 received after");
  measured("from the click on Publish to 14 of 14 received on screen", Date.now() - from, 1_000);
});

test("a client's page says who it is and all that it listens for; the list is filtered and saved", async ({ page }) => {
  const polls = new Polls(server, { ns: "public", dataId: "one.txt" }, 3, { "Client-AppName": "filtered-app" });
  await server.publish("one.txt", "1");
  await page.goto("/console/applications/clients");
  await page.getByRole("searchbox").fill("filtered-app");
  await expect(page.locator(rows)).toHaveText([/filtered-app/]);
  await expect(page).toHaveURL(/text=filtered-app/);
  await accessible(page);
  await page.locator(rows).first().getByRole("link").first().click();
  await expect(page).toHaveURL(/console\/client\?id=/);
  await expect(page.getByRole("row").filter({ hasText: "one.txt" })).toContainText("Received");
  await expect(page.locator("main")).toContainText("filtered-app");
  await accessible(page);
  await page.goto(configPath("one.txt", "clients"));
  const downloading = page.waitForEvent("download");
  await page.locator("main .head .menu > summary").click();
  await page.getByRole("link", { name: "CSV" }).click();
  const csv = readFileSync(await (await downloading).path(), "utf8");
  expect(csv.trim().split("\n")).toHaveLength(4);
  expect(csv).toContain("filtered-app");
  await page.goto(configPath("one.txt"));
  await expect(page.locator(".outcome-long")).toContainText("3/3 received");
  await polls.stop();
});

test("a client that is gone is said to be", async ({ page, watch }) => {
  watch.allow(/404/);
  await page.goto("/console/client?id=1700000000_127.0.0.1_1");
  await expect(page.locator("main")).toContainText(/not connected/i);
});
