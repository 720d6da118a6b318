// Tests the history, comparing and restoring versions, and deleted configurations.
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { accessible, configPath, expect, hard, keysBound, Server, testOn, within } from "./fixture.ts";

const server = new Server();
const test = testOn(server);
const key = { group: "orders", dataId: "history.yaml" };
const revisions: number[] = [];

test.beforeAll(async () => {
  for (let i = 1; i <= 7; i++) {
    revisions.push(
      await server.publish(key, `server:\n  port: ${8000 + i}\n  name: v${i}\n${i > 4 ? "pool: 5\n" : ""}`, {
        type: "yaml",
        operator: i % 2 ? "alice" : "",
        comment: i === 5 ? `${hard.emoji} ${hard.markup}` : "",
      }),
    );
  }
});

test("the time line says what, who, when and why, and never an empty operator", async ({ page }) => {
  await page.goto(configPath(key, "history"));
  const rows = page.locator(".version-row");
  await expect(rows).toHaveCount(7);
  await expect(rows.first()).toContainText("Current");
  await expect(rows.first()).toContainText("alice");
  await expect(rows.nth(1).locator(".version-author")).toHaveText("127.0.0.1");
  await expect(rows.first().locator(".timeline-key")).toHaveCount(2);
  await expect(rows.last()).toContainText("Published");
  await expect(rows.nth(2).locator(".version-said > b")).toHaveText(`${hard.emoji} ${hard.markup}`);
  for (const who of await page.locator(".version-author").allTextContents()) expect(who.trim()).not.toBe("");
  await accessible(page);
});

test("any two revisions are compared, side by side too, with what happened to keys", async ({ page }) => {
  await page.goto(configPath(key, "history"));
  await page.getByRole("link", { name: `Compare revision ${revisions[3]} with the current version` }).click();
  await keysBound(page);
  await page.getByLabel("From").press("ArrowDown");
  await expect(page.locator(".version-pair")).toContainText(`Revision ${revisions[2]}`);
  await expect(page.getByLabel("From")).toBeFocused();
  await expect(page.locator(".diff tr.del")).toHaveCount(2);
  await expect(page.locator(".diff tr.add")).toHaveCount(3);
  await expect(page.locator(".diff mark").first()).toHaveText("8003");
  await expect(page.locator(".part-title").first()).toContainText("2 changed · 1 added");
  await expect(page.locator(".key-changes li").last()).toContainText(/pool\s*Added/);
  await page.getByRole("link", { name: "Side by side" }).click();
  await expect(page).toHaveURL(/view=split/);
  await expect(page.locator(".diff.split")).toBeVisible();
  await page.goBack();
  await expect(page.locator(".diff.split")).toHaveCount(0);
  await accessible(page);
});

test("a key leads to its changes, and the filter applies while the user types", async ({ page }) => {
  await page.goto(configPath(key, "keys"));
  await page.getByRole("link", { name: "History of pool" }).click();
  const rows = page.locator(".version-row");
  await expect(rows).toHaveCount(1);
  await expect(rows.locator(".timeline-key").first()).toContainText("pool");
  await accessible(page);
  const filter = page.getByRole("searchbox", { name: /^Filter by text/ });
  await filter.fill("by:alice");
  await expect(rows).toHaveCount(4);
  await filter.fill("");
  await expect(rows).toHaveCount(7);
  await expect(filter).toBeFocused();
});

test("restoring shows first what it changes, and makes a new revision", async ({ page }) => {
  await page.goto(configPath(key, "history"));
  await page.locator(".version-row summary").last().click();
  await page.getByRole("link", { name: "View revision" }).click();
  await expect(page).toHaveURL(/version/);
  await page.getByRole("link", { name: "Restore this version" }).click();
  await expect(page.locator(".diff tr.del")).toHaveCount(3);
  await page.getByLabel("Comment").fill("back to the start");
  await page.getByRole("button", { name: "Restore this version" }).click();
  await expect(page.locator("#toasts")).toContainText("Restored");
  expect(await server.content(key)).toContain("port: 8001");
  await page.goto(configPath(key, "history"));
  await expect(page.locator(".version-row")).toHaveCount(8);
  await expect(page.locator(".version-row").first()).toContainText(`Restored, from revision ${revisions[0]}`);
  await expect(page.locator(".version-row").first()).toContainText("back to the start");
});

test("what is deleted is found and comes back with its attributes", async ({ page }) => {
  const gone = { group: "orders", dataId: "gone.properties" };
  await server.publish(gone, "a=1\n", { type: "properties", desc: hard.chinese, tags: ["one", "two"] });
  await server.remove(gone);
  await page.goto("/console/configs?deleted=1");
  await page.getByRole("searchbox", { name: "Part of group or data ID" }).fill("gone");
  await expect(page).toHaveURL(/q=gone/);
  await expect(page.locator("#deleted tbody tr")).toHaveCount(1);
  await accessible(page);
  await page.getByRole("link", { name: "Restore this version: gone.properties" }).click();
  await expect(page.locator(".diff")).toContainText("a=1");
  await page.getByRole("button", { name: "Restore this version" }).click();
  await expect(page.locator("#toasts")).toContainText("Restored gone.properties");
  await expect(page.getByRole("heading", { level: 1 })).toHaveText("gone.properties");
  await expect(page.locator("main")).toContainText(hard.chinese);
  expect(await server.content(gone)).toBe("a=1\n");
  await page.goto("/console/configs?deleted=1&q=nothing-like-this");
  await expect(page.locator(".empty")).toContainText("No deleted configuration matches this filter");
});

test("a long history is read page by page", async ({ page }) => {
  const long = { dataId: "long-history" };
  for (let i = 0; i < 70; i++) await server.publish(long, `value ${i}`);
  await page.goto(configPath(long, "history"));
  await expect(page.locator(".version-row")).toHaveCount(30);
  await page.getByRole("link", { name: "Older" }).click();
  await page.getByRole("link", { name: "Older" }).click();
  await expect(page.locator(".version-row")).toHaveCount(10);
  await page.getByRole("link", { name: "Newest" }).click();
  await expect(page.locator(".version-row").first()).toContainText("Current");
});

test("two revisions that differ are shown as diff -u shows them", async ({ page }) => {
  const many = { dataId: "fifty.txt" };
  const at: number[] = [];
  const texts: string[] = [];
  for (let i = 0; i <= 50; i++) {
    const lines = Array.from({ length: 30 }, (_, n) => ((n * 7 + i * 3) % 11 === 0 ? `changed ${i} in ${n}` : `line ${n}`));
    if (i % 5 === 0) lines.splice(i % 30, 2);
    texts.push(`${lines.join("\n")}\n`);
    at.push(await server.publish(many, texts[i]!));
  }
  const folder = mkdtempSync(join(tmpdir(), "nacre-diff-"));
  const count = (text: string, sign: string) => text.split("\n").slice(2).filter((line) => line.startsWith(sign)).length;
  for (let i = 0; i < 50; i++) {
    writeFileSync(`${folder}/a`, texts[i]!);
    writeFileSync(`${folder}/b`, texts[i + 1]!);
    let truth = "";
    try {
      execFileSync("diff", ["-u", "--minimal", `${folder}/a`, `${folder}/b`]);
    } catch (error) {
      truth = String((error as { stdout: Buffer }).stdout); // diff exits with status 1 if the files differ
    }
    const answer = await page.request.get(`/console/config/compare?${new URLSearchParams({ ns: "public", group: "DEFAULT_GROUP", dataId: many.dataId, from: String(at[i]), to: String(at[i + 1]) })}`);
    const html = await answer.text();
    expect([html.match(/<tr class="add"/g)?.length ?? 0, html.match(/<tr class="del"/g)?.length ?? 0], `pair ${i}`).toEqual([count(truth, "+"), count(truth, "-")]);
  }
  rmSync(folder, { recursive: true });
});

test("changes are listed in the viewer's time zone, and filtered by user", async ({ browser, watch }) => {
  await server.publish("zone.txt", "x", { operator: "carol" });
  await within(browser, watch, server, { timezoneId: "Pacific/Kiritimati" }, async (page) => {
    await page.goto("/console/activity?kind=change&q=user:carol");
    await expect(page.locator("#zone")).toHaveText("UTC+14");
    const time = page.locator(".timeline-row time");
    await expect(time).toHaveCount(1);
    await expect(time).toContainText(new Date((await time.getAttribute("datetime"))!).toLocaleTimeString("sv", { timeZone: "Pacific/Kiritimati", timeStyle: "short" }));
    await accessible(page);
  });
});

test("the keys follow another user's publish, and keep what is being typed", async ({ page }) => {
  await server.publish("followed.yml", "mine: 1\ntheirs: 1\n", { type: "yaml" });
  await page.goto(configPath("followed.yml", "keys"));
  await keysBound(page);
  const mine = page.getByLabel("mine in public");
  await mine.fill("typed");
  await server.publish("followed.yml", "added: 1\nmine: 2\ntheirs: 2\n");
  await expect(page.getByLabel("theirs in public")).toHaveValue("2");
  await expect(mine).toHaveValue("typed");
  await expect(mine).toBeFocused();
  await expect(page.locator("[data-edit-count]")).toHaveText("1");
});
