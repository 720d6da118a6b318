// Takes the pictures of the README and the manual from `nacre demo`. Run it with `make pictures`.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { expect, type Page, test } from "@playwright/test";

test.skip(!process.env.PICTURES, "PICTURES is not set");
test.use({ viewport: { width: 1440, height: 900 } });

const repository = join(import.meta.dirname, "../..");
const file = (dataId: string) => `?ns=prod&group=DEFAULT_GROUP&dataId=${dataId}`;

let demo: ChildProcess | undefined;
let output = "";

test.beforeAll(async () => {
  // With this pause, the first step of the tour changes nothing.
  demo = spawn(join(repository, "bin/nacre"), ["demo", "--pause", "1h"], { stdio: ["ignore", "pipe", "inherit"] });
  demo.stdout!.on("data", (text) => (output += text));
  await expect.poll(() => output, { timeout: 90_000 }).toContain("Ctrl+C");
});

test.afterAll(async () => {
  if (demo?.kill()) await once(demo, "exit");
});

/** Sends a request to the API as bob, and returns the answer. */
async function api(origin: string, path: string, init: RequestInit = {}) {
  const login = btoa(`bob:${/Password: +(\S+)/.exec(output)![1]}`);
  const headers = { Authorization: `Basic ${login}`, "Content-Type": "application/json" };
  const answer = await fetch(`${origin}/nacre/v1${path.replace("?ns=", "?namespace=")}`, { ...init, headers });
  expect(answer.status, await answer.clone().text()).toBe(200);
  return answer.json();
}

function setKey(origin: string, dataId: string, key: string, value: string, comment: string) {
  const path = `/config/keys${file(dataId)}&wait=sync&operator=bob&comment=${encodeURIComponent(comment)}`;
  return api(origin, path, { method: "PATCH", body: JSON.stringify({ keys: [{ key, value }] }) });
}

/** Replaces the value of a key in the open editor. */
async function edit(page: Page, key: string, value: string): Promise<void> {
  await page.locator(".cm-line", { hasText: `${key}:` }).click();
  await page.keyboard.press("End");
  await page.keyboard.press("Shift+Home");
  await page.keyboard.insertText(`${key}: ${value}`);
}

async function take(page: Page, name: string): Promise<void> {
  await page.mouse.move(0, 0);
  await page.screenshot({ path: join(repository, "docs/console", `${name}.png`), animations: "disabled" });
}

test("the console's pages for the documentation", async ({ page }) => {
  await page.goto(/http:\S+/.exec(output)![0]);
  await page.getByRole("link", { name: "End tour" }).click();
  await expect(page.getByRole("link", { name: "End tour" })).toBeHidden();
  const { origin } = new URL(page.url());
  const orders = file("orders.yml");
  const review = page.getByRole("button", { name: /^Review/ });

  await page.goto(`${origin}/console/config/edit${orders}`);
  await edit(page, "free-above", "75");
  await expect(page.getByText(/Draft saved/).first()).toBeVisible();
  await take(page, "editor");

  await review.click();
  await page.getByLabel("Comment").fill("Free shipping above 75");
  await take(page, "review");

  const outcome = () => api(origin, `/outcome${orders}`);
  const { revision } = await outcome();
  await page.getByRole("button", { name: /^Publish/ }).click();
  await expect.poll(outcome).not.toMatchObject({ revision });
  await expect.poll(outcome, { timeout: 60_000 }).toMatchObject({ health: "healthy" });
  await page.reload();
  await page.locator("details > summary").filter({ hasText: "orders" }).click();
  await take(page, "clients");

  await page.goto(`${origin}/console/config/history${file("gateway.yml")}`);
  await page.getByText("Add the route for invoices").click();
  await expect(page.getByRole("link", { name: "Undo change" }).or(page.getByRole("button", { name: "Undo change" })).first()).toBeVisible();
  await take(page, "history");

  await page.goto(`${origin}/console/configs?ns=prod&q=example.com`);
  await take(page, "list");

  await page.goto(`${origin}/console/config/edit${file("catalog.yml")}`);
  await setKey(origin, "catalog.yml", "catalog.page-size", "36", "Smaller product pages");
  await edit(page, "page-size", "60");
  await review.click();
  await expect(page.getByRole("heading", { name: "Newer version" })).toBeVisible();
  await take(page, "merge");

  page.on("dialog", (dialog) => dialog.accept()); // leaves the editor
  await page.goto(`${origin}/console/activity?ns=prod`);
  await expect(page.getByText("Live", { exact: true })).toBeVisible();
  await take(page, "activity");

  await page.goto(`${origin}/console/cluster`);
  await expect(page.locator("[data-name=rss] .chart-figure")).toContainText("MiB");
  await expect(page.locator("[data-name=push_p99] .chart-figure"), "no step of the demo's clocks counts as latency").toContainText("ms");
  await take(page, "cluster");

  await setKey(origin, "shared-db.yml", "spring.datasource.hikari.maximum-pool-size", "4", "Reduce idle connections");
  await expect.poll(() => api(origin, "/incidents?ns=prod"), { timeout: 60_000 }).toMatchObject({ total: 5 });
  await page.emulateMedia({ colorScheme: "dark" });
  await page.goto(`${origin}/?ns=prod`);
  await take(page, "overview");
});
