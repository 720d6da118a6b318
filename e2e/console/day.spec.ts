// Follows one change from start to finish: it is tried in the test namespace, promoted to production, approved by a
// colleague, and released as a canary and then to all clients. Along the way, the chat is notified, the audit log
// records each step, and the database password is never shown.
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { Browser, Page } from "@playwright/test";
import { configPath, expect, keysBound, Server, testOn, type Watch, within } from "./fixture.ts";
import { Polls } from "./listeners.ts";
import { password, user } from "./server.ts";

const server = new Server({ "trusted-proxies": "127.0.0.1" });
const test = testOn(server);
const secret = "tr0ub4dor-and-3";
const content = (max: number, db: string) => `spring:\n  datasource:\n    url: ${db}\n    password: ${secret}\npool:\n  max: ${max}\n`;
const tested = { ns: "test", group: "shop", dataId: "order-service.yaml" };
const live = { ...tested, ns: "prod" };

/** Signs a user in, and fails if any response to this user contains the password. */
async function as(browser: Browser, watch: Watch, name: string, work: (page: Page) => Promise<void>): Promise<void> {
  await within(browser, watch, server, { storageState: await server.signIn(name, password) }, async (page) => {
    const leaks: string[] = [];
    page.on("response", async (answer) => {
      const text = await answer.text().catch(() => ""); // redirects have no body
      if (text.includes(secret)) leaks.push(answer.url());
    });
    await work(page);
    expect(await page.content()).not.toContain(secret);
    expect(leaks, `responses to ${name} with the password`).toEqual([]);
  });
}

test("a change goes from test to production", async ({ browser, watch }) => {
  const messages: string[] = [];
  const chat = createServer((request, response) => {
    let body = "";
    request.on("data", (part) => (body += part)).on("end", () => {
      messages.push(body);
      response.end("ok");
    });
  }).listen(0, "127.0.0.1");
  await new Promise((done) => chat.once("listening", done));

  await server.addNamespace("test", "Test");
  await server.addNamespace("prod", "Production");
  await server.publish(tested, content(20, "db.test"), { type: "yaml" });
  await server.publish(live, content(20, "db.prod"), { type: "yaml" });
  await server.send("/console/settings/users", { name: "alice", password, "access-test": "vw", "access-prod": "vw" });
  await server.send("/console/settings/users", { name: "bob", password, "access-prod": "vw" });
  await server.api("PUT", "/notifications/team-chat", {
    kind: "slack", url: `http://127.0.0.1:${(chat.address() as AddressInfo).port}/hook`, events: ["config.changed", "approval.requested", "approval.decided"], namespaces: ["prod"],
  });
  const administrator = { Authorization: `Basic ${btoa(`${user}:${password}`)}` };
  expect((await fetch(`${server.url}/nacre/v1/approvals?namespace=prod&required=true`, { method: "PUT", headers: administrator })).status).toBe(200);
  const addresses = Array.from({ length: 20 }, (_, i) => `10.0.3.${i + 1}`);
  const clients = addresses.map((ip) => new Polls(server, live, 1, { "X-Forwarded-For": ip }));
  await expect.poll(async () => (await server.api<{ listeners: number }>("GET", `/delivery?${new URLSearchParams({ namespace: "prod", group: live.group, dataId: live.dataId })}`)).listeners).toBe(addresses.length);

  await as(browser, watch, "alice", async (page) => {
    await page.goto(configPath(tested, "edit"));
    await keysBound(page);
    await page.locator(".cm-content").click();
    await page.keyboard.press("Control+End");
    for (const key of ["ArrowLeft", "Backspace", "Backspace", "4", "0"]) await page.keyboard.press(key);
    await page.getByRole("button", { name: "Review and publish" }).click();
    await page.getByRole("button", { name: /^Publish to / }).click();
    await expect(page).toHaveURL(/published=/);

    await page.goto(configPath(live)); // a canary starts in the editor
    await expect(page.locator("#file-notices")).toContainText("Pending from Test");
    await page.getByRole("link", { name: "Edit", exact: true }).click();
    await keysBound(page);
    await page.locator(".cm-content").click();
    await page.keyboard.press("Control+End");
    for (const key of ["ArrowLeft", "Backspace", "Backspace", "4", "0"]) await page.keyboard.press(key);
    await page.getByRole("button", { name: "Review and publish" }).click();
    await expect(page.getByText("1 key will change")).toBeVisible();
    await page.getByRole("radio", { name: "Canary" }).check();
    await expect(page.getByLabel("Percentage")).toHaveValue("10");
    await page.getByLabel("Comment").fill("More connections for the sale");
    await page.getByRole("button", { name: "Request approval" }).click();
    await expect(page.locator(".crumbs")).toContainText("Request 1");
    await expect(page.getByRole("button", { name: "Approve" })).toHaveCount(0);
  });

  await as(browser, watch, "bob", async (page) => {
    await page.goto("/console/requests");
    await page.getByRole("link", { name: "More connections" }).click();
    await page.locator("tr.add").hover();
    await page.locator("tr.add .comment-link").click();
    await page.locator(".line-comments").getByLabel("Comment").fill("The database allows 100.");
    await page.locator(".line-comments").getByRole("button", { name: "Add comment" }).click();
    await expect(page.locator(".line-comments")).toContainText("The database allows 100."); // the page sends one form at a time
    await page.getByLabel("More actions").click();
    await page.getByRole("button", { name: "Approve without publishing" }).click();
    await expect(page.getByText("Approved by bob.")).toBeVisible();
    await page.getByRole("button", { name: /^Start canary in / }).click();
    await expect(page.locator("#toasts")).toContainText("Started the canary of request 1.");
  });

  await as(browser, watch, "alice", async (page) => {
    await page.goto(configPath(live));
    const some = /(\d+)\/\1 received/;
    await expect(page.locator(".canary")).toContainText(some);
    const few = Number(some.exec((await page.locator(".canary").textContent())!)![1]);
    expect(few).toBeLessThan(10);
    await page.locator(".canary").getByLabel("More actions").click();
    await page.getByRole("link", { name: "Change clients" }).click();
    await page.getByLabel("Percentage").fill("50");
    await page.getByRole("button", { name: "Change clients" }).click();
    await expect(page.locator("#toasts")).toContainText("Changed the clients");
    await page.getByText("Publish to all", { exact: true }).first().click();
    await page.locator("details[open]").getByRole("button", { name: "Publish to all" }).click();
    await expect(page.locator(".sync-count")).toContainText("All 20 received");
  });
  expect(await server.content(live)).toBe(content(40, "db.prod"));
  await Promise.all(clients.map((one) => one.stop()));

  await expect.poll(() => messages.join("\n")).toMatch(/approv[^]*More connections[^]*order-service\.yaml/i);
  expect(messages.join("\n")).not.toContain(secret);
  chat.close();

  await as(browser, watch, user, async (page) => {
    await page.goto("/console/activity/audit?ns=prod");
    const log = page.locator("main");
    for (const step of [/alice/, /bob/, /Approved a request/, /Published a canary(?! to all)/, /Published a canary to all/]) await expect(log).toContainText(step);
    await page.goto(configPath(live, "history"));
    await expect(page.locator(".versions")).toContainText("Canary published to all");
  });
});
