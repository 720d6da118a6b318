// Tests cross-site requests. Another site can link to this server, but can't act through a signed-in user's
// browser.
import { createServer, type Server as Site } from "node:http";
import type { AddressInfo } from "node:net";
import type { BrowserContext, Page } from "@playwright/test";
import { expect, Server, testOn } from "./fixture.ts";

const server = new Server();
const test = testOn(server);

test.describe("a page of another site", () => {
  let site: Site;
  let context: BrowserContext;
  let page: Page;
  // The server is on 127.0.0.1. Using localhost makes this a different site, not just a different port of the same
  // site.
  const address = () => `http://localhost:${(site.address() as AddressInfo).port}/`;
  const form = (id: string, path: string) =>
    `<form id="${id}" method="post" action="${server.url}${path}"><input name="dataId" value="evil"><input name="group" value="g"><input name="content" value="x"><button>Send</button></form>`;

  test.beforeAll(async ({ browser }) => {
    site = createServer((_, answer) => {
      answer.setHeader("Content-Type", "text/html");
      answer.end(`<a href="${server.url}/console/configs?ns=public">Look</a>${form("api", "/nacos/v1/cs/configs")}${form("console", "/console/logout")}
        <iframe src="${server.url}/console/login"></iframe>
        <iframe sandbox="allow-forms allow-scripts" srcdoc='${form("hidden", "/nacos/v1/cs/configs")}<script>document.forms[0].submit()</script>'></iframe>`);
    });
    await new Promise<void>((ready) => site.listen(0, "127.0.0.1", ready));
    context = await browser.newContext({ storageState: await server.session() });
    page = await context.newPage();
  });
  test.beforeEach(() => page.goto(address()));
  test.afterEach(async () => {
    const found = await fetch(`${server.url}/nacos/v1/cs/configs?dataId=evil&group=g`);
    expect(found.status).toBe(404);
  });
  test.afterAll(async () => {
    await context.close();
    site.closeAllConnections();
    site.close();
  });

  test("leads who is signed in to a page, without asking for the password", async () => {
    await page.getByRole("link", { name: "Look" }).click();
    await expect(page.getByRole("heading", { level: 1 })).toHaveText("Configurations");
    await expect(page).toHaveURL(`${server.url}/console/configs?ns=public`);
  });

  for (const [name, id] of [["the API", "#api"], ["the console", "#console"]] as const) {
    test(`sends no form to ${name}`, async () => {
      const answer = page.waitForResponse((r) => r.request().method() === "POST" && r.request().isNavigationRequest() && r.frame() === page.mainFrame());
      await page.locator(`${id} button`).click();
      expect((await answer).status()).toBe(403);
    });
  }

  test("publishes nothing by scripts, and reads nothing as one", async () => {
    const published = page.waitForResponse((r) => r.url().endsWith("/nacos/v1/cs/configs"));
    await page.evaluate((at) => fetch(`${at}/nacos/v1/cs/configs`, { method: "POST", mode: "no-cors", body: new URLSearchParams({ dataId: "evil", group: "g", content: "x" }) }), server.url);
    expect((await published).status()).toBe(403);
    const read = await page.evaluate(
      (src) =>
        new Promise((done) => {
          const script = document.createElement("script");
          Object.assign(script, { src, onload: () => done("loaded"), onerror: () => done("refused") });
          document.head.append(script);
        }),
      `${server.url}/nacos/v1/cs/configs?dataId=a&group=g`,
    );
    expect(read).toBe("refused");
  });

  test("gets no feed and shows no page of the console within its own", async () => {
    const opened = await page.evaluate(
      (at) =>
        new Promise((done) => {
          const socket = new WebSocket(`${at.replace("http", "ws")}/ws/feed`);
          socket.onopen = () => done("open");
          socket.onerror = () => done("refused");
        }),
      server.url,
    );
    expect(opened).toBe("refused");
    await expect(page.frameLocator("iframe >> nth=0").locator("input[type=password]")).toHaveCount(0);
  });
});

test("only a browser that lacks a needed feature is called too old", async ({ page }) => {
  await page.goto("/");
  await expect(page.locator("#old-browser")).toBeHidden();
  await page.route("**/*.css", async (route) => {
    const styles = await (await route.fetch()).text();
    await route.fulfill({ contentType: "text/css", body: styles.replaceAll("light-dark(", "unknown-function(") });
  });
  await page.reload();
  await expect(page.locator("#old-browser")).toBeVisible();
  expect(await page.locator("#old-browser").ariaSnapshot()).toContain("This browser is too old");
});
