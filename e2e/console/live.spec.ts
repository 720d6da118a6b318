// Tests that regions which refresh themselves leave their buttons usable.
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { Page } from "@playwright/test";
import { expect, Server, testOn } from "./fixture.ts";

const server = new Server();
const test = testOn(server);
const receiver = createServer((request, response) => request.resume().on("end", () => response.writeHead(status).end()));
let status = 400;

test.beforeAll(() => once(receiver.listen(0, "127.0.0.1"), "listening"));
test.afterAll(() => void receiver.close());

/** Creates a target with one test message, and opens its page. */
async function openTarget(page: Page, name: string): Promise<void> {
  const url = `http://127.0.0.1:${(receiver.address() as AddressInfo).port}`;
  await server.api("PUT", `/notifications/${name}`, { kind: "webhook", url, events: ["approval.requested"] });
  await server.api("POST", `/notifications/${name}/test`);
  await page.goto(`/console/settings/notifications/target?name=${name}`);
  await expect(page.locator("#live")).toContainText(`Messages to ${name} fail.`);
}

/** Waits for the next two answers that the page gets for its live regions, whether or not it shows them. */
function twoAnswers(page: Page): Promise<void> {
  return page.evaluate(() => {
    let left = 2;
    return new Promise<void>((done) => document.addEventListener("htmx:before:swap", () => --left === 0 && setTimeout(done)));
  });
}

test("Retry stays in place and keeps the focus, and works at every click", async ({ page }) => {
  status = 400;
  await openTarget(page, "refusing");
  const retry = page.getByRole("button", { name: /^Retry/ });
  await retry.focus();
  const button = (await retry.elementHandle())!;
  await twoAnswers(page);
  expect(await button.evaluate((e) => e === document.activeElement)).toBe(true);
  for (let click = 0; click < 10; click++) {
    await expect(page.locator("#live")).toContainText("Failed");
    await twoAnswers(page);
    await page.waitForTimeout(click * 30); // spreads the clicks over the time between two refreshes
    const loaded = page.waitForEvent("load");
    await retry.click({ delay: 120 });
    await loaded;
    await expect(page.locator("#toasts")).toContainText("Sending the message again.");
  }
});

test("a new row doesn't move a button that is being pressed", async ({ page }) => {
  status = 400;
  await openTarget(page, "busy");
  const id = await page.locator("#live input[name=id]").inputValue();
  await page.getByRole("button", { name: /^Retry/ }).hover();
  await page.evaluate(() => {
    const now = performance.now.bind(performance);
    const start = now();
    performance.now = () => start + (now() - start) / 2; // a slow machine must not outlast the longest press
  });
  await page.mouse.down();
  await server.api("POST", "/notifications/busy/test");
  await twoAnswers(page);
  const sent = page.waitForRequest(/retry$/);
  await page.mouse.up();
  expect((await sent).postData()).toContain(id);
});

test("a message that waits can be retried, and the target fails until it is delivered", async ({ page }) => {
  status = 503;
  await openTarget(page, "down");
  await expect(page.locator("#live")).toContainText("Pending");
  await page.getByRole("button", { name: /^Retry/ }).click();
  await expect(page.locator("#toasts")).toContainText("Sending the message again.");
  await expect(page.locator("#live")).toContainText("Messages to down fail.");
  status = 200;
  await page.getByRole("button", { name: "Send test message" }).click();
  await expect(page.locator("#live")).toContainText("The last message was delivered");
  expect(await page.locator("#live").textContent()).not.toContain("Pending");
});

test("the editor names a refused validation", async ({ page, watch }) => {
  watch.allow(/403/);
  await page.route(/\/check\?/, (route) => route.fulfill({ status: 403, json: { error: "denied" } }));
  await page.goto("/console/config/new");
  await page.locator(".cm-content").click();
  await page.keyboard.insertText("a: 1");
  await expect(page.locator("[data-verdict]")).toHaveText("Validation failed: access denied.");
});
