// Tests the console as teams reach it: under a host name, through an nginx that takes turns among three nodes.
import { expect, type Page, test } from "@playwright/test";
import { Cluster, configPath, keysBound } from "./fixture.ts";
import { Polls } from "./listeners.ts";
import { hasNginx, Nginx } from "./nginx.ts";
import { password, user } from "./server.ts";

const cluster = new Cluster();
const nginx = new Nginx();
const nodes = () => [cluster, ...cluster.others];
const text = (page: Page) => page.locator(".cm-content");
const banner = (page: Page) => page.locator("#connection");

test.skip(!hasNginx, "nginx is missing: run scripts/setup.sh e2e");
test.use({ ignoreHTTPSErrors: true });
test.beforeAll(async () => {
  await cluster.start();
  await cluster.send("/console/settings/users", { name: "bob", password, roles: "ROLE_ADMIN" });
  await nginx.start(nodes());
});
test.afterAll(async () => {
  await nginx.stop();
  await cluster.stop();
});

async function signIn(page: Page, name = user): Promise<void> {
  await keysBound(page);
  await page.getByLabel("User name").fill(name);
  await page.getByLabel("Password").fill(password);
  await page.getByRole("button", { name: "Sign in" }).click();
  await expect(page.locator("html.script body.app")).toBeAttached();
}

async function open(page: Page, address: string, name = user): Promise<Page> {
  await page.goto(address);
  await signIn(page, name);
  return page;
}

/** Creates a file, and waits until all nodes have it. */
async function create(dataId: string): Promise<void> {
  await cluster.publish(dataId, "a: 1\n", { type: "yaml" });
  for (const node of nodes()) await expect.poll(() => node.content(dataId)).toBe("a: 1\n");
}

async function append(page: Page, line: string): Promise<void> {
  await text(page).click();
  await page.keyboard.press("Control+End");
  await page.keyboard.insertText(`${line}\n`);
}

async function publish(page: Page): Promise<void> {
  await page.getByRole("button", { name: "Review and publish" }).click();
  await expect(page).toHaveURL(/config\/review/);
  await keysBound(page);
  await page.keyboard.press("Control+Enter");
  await expect(page).toHaveURL(/published=/);
}

/** Submits a form from the page, and returns the status of the answer. */
async function submit(page: Page, action: string, fields: Record<string, string>): Promise<number> {
  const answer = page.waitForResponse(action);
  await page.evaluate(({ action, fields }) => {
    const form = Object.assign(document.createElement("form"), { method: "post", action });
    for (const [name, value] of Object.entries(fields)) form.append(Object.assign(document.createElement("input"), { name, value }));
    document.body.appendChild(form).submit();
  }, { action, fields });
  await page.waitForURL(action);
  return (await answer).status();
}

function opensFeed(page: Page): Promise<boolean> {
  return page.evaluate((address) => new Promise<boolean>((done) => {
    const socket = new WebSocket(`${address.replace("http", "ws")}/ws/feed`);
    socket.addEventListener("open", () => done(true));
    socket.addEventListener("error", () => done(false));
  }), nginx.sockets);
}

for (const way of ["bare", "tls", "sockets"] as const) {
  test(`${way}: a bookmark of Nacos leads to an edit, which reaches the clients and the feed`, async ({ page, context }) => {
    const dataId = `${way}.yaml`;
    await create(dataId);
    const polls = new Polls(cluster, { dataId }, 2);
    await page.goto(`${nginx[way]}/nacos/#/configeditor?serverId=center&dataId=${dataId}&group=DEFAULT_GROUP&namespace=&edasAppName=`, { waitUntil: "commit" });
    await expect(page).toHaveURL(/login\?back=/);
    await signIn(page);
    const feed = await context.newPage();
    await feed.goto(`${nginx[way]}/console/activity`);
    await expect(feed.locator("[data-state=live]")).toBeVisible();

    await append(page, `through_${way}: 2`);
    await expect(page.locator("[data-draft-state]")).toContainText("Draft saved");
    await publish(page);
    await expect(page.locator(".sync-count")).toContainText("All 2 received");
    await expect(feed.locator("#activity")).toContainText(`through_${way}`);
    await polls.stop();

    await page.goto(`${nginx[way]}/console/connect`);
    await expect(page.locator("main")).toContainText(new URL(nginx[way]).host);
  });
}

test("a link on another site opens its page, but starts no download", async ({ page }) => {
  await create("linked.yaml");
  await open(page, nginx.bare);
  const follow = async (path: string) => {
    await page.goto(nginx.elsewhere);
    await page.setContent(`<a href="${nginx.bare}${path}">Look</a>`);
    await page.getByRole("link").click();
  };
  await follow(configPath("linked.yaml"));
  await expect(page.locator("h1")).toHaveText("linked.yaml");
  await follow("/nacos/v1/cs/configs?dataId=linked.yaml&group=DEFAULT_GROUP");
  await expect(page.locator("body")).toContainText("403");
  await follow(configPath("linked.yaml", "raw", { get: "1" }));
  await expect(page.locator("h1")).toHaveText("Download this file?");
  const download = page.waitForEvent("download");
  await page.getByRole("link", { name: "Download" }).click();
  expect((await download).suggestedFilename()).toBe("linked.yaml");
});

for (const place of ["neighbour", "elsewhere"] as const) {
  test(`${place}: a foreign page signs nobody in, even with the login form's token`, async ({ page, context }) => {
    const login = `${nginx.bare}/console/login`;
    await page.goto(login);
    const fields = { entry: await page.locator("[name=entry]").inputValue(), username: "bob", password };
    await page.goto(nginx[place]);
    await page.evaluate(async ({ login, fields }) => {
      for (const mode of ["cors", "no-cors"] as const) {
        const headers = { "Nacre-Origin": location.origin };
        await fetch(login, { method: "POST", mode, headers, credentials: "include", body: new URLSearchParams(fields) }).catch(() => undefined);
      }
    }, { login, fields });
    expect(await submit(page, login, fields)).toBe(403);
    expect((await context.cookies()).filter(({ name }) => name.includes("session"))).toEqual([]);
  });

  test(`${place}: a foreign page writes nothing and reads no feed, even with an earlier token`, async ({ page, context }) => {
    await open(page, nginx.sockets);
    const csrf = (await page.locator("meta[name=csrf]").getAttribute("content"))!;
    await context.clearCookies();
    await open(page, nginx.sockets);
    expect(await opensFeed(page)).toBe(true);
    await page.goto(nginx[place]);
    expect(await opensFeed(page)).toBe(false);
    const fields = { csrf, ns: "public", group: "DEFAULT_GROUP", dataId: "foreign", type: "text", content: "x" };
    for (const path of ["/console/config/publish", "/nacos/v1/cs/configs"]) {
      await page.goto(nginx[place]);
      expect([401, 403]).toContain(await submit(page, nginx.sockets + path, fields));
    }
    expect(await cluster.content("foreign")).toBeUndefined();
  });
}

test("a draft that is too large for the proxy names the line to add", async ({ page }) => {
  await cluster.publish("large.txt", `${"x".repeat(99)}\n`.repeat(10_400), { type: "text" });
  await open(page, nginx.bare + configPath("large.txt", "edit"));
  await append(page, "more");
  await expect(banner(page)).toContainText("client_max_body_size");
});

test("a form that meets an ended session is sent again by a reload", async ({ page, context }) => {
  await open(page, nginx.bare);
  const csrf = (await page.locator("meta[name=csrf]").getAttribute("content"))!;
  await context.clearCookies();
  expect(await submit(page, `${nginx.bare}/console/settings/namespaces`, { csrf, id: "resent", name: "Sent again" })).toBe(401);
  const tab = context.waitForEvent("page");
  await page.getByRole("link", { name: "Sign in again" }).click();
  await signIn(await tab);
  await page.reload();
  await expect(page.locator("main")).toContainText("Sent again");
});

test("another user gets nothing of an open editor, and its own user gets all of it back", async ({ page, context }) => {
  await create("private.yaml");
  const editor = nginx.bare + configPath("private.yaml", "edit");
  await open(page, editor);
  await context.clearCookies();
  await append(page, "unsaved: 2");
  await open(await context.newPage(), nginx.bare, "bob");
  await expect(banner(page)).toContainText("Another user has signed in");
  await expect(text(page)).toBeHidden();
  await page.reload();
  await expect(text(page)).toHaveText("a: 1");

  await context.clearCookies();
  await open(page, editor);
  await expect(text(page)).toContainText("unsaved: 2");
});

test("open editors continue after a restart of all nodes and a new login", async ({ page, context }) => {
  await create("open.yaml");
  await create("reloaded.yaml");
  await open(page, nginx.bare + configPath("open.yaml", "edit"));
  const reloaded = await context.newPage();
  await reloaded.goto(nginx.bare + configPath("reloaded.yaml", "edit"));
  await context.clearCookies();
  for (const tab of [reloaded, page]) await append(tab, "unsaved: 2");
  await page.getByRole("button", { name: "Review and publish" }).click();
  await expect(banner(page)).toContainText("Your session has expired");
  await reloaded.reload();
  await Promise.all(nodes().map((node) => node.restart("SIGKILL")));

  await signIn(reloaded);
  await expect(text(reloaded)).toContainText("unsaved: 2");
  await expect(page.locator("[data-draft-state]")).toContainText("Draft saved");
  await publish(page);
  await expect.poll(() => cluster.content("open.yaml")).toBe("a: 1\nunsaved: 2\n");
});
