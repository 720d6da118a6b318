// Follows a bad change from its publish to the recovery. The application stays connected and registered, and only its
// health endpoint fails, as in Spring.
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { accessible, configPath, expect, measured, Server, shoot, testOn, withoutSidewaysScroll } from "./fixture.ts";
import { fetchFrom } from "./listeners.ts";
import { noHeartbeats } from "./server.ts";
import { orderService, pool, startClients, stopClients } from "./shop.ts";

const server = new Server({ "probe-networks": "127.0.0.0/8" });
const test = testOn(server);

test("a bad change is followed from its publish to the recovery", async ({ page, context }) => {
  await server.addNamespace("prod", "Production");
  await server.publish(orderService, pool(20), { type: "yaml", operator: "alice" });
  const clients = await startClients(server, orderService, "order-service", 1, 3);
  let firstFailure = 0;
  const endpoints = clients.map(() =>
    createServer(async (_, response) => {
      const works = !(await server.content(orderService).catch(() => ""))?.includes("size: 0");
      if (!works) firstFailure ||= Date.now();
      response.writeHead(works ? 200 : 503).end();
    }),
  );
  for (const [i, { ip }] of clients.entries()) {
    await once(endpoints[i]!.listen(0, ip), "listening");
    const metadata = JSON.stringify({ "nacre.health.path": "/health", ...noHeartbeats });
    const query = new URLSearchParams({ namespaceId: "prod", serviceName: "order-service", ip, port: String((endpoints[i]!.address() as AddressInfo).port), metadata });
    expect(await (await fetchFrom(ip, `${server.url}/nacos/v1/ns/instance?${query}`, { method: "POST" })).text()).toBe("ok");
  }
  const slow = { timeout: 120_000 }; // no incident starts in the first minute of a server
  const outcome = page.locator(".outcome-long");
  const passed = "[title*='passed a health check']";
  await page.goto(configPath(orderService));
  await expect(outcome.locator(passed)).toHaveText("3/3 received", slow);

  await page.goto(configPath(orderService, "edit"));
  await page.locator(".cm-content").click();
  await page.keyboard.press("Control+a");
  await page.keyboard.insertText(pool(0));
  await page.getByRole("button", { name: "Review and publish" }).click();
  await page.getByRole("radio", { name: /All clients/ }).check();
  await page.getByRole("button", { name: "Publish to Production" }).click();
  await expect(outcome).toContainText(/Failed.*order-service failed health checks on \d of 3 instances/s, slow);
  measured("from the first failed check to Failed on the author's page", Date.now() - firstFailure, 10_000);
  await expect(page.locator("#config-status .badge-good")).toHaveCount(0);
  await accessible(page);
  await shoot(page, "outcome-failed", "light");

  const feed = await context.newPage();
  await feed.goto(configPath(orderService, "history"));
  const row = feed.locator(".version-row", { hasText: "20 → 0" }).filter({ has: feed.locator("[data-outcome]") }).first();
  await expect(row).toContainText("Failed");

  await page.bringToFront();
  await outcome.getByRole("link", { name: "Investigate" }).click();
  const incident = page.locator(".incident");
  await expect(async () => {
    await page.reload();
    await expect(incident).toContainText("Dismiss", { timeout: 1000 });
  }).toPass({ ...slow, intervals: [3000] });
  await expect(incident).toContainText(/Likely cause.*changed order-service\.yml.*pool\.size\s*20 →\s*0/s);
  await expect(incident.locator(".button")).toHaveText(["Undo change"]);
  await accessible(page);
  await page.setViewportSize({ width: 390, height: 800 });
  await withoutSidewaysScroll(page);
  await shoot(page, "outcome-investigate", "light");
  await incident.getByRole("link", { name: "Undo change" }).click();
  await page.getByRole("button", { name: "Undo change in Production" }).click();

  const recovered = /Undone by nacos\s*Recovered after \d+ (s|min)/;
  await expect(outcome.last()).toContainText(recovered, slow);
  await expect(page.locator(`.sync-count${passed}`)).toContainText("All 3 received", slow);
  await shoot(page, "outcome-recovered", "light");
  await feed.bringToFront();
  await expect(row.locator("summary .version-outcome")).toHaveText("Undone", slow);
  await expect(row.getByText("Undo change")).toHaveCount(0);
  await stopClients(clients);
  for (const endpoint of endpoints) endpoint.close();
});
