// Tests what the manual says about a browser's EventSource, with the manual's own example.
import { readFileSync } from "node:fs";
import { createServer, request } from "node:http";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { expect, type Page, test } from "@playwright/test";
import { freePort, password, Server, user } from "./server.ts";

const server = new Server({ auth: "on" });
const login = `Basic ${btoa(`${user}:${password}`)}`;
const example = /```js\n(.*?)```/s.exec(readFileSync(join(import.meta.dirname, "../../docs/api.md"), "utf8"))![1];

async function api(method: string, path: string, body: unknown): Promise<{ token: string }> {
  const headers = { Authorization: login, "Content-Type": "application/json" };
  const answer = await fetch(`${server.url}/nacre/v1${path}`, { method, headers, body: JSON.stringify(body) });
  expect(answer.status, `${method} ${path}`).toBe(200);
  return (await answer.json()) as { token: string };
}

const publish = (dataId: string) => api("PUT", `/config?namespace=accounting&dataId=${dataId}`, { content: "1" });

/** Runs the example. The returned functions say how often it has loaded everything, and which files it has loaded singly. */
async function follow(page: Page) {
  await page.evaluate(`window.loads = 0; window.files = []; ${example} follow(() => loads++, (change) => files.push(change.dataId));`);
  const loads = () => page.evaluate<number>("loads");
  await expect.poll(loads).toBe(1);
  return { loads, files: () => page.evaluate<string[]>("files") };
}

test.beforeAll(async () => {
  await server.start();
  await api("POST", "/namespaces", { id: "accounting", name: "accounting" });
});
test.afterAll(() => server.stop());

test("an EventSource logs in with the console's session, and misses no change in restarts", async ({ browser }) => {
  const context = await browser.newContext({ storageState: await server.session() });
  const page = await context.newPage();
  await page.goto(`${server.url}/console/account`);
  const { files } = await follow(page);
  await page.evaluate(`window.plain = new EventSource("/nacre/v1/feed?after=now")`);
  const plainState = () => page.evaluate<number>("plain.readyState");
  await expect.poll(plainState).toBe(1);

  const published = [];
  for (const signal of ["SIGTERM", "SIGKILL"] as const) {
    await server.restart(signal);
    await publish(signal); // usually before the browser has reconnected
    published.push(signal);
    await expect.poll(files).toEqual(published);
    await expect.poll(plainState, "an EventSource without an error handler is open again").toBe(1);
  }
  await context.close();
});

test("an EventSource logs in with a proxy's token, and the example recovers from the proxy's 502", async ({ page }) => {
  const { token } = await api("POST", "/tokens", { name: "page", namespaces: ["accounting"], access: "read" });
  const proxy = createServer((from, to) => {
    if (!from.url?.startsWith("/nacre/")) return void to.setHeader("Content-Type", "text/html").end("<title>Prices</title>");
    const headers = { ...from.headers, authorization: `Bearer ${token}` };
    const forwarded = request(server.url + from.url, { headers, agent: false }, (answer) => {
      pipeline(answer, to.writeHead(answer.statusCode!, answer.headers), () => {});
    });
    forwarded.on("error", () => (to.headersSent ? to.destroy() : to.writeHead(502).end())).end();
  });
  const port = await freePort([]);
  await new Promise<void>((ready) => proxy.listen(port, "127.0.0.1", ready));
  try {
    await page.goto(`http://prices.test:${port}/`);
    const { loads, files } = await follow(page);
    await page.evaluate(`window.plain = new EventSource("/nacre/v1/feed?after=now")`);
    await publish("before");
    await expect.poll(files).toEqual(["before"]);

    let loadsBefore = 0;
    await server.restart("SIGTERM", async () => {
      await expect.poll(() => page.evaluate("plain.readyState === EventSource.CLOSED"), "a 502 closes an EventSource for good").toBe(true);
      loadsBefore = await loads();
    });

    await expect.poll(loads).toBeGreaterThan(loadsBefore);
    await expect.poll(() => publish("after").then(files)).toContain("after");
  } finally {
    proxy.closeAllConnections();
    proxy.close();
  }
});
