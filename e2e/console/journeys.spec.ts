// Tests complete user journeys: without JavaScript, with only the keyboard, over a slow connection, with a wrong
// clock, and while the server is down.
import type { Page } from "@playwright/test";
import { configPath, expect, goByKey, keysBound, measured, pauseClock, Server, testOn, within } from "./fixture.ts";
import { Polls } from "./listeners.ts";
import { noHeartbeats, password, user } from "./server.ts";

const server = new Server();
const test = testOn(server);
const nobody = { cookies: [], origins: [] };
const text = (page: Page) => page.locator(".cm-content");

test("a user who may edit one namespace finds a value, changes it and sees it delivered in eight actions", async ({ browser, watch }) => {
  const key = { ns: "orders", group: "team", dataId: "checkout.yaml" };
  await server.addNamespace("orders", "Orders");
  await server.addNamespace("other", "Other");
  await server.publish(key, "checkout:\n  timeout: 4711\n", { type: "yaml" });
  await server.publish({ ...key, ns: "other" }, "checkout:\n  timeout: 4711\n", { type: "yaml" });
  await server.send("/console/settings/users", { name: "dora", password: "battery staple horse", role: "orders-team" });
  await server.send("/console/settings/users/permit", { role: "orders-team", resource: "orders:*:*", action: "rw" });
  const polls = new Polls(server, key, 2);
  await within(browser, watch, server, { storageState: await server.signIn("dora", "battery staple horse") }, async (page) => {
    let actions = 0;
    const act = async (done: Promise<unknown>) => {
      actions++;
      await done;
    };
    await page.goto("/console/configs?ns=orders");
    await act(page.getByRole("searchbox", { name: "Search configurations" }).fill("4711"));
    await act(page.locator(".match a").first().click());
    await expect(page.getByRole("heading", { level: 1 })).toHaveText(key.dataId);
    await keysBound(page);
    await act(page.keyboard.press("e"));
    await expect(text(page)).toBeFocused();
    await act(page.keyboard.press("Control+End"));
    await act(page.keyboard.type("  retries: 3\n"));
    await act(page.keyboard.press("Control+Enter"));
    await expect(page).toHaveURL(/config\/review/);
    await keysBound(page);
    await act(page.keyboard.press("Control+Enter"));
    await expect(page.locator(".sync-count")).toContainText("All 2 received");
    expect(actions).toBeLessThanOrEqual(8);
    await page.goto(configPath({ ...key, ns: "other" }, "edit"));
    await expect(page.locator("main")).toContainText("Read-only: user dora may not change other:team:config/checkout.yaml");
    await expect(text(page)).toContainText("4711");
    await expect(page.getByRole("button", { name: "Review and publish" })).toHaveCount(0);
  });
  await polls.stop();
  expect(await server.content(key)).toContain("retries: 3");
});

test("a user with two namespaces rolls back a change, copies a key and takes an instance offline", async ({ browser, watch }) => {
  const group = "shop";
  await server.addNamespace("shop-test", "Shop test");
  await server.addNamespace("shop-live", "Shop live");
  await server.publish({ ns: "shop-test", group, dataId: "cart-test.yml" }, "url: test\ntimeout: 3s\n", { type: "yaml" });
  await server.publish({ ns: "shop-live", group, dataId: "cart-live.yml" }, "url: live\n", { type: "yaml" });
  await server.publish({ ns: "shop-live", group, dataId: "rollback.yml" }, "port: 1\n", { type: "yaml" });
  await server.publish({ ns: "shop-live", group, dataId: "rollback.yml" }, "port: 2\n", { type: "yaml", comment: "A mistake" });
  for (const ip of ["127.0.0.1", "127.0.0.2"]) {
    const instance = { namespaceId: "shop-live", serviceName: "cart", ip, port: "8080", metadata: JSON.stringify(noHeartbeats) };
    expect(await (await fetch(`${server.url}/nacos/v1/ns/instance`, { method: "POST", body: new URLSearchParams(instance) })).text()).toBe("ok");
  }
  await server.send("/console/settings/users", { name: "erin", password: "battery staple horse", role: "shop-team" });
  for (const ns of ["shop-test", "shop-live"]) await server.send("/console/settings/users/permit", { role: "shop-team", resource: `${ns}:*:*`, action: "rw" });
  await within(browser, watch, server, { storageState: await server.signIn("erin", "battery staple horse") }, async (page) => {
    await page.goto("/console/configs?ns=shop-live");
    await expect(page.locator('a[href^="/console/settings/users"]')).toHaveCount(0);
    await page.goto("/console/activity?ns=shop-live");
    await page.getByText("A mistake").click();
    await page.getByRole("link", { name: "View revision" }).click();
    await page.getByRole("link", { name: "Undo change" }).click();
    await page.getByRole("button", { name: "Undo change" }).click();
    await expect(page.locator("#toasts")).toContainText("Undid the change");
    expect(await server.content({ ns: "shop-live", group, dataId: "rollback.yml" })).toBe("port: 1\n");

    await page.locator("nav .nav a", { hasText: "Configurations" }).click();
    await page.getByRole("link", { name: "Pending", exact: true }).click();
    await page.locator("#leave summary").click();
    await page.locator("#leave li", { hasText: "cart-live.yml" }).getByRole("link", { name: "Promote…" }).click();
    await page.getByRole("group", { name: "Decision for timeout" }).getByRole("radio", { name: "Include" }).check();
    await expect(page.locator("#outcome")).toContainText("1 added");
    await page.getByRole("button", { name: /^Promote to / }).click();
    await expect(page).toHaveURL(/published=/);
    expect(await server.content({ ns: "shop-live", group, dataId: "cart-live.yml" })).toBe("url: live\ntimeout: 3s\n");

    await page.getByRole("link", { name: "Apps & services", exact: true }).click();
    await page.getByRole("row", { name: /^cart / }).getByRole("link", { name: "cart", exact: true }).click();
    await page.getByLabel("Actions for 127.0.0.1:8080").click();
    await page.getByRole("button", { name: "Take offline: 127.0.0.1:8080" }).click();
    await expect(page.locator("#live")).toContainText("Offline");
    const list = await fetch(`${server.url}/nacos/v1/ns/instance/list?namespaceId=shop-live&serviceName=cart`);
    expect(((await list.json()) as { hosts: { ip: string }[] }).hosts.map((host) => host.ip)).toEqual(["127.0.0.2"]);
  });
});

test("without script: login, list, search, view, edit, publish, history, restore, delete, undo, feed, sign out", async ({ browser, watch }) => {
  watch.allow(/400/);
  await server.publish("plain.yaml", "a: 1\nb: 2\n", { type: "yaml" });
  await server.addNamespace("dev", "Development");
  await within(browser, watch, server, { javaScriptEnabled: false, storageState: nobody }, async (page) => {
    await page.goto("/console/configs");
    await page.getByLabel("User name").fill(user);
    await page.getByLabel("Password").fill(password);
    await page.getByRole("button", { name: "Sign in" }).click();
    await expect(page).toHaveURL(/console\/configs/);
    await page.getByRole("searchbox", { name: "Search configurations" }).fill("plain");
    await page.getByRole("button", { name: "Apply" }).click();
    await page.getByRole("link", { name: "plain.yaml" }).click();
    await expect(page.locator("#text")).toContainText("a: 1");
    await expect(page.getByRole("button", { name: "Copy" })).toHaveCount(0); // controls that need JavaScript are not shown
    await page.getByRole("link", { name: "Edit" }).click();
    await expect(page.locator("textarea[name=content]")).toHaveValue("a: 1\nb: 2\n");
    await page.locator("textarea[name=content]").fill("a: [1\n");
    await page.getByRole("button", { name: "Review and publish" }).click();
    await expect(page.locator("#problems li.problem-error")).toContainText("Line");
    await page.locator("textarea[name=content]").fill("a: 1\nb: 3\n");
    await page.getByRole("button", { name: "Review and publish" }).click();
    await expect(page.locator(".diff tr.add")).toContainText("b: 3");
    await page.getByLabel("Comment").fill("by hand");
    await page.getByRole("button", { name: /^Publish to / }).click();
    await expect(page.locator("#toasts")).toContainText("Published plain.yaml");
    expect(await server.content("plain.yaml")).toBe("a: 1\nb: 3\n");
    await page.getByRole("link", { name: "History" }).click();
    await expect(page.locator(".version-row")).toHaveCount(2);
    await page.getByRole("link", { name: /^Compare revision/ }).click();
    await expect(page.locator(".diff tr.del")).toHaveCount(1);
    await page.goBack();
    await page.locator(".version-row summary").first().click();
    await page.getByRole("link", { name: "Undo change", exact: true }).click();
    await page.getByRole("button", { name: "Undo change" }).click();
    expect(await server.content("plain.yaml")).toBe("a: 1\nb: 2\n");
    await page.goto(configPath("plain.yaml"));
    await page.getByLabel("More actions").click();
    await page.getByRole("link", { name: "Delete", exact: true }).click();
    await page.getByRole("button", { name: /^Delete/ }).click();
    await expect(page.locator("#toasts")).toContainText("Deleted plain.yaml");
    expect(await server.content("plain.yaml")).toBeUndefined();
    await page.locator("#toasts button").first().click();
    expect(await server.content("plain.yaml")).toBe("a: 1\nb: 2\n");
    await page.goto("/console/activity");
    await expect(page.locator(".timeline")).toContainText("plain.yaml");
    await page.locator(".switcher summary").click();
    await page.locator("#namespace-list").getByRole("link", { name: "Development" }).click();
    await expect(page).toHaveURL(/ns=dev/);
    await page.locator(".account summary").click();
    await page.getByRole("button", { name: "Sign out" }).click();
    await expect(page.locator("main")).toContainText("You have signed out");
  });
});

test("by keyboard alone: twelve tasks, each answered at once", async ({ browser, watch }) => {
  await server.publish({ group: "keys", dataId: "keyboard.yaml" }, "a: 1\n", { type: "yaml" });
  await server.addNamespace("keys", "Keyboard team");
  await within(browser, watch, server, { storageState: nobody }, async (page) => {
    await page.addInitScript(() => {
      const slow = Number(sessionStorage.getItem("slow") ?? 0);
      let most = slow;
      new PerformanceObserver((list) => {
        for (const e of list.getEntries()) if ((e as PerformanceEventTiming).interactionId) most = Math.max(most, e.duration);
        sessionStorage.setItem("slow", String(most));
      }).observe({ type: "event", durationThreshold: 16, buffered: true } as PerformanceObserverInit);
    });
    const press = async (...keys: string[]) => {
      await keysBound(page);
      for (const key of keys) await page.keyboard.press(key);
    };
    const tabTo = async (name: RegExp) => {
      await keysBound(page);
      for (let i = 0; i < 80; i++) {
        const at = await page.evaluate(() => {
          const e = document.activeElement as HTMLElement | null;
          return e ? `${e.getAttribute("aria-label") ?? ""} ${(e as HTMLInputElement).labels?.[0]?.textContent ?? ""} ${e.textContent ?? ""}`.trim() : "";
        });
        if (name.test(at)) return;
        await page.keyboard.press("Tab");
      }
      throw new Error(`the focus does not come to ${name}`);
    };
    // Task 1: sign in.
    await page.goto("/");
    await expect(page.getByLabel("User name")).toBeFocused(); // autofocus waits for the first frame
    await page.keyboard.type(user);
    await press("Tab");
    await page.keyboard.type(password);
    await press("Enter");
    await expect(page.locator(".account")).toContainText(user);
    // Task 2: skip to the content.
    await press("Tab");
    await expect(page.getByRole("link", { name: "Skip to content" })).toBeFocused();
    await press("Enter");
    await expect(page.locator("main")).toBeFocused();
    // Tasks 3 to 5: go to the list, search, and open a configuration.
    await goByKey(page, "c");
    await expect(page).toHaveURL(/configs/);
    await press("/");
    await page.keyboard.type("keyboard.yaml");
    await expect(page).toHaveURL(/q=keyboard\.yaml/); // the last letter's search has ended
    await expect(page.locator("#found-count")).toContainText("1 of");
    await tabTo(/^keyboard\.yaml/);
    await press("Enter");
    await expect(page.getByRole("heading", { level: 1 })).toHaveText("keyboard.yaml");
    // Tasks 6 and 7: edit and leave the editor, then review and publish.
    await press("e");
    await expect(page).toHaveURL(/edit/);
    await expect(text(page)).toBeVisible();
    await text(page).focus();
    await press("Control+End");
    await page.keyboard.type("b: 2\n");
    await press("Escape", "Tab");
    await expect(text(page)).not.toBeFocused();
    await tabTo(/^Review and publish/);
    await press("Enter");
    await expect(page).toHaveURL(/review/);
    await tabTo(/^Comment/);
    await page.keyboard.type("by keyboard");
    await press("Tab", "Tab", "Tab", "Enter"); // past the choice of clients and the time
    await expect(page).toHaveURL(/published=/);
    expect(await server.content({ group: "keys", dataId: "keyboard.yaml" })).toBe("a: 1\nb: 2\n");
    // Tasks 8 and 9: compare versions in the history, then restore one.
    await press("h");
    await expect(page).toHaveURL(/history/);
    await tabTo(/^Compare/);
    await press("Enter");
    await expect(page.locator(".diff tr.add")).toHaveCount(1);
    await press("h");
    await expect(page.locator(".version-row")).toHaveCount(2);
    await tabTo(/^by keyboard/);
    await press("Enter");
    await tabTo(/^Undo change$/);
    await press("Enter");
    await expect(page).toHaveURL(/undo/);
    await tabTo(/^Undo change/);
    await press("Enter");
    await expect(page.locator("#toasts")).toContainText("Undid the change");
    expect(await server.content({ group: "keys", dataId: "keyboard.yaml" })).toBe("a: 1\n");
    // Task 10: delete and undo.
    await page.goto(configPath({ group: "keys", dataId: "keyboard.yaml" }));
    await tabTo(/^More actions$/);
    await press("Enter");
    await tabTo(/^Delete$/);
    await press("Enter");
    await expect(page.getByRole("heading", { level: 1 })).toHaveText("Delete this configuration?");
    await tabTo(/^Delete/);
    await press("Enter");
    await expect(page.locator("#toasts")).toContainText("Deleted keyboard.yaml");
    await page.locator("#toasts button").first().focus();
    await press("Enter");
    await expect(page.locator("#toasts")).toContainText("Restored keyboard.yaml");
    // Task 11: switch to another namespace.
    await press("Alt+n");
    await page.keyboard.type("keyboard team");
    await press("Enter");
    await expect(page).toHaveURL(/ns=keys/);
    // Task 12: change the theme with the command palette, then sign out.
    await press("Control+k");
    await page.keyboard.type("dark");
    await expect(page.getByRole("option", { name: /in names and contents/ })).toBeVisible(); // the server has answered
    while ((await page.locator("#palette").getByRole("option", { selected: true }).textContent()) !== "Theme: Dark") await press("ArrowDown");
    await press("Enter");
    await expect(page.locator("html")).toHaveAttribute("data-theme", "dark");
    await tabTo(new RegExp(`^${user}`));
    await press("Enter");
    await tabTo(/^Sign out/);
    measured("the slowest interaction of the keyboard's journey", Number(await page.evaluate(() => sessionStorage.getItem("slow"))), 200);
    await press("Enter");
    await expect(page.locator("main")).toContainText("You have signed out");
  });
});

test("confirmations and menus move the focus before the next key arrives", async ({ page }) => {
  await server.publish("focus.yaml", "a: 1\n", { type: "yaml" });
  const canary = new URLSearchParams({ dataId: "focus.yaml", group: "DEFAULT_GROUP", content: "a: 2\n" });
  await fetch(`${server.url}/nacos/v1/cs/configs`, { method: "POST", headers: { betaIps: "127.0.0.9" }, body: canary });
  await page.goto(configPath("focus.yaml"));
  await keysBound(page);
  const clicks = [
    ["details.sure[id^=stop-] > summary", "details.sure[open] [data-dismiss]"],
    ["details.sure[open] [data-dismiss]", "details.sure:not([open]) > summary"],
    ["details.switcher > summary", "details.switcher[open] input"],
  ] as const;
  for (const [clicked, focused] of clicks) {
    const moved = await page.locator(clicked).evaluate(async (element: HTMLElement, focused) => {
      element.click();
      await Promise.resolve(); // no event is handled meanwhile
      return document.activeElement?.matches(focused);
    }, focused);
    expect(moved, focused).toBe(true);
  }
});

test("the server is restarted while one types: a banner, then all goes on, and the draft is there", async ({ page, watch }) => {
  watch.allow(/ERR_|Failed to (load|fetch)|50\d|signal|aborted/);
  await server.publish("restart.yaml", "a: 1\n", { type: "yaml" });
  await page.goto(configPath("restart.yaml", "edit"));
  await text(page).click();
  await page.keyboard.press("Control+End");
  await server.restart("SIGKILL", async () => {
    await page.keyboard.type("typed: while away\n");
    await expect(page.locator("#connection")).toContainText("Connection to the server lost");
    await expect(page.locator("[data-draft-state]")).toContainText("Could not save the draft");
  });
  await expect(page.locator("#connection")).toContainText("Reconnected");
  await expect(page.locator("[data-draft-state]")).toHaveText("Draft saved");
  await page.reload();
  await expect(text(page)).toContainText("typed: while away"); // the user is still signed in
});

test("a slow line: pages come, a form is sent once, and says that it is busy", async ({ page }) => {
  await server.publish("slow.yaml", "a: 1\n", { type: "yaml" });
  const client = await page.context().newCDPSession(page);
  await client.send("Network.enable");
  await client.send("Network.emulateNetworkConditions", { offline: false, latency: 400, downloadThroughput: 50 * 1024, uploadThroughput: 50 * 1024 });
  const from = Date.now();
  await page.goto("/console/configs", { waitUntil: "domcontentloaded" });
  measured("list at 400 ms and 50 KB/s, without anything kept", Date.now() - from, 5_000);
  await page.goto(configPath("slow.yaml", "edit"), { waitUntil: "domcontentloaded" });
  await expect(text(page)).toBeVisible();
  await text(page).click();
  await page.keyboard.press("Control+End");
  await page.keyboard.type("b: 2\n");
  await page.getByRole("button", { name: "Review and publish" }).click();
  await expect(page).toHaveURL(/review/);
  let sent = 0;
  page.on("request", (r) => r.url().endsWith("/config/publish") && r.method() === "POST" && sent++);
  const button = page.getByRole("button", { name: /^Publish to / });
  await page.waitForLoadState("load");
  const busy = await button.evaluate((b: HTMLButtonElement) => {
    b.click();
    b.click();
    return b.getAttribute("aria-busy");
  });
  expect(busy).toBe("true");
  await expect(page).toHaveURL(/published=/);
  expect(sent).toBe(1);
});

test("a viewer's clock that is two days off does not matter", async ({ page }) => {
  await page.addInitScript(() => {
    const off = 2 * 86_400_000;
    const now = Date.now.bind(Date);
    globalThis.Date = class extends Date {
      constructor(...args: unknown[]) {
        super(...((args.length ? args : [now() + off]) as [number]));
      }
      static override now(): number {
        return now() + off;
      }
    } as DateConstructor;
  });
  await page.goto("/console/activity");
  await expect(page.locator("[data-state]")).toHaveText("Live");
  const started = new Date();
  await server.publish("clock.yaml", "a: 1");
  const row = page.locator(".timeline-row").filter({ hasText: "clock.yaml" }).first();
  await expect(row.locator("time")).toHaveText(/^\d\d:\d\d$/);
  const day = await page.locator(".timeline-day").first().textContent();
  const passedMidnight = new Date().getDate() !== started.getDate();
  expect(day).toMatch(passedMidnight ? /Today|Yesterday/ : /Today/);
  await page.goto("/console/configs?q=clock.yaml");
  await expect(page.locator("table.configs time").first()).toHaveText("just now");
  await keysBound(page);
  await page.locator("main time").first().hover();
  await expect(page.locator("main time").first()).toHaveAttribute("title", new RegExp(`^(${started.getFullYear()}|${new Date().getFullYear()})-\\d\\d-\\d\\d .* UTC$`));
});

// Short lists of users and namespaces have a filter only while it is in use.
const lists = ["configs", "configs?deleted=1", "applications", "applications/clients", "services/locks", "activity", "activity/audit", "settings/users?q=n", "settings/namespaces?q=p"];

test("filters apply what was entered before the scripts had loaded", async ({ page }) => {
  for (const type of ["json", "text"]) await server.publish(`filtered.${type}`, "1", { type }); // one type needs no filter
  let typed = Promise.resolve();
  await page.route(/static\/console-.*\.js/, (route) => typed.then(() => route.continue()));
  for (const list of lists) {
    let load = () => {};
    typed = new Promise((done) => (load = done));
    await page.goto(`/console/${list}`, { waitUntil: "commit" });
    await page.locator("main .filters [type=search]").first().fill("zq");
    load();
    await expect(page).toHaveURL(/=zq/);
  }
  for (const list of ["configs", "applications", "applications/clients", "activity/audit", "activity"]) {
    let load = () => {};
    typed = new Promise((done) => (load = done));
    await page.goto(`/console/${list}`, { waitUntil: "commit" });
    const select = page.locator("main .filters select").first();
    const [value] = await select.selectOption({ index: 1 });
    const name = (await select.getAttribute("name"))!;
    load();
    await expect(page).toHaveURL((url) => url.searchParams.get(name) === value);
  }
});

test("after going back, Activity's filter matches its rows", async ({ page }) => {
  await page.goto("/console/activity");
  await keysBound(page);
  const kind = page.locator("main .filters select");
  await kind.selectOption("change");
  await expect(page).toHaveURL(/kind=change/);
  await page.locator(".filters summary").click();
  await page.getByLabel("From", { exact: true }).fill("2020-01-01 00:00");
  await page.getByRole("button", { name: "Show time range" }).click();
  await expect(page).toHaveURL(/from=\d+/);
  await expect(kind).toHaveValue("change");
  await kind.selectOption("incident");
  await expect(page).toHaveURL(/kind=incident/);
  await page.goBack();
  await expect(page).toHaveURL(/kind=change/);
  await expect(kind).toHaveValue("change");
});

test("filters search without waiting for a pause in typing", async ({ page }) => {
  await page.clock.install();
  for (const list of lists) {
    await page.goto(`/console/${list}`);
    await keysBound(page);
    await pauseClock(page);
    const response = page.waitForResponse(new RegExp(`/console/${list.split("?")[0]}\\?.*=zq`));
    await page.locator("main .filters [type=search]").first().fill("zq");
    await page.clock.runFor(1);
    await response;
    await page.clock.resume();
    await expect(page).toHaveURL(/=zq/);
  }
});

test("leaving a page and coming back finds filters, place and selection as they were", async ({ page }) => {
  await server.seed("public", 300, (i) => ({ group: "back", dataId: `back-${String(i).padStart(3, "0")}`, content: "x" }));
  await page.goto("/console/configs?q=group:back&page=2");
  await expect(page.locator("table.configs tbody tr")).toHaveCount(100);
  await page.evaluate(() => {
    scrollTo(0, 900);
    return new Promise((done) => addEventListener("scroll", () => done(null), { once: true }));
  });
  await page.locator("input[name=row]").nth(20).check();
  const scrolled = await page.evaluate(() => scrollY);
  await page.locator("table.configs tbody tr").nth(22).getByRole("rowheader").getByRole("link").first().click();
  await expect(page.getByRole("heading", { level: 1 })).toContainText("back-122");
  await page.goBack();
  await expect(page).toHaveURL(/page=2/);
  await expect.poll(() => page.evaluate(() => scrollY)).toBe(scrolled);
  await expect(page.locator("input[name=row]").nth(20)).toBeChecked();
});
