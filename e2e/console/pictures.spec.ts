// Takes the pictures of the README and the manual from `nacre demo`. Run it with `make pictures`.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { expect, type Page, test } from "@playwright/test";

test.skip(!process.env.PICTURES, "PICTURES is not set");
test.use({ viewport: { width: 1280, height: 800 } });

const repository = join(import.meta.dirname, "../..");
const orders = "?ns=prod&group=DEFAULT_GROUP&dataId=orders.yml";

let demo: ChildProcess | undefined;

/** Starts the demo and returns its sign-in link. */
async function startDemo(): Promise<string> {
  let output = "";
  demo = spawn(join(repository, "bin/nacre"), ["demo"], { stdio: ["ignore", "pipe", "inherit"] });
  demo.stdout!.on("data", (text) => (output += text));
  await expect.poll(() => output).toContain("Ctrl+C");
  return /http:\S+/.exec(output)![0];
}

test.afterAll(async () => {
  if (demo?.kill()) await once(demo, "exit");
});

async function take(page: Page, name: string): Promise<void> {
  await page.mouse.move(0, 0);
  await page.screenshot({ path: join(repository, "docs/console", `${name}.png`), animations: "disabled" });
}

/** Lets the demo run undisturbed. The overview's chart has one value per minute, so a hurried demo leaves it coarse. */
async function idle(page: Page, minutes: number): Promise<void> {
  await page.waitForTimeout(minutes * 60_000);
}

/** Sets pool.size in the open editor, and opens the review. */
async function reviewPoolSize(page: Page, size: number): Promise<void> {
  await page.locator(".cm-line", { hasText: "size:" }).click();
  await page.keyboard.press("End");
  await page.keyboard.press("Shift+Home");
  await page.keyboard.insertText(`size: ${size} # the health check fails below 1`);
  await page.getByRole("button", { name: /^Review/ }).click();
}

async function publish(page: Page): Promise<void> {
  await page.getByRole("radio", { name: /All clients/ }).check(); // not preselected for a value that has failed before
  await page.getByRole("button", { name: "Publish to Production" }).click();
}

test("the console's pages for the documentation", async ({ page, context }) => {
  test.setTimeout(1_500_000);
  await page.goto(await startDemo());
  const { origin } = new URL(page.url());
  const editor = `${origin}/console/config/edit${orders}`;
  await idle(page, 4);
  for (let step = 1; step < 8; step++) {
    await expect(page.locator("#announcement")).toContainText(`Tour ${step}/8`);
    await page.getByRole("link", { name: "Next →" }).click({ timeout: 180_000 });
  }
  await expect(page.locator("#announcement")).toContainText("rejoined", { timeout: 120_000 });
  await page.getByRole("link", { name: "Finish", exact: true }).click();
  await idle(page, 3);

  await page.goto(`${origin}/console/configs?ns=prod&q=example.com`);
  await take(page, "list");

  const other = await context.newPage(); // keeps the editor open while the change is published
  await other.goto(editor);

  await page.goto(editor);
  await reviewPoolSize(page, 40);
  await page.getByLabel("Comment").fill("More connections for the sale");
  await page.locator(".diff").first().scrollIntoViewIfNeeded();
  await take(page, "review");
  await publish(page);
  await expect(page.locator("main")).toContainText("All 6 in sync");
  await expect(page.locator(".outcome-long")).toContainText("Healthy", { timeout: 120_000 });
  await take(page, "clients");

  await page.goto(`${origin}/console/config/history${orders}`);
  await take(page, "history");
  await idle(page, 3);

  await page.goto(editor);
  await reviewPoolSize(page, 0);
  await page.getByLabel("Comment").fill("Tune the pool");
  await publish(page);
  await expect(page.locator("main")).toContainText("in sync");

  await reviewPoolSize(other, 30);
  await expect(other.getByRole("heading", { name: "Edit conflict" })).toBeVisible();
  await take(other, "merge");
  await other.close();

  const incidents = async () => (await fetch(`${origin}/nacre/v1/incidents?namespace=prod`)).text();
  await expect.poll(incidents, { timeout: 180_000 }).toContain("orders");
  await expect.poll(() => new Date().getSeconds(), { timeout: 70_000 }).toBeGreaterThan(55); // the chart ends with the current minute
  await page.emulateMedia({ colorScheme: "dark" });
  await page.goto(`${origin}/?ns=prod`);
  await take(page, "overview");
});
