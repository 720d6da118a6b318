// Tests that a page says when it has stopped following the server.
import type { Route } from "@playwright/test";
import { accessible, expect, Server, testOn } from "./fixture.ts";

const server = new Server();
const test = testOn(server);

test("a list says that it is paused while a row is selected, and then catches up", async ({ page }) => {
  await server.publish("first.yaml", "a: 1\n");
  await page.goto("/console/configs?ns=public");
  const box = page.locator("input[name=row]").first();
  const place = await box.boundingBox();
  await box.check();
  await expect(page.locator("#connection")).toContainText(/^Paused\. Last update: \d\d:\d\d:\d\d\.$/);
  expect(await box.boundingBox(), "the notice must not move the rows").toEqual(place);
  await accessible(page);
  await server.publish("second.yaml", "a: 1\n");
  await box.uncheck();
  await expect(page.locator("#found")).toContainText("second.yaml");
  await expect(page.locator("#connection")).toBeHidden();
});

test("a page says that it is out of date while its refreshes hang, or return another page", async ({ page }) => {
  await page.clock.install();
  await page.goto("/");
  const banner = page.locator("#connection");
  const address = (await page.locator("#now").getAttribute("hx-get"))!;
  const isRefresh = (url: URL) => url.href === new URL(address, server.url).href;
  const route = await new Promise<Route>((hang) => void page.route(isRefresh, hang));
  await page.clock.fastForward(11_000);
  await expect(banner).toContainText("This page may be out of date");
  await page.unroute(isRefresh);
  await route.continue().catch(() => {}); // removing the route may have let it continue
  await expect(banner).toBeHidden();

  await page.route(isRefresh, (proxy) => proxy.fulfill({ contentType: "text/html", body: "<h1>Maintenance</h1>" }));
  await expect(banner).toContainText("This page may be out of date");
});
