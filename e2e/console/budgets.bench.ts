// Measures the console's response times on a large server. Run it with `make bench-console` on an idle machine.
// It prints timings, and fails only if a page doesn't work.
import type { Page } from "@playwright/test";
import { configPath, expect, keysBound, measured, Server, testOn } from "./fixture.ts";
import { startCrowd } from "./listeners.ts";
import { pause } from "./server.ts";

const server = new Server();
const test = testOn(server);
const key = { group: "team-1", dataId: "service-000001.yaml" };
const servicePath = `/console/service?${new URLSearchParams({ ns: "public", group: "DEFAULT_GROUP", name: "service-0" })}`;
const rounds = 7;

test.describe.configure({ timeout: 600_000 });

test.beforeAll(async () => {
  test.setTimeout(600_000);
  const filler = "# retries, timeouts and addresses of the service\n".repeat(5);
  await server.seed("public", 100_000, (i) => ({
    group: `team-${i % 50}`,
    dataId: `service-${String(i).padStart(6, "0")}.${i % 4 ? "yaml" : "properties"}`,
    type: i % 4 ? "yaml" : "properties",
    content: (i % 4 ? `server:\n  port: ${i}\n` : `server.port=${i}\n`) + filler,
  }));
  // One service with 200 instances, and 1,980 with ten. They don't expire during the run.
  const metadata = JSON.stringify({ zone: "east", "preserved.heart.beat.timeout": "9000000", "preserved.ip.delete.timeout": "9000000" });
  for (let i = 0; i < 20_000; i++) {
    const body = new URLSearchParams({ serviceName: `service-${i < 200 ? 0 : Math.floor(i / 10)}`, ip: `127.1.${i >> 8}.${i & 255}`, port: "8080", metadata });
    const answer = await (await fetch(`${server.url}/nacos/v1/ns/instance`, { method: "POST", body })).text();
    if (answer !== "ok") throw new Error(`register instance: ${answer}`); // 20,000 calls of expect take minutes
  }
  await server.session();
  await pause(10_000); // lets the server finish writing and indexing
});

/** Prints the median of the samples, with their range. */
function report(what: string, samples: number[], budget: number): void {
  const sorted = samples.toSorted((a, b) => a - b).map(Math.round);
  measured(`${what}, ${sorted[0]} to ${sorted.at(-1)} ms, median of ${sorted.length}`, sorted[sorted.length >> 1]!, budget);
}

/** Samples each item in turn, so that a slow moment of the machine affects few samples of each. */
async function sample(what: string, items: string[], budget: number, take: (item: string) => Promise<number>): Promise<void> {
  const samples = items.map((): number[] => []);
  for (let round = 0; round < rounds; round++) {
    for (const [i, item] of items.entries()) samples[i]!.push(await take(item));
  }
  for (const [i, item] of items.entries()) report(`${what} ${item}`, samples[i]!, budget);
}

test("list queries", async () => {
  const headers = { Cookie: (await server.session()).cookies.map((c) => `${c.name}=${c.value}`).join("; ") };
  const paths = [
    ...["", "service-04", "spring.redis.host", "timeouts", "zq", "team-7 type:yaml"].map((q) => `configs?${new URLSearchParams({ q })}`),
    "configs?sort=name", "configs?sort=-modified", "configs?page=900", "activity?kind=change", "services", "services?text=service-19",
    ...["", "?sort=name", "?sort=-address", "?text=127.1.3"].map((query) => `applications/clients${query}`),
    "activity/audit", "activity/audit?text=nothing", "find?q=serv+123",
  ];
  await sample("server time of", paths, 100, async (path) => {
    const from = performance.now();
    const response = await fetch(`${server.url}/console/${path}`, { headers, redirect: "error" });
    await response.arrayBuffer();
    const took = performance.now() - from;
    expect(response.status).toBe(200);
    return took;
  });
});

test("first paint", async ({ page, watch }) => {
  watch.allow(/favicon\.ico/); // requested for the plain text
  await page.goto("/");
  const sections = await page.locator("nav .nav a, #palette-icons a").evaluateAll((links) => links.map((a) => (a as HTMLAnchorElement).pathname));
  const tabs = ["", "edit", "history", "clients"].map((tab) => configPath(key, tab));
  // /readyz is plain text, so it shows how long the browser itself takes.
  await sample("first paint of", ["/readyz", ...sections, "/console/configs?q=timeouts", ...tabs, servicePath], 300, async (path) => {
    await pause(300);
    expect((await page.goto(path))?.status()).toBe(200);
    return page.evaluate(() => new Promise<number>((done) => {
      new PerformanceObserver((paints) => paints.getEntriesByName("first-contentful-paint").forEach((p) => done(p.startTime))).observe({ type: "paint", buffered: true });
    }));
  });
});

/**
 * Types a text into the focused field. For each letter, returns the time from the key press until the server's
 * response has been rendered.
 */
async function type(page: Page, text: string): Promise<number[]> {
  await page.evaluate(() => {
    let pressed = 0;
    const rendered = () => requestAnimationFrame(() => setTimeout(() => console.debug(performance.now() - pressed)));
    addEventListener("keydown", (event) => (pressed = event.timeStamp), { capture: true });
    document.addEventListener("htmx:after:swap", (event) => {
      if ((event as CustomEvent<{ ctx: { sourceElement: Element } }>).detail.ctx.sourceElement.matches(".filters")) rendered();
    });
    // Only the server's results contain the link to the full search.
    const palette = document.getElementById("palette-list")!;
    new MutationObserver(() => palette.querySelector(".icon-search") && rendered()).observe(palette, { childList: true });
  });
  const took: number[] = [];
  for (const letter of text) {
    await pause(250);
    const [message] = await Promise.all([page.waitForEvent("console", (m) => m.type() === "debug"), page.keyboard.press(letter)]);
    took.push(Number(message.text()));
  }
  return took;
}

test("keystroke to result", async ({ page }) => {
  const searches: [path: string, text: string][] = [
    ["/console/configs", "service-0042"], ["/console/configs", "timeouts"], ["/console/services", "service-19"], [servicePath, "127.1.0.19"],
    ["/console/applications/clients", "127.1.33.1"], ["/console/activity/audit", "service-0999"], ["/console/activity", "service-19"],
  ];
  for (const [path, text] of searches) {
    await page.goto(path);
    await keysBound(page);
    await page.keyboard.press("/");
    report(`keystroke to result, "${text}" in ${path}`, await type(page, text), 150);
  }
  await page.goto("/");
  await keysBound(page);
  await page.keyboard.press("Control+k");
  await page.keyboard.press("s"); // the palette asks the server from the second letter on
  report("keystroke to result in the palette", await type(page, "ervice-0042"), 150);
});

for (const clients of [14, 1_000]) {
  test(`publish to ${clients} clients`, async ({ page }) => {
    const stop = startCrowd(server, key, clients);
    const done = `All ${clients.toLocaleString("en")} received`;
    // The click leaves the page, so its time is kept in the session storage.
    await page.addInitScript((text) => {
      addEventListener("click", () => sessionStorage.setItem("clicked", String(Date.now())), { capture: true });
      new MutationObserver((_, observer) => {
        if (!location.search.includes("published=") || !document.querySelector(".sync-count")?.textContent?.includes(text)) return;
        observer.disconnect();
        requestAnimationFrame(() => setTimeout(() => console.debug(Date.now() - Number(sessionStorage.getItem("clicked")))));
      }).observe(document, { childList: true, characterData: true, subtree: true });
    }, done);
    await page.goto(configPath(key, "clients"));
    await expect(page.locator(".sync-count")).toContainText(done, { timeout: 60_000 });
    const took: number[] = [];
    for (let round = 0; round < rounds; round++) {
      await page.goto(configPath(key, "edit"));
      await page.locator(".cm-content").click();
      await page.keyboard.press("Control+a");
      await page.keyboard.insertText(`clients: ${clients}\nround: ${round}\n`);
      await page.getByRole("button", { name: "Review and publish" }).click();
      await page.waitForURL(/review/);
      await pause(500);
      const [message] = await Promise.all([page.waitForEvent("console", (m) => m.type() === "debug"), page.getByRole("button", { name: /^Publish to / }).click()]);
      took.push(Number(message.text()));
    }
    stop();
    report(`click on Publish to "${done}"`, took, 1_000);
  });
}
