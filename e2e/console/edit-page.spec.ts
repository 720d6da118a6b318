// Tests the editor's layout, its marks in the text, and its status bar.
import type { Page } from "@playwright/test";
import { diffLines } from "../../static/src/editor-diff.ts";
import { accessible, configPath, expect, keysBound, pauseClock, Server, testOn, withoutSidewaysScroll, within } from "./fixture.ts";
import { fetchFrom } from "./listeners.ts";
import { noHeartbeats } from "./server.ts";
import { startClients, stopClients } from "./shop.ts";

const server = new Server();
const test = testOn(server);
test.use({ viewport: { width: 1366, height: 650 } });

const text = (page: Page) => page.locator(".cm-content");
const button = (page: Page, name: string | RegExp) => page.getByRole("button", { name, exact: true });
const review = (page: Page) => button(page, "Review and publish");
const verdict = (page: Page) => page.locator("[data-verdict]");
const draftState = (page: Page) => page.locator("[data-draft-state]");

async function open(page: Page, dataId: string, content: string): Promise<void> {
  await server.publish(dataId, content, { type: dataId.split(".")[1] });
  await page.goto(configPath(dataId, "edit"));
  await expect(verdict(page)).toHaveText("No problems");
}

async function append(page: Page, content: string): Promise<void> {
  await text(page).press("Control+End");
  await page.keyboard.insertText(content);
}

function wholeLinesInSight(page: Page): Promise<number> {
  return page.locator(".cm-scroller").evaluate((scroller) => {
    const frame = scroller.getBoundingClientRect();
    const lines = [...scroller.querySelectorAll(".cm-line")].map((line) => line.getBoundingClientRect());
    return lines.filter(({ top, bottom }) => top >= frame.top && bottom <= Math.min(frame.bottom, innerHeight)).length;
  });
}

test("a laptop shows 24 lines, 21 with Find, and the publish button with any notices", async ({ page, watch }) => {
  watch.allow(/409/);
  const content = Array.from({ length: 80 }, (_, i) => `key${i}: ${i}\n`).join("");
  await open(page, "laptop.yaml", content);
  expect(await wholeLinesInSight(page)).toBeGreaterThanOrEqual(24);
  await button(page, "Find and replace").click();
  await expect(page.getByLabel("Replace with")).toBeVisible();
  expect(await wholeLinesInSight(page)).toBeGreaterThanOrEqual(21);

  await append(page, "last: mine\n");
  await server.publish("laptop.yaml", `${content}last: theirs\r\n`, { type: "yaml", operator: "bob" });
  await review(page).click();
  await expect(page.locator(".merge")).toContainText("1 conflict");
  await server.publish("laptop.yaml", content, { type: "yaml", operator: "carol" });
  await expect(page.locator("#meanwhile")).toContainText("carol");
  await page.evaluate(() => {
    document.querySelector<HTMLElement>("[data-elsewhere]")!.hidden = false;
    document.querySelector<HTMLElement>("#standing .banner")!.hidden = false;
    document.querySelector("#standing")!.insertAdjacentHTML("beforebegin", `<div id="announcement"><p>${"Maintenance\n".repeat(6)}</p></div>`);
  });
  // The second size is the first at a zoom of 200 %.
  for (const [width, height] of [[1366, 650], [683, 325], [320, 640]] as const) {
    await page.setViewportSize({ width, height });
    await expect(review(page)).toBeInViewport({ ratio: 1 });
    await expect(page.locator("#problems")).toBeInViewport({ ratio: 1 });
    expect(await page.evaluate(() => document.documentElement.scrollHeight)).toBe(height);
    await withoutSidewaysScroll(page);
  }
});

test("a copied block's hidden password is marked, and can be typed there", async ({ page }) => {
  await open(page, "copy.yaml", "main:\n  password: Tulip-1\n");
  await expect(page.locator("#secrets")).toContainText("1 secret hidden");
  await append(page, "replica:\n  password: ((hidden))\nspare:\n  password: ((hidden))");
  await expect(verdict(page)).toHaveText("2 problems");
  await expect(page.locator(".line-error .lock-mark")).toHaveCount(2);
  await accessible(page);
  await button(page, "Reveal secrets").click();
  await expect(text(page)).toContainText("password: Tulip-1");
  await page.keyboard.type("Tulip-3"); // the cursor is still behind the last mark
  await expect(verdict(page)).toHaveText("1 problem");
  await page.locator(".lock-mark").click();
  await page.keyboard.type("Tulip-2");
  await expect(verdict(page)).toHaveText("No problems");
  await expect(page.locator(".line-changed")).toHaveCount(4);
  await review(page).click();
  await button(page, /^Publish to /).click();
  await expect(page).toHaveURL(/published=/);
  expect(await server.content("copy.yaml")).toBe("main:\n  password: Tulip-1\nreplica:\n  password: Tulip-2\nspare:\n  password: Tulip-3");
  await page.goto(configPath("copy.yaml"));
  await button(page, "Copy").click();
  await expect(button(page, "Copied with placeholders for hidden values")).toBeVisible();
});

test("a placeholder can be typed, and stays when a comment follows it", async ({ page }) => {
  await open(page, "typed.yaml", "password: Tulip-1");
  await page.keyboard.press("End");
  await page.keyboard.press("Backspace");
  await page.keyboard.type("((hidden)) # old");
  await review(page).click();
  await button(page, /^Publish to /).click();
  await expect(page).toHaveURL(/published=/);
  expect(await server.content("typed.yaml")).toBe("password: Tulip-1 # old");
});

test("a refusal counts as a problem until it is fixed", async ({ page, watch }) => {
  watch.allow(/400/);
  await open(page, "refused.yaml", "a: 1\n");
  await append(page, "b: ]");
  await button(page, "Attributes").click();
  await page.getByLabel("Tags").fill("a,b,c,d,e,f");
  await page.keyboard.press("Enter");
  await expect(verdict(page)).toHaveText("2 problems");
  await page.getByLabel("Tags").fill("a");
  await expect(verdict(page)).toHaveText("1 problem");
  await text(page).press("Control+End");
  await page.keyboard.press("Backspace");
  await page.keyboard.type("2");
  await expect(verdict(page)).toHaveText("No problems");
  await expect(page.locator(".problem, .error")).toHaveCount(0);
});

test("changed and removed lines stay marked in a draft", async ({ page }) => {
  await open(page, "marks.yaml", "a: 1\nb: 2\nc: 3\n");
  await page.keyboard.press("Control+Shift+K");
  await append(page, "d: 4\n");
  await expect(draftState(page)).toHaveText("Draft saved");
  await page.reload();
  await expect(page.locator(".line-removed")).toHaveCount(1);
  await expect(page.locator(".line-changed")).toHaveCount(1);
});

test("the comparison of a long text finds exactly the changed lines", () => {
  const before = Array.from({ length: 9_000 }, (_, i) => (i % 3 ? "same" : `key${i}`));
  const after = ["new", ...before.slice(0, 4_500), ...before.slice(4_501, -1), "changed"];
  expect(diffLines(before, after)).toEqual([
    { fromA: 0, toA: 0, fromB: 0, toB: 1 },
    { fromA: 4_500, toA: 4_501, fromB: 4_501, toB: 4_501 },
    { fromA: 8_999, toA: 9_000, fromB: 8_999, toB: 9_000 },
  ]);
});

test("Find counts matches, and the status bar names the key in each format", async ({ page }) => {
  for (const [type, content] of Object.entries({
    yaml: "db:\n  host: zz\n  spare: ZZ\n",
    json: '{"a": {"b": "}"}, "db": {"host": "zz", "spare": "ZZ"}}',
    properties: "db.host=zz\ndb.spare=ZZ\n",
    toml: '[db]\nhost = "zz"\nspare = "ZZ"\n',
    xml: "<db><host>zz</host><spare>ZZ</spare></db>",
  })) {
    await open(page, `path.${type}`, content);
    await page.keyboard.press("Control+f");
    await page.keyboard.type("zz\n");
    await expect(page.locator(".find-bar output")).toHaveText("1 of 2");
    await expect(page.locator(".edit-place code")).toHaveText("db.host");
  }
  await button(page, "Match case").click();
  await expect(page.locator(".find-bar output")).toHaveText("1 of 1");
  await button(page, "Match case").click();
  await button(page, "Select all").click();
  await page.keyboard.type("yy");
  await expect(text(page)).toHaveText("<db><host>yy</host><spare>yy</spare></db>");
});

test("the status bar counts receivers without an instance as clients", async ({ page }) => {
  await open(page, "used.yaml", "a: 1\n");
  await expect(page.locator("[data-receivers]")).toHaveText("No clients");
  const clients = await startClients(server, { ns: "public", group: "DEFAULT_GROUP", dataId: "used.yaml" }, "shop", 7, 3);
  try {
    const { ip } = clients[0]!;
    const instance = new URLSearchParams({ serviceName: "shop", ip, port: "8080", metadata: JSON.stringify(noHeartbeats) });
    await fetchFrom(ip, `${server.url}/nacos/v1/ns/instance?${instance}`, { method: "POST" });
    await page.reload();
    await expect(page.locator("[data-receivers] b")).toHaveText("1 instance and 2 clients");
  } finally {
    await stopClients(clients);
  }
});

test("the editor says that the login has ended, and continues as soon as it is back", async ({ page, watch }) => {
  watch.allow(/401/);
  await page.clock.install();
  await open(page, "login.yaml", "a: 1\n");
  await page.route(/console\/(check|draft)\?/, (route) => route.fulfill({ status: 401, json: {} }));
  await append(page, "b: 2\n");
  await expect(verdict(page)).toHaveText("Your login has ended.");
  await expect(draftState(page)).toContainText("Your login has ended.");
  await pauseClock(page); // no retry is due from here on
  await page.unrouteAll({ behavior: "wait" });
  await page.evaluate(() => document.dispatchEvent(new Event("nacre:back")));
  await expect(verdict(page)).toHaveText("No problems");
  await expect(draftState(page)).toHaveText("Draft saved");
});

test("the draft of a new configuration is discarded under its current name", async ({ page }) => {
  await page.goto("/console/config/new?ns=public");
  await page.getByLabel("Data ID").fill("dropped.yaml");
  await append(page, "a: 1\n");
  await page.locator(".edit-head summary").click();
  await button(page, "Discard draft").click();
  await expect(page.locator("#toasts")).toContainText("Draft discarded");
  await expect(page.locator("main")).not.toContainText("dropped.yaml");
});

test("Format and the attributes work without scripts", async ({ browser, watch }) => {
  await server.publish("plain.json", '{"a":1}', { type: "json" });
  await within(browser, watch, server, { javaScriptEnabled: false }, async (page) => {
    await page.goto(configPath("plain.json", "edit"));
    await page.getByLabel("Description").fill("Limits");
    await page.locator(".edit-head summary").click();
    await button(page, "Format").click();
    await expect(page.getByRole("textbox", { name: "Content" })).toHaveValue('{\n  "a": 1\n}\n');
    await expect(page.getByLabel("Description")).toHaveValue("Limits");
  });
});

for (const way of ["the button", "Escape", "the browser"]) {
  test(`going back from the review with ${way} keeps cursor, scroll position, undo and comment`, async ({ page }) => {
    const lines = Array.from({ length: 300 }, (_, i) => `key${i}: ${i}\n`).join("");
    await open(page, `back-${way.slice(-3)}.yaml`, lines);
    await append(page, "last: 1");
    // After a refresh of its own, htmx claims this entry of the history.
    await expect.poll(() => page.evaluate(() => history.state as unknown)).toEqual({ htmx: true });
    const loads: string[] = [];
    page.on("request", (r) => r.url().includes("/config/edit?") && loads.push(r.url()));
    await page.keyboard.press("Control+Enter");
    await expect(page.getByLabel("Comment")).toBeFocused();
    await page.keyboard.type("why");
    if (way === "the button") await button(page, "Back to editor").click();
    else if (way === "Escape") await page.keyboard.press("Escape");
    else await page.goBack();
    await expect(text(page)).toBeFocused();
    await expect(text(page).getByText("last")).toBeInViewport();
    await page.keyboard.press("Control+z");
    await page.keyboard.insertText("other: 2");
    await review(page).click();
    await expect(page.locator(".key-changes li")).toHaveText([/other\s*Added\s*2/]);
    await expect(page.getByLabel("Comment")).toHaveValue("why");
    expect(loads, "the editor was loaded again").toEqual([]);
  });
}

test("the text of a canary survives Back, Forward, a reload of the review, and Back", async ({ page }) => {
  await server.publish("forth.yaml", "a: 1\n", { type: "yaml" });
  await server.publish("forth.yaml", "a: 2\n", { gray: { ips: "10.0.0.1" } });
  await page.goto(`${configPath("forth.yaml", "edit")}&gray=beta`);
  await append(page, "typed: 3");
  await review(page).click();
  await expect(page.getByLabel("Comment")).toBeFocused();
  await page.goBack();
  await expect(text(page)).toBeFocused();
  await page.goForward();
  await expect(page.getByLabel("Comment")).toBeFocused();
  await page.reload();
  await keysBound(page);
  await page.evaluate(() => history.back());
  await expect(text(page)).toContainText("typed: 3");
});

test("keys that are still held down from the editor don't publish", async ({ page }) => {
  await open(page, "held.yaml", "a: 1\n");
  await append(page, "b: 2");
  await page.keyboard.down("Control");
  await page.keyboard.down("Enter");
  await expect(page.getByLabel("Comment")).toBeFocused();
  await page.keyboard.down("Enter"); // repeats
  await page.keyboard.up("Enter");
  await page.keyboard.up("Control");
  await page.keyboard.type("sent by the second press");
  await page.keyboard.press("Control+Enter");
  await expect(page.locator("#toasts")).toContainText("Published held.yaml");
  await page.goto(configPath("held.yaml", "history"));
  await expect(page.locator(".version-row").first()).toContainText("sent by the second press");
});

test("the review has five changed values and its button in sight", async ({ page }) => {
  const url = "jdbc:mysql://db-1.prod.internal:3306/orders?useUnicode=true&characterEncoding=utf8&zeroDateTimeBehavior=convertToNull&useSSL=true&serverTimezone=GMT%2B8";
  await open(page, "five.yaml", `url: ${url}\npool: 40\nzone: UTC\nhost: a\n`);
  await text(page).press("Control+a");
  await page.keyboard.insertText(`url: ${url.replace("useSSL=true", "useSSL=false")}\npool: 60\nhost: b\nretries: 3\n`);
  await review(page).click();
  const marks = page.locator(".key-changes :is(del, ins)");
  await expect(marks).toHaveText(["UTC", "true", "false", "40", "60", "a", "b", "3"]);
  for (const part of [...(await marks.all()), button(page, /^Publish to /)]) await expect(part).toBeInViewport({ ratio: 1 });
});

test("find and replace skip hidden values", async ({ page }) => {
  await open(page, "replace.yaml", "hidden: true\npassword: Tulip-7\n");
  await text(page).press("Control+f");
  await page.getByLabel("Find", { exact: true }).and(page.locator("input")).fill("hidden");
  await expect(page.locator(".find-bar output")).toHaveText("1 found");
  await page.getByLabel("Replace with").fill("collapsed");
  await button(page, "Replace all").click();
  await review(page).click();
  await button(page, /^Publish to /).click();
  await expect(page.locator("#toasts")).toContainText("Published replace.yaml");
  expect(await server.content("replace.yaml")).toBe("collapsed: true\npassword: Tulip-7\n");
});

test("a taken name is refused while it is typed", async ({ page, watch }) => {
  watch.allow(/422/);
  await server.publish("taken.yaml", "a: 1\n");
  await page.goto("/console/config/new?ns=public");
  await page.getByLabel("Data ID").fill("taken.yaml");
  await expect(page.getByRole("link", { name: "Open taken.yaml" })).toBeVisible();
  await accessible(page);
  await page.getByLabel("Data ID").fill("free.yaml");
  await expect(page.locator("#name-refusal")).toBeHidden();
});
