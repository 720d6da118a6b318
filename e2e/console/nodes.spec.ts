// Tests the home page and the cluster page of a three-node cluster while nodes fail, recover and are replaced.
import type { Locator, Page } from "@playwright/test";
import { accessible, Cluster, expect, measured, refreshWasDue, Server, testOn, withoutSidewaysScroll } from "./fixture.ts";

const cluster = new Cluster();
const test = testOn(cluster);
const host = (url: string) => new URL(url).host;

/** Waits until the pages show all expected effects of an action on a node, and prints how long that took. */
async function said(after: string, ...all: Promise<void>[]): Promise<void> {
  const from = Date.now();
  await Promise.all(all);
  measured(`until it is said that ${after}`, Date.now() - from, 5_000);
}

/** Marks the page, so that the test can later check that it was not reloaded. */
const mark = (page: Page) => page.evaluate(() => void (document.documentElement.dataset.marked = "yes"));
const marked = (page: Page) => expect(page.locator("html")).toHaveAttribute("data-marked", "yes");

const headline = (page: Page) => page.locator("#notices [role=status]");

/** Returns the row of the node with this host and port. */
const node = (page: Page, name: string) => page.locator("#nodes .node", { has: page.locator(".node-name", { hasText: name }) });

/** Expands a node's details. They stay expanded when the rows refresh. */
async function unfolded(page: Page, name: string): Promise<Locator> {
  const rows = node(page, name);
  await page.bringToFront(); // background pages render too rarely to count as stable
  await rows.locator("summary.lane").click();
  await expect(rows.locator(".node-more")).toBeVisible();
  return rows;
}

test("another node is made the leader, from the page of any", async ({ page }) => {
  await page.goto("/console/cluster");
  await expect(headline(page)).toContainText("3 of 3 nodes are up. Writes continue if one fails.");
  const make = page.locator("summary", { hasText: "Make leader" });
  const follower = await unfolded(page, (await page.locator("#nodes .node", { has: make }).first().locator(".node-name").textContent()) ?? "");
  await refreshWasDue(follower);
  await follower.locator(make).click();
  await follower.getByRole("button", { name: "Make leader" }).click();
  await said("another node leads", expect(follower.getByText("Leader", { exact: true })).toBeVisible());
  await expect(follower.locator(".node-part").last()).toHaveAttribute("data-kind", "leads");
  await follower.locator("summary.lane").hover();
  await expect(page.locator("[data-name=rss] .lane-isolated")).toHaveCount(1);
  await accessible(page);
});

test("a node is replaced by one that is started as the page says", async ({ page }) => {
  const old = cluster.others[1];
  await page.goto("/console/cluster");
  await (await unfolded(page, host(old.url))).getByRole("link", { name: "Replace" }).click();
  await expect(page.locator("#live")).toContainText("Wait until the new node is a voter");
  const settings: Record<string, string> = {};
  const fresh = new Server(settings);
  await fresh.reserve(1000, 1001, -1000, -999);
  await page.getByLabel("Address of the new node").fill(host(fresh.url));
  await page.keyboard.press("Enter");
  await expect(page.locator("#live [role=status]")).toContainText(`Waiting for ${host(fresh.url)}`);
  await accessible(page);
  for (const width of [320, 1280]) {
    await page.setViewportSize({ width, height: 800 });
    await withoutSidewaysScroll(page);
  }
  await mark(page);
  const command = (await page.locator("#command-code").textContent()) ?? "";
  for (const [, name, value] of command.matchAll(/--([a-z-]+) (\S+)/g)) if (name !== "data-dir") settings[name] = value; // keep the data folder that the test cleans up
  expect(settings).toMatchObject({ mode: "cluster", "http-addr": host(fresh.url) });
  await fresh.run();
  await expect(page.locator("#live [role=status]")).toContainText(`${host(fresh.url)} has joined the cluster`);
  await marked(page);
  const remove = page.locator("#live .sure");
  await remove.locator("summary").click();
  await expect(remove).toContainText("The cluster keeps 3 nodes, with a quorum of 2");
  await remove.getByRole("button", { name: "Remove node" }).click();
  await expect(headline(page)).toContainText("3 of 3 nodes are up. Writes continue if one fails.");
  await old.stop();
  cluster.others[1] = fresh;
  await expect(node(page, host(old.url)).locator(".node-state")).toHaveText("Removed");
});

test("a node that stands still, and is back, is said without a reload", async ({ page, context }) => {
  const overview = await context.newPage();
  await Promise.all([page.goto("/console/cluster"), overview.goto("/")]);
  await expect(overview.locator(".overview-state")).toContainText("All 3 nodes are up.");
  await Promise.all([mark(page), mark(overview)]);
  const third = cluster.others[1];
  third.freeze(true);
  await said(
    "a node stands still",
    expect(headline(page)).toContainText("2 of 3 nodes are up."),
    expect(overview.locator("h1")).toContainText("Degraded: 2 of 3 nodes up"),
  );
  await expect(node(page, host(third.url)).locator(".node-state")).toContainText("Down");
  await expect(node(page, host(third.url)).locator(".node-part").last()).toHaveAttribute("data-kind", "down");
  await expect(page.locator(".lane-events a.failure")).toContainText(`${host(third.url)} went down`);
  await expect(page.locator("[data-name=requests] .chart-figure")).toContainText("2 of 3 nodes");
  await expect(page.locator(".node-more dd", { hasText: `${host(third.url)}: No response` })).toHaveCount(2);
  await expect(overview.locator("#now")).toContainText(`Incomplete: ${host(third.url)} did not respond.`);
  third.freeze(false);
  await said(
    "it is back",
    expect(headline(page)).toContainText("3 of 3 nodes are up. Writes continue if one fails."),
    expect(overview.locator(".overview-state")).toContainText("All 3 nodes are up."),
  );
  await Promise.all([marked(page), marked(overview)]);
});

test("a node without a majority says that it is read-only, and still shows what it has", async ({ page, context, watch }) => {
  watch.allow(/ERR_|Failed to (load|fetch)|503/);
  await cluster.publish("kept.yaml", "a: 1");
  const list = await context.newPage();
  await list.goto("/console/configs");
  await mark(list);
  await page.goto("/console/cluster");
  await mark(page);
  await cluster.others[0].kill();
  const notice = headline(page);
  await said("a node is gone", expect(notice).toContainText("2 of 3 nodes are up. One more failure stops writes."));
  // To remove a node that is needed for the quorum, the user must type its name.
  await expect((await unfolded(page, host(cluster.others[0].url))).getByRole("link", { name: "Replace" })).toBeVisible();
  const left = await unfolded(page, host(cluster.others[1].url));
  await left.locator("summary", { hasText: "Remove node" }).click();
  await expect(left.locator(".sure-panel:visible")).toContainText("only 1 of them up, and needs 2");
  await left.getByRole("textbox").fill("half a na");
  await refreshWasDue(left);
  await expect(left.getByRole("textbox")).toHaveValue("half a na");

  await cluster.others[1].kill();
  await said("there is no majority", expect(page.locator("h1")).toHaveText("This node has no quorum."));
  await marked(page);
  await expect(list.locator("#standing")).toContainText("Read-only: no quorum, 1 of 3 nodes up, 2 required");
  await marked(list);
  await list.close();
  await accessible(page);
  for (const width of [390, 1280]) {
    await page.setViewportSize({ width, height: 800 });
    await withoutSidewaysScroll(page);
  }
  await page.goto("/console/configs");
  await expect(page.locator("main, body").first()).toContainText("Read-only: no quorum, 1 of 3 nodes up, 2 required");
  await expect(page.getByRole("link", { name: "kept.yaml" })).toBeVisible();
});
