// Tests editing a configuration.
import type { Page } from "@playwright/test";
import { accessible, configPath, expect, hard, keysBound, measured, pauseClock, Server, sinceInput, testOn, within } from "./fixture.ts";

const server = new Server();
const test = testOn(server);

const text = (page: Page) => page.locator(".cm-content");
const review = (page: Page) => page.getByRole("button", { name: "Review and publish" });
const saved = (page: Page) => expect(page.locator("[data-draft-state]")).toHaveText("Draft saved");

/** Replaces the editor's entire content, as if the user had pasted the text. */
async function write(page: Page, content: string): Promise<void> {
  await text(page).click();
  await page.keyboard.press("Control+a");
  await paste(page, content);
}

async function paste(page: Page, content: string): Promise<void> {
  await text(page).evaluate((element, data) => {
    const clipboardData = new DataTransfer();
    clipboardData.setData("text/plain", data);
    element.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true }));
  }, content);
}

test("a new configuration is written, reviewed and published, by keyboard alone", async ({ page }) => {
  await page.goto("/console/configs");
  await page.keyboard.press("c");
  await expect(page).toHaveURL(/config\/new/);
  await page.getByLabel("Data ID").focus();
  await page.keyboard.type("written.yaml");
  await page.keyboard.press("Tab");
  await expect(page.getByLabel("Group")).toBeFocused();
  await text(page).focus();
  await page.keyboard.type("server:\n");
  await page.keyboard.press("Tab");
  await page.keyboard.type("port: 8080");
  await expect(page.locator("#problems")).toContainText("No problems");
  await page.keyboard.press("Escape");
  await page.keyboard.press("Tab"); // leaves the editor
  await expect(text(page)).not.toBeFocused();
  await text(page).focus();
  await page.keyboard.press("Control+Enter");
  await expect(page).toHaveURL(/config\/review/);
  await expect(page.locator(".diff tr.add")).toHaveCount(2);
  await expect(page.getByLabel("Comment")).toBeFocused();
  await page.keyboard.type("first");
  await page.keyboard.press("Tab"); // the choice of clients
  await page.keyboard.press("Tab"); // the time
  await page.keyboard.press("Tab");
  await expect(page.getByRole("button", { name: /^Publish to / })).toBeFocused();
  await page.keyboard.press("Enter");
  await expect(page).toHaveURL(/config\?.*published=/);
  expect(await server.content("written.yaml")).toMatch(/^server:\n\s+port: 8080$/);
});

test("broken YAML is marked at its line within 500 ms, and is not taken", async ({ page, watch }) => {
  watch.allow(/400/);
  await server.publish("broken.yaml", "a: 1\n", { type: "yaml" });
  await page.goto(configPath("broken.yaml", "edit"));
  await expect(text(page)).toContainText("a: 1");
  const shown = sinceInput(page, "#problems li.problem-error");
  await write(page, "server:\n  port: 8080\n bad: [1, 2\nlast: x\n");
  const problem = page.locator("#problems li.problem-error").first();
  await page.locator("#problems summary").click();
  await expect(problem).toBeVisible();
  measured("from the last key to the error of broken YAML", await shown, 500);
  await expect(problem).toContainText(/Line [345], column/);
  await expect(page.locator(".line-error .line-reason")).toHaveCount(1);
  await problem.getByRole("button").click();
  await expect(text(page)).toBeFocused();
  await accessible(page);
  await review(page).click();
  await expect(page.getByRole("alert").first()).toContainText("This is not valid yaml", { ignoreCase: true });
  await expect(page.locator("#problems li.problem-error").first()).toBeVisible();
  await expect(text(page)).toContainText("bad: [1, 2"); // the typed text is preserved
  expect(await server.content("broken.yaml")).toBe("a: 1\n");
  await page.getByRole("button", { name: "Attributes" }).click();
  await page.getByLabel("Type").selectOption("text");
  await review(page).click();
  await expect(page).toHaveURL(/review/);
});

test("what readers may take otherwise is warned of: duplicate keys, tabs, trailing space, unescaped letters", async ({ page, watch }) => {
  watch.allow(/400/);
  for (const [name, content, said] of [
    ["dup.yaml", "a: 1\nb: 2\na: 3\n", /a.*(twice|already|duplicate|again)/i],
    ["tab.yaml", "a:\n\tb: 1\n", /tab/i],
    ["space.properties", "password=secret \n", /space/i],
    ["dup.json", '{"a": 1,\n "a": 2}', /duplicate key a/],
    ["broken.json", '{"a": 1,\n "b": }', /./],
    ["broken.toml", "a = 1\na = 2\n", /./],
    ["broken.xml", "<a><b></a>", /./],
  ] as const) {
    await page.goto(`/console/config/new?${new URLSearchParams({ ns: "public" })}`);
    await page.getByLabel("Data ID").fill(name);
    await write(page, content);
    await expect(page.locator("#problems li").first(), name).toContainText(said);
    await expect(page.locator("#problems li.problem-error, #problems li.problem-warning").first(), name).toContainText("Line");
  }
});

test("a draft is kept on the server: after a reload, on another device, until it is discarded", async ({ page, browser, watch }) => {
  const key = "draft.yaml";
  await server.publish(key, "a: 1\n", { type: "yaml" });
  await page.goto(configPath(key, "edit"));
  await write(page, `a: 1\nnote: ${hard.emoji} ${hard.chinese}\n`);
  await saved(page);
  await page.reload();
  await expect(text(page)).toContainText(hard.chinese);
  await expect(page.locator("[data-draft-state]")).toContainText("Draft saved");
  await within(browser, watch, server, { storageState: await server.signIn() }, async (other) => {
    await other.goto(configPath(key));
    await expect(other.locator("main")).toContainText("You have an unpublished draft");
    await other.goto(configPath(key, "edit"));
    await expect(text(other)).toContainText(hard.chinese);
  });
  await page.locator(".edit-head summary").click();
  await page.getByRole("button", { name: "Discard draft" }).click();
  await expect(page.locator("#toasts")).toContainText("Draft discarded");
  await page.goto(configPath(key, "edit"));
  await expect(page.locator("[data-draft-state]")).toBeEmpty();
  await expect(text(page)).not.toContainText(hard.chinese);
});

test("what is new is there again after a reload, and after going back from the review", async ({ page }) => {
  await page.goto("/console/config/new?ns=public");
  await page.getByLabel("Data ID").fill("begun.yaml");
  await write(page, "begun: 1\n");
  await saved(page);
  await page.reload();
  await expect(text(page)).toContainText("begun: 1");
  await review(page).click();
  await expect(page).toHaveURL(/review/);
  await page.goBack();
  await expect(text(page)).toContainText("begun: 1");
  await expect(page.getByLabel("Data ID")).toHaveValue("begun.yaml");
  // The draft moves with the name, so it doesn't meet itself.
  for (const name of ["renamed.yaml", "begun.yaml"]) {
    await page.getByLabel("Data ID").fill(name);
    await expect(page.locator("[data-draft-state]:text-is('Draft saved'), [data-elsewhere]:visible")).toHaveText("Draft saved");
  }
});

test("the draft isn't called saved after a further change, nor saved beside the review", async ({ page }) => {
  await server.publish("further.yaml", "a: 1\n", { type: "yaml" });
  await page.clock.install();
  await page.goto(configPath("further.yaml", "edit"));
  await write(page, "a: 2\n");
  await saved(page);
  await pauseClock(page);
  await paste(page, "b: 3\n");
  await expect(page.locator("[data-draft-state]")).toHaveText("");

  const requests: string[] = [];
  page.on("request", (r) => r.method() === "POST" && /\/(draft|review)/.test(r.url()) && requests.push(new URL(r.url()).pathname));
  await page.route("**/config/review*", (route) => route.fulfill({ status: 204 })); // the page stays, as while a slow server answers
  await Promise.all([page.waitForResponse(/review/), page.locator("form#edit").evaluate((form: HTMLFormElement) => form.requestSubmit())]);
  await page.clock.runFor(2_000);
  await page.evaluate(() => fetch("/readyz").then(() => null)); // a save would have been sent before this
  expect(requests.lastIndexOf("/console/draft"), `the only save comes first in ${requests}`).toBe(0);
});

test("leaving right after the last key loses nothing", async ({ page }) => {
  await server.publish("hasty.yaml", "a: 1\n", { type: "yaml" });
  await page.goto(configPath("hasty.yaml", "edit"));
  await write(page, "a: typed in haste\n");
  await page.goto("/console/configs"); // the beforeunload dialog is accepted automatically
  await expect(async () => {
    await page.goto(configPath("hasty.yaml", "edit"));
    await expect(text(page)).toContainText("typed in haste", { timeout: 5_000 });
  }).toPass();
});

test("a reload right after a key is not another tab", async ({ page, watch }) => {
  watch.allow(/409/);
  await server.publish("reloaded.yaml", "a: 1\n", { type: "yaml" });
  await page.goto(configPath("reloaded.yaml", "edit"));
  await write(page, "a: 2\n");
  await page.reload(); // the new page is rendered before the old one saves
  await expect(text(page)).toContainText("a: 2");
  await paste(page, "b: 3\n");
  await expect(page.locator("[data-draft-state]:text-is('Draft saved'), [data-elsewhere]:visible")).toHaveText("Draft saved");
});

test("what is typed stays as it is while the page asks what others do", async ({ page }) => {
  await server.publish("asks.yaml", "a: 1\n", { type: "yaml" });
  await page.goto(configPath("asks.yaml", "edit"));
  await write(page, "first: 1\nsecond: 2\n");
  await page.waitForResponse(/\/edit\/others/);
  await page.keyboard.press("Control+End");
  await page.keyboard.type("third: 3");
  await page.waitForResponse(/\/edit\/others/);
  await saved(page);
  expect(await page.locator(".cm-line").allTextContents()).toEqual(["first: 1", "second: 2", "third: 3"]);
});

test("two who edit the same: the second gets the merge, and nothing is lost", async ({ page, browser, watch }) => {
  watch.allow(/409/);
  const key = "merge.yaml";
  await server.publish(key, "first: 1\nsecond: 2\nthird: 3\nfourth: 4\nfifth: 5\n", { type: "yaml" });
  await page.goto(configPath(key, "edit"));
  await expect(text(page)).toContainText("first: 1");
  // Another user publishes a change to a different line than the one edited below.
  await server.publish(key, "first: 1\nsecond: theirs\nthird: 3\nfourth: 4\nfifth: 5\n", { type: "yaml", operator: "bob", desc: "By bob" });
  await expect(page.getByRole("status").filter({ hasText: "newer version" })).toContainText("bob published a newer version");
  await write(page, "first: 1\nsecond: 2\nthird: 3\nfourth: 4\nfifth: mine\n");
  await page.getByRole("button", { name: "Attributes" }).click();
  await page.getByLabel("Description").fill("By me");
  await review(page).click();
  await page.getByRole("radio", { name: "Theirs: By bob" }).check();
  await accessible(page);
  await page.getByRole("button", { name: "Merge", exact: true }).click();
  await expect(page.locator("[name=desc]")).toHaveValue("By bob");
  await expect(page.getByRole("heading", { name: "Newer version" })).toBeVisible();
  await expect(page.locator(".merge")).toContainText("bob");
  await expect(page.locator("#merge-diffs .diff").first()).toContainText("theirs");
  await expect(text(page)).toContainText("second: theirs");
  await expect(text(page)).toContainText("fifth: mine");
  await accessible(page);
  await review(page).click();
  await page.getByRole("button", { name: /^Publish to / }).click();
  await expect(page).toHaveURL(/published=/);
  expect(await server.content(key)).toBe("first: 1\nsecond: theirs\nthird: 3\nfourth: 4\nfifth: mine\n");
  expect(browser.isConnected()).toBe(true);
});

test("the same line changed by two is decided by hand; marks that are left are refused", async ({ page, watch }) => {
  watch.allow(/400/, /409/);
  const key = "clash.yaml";
  await server.publish(key, "a: 1\nb: 2\nc: 3\n", { type: "yaml" });
  await page.goto(configPath(key, "edit"));
  await write(page, "a: 1\nb: mine\nc: 3\n");
  await saved(page);
  await server.publish(key, "a: 1\nb: theirs\nc: 3\n", { type: "yaml" });
  await review(page).click();
  await expect(page.locator(".merge")).toContainText("1 conflict is marked below");
  await expect(text(page)).toContainText("<<<<<<<");
  await expect(text(page)).toContainText("b: mine");
  await expect(text(page)).toContainText("b: theirs");
  await expect(page.locator(".merge")).toContainText("The merge conflicts with revision");
  await expect(page.locator(".cm-differs")).toHaveText(["mine", "theirs"]);
  await expect(page.locator(".cm-mine .cm-changed-words")).toHaveText(["mine"]);
  await review(page).click();
  await expect(page.getByRole("alert").first()).toContainText("Some conflicts are unresolved");
  await expect(page.locator("#problems li.problem-error")).toContainText("Line 2, column 1");
  expect(await server.content(key)).toContain("theirs");
  await page.getByRole("button", { name: "Take both" }).click();
  await expect(text(page)).not.toContainText("<<<<<<<");
  await write(page, "a: 1\nb: decided\nc: 3\n");
  await expect(page.locator("main")).not.toContainText("unresolved");
  await review(page).click();
  await page.getByRole("button", { name: /^Publish to / }).click();
  await expect(page).toHaveURL(/published=/);
  expect(await server.content(key)).toContain("decided");
});

test("one's own two tabs: the second is told, and one chooses", async ({ page, context, watch }) => {
  watch.allow(/409/);
  await server.publish("tabs.yaml", "a: 1\n", { type: "yaml" });
  await page.goto(configPath("tabs.yaml", "edit"));
  const other = await context.newPage();
  await other.goto(configPath("tabs.yaml", "edit"));
  await write(page, "a: from the first tab\n");
  await saved(page);
  await write(other, "a: from the second tab\n");
  await expect(other.locator("[data-elsewhere]")).toBeVisible();
  await expect(other.locator("[data-elsewhere]")).toContainText("changed in another tab");
  await other.reload(); // a reload is no choice
  await expect(other.locator("[data-elsewhere]")).toBeVisible();
  await other.getByRole("button", { name: "Keep this version" }).click();
  await saved(other);
  await page.reload();
  await expect(text(page)).toContainText("from the second tab");
});

test("a draft that is encoded in several steps is saved unchanged", async ({ page }) => {
  const key = { dataId: "steps.txt" };
  // The second step ends within a surrogate pair.
  const content = `a+b=c&d %\n${`${"🦪x".repeat(32)}🦪\n`.repeat(8_500)}`;
  await server.publish(key, "before", { type: "text" });
  await page.goto(configPath(key, "edit"));
  await write(page, content);
  await saved(page);
  await page.reload();
  expect((await page.locator("textarea[name=content]").inputValue()) === content).toBe(true);
});

test("ten megabytes are pasted, kept responsive, and arrive whole", async ({ page, watch }) => {
  test.slow();
  watch.allow(/404/);
  const content = `${"0123456789 abcdefghijklmnopqrstuvwxyz, the quick brown fox\n".repeat(170_000)}`;
  await page.goto("/console/config/new?ns=public");
  await page.getByLabel("Data ID").fill("ten-megabytes.txt");
  await page.getByLabel("Type").selectOption("text");
  await text(page).click();
  await paste(page, content);
  await page.evaluate(() => {
    const tasks: number[] = ((window as unknown as { tasks: number[] }).tasks = []);
    new PerformanceObserver((list) => tasks.push(...list.getEntries().map((e) => e.duration))).observe({ entryTypes: ["longtask"] });
  });
  for (let i = 0; i < 20; i++) await page.keyboard.type("typed ");
  await saved(page);
  const tasks = await page.evaluate(() => (window as unknown as { tasks: number[] }).tasks);
  measured(`long tasks while 10 MB are edited and saved, mean of ${tasks.length}`, tasks.length ? tasks.reduce((a, b) => a + b) / tasks.length : 0, 200);
  measured("long tasks while 120 keys are typed", tasks.length, 100, "tasks");
  await review(page).click();
  await page.getByRole("button", { name: /^Publish to / }).click();
  await expect(page).toHaveURL(/published=/);
  const held = (await server.content("ten-megabytes.txt"))!;
  expect(held.length).toBe(content.length + 20 * "typed ".length);
});

test("find and replace, laying out, line ends and letters of any script", async ({ page }) => {
  await server.publish("tools.json", '{"b":1,"a":[1,2,3],"name":"x"}', { type: "json" });
  await page.goto(configPath("tools.json", "edit"));
  await page.locator(".edit-head summary").click();
  await page.getByRole("button", { name: "Format" }).click();
  await expect(page.locator(".cm-line")).not.toHaveCount(1);
  await text(page).focus();
  await page.keyboard.press("Control+f");
  const find = page.getByRole("textbox", { name: "Find" });
  await expect(find).toBeFocused();
  await find.fill('"x"');
  await page.getByLabel("Replace with").fill(`"${hard.arabic}"`);
  await page.getByRole("button", { name: "Replace all" }).click();
  await expect(text(page)).toContainText(hard.arabic);
  await accessible(page);
  await review(page).click();
  await page.getByRole("button", { name: /^Publish to / }).click();
  await expect(page).toHaveURL(/published=/);
  expect(JSON.parse((await server.content("tools.json"))!)).toEqual({ b: 1, a: [1, 2, 3], name: hard.arabic });
  const crlf = "a=1\r\nb=2\r\n";
  await server.publish("crlf.properties", crlf, { type: "properties" });
  await page.goto(configPath("crlf.properties", "edit"));
  await expect(page.locator("main")).toContainText("CRLF line endings are preserved");
  await write(page, "a=1\nb=3\n");
  await review(page).click();
  await page.getByRole("button", { name: /^Publish to / }).click();
  await expect(page).toHaveURL(/published=/);
  expect(await server.content("crlf.properties")).toBe("a=1\r\nb=3\r\n");
});

test("names that can't be are said at their field", async ({ page, watch }) => {
  watch.allow(/400/);
  for (const [id, said] of [["with space", "Only letters, digits and"], [hard.markup, "Only letters, digits and"], ["x".repeat(300), "Must not exceed 256 characters"]]) {
    await page.goto("/console/config/new?ns=public");
    await page.getByLabel("Data ID").evaluate((input: HTMLInputElement) => input.removeAttribute("maxlength"));
    await page.getByLabel("Data ID").evaluate((input: HTMLInputElement) => input.removeAttribute("pattern"));
    await page.getByLabel("Data ID").fill(id!);
    await write(page, "x");
    await review(page).click();
    await expect(page.locator(".field.wrong")).toContainText(said!);
    await expect(text(page)).toContainText("x");
  }
});

test("what is no text is not edited here, and it is said why", async ({ page, watch }) => {
  watch.allow(/4\d\d/);
  await fetch(`${server.url}/nacos/v1/cs/configs`, { method: "POST", body: new URLSearchParams({ dataId: "nul.bin", group: "DEFAULT_GROUP", content: "a\u0000b" }) });
  await page.goto(configPath("nul.bin", "edit"));
  await expect(page.locator("main")).toContainText("Cannot edit this content");
  await expect(text(page)).toHaveCount(0);
});

test("E opens the editor at the line that was found, and Ctrl+Enter reviews and publishes", async ({ page }) => {
  for (const lines of [60, 5000]) {
    const key = `lines-${lines}.properties`;
    const line = Math.floor(lines * 0.9);
    await server.publish(key, Array.from({ length: lines }, (_, i) => `key.${i + 1}=${"value ".repeat(i % 8)}\n`).join(""), { type: "properties" });
    await page.goto(`${configPath(key)}#l${line}`);
    const found = page.locator(`#l${line}`);
    await expect(found).toBeInViewport();
    await expect(found.locator(".code-key")).toHaveText(`key.${line}`); // syntax highlighting hasn't moved the line
    await expect(found).toBeInViewport();
    expect(await found.evaluate((e) => getComputedStyle(e).backgroundColor)).not.toBe("rgba(0, 0, 0, 0)");
    // The line number stays next to its line when the content is scrolled.
    expect(await found.evaluate((e) => [getComputedStyle(e, "::before").position, getComputedStyle(e.parentElement!).position])).toEqual(["absolute", "relative"]);
    await keysBound(page);
    await page.keyboard.press("e");
    await expect(page.locator(".cm-activeLine")).toContainText(`key.${line}=`);
    await expect(text(page)).toBeFocused();
    await page.keyboard.press("End");
    await page.keyboard.type("changed");
    await page.keyboard.press("Control+Enter");
    await expect(page).toHaveURL(/config\/review/);
    await keysBound(page);
    await page.keyboard.press("Control+Enter");
    await expect(page).toHaveURL(/published=/);
    expect((await server.content(key))!.split("\n")[line - 1]).toContain("changed");
  }
});

test("the text can be read and changed before the editor has loaded", async ({ page }) => {
  await server.publish("early.yaml", "a: 1\n", { type: "yaml" });
  let load = () => {};
  const held = new Promise<void>((done) => (load = done));
  await page.route(/static\/edit(or)?-/, async (route) => {
    await held;
    await route.continue();
  });
  await page.goto(configPath("early.yaml", "edit"), { waitUntil: "commit" });
  const area = page.locator("textarea[name=content]");
  await expect(area).toBeVisible();
  await expect(area).toBeFocused();
  await page.keyboard.press("Control+End");
  await page.getByRole("button", { name: "Attributes" }).click();
  await page.getByLabel("Description").fill("typed early");
  await area.focus();
  await page.keyboard.type("b: 2");
  load();
  await expect(text(page)).toBeFocused();
  await saved(page);
  await page.keyboard.type("3");
  expect(await page.locator(".cm-line").allTextContents()).toEqual(["a: 1", "b: 23"]);
  await page.keyboard.press("Control+s");
  await saved(page);
  await page.reload();
  await expect(page.getByLabel("Description")).toHaveValue("typed early");
  await expect(text(page)).toContainText("b: 23");
});

test("opening a configuration with a description of several lines changes nothing", async ({ page }) => {
  await server.publish("lines.yaml", "a: 1\n", { type: "yaml", desc: "first\nsecond" });
  await page.goto(configPath("lines.yaml", "edit"));
  await expect(text(page)).toBeFocused();
  // The editor cancels this event if there are unsaved changes.
  expect(await page.evaluate(() => dispatchEvent(new Event("beforeunload", { cancelable: true })))).toBe(true);
});

test("the editor has the focus where browsers ignore autofocus", async ({ page }) => {
  await server.publish("focus.yaml", "a: 1\n", { type: "yaml" });
  await page.goto(`${configPath("focus.yaml", "edit")}#fragment`);
  await expect(text(page)).toBeFocused();
});

test("the editor fills the window, and nothing hides the problems", async ({ page }) => {
  for (const [width, height] of [[1440, 900], [390, 844]] as const) {
    const name = `fill-${width}.json`; // the last page's draft may arrive after this page has loaded
    await server.publish(name, "{}", { type: "json" });
    await page.setViewportSize({ width, height });
    await page.goto(configPath(name, "edit"));
    await write(page, `{${'"a": 1,\n'.repeat(30)}`);
    await page.locator("#problems summary").click();
    const isLastProblemVisible = () =>
      page.evaluate(() => {
        const last = [...document.querySelectorAll("#problems li.problem-error, #problems li.problem-warning")].at(-1);
        last?.scrollIntoView({ block: "nearest" });
        const { left, top, height } = last?.getBoundingClientRect() ?? new DOMRect();
        return !!last?.contains(document.elementFromPoint(left + 5, top + height / 2));
      });
    await expect.poll(isLastProblemVisible, `at ${width}`).toBe(true);
    if (width < 1000) continue;
    const box = (await page.locator("[data-editor]").boundingBox())!;
    expect(box.height).toBeGreaterThan(height * 0.55);
    expect(await page.evaluate(() => document.documentElement.scrollHeight)).toBeLessThanOrEqual(height);
  }
});
