// Tests the home page and the cluster page.
import { accessible, expect, measured, Server, testOn } from "./fixture.ts";

const server = new Server();
const test = testOn(server);
interface Status {
  version: string;
  node: { name: string; journal: { appliedIndex: number } };
}

test("an empty server offers first steps until it has a configuration", async ({ page }) => {
  await page.goto("/");
  await expect(page.getByRole("link", { name: "Move from Nacos" })).toBeVisible();
  await accessible(page);
  await server.publish("hello.properties", "greeting=hello");
  await expect(page.locator(".timeline")).toContainText("hello.properties");
  await expect(page.locator("#welcome")).toHaveCount(0);
});

test("the overview is live, and keeps what the browser has opened", async ({ page }) => {
  await server.publish("another.yaml", "a: 1", { operator: "alice" });
  await page.goto("/console/config?ns=public&group=DEFAULT_GROUP&dataId=another.yaml");
  await expect(page.locator("#star")).toBeVisible();
  await page.goto("/");
  await expect(page.getByRole("heading", { level: 1 })).toContainText("no clients.");
  await server.publish("another.yaml", "a: 2", { gray: { ips: "127.0.0.2" } });
  await expect(page.locator("#in-progress")).toContainText("Canary: beta");
  await expect(page.getByRole("region", { name: "Recent", exact: true })).toContainText("another.yaml");
});

test("the lanes share a crosshair, and the URL has their range", async ({ page }) => {
  await page.goto("/console/cluster");
  await expect(page.locator("figure.lane svg")).toHaveCount(11); // a single node has no network latency
  await expect(page.locator("[data-name=rss] .chart-figure")).toContainText("MiB");
  const time = page.locator(".lane-hours .lane-value");
  const track = page.locator("[data-name=requests] .lane-track");
  await track.hover();
  await expect(time).toHaveText(/^\d\d:\d\d:\d\d$/);
  await page.locator("h1").hover();
  await expect(time).toBeHidden();
  await track.click();
  await page.locator("h1").hover();
  await expect(time, "a click pins the crosshair").toBeVisible();
  const pinned = (await time.textContent())!;
  await page.keyboard.press("ArrowLeft");
  await expect(time).not.toHaveText(pinned);
  await page.keyboard.press("Escape");
  await expect(time).toBeHidden();
  await page.keyboard.press("ArrowRight");
  await expect(page.locator("[data-name=rss] .lane-value")).toContainText("MiB");
  await page.getByRole("link", { name: "24 h", exact: true }).click();
  await expect(page).toHaveURL(/range=24h/);
  await expect(page.getByRole("link", { name: "24 h", exact: true })).toHaveAttribute("aria-current");
});

test("events within a minute share a label, and colliding labels are counted", async ({ page }) => {
  const at = (minutes: number, text: string, open = false) => {
    return { fromMs: minutes * 60_000, toMs: open ? 3_600_000 : minutes * 60_000, kind: "down", text, detail: "", href: "/", open };
  };
  const json = {
    fromMs: 0, toMs: 3_600_000, stepMs: 1_200_000, live: true, note: "", coverage: "", nodes: [],
    marks: [at(56, "b went down", true), at(56.5, "a became leader"), ...[10, 12, 14].map((minutes) => at(minutes, "c restarted"))],
    series: [{ name: "requests", figure: 5, label: "", values: [5, 5, null, 5], nodes: [], hot: [], partial: false }],
  };
  await page.route("**/console/cluster/series?*", (route) => route.fulfill({ json }));
  await page.goto("/console/cluster");
  await expect(page.locator(".lane-title")).toHaveText(["c restarted", "2 events", "b went down"]);
  await expect(page.locator(".lane-events .failure .lane-detail")).toHaveText("a became leader");
  const boxes = await page.locator(".lane-events a").evaluateAll((links) => links.map((link) => link.getBoundingClientRect().toJSON()));
  for (const [i, box] of boxes.slice(1).entries()) expect(box.left, `label ${i + 2}`).toBeGreaterThanOrEqual(boxes[i].right - 1);
  const line = await page.locator("[data-name=requests] path").last().getAttribute("d");
  expect(line!.match(/M/g), "a missing sample is a gap").toHaveLength(2);
  json.marks = [];
  await page.reload();
  await expect(page.locator("[data-name=requests] svg")).toBeVisible();
  await expect(page.locator(".lane-events")).toBeHidden();
});

test("the wall screen fits the window, and says when no data arrives", async ({ page, watch }) => {
  watch.allow(/ERR_|Failed to (load|fetch)/);
  await page.clock.install();
  await page.goto("/console/cluster");
  await page.getByLabel("More actions").click();
  await page.getByRole("link", { name: "Wall screen" }).click();
  await expect(page.locator("[data-name=errors] svg")).toBeInViewport({ ratio: 0.99 });
  await expect(page.getByRole("heading", { level: 1 })).toContainText("The server");
  await accessible(page);
  await page.route("**/console/cluster/series?*", (route) => route.abort());
  await expect(async () => {
    await page.clock.fastForward(31_000);
    await expect(page.getByRole("heading", { level: 1 })).toHaveText(/^No data since \d\d:\d\d$/, { timeout: 1000 });
  }).toPass();
  await page.unrouteAll();
  await expect(page.getByRole("heading", { level: 1 })).toContainText("The server");
});

test("a line ends at the height of its number", async ({ page }) => {
  await page.goto("/console/cluster");
  const memory = page.locator("[data-name=rss]");
  await expect(memory.locator(".chart-figure")).toContainText("MiB");
  const [number, top, path] = await memory.evaluate((figure) => [
    figure.querySelector(".chart-figure")!.textContent,
    figure.querySelector(".lane-scale")!.textContent,
    figure.querySelector(".lane-node")!.getAttribute("d"),
  ]);
  const [x, y] = path!.split(/[ML]/).at(-1)!.split(",").map(parseFloat);
  expect(x).toBe(1000);
  expect(1 - y! / 1000).toBeCloseTo(parseFloat(number!) / parseFloat(top!), 2);
});

test("a latency is dots in the colors of its nodes, on a scale", async ({ page }) => {
  const json = {
    fromMs: 0, toMs: 4000, stepMs: 1000, marks: [], note: "",
    nodes: [{ name: "first", number: 1 }, { name: "second", number: 2 }],
    series: [{ name: "push_p99", figure: 20, label: "peak", values: [10, 20, null, 10, null], nodes: [[10, 20, null, 10, null], [null, 10, null, null, null]] }],
  };
  await page.route("**/console/cluster/series?*", (route) => route.fulfill({ json }));
  await page.goto("/console/cluster/chart?name=push_p99");
  await expect(page.locator(".chart-scale small")).toHaveText(["30 ms", "20 ms", "10 ms"]);
  await expect(page.locator(".chart-legend li")).toHaveText(["first", "second"]);
  const { marks, colors } = await page.locator(".charts").evaluate((box) => ({
    marks: [...box.querySelectorAll(".chart-line:not([d=''])")].map((path) => [path.getAttribute("d"), getComputedStyle(path).stroke]),
    colors: [...box.querySelectorAll(".chart-legend .dot")].map((dot) => getComputedStyle(dot).backgroundColor),
  }));
  expect(marks).toEqual([["M0 667h0.01M250 333h0.01M750 667h0.01", colors[0]], ["M250 667h0.01", colors[1]]]);
  expect(colors[0]).not.toBe(colors[1]);
});

test("a chart opens large, zooms, and names its callers", async ({ page }) => {
  await fetch(`${server.url}/nacos/v1/cs/configs?dataId=none&group=g`, { headers: { "Client-AppName": "busy-shop" } });
  await page.goto("/console/cluster");
  await page.getByRole("link", { name: "Memory", exact: true }).press("Enter");
  await expect(page).toHaveURL(/chart\?name=rss/);
  await expect(page.locator(".chart-figure")).toHaveText(/^[\d.]+ MiB$/);
  await expect(page.getByRole("region", { name: "Top applications" })).toContainText("busy-shop");
  await page.getByText("View as table").press("Enter");
  await expect(page.getByRole("cell").first()).toContainText("MiB");
  await accessible(page);

  const { x, y, width } = (await page.locator(".chart").boundingBox())!;
  await page.mouse.move(x + width / 2, y + 20);
  await page.mouse.down();
  await page.mouse.move(x + width - 5, y + 20, { steps: 4 });
  await page.mouse.up();
  await expect(page).toHaveURL(/name=rss&from=\d+&to=\d+$/);
  await expect(page.locator(".chart-figure")).toHaveText(/(peak|\d)$/);
  await page.getByRole("link", { name: "Zoom out" }).press("Enter");
  await expect(page).toHaveURL(/from=\d+&name=rss&to=\d+$/);
});

test("the cluster page tells what the node is and what one node can't tolerate", async ({ page }) => {
  const status = await server.api<Status>("GET", "/status"); // before the page, because background writes raise the index
  await page.goto("/console/cluster");
  const card = page.locator("#nodes .node");
  await expect(card).toContainText(status.node.name);
  await expect(card).toContainText(status.version);
  await expect(page.locator("main")).toContainText("It is a single node.");
  for (const fact of ["Term", "Committed index", "Applied index", "Database index", "Fsync p99", "Disk", "Snapshot"]) {
    await expect(card, fact).toContainText(fact);
  }
  const applied = async () => Number(/Applied index\s*([\d,]+)/.exec((await card.textContent()) ?? "")?.[1]?.replaceAll(",", ""));
  const before = await applied();
  expect(before).toBeGreaterThanOrEqual(status.node.journal.appliedIndex);
  await server.publish("moves.txt", "x");
  await expect.poll(applied).toBeGreaterThan(before);
  await accessible(page);
});

test("it is said that a server stands still, and that it is back", async ({ page, watch }) => {
  watch.allow(/ERR_|Failed to (load|fetch)|timed out|signal/);
  await page.goto("/console/cluster");
  server.freeze(true);
  const from = Date.now();
  await expect(page.locator("#connection")).toContainText("Connection to the server lost");
  measured("until it is said that the server stands still", Date.now() - from, 12_000);
  await expect(page.locator("h1")).toHaveText("Status unknown.");
  expect(await page.locator("main").innerText()).not.toMatch(/healthy/i);
  server.freeze(false);
  await expect(page.locator("#connection")).toContainText("Reconnected");
  await expect(page.locator("h1")).toContainText("The server");
});
