// Shared fixtures for the console tests: a page that is monitored for errors, the administrator's session, test
// names and helpers.
import { join } from "node:path";
import { test as base, type Browser, type BrowserContext, type BrowserContextOptions, expect, type Locator, type Page } from "@playwright/test";
import { type Key, Server } from "./server.ts";

export { expect } from "@playwright/test";
export { accessible } from "./axe.ts";
export { Cluster, Server } from "./server.ts";

/**
 * Records problems that must not occur on any page: requests to other origins, blocked content, script errors and
 * failed requests.
 */
export class Watch {
  readonly wrong: string[] = [];
  private readonly allowed: RegExp[] = [];

  constructor(private readonly server: Server) {}

  /** Ignores problems that the test expects, such as a rejected form. */
  allow(...patterns: RegExp[]): void {
    this.allowed.push(...patterns);
  }

  of(page: Page): void {
    page.on("request", (request) => {
      const { origin, protocol } = new URL(request.url());
      if (origin !== this.server.url && protocol !== "data:" && protocol !== "blob:") this.note(`request to ${request.url()}`);
    });
    page.on("websocket", (socket) => {
      if (new URL(socket.url()).host !== new URL(this.server.url).host) this.note(`socket to ${socket.url()}`);
    });
    page.on("console", (message) => {
      if (message.type() === "error" || message.type() === "warning") this.note(`console: ${message.text()} ${message.location().url}`);
    });
    page.on("pageerror", (error) => this.note(`script: ${error.message}`));
    page.on("dialog", (dialog) => {
      if (dialog.type() !== "beforeunload") this.note(`dialog: ${dialog.message()}`);
      void dialog.accept();
    });
    page.on("response", (answer) => {
      if (answer.status() >= 400) this.note(`${answer.status()} for ${answer.url()}`);
    });
  }

  private note(text: string): void {
    this.wrong.push(text);
  }

  check(): void {
    expect(this.wrong.filter((w) => !this.allowed.some((a) => a.test(w)))).toEqual([]);
  }
}

interface Fixtures {
  watch: Watch;
}

/**
 * Returns a test function for the given server. The server starts before the first test and stops after the last.
 * Pages are signed in as the administrator, and a test fails if Watch records a problem.
 */
export function testOn(server: Server) {
  const test = base.extend<Fixtures>({
    baseURL: async ({}, use) => use(server.url),
    // Playwright also evaluates this before the server has started.
    storageState: async ({}, use) => use(server.url ? await server.session() : undefined),
    watch: async ({}, use) => {
      const watch = new Watch(server);
      await use(watch);
      watch.check();
    },
    context: async ({ context, watch }, use) => {
      context.on("page", (page) => watch.of(page));
      await use(context);
    },
  });
  test.beforeAll(() => server.start());
  test.afterAll(() => server.stop());
  return test;
}

/** Opens a separate browser context with the given options, monitors it for errors, and closes it afterwards. */
export async function within(
  browser: Browser,
  watch: Watch,
  server: Server,
  options: BrowserContextOptions,
  use: (page: Page, context: BrowserContext) => Promise<void>,
): Promise<void> {
  const context = await browser.newContext({ baseURL: server.url, storageState: await server.session(), ...options });
  context.on("page", (page) => watch.of(page));
  await use(await context.newPage(), context);
  await context.close();
}

/**
 * Waits until the live region around an element has had a turn to refresh itself, whether or not it took it. Regions
 * ask once a second.
 */
export function refreshWasDue(inside: Locator): Promise<void> {
  return inside.evaluate((element) => {
    const region = element.closest<HTMLElement>("[data-pace]")!;
    let left = Math.ceil(Number(region.dataset.pace) / 1_000) + 1;
    return new Promise<void>((done) =>
      document.addEventListener("htmx:before:request", (event) => {
        if ((event.target as Element).id === region.id && --left === 0) done();
      }),
    );
  });
}

/** Checks that the page is not wider than the window. On failure, it lists the overflowing elements. */
export async function withoutSidewaysScroll(page: Page): Promise<void> {
  await page.waitForLoadState();
  const wide = await page.evaluate(() => {
    if (document.documentElement.scrollWidth <= innerWidth) return [];
    const out = [...document.querySelectorAll("body *")].filter((e) => e.getBoundingClientRect().right > innerWidth + 1);
    return [`${location.pathname}: ${document.documentElement.scrollWidth} > ${innerWidth}`, ...out.slice(-4).map((e) => e.outerHTML.slice(0, 100))];
  });
  expect(wide).toEqual([]);
}

/**
 * Saves a wide and a narrow screenshot to the shots folder for manual review. This takes a second, so it only runs
 * if SHOTS is set.
 */
export async function shoot(page: Page, name: string, theme: string): Promise<void> {
  if (!process.env.SHOTS) return;
  for (const width of [1280, 390]) {
    await page.setViewportSize({ width, height: 900 });
    await page.screenshot({ path: join(import.meta.dirname, "shots", `${name}-${theme}-${width}.png`), fullPage: true, animations: "disabled" });
  }
}

/**
 * Waits until the page's keyboard shortcuts are active. The URL and text appear earlier, while the page is still
 * loading, and key presses during that time are lost.
 */
export async function keysBound(page: Page): Promise<void> {
  await expect(page.locator("html.script")).toBeAttached();
}

/** Presses G and then a key that leads to another page. The 1.5 s that the page allows between them can't expire. */
export async function goByKey(page: Page, key: string): Promise<void> {
  await keysBound(page);
  await page.evaluate(() => {
    const now = performance.now();
    performance.now = () => now;
  });
  await page.keyboard.press("g");
  await page.keyboard.press(key);
}

/** Pauses the clock of page.clock.install() without a jump ahead, which would time out the requests in flight. */
export async function pauseClock(page: Page): Promise<void> {
  const now = Date.now();
  await page.clock.setFixedTime(now); // pauseAt refuses a time that has passed
  await page.clock.pauseAt(now);
}

/** Returns the URL of a tab on a configuration's page. */
export function configPath(key: Key | string, tab = "", more: Record<string, string> = {}): string {
  const { ns = "public", group = "DEFAULT_GROUP", dataId } = typeof key === "string" ? { dataId: key } : key;
  return `/console/config${tab && `/${tab}`}?${new URLSearchParams({ ns, group, dataId, ...more })}`;
}

/**
 * Starts waiting for an element. Resolves to the time in ms between the last user input and the element's
 * appearance.
 */
export function sinceInput(page: Page, selector: string, text = ""): Promise<number> {
  return page.evaluate(
    ([selector, text]) =>
      new Promise<number>((done) => {
        let typed = performance.now();
        document.addEventListener("input", () => (typed = performance.now()), { capture: true });
        document.addEventListener("paste", () => (typed = performance.now()), { capture: true });
        new MutationObserver((_, watching) => {
          if (![...document.querySelectorAll(selector!)].some((e) => e.textContent?.includes(text!))) return;
          watching.disconnect();
          done(performance.now() - typed);
        }).observe(document.body, { childList: true, subtree: true });
      }),
    [selector, text],
  );
}

/** Prints a measurement. Exceeding the budget doesn't fail the test, because machines vary in speed. */
export function measured(what: string, value: number, budget: number, unit = "ms"): void {
  console.log(`  measured: ${what}: ${Math.round(value * 10) / 10} ${unit} (budget ${budget} ${unit}${value > budget ? ", EXCEEDED" : ""})`);
}

/** Names and texts that are hard to display: long, non-Latin, right-to-left, or containing markup. */
export const hard = {
  long: "a-very-long-name-".repeat(16).slice(0, 251) + ".txt",
  chinese: "订单服务的数据库连接池与缓存配置说明".repeat(7).slice(0, 120),
  arabic: "إعدادات قاعدة البيانات لخدمة الطلبات",
  emoji: "🦪👩‍👩‍👧‍👦🏳️‍🌈 pearls",
  markup: `<img src=x onerror=alert(1)>"'&amp;</textarea><script>alert(1)</script>`,
};
