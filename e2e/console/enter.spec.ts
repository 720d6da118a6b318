// Tests the initial setup, login and the account page.
import { request } from "@playwright/test";
import { accessible, expect, keysBound, Server, shoot, testOn, within } from "./fixture.ts";
import { password, user } from "./server.ts";

const fresh = new Server({}, false);
const test = testOn(fresh);
const server = new Server();
test.beforeAll(() => server.start());
test.afterAll(() => server.stop());
const nobody = { cookies: [], origins: [] };

test.describe("a server without an administrator", () => {
  test.use({ storageState: nobody });
  test.describe.configure({ mode: "serial" });

  test("says how to get in, and lets nobody in", async ({ page }) => {
    await page.goto("/");
    await expect(page.getByRole("heading", { level: 1 })).toHaveText("Set up Nacre");
    await expect(page.locator("main")).toContainText(`${fresh.url}/console/setup/`);
    await expect(page.locator("main")).toContainText("NACRE_ADMIN_PASSWORD");
    await expect(page.locator("input[type=password]")).toHaveCount(0);
    await page.goto("/console/configs");
    await expect(page).toHaveURL(/\/console\/login\?back=%2Fconsole%2Fconfigs/);
    for (const path of ["/", fresh.setUpLink]) {
      await page.goto(path);
      for (const theme of ["light", "dark"] as const) {
        await page.emulateMedia({ colorScheme: theme, reducedMotion: "reduce" });
        await accessible(page);
        await shoot(page, path === "/" ? "fresh" : "set-up", theme);
      }
    }
  });

  test("refuses a link that is not the printed one", async ({ page, watch }) => {
    watch.allow(/403/);
    const answer = await page.goto(`${fresh.url}/console/setup/${"A".repeat(26)}`);
    expect(answer?.status()).toBe(403);
    await expect(page.locator("main")).toContainText("This link has expired");
  });

  test("takes no weak password, and says what would be right", async ({ page, watch }) => {
    watch.allow(/400/);
    expect(fresh.setUpLink).toContain("/console/setup/");
    await page.goto(fresh.setUpLink);
    await accessible(page);
    for (const [choice, again, said] of [
      ["short", "short", "at least 12 characters"],
      ["passwordpassword", "passwordpassword", "too common"],
      ["nacos-nacos-nacos", "nacos-nacos-nacos", "too common"],
      ["qwertyuiop[]", "qwertyuiop[]", "too common"],
      ["correct horse battery", "correct horse batteri", "do not match"],
      [`${"long ".repeat(15)}er`, `${"long ".repeat(15)}er`, "must not exceed 72 bytes"],
    ]) {
      await page.getByLabel("Password", { exact: true }).fill(choice!);
      await page.getByLabel("Confirm password").fill(again!);
      await page.getByRole("button", { name: "Create administrator" }).click();
      await expect(page.getByLabel("Confirm password")).toHaveValue("");
      await expect(page.locator(".error")).toContainText(said!);
      await expect(page.locator("[aria-invalid=true]")).toHaveCount(1);
    }
  });

  test("makes the administrator once: the link is gone afterwards", async ({ page, watch, browser }) => {
    watch.allow(/410/);
    await page.goto(fresh.setUpLink);
    await page.getByLabel("Password", { exact: true }).fill(password);
    await page.getByLabel("Confirm password").fill(password);
    await page.getByRole("button", { name: "Create administrator" }).click();
    await expect(page).toHaveURL(`${fresh.url}/`);
    await expect(page.locator(".account summary")).toContainText(user);
    await within(browser, watch, fresh, { storageState: nobody }, async (other) => {
      expect((await other.goto(fresh.setUpLink))?.status()).toBe(410);
      await expect(other.getByRole("heading", { level: 1 })).toHaveText("This link has already been used");
      await expect(other.getByRole("link", { name: "Sign in" })).toBeVisible();
    });
    await page.goto("about:blank"); // the overview is live, and would report failed requests
    await fresh.restart();
    expect(fresh.setUpLink).toBe("");
    await page.goto("/");
    await expect(page.locator(".account summary")).toContainText(user);
  });
});

test.describe("a server with an administrator", () => {
  test.use({ baseURL: async ({}, use) => use(server.url), storageState: nobody });
  test.beforeEach(({ watch }) => watch.allow(/\/\/127\.0\.0\.1:\d+/));

  test("signs in by paste, with a cookie that scripts don't get, and goes where one wanted to", async ({ page, context }) => {
    await page.goto("/console/settings/namespaces?lang=en");
    await expect(page).toHaveURL(/console\/login/);
    await expect(page.getByLabel("User name")).toBeFocused();
    await page.getByLabel("User name").fill(user);
    await page.getByLabel("Password").focus();
    await page.evaluate((text) => {
      const clipboardData = new DataTransfer();
      clipboardData.setData("text/plain", text);
      if (document.activeElement?.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true }))) document.execCommand("insertText", false, text);
    }, password);
    await expect(page.getByLabel("Password")).toHaveValue(password);
    expect(await page.getByLabel("Password").getAttribute("autocomplete")).toBe("current-password");
    await page.keyboard.press("Enter");
    await expect(page).toHaveURL(/settings\/namespaces/);
    const cookie = (await context.cookies()).find((c) => c.name.includes("nacre_session"));
    expect(cookie).toMatchObject({ httpOnly: true, sameSite: "Lax", secure: false, path: "/" });
    expect(cookie?.value.length).toBeGreaterThanOrEqual(26);
    expect(page.url()).not.toContain(cookie?.value);
    const kept = await page.evaluate(() => JSON.stringify([{ ...localStorage }, { ...sessionStorage }, document.cookie, document.documentElement.outerHTML]));
    expect(kept).not.toContain(cookie?.value);
  });

  test("has a cookie with the prefix that browsers protect where a proxy speaks TLS", async () => {
    const context = await request.newContext({ baseURL: server.url, extraHTTPHeaders: { "X-Forwarded-Proto": "https" } });
    const entry = /name="entry" value="([^"]+)"/.exec(await (await context.get("/console/login")).text())?.[1] ?? "";
    const answer = await context.post("/console/login", { form: { entry, username: user, password }, maxRedirects: 0 });
    const cookies = answer.headersArray().filter((h) => h.name.toLowerCase() === "set-cookie").map((h) => h.value);
    expect(cookies.find((c) => c.startsWith("__Host-nacre_session"))).toMatch(/path=\/; HttpOnly; secure; SameSite=Lax$/);
    await context.dispose();
  });

  test("signs in although another tab has replaced the form's cookie", async ({ page, context, watch }) => {
    watch.allow(/403/);
    await page.goto("/console/login");
    await context.clearCookies(); // as if both tabs had been opened at the same time
    await context.request.get("/console/login");
    await keysBound(page);
    await page.getByLabel("User name").fill(user);
    await page.getByLabel("Password").fill(password);
    await page.getByRole("button", { name: "Sign in" }).click();
    await expect(page.locator(".account summary")).toContainText(user);
  });

  test("locks out after five failures, with the same words for a name that nobody has", async ({ page, watch }) => {
    watch.allow(/401/, /429/);
    const said: string[][] = [];
    for (const name of ["alice-who-is-not-there", user]) {
      await page.goto("/console/login");
      const heard: string[] = [];
      for (let i = 0; i < 6; i++) {
        await page.getByLabel("User name").fill(name);
        await page.getByLabel("Password").fill(`wrong password ${i}`);
        await page.getByRole("button", { name: "Sign in" }).click();
        await expect(page.getByLabel("Password")).toHaveValue("");
        heard.push((await page.getByRole("alert").textContent())?.trim().replace(/\d+/, "N") ?? "");
      }
      said.push(heard);
      if (name !== user) await accessible(page);
    }
    expect(said[0]!.slice(0, 5)).toEqual(Array(5).fill("Incorrect user name or password."));
    expect(said[0]![5]).toMatch(/Too many failed attempts. Try again in N s/);
    expect(said[1]).toEqual(said[0]);
    // During the lockout, the correct password is rejected with the same message.
    await page.getByLabel("User name").fill(user);
    await page.getByLabel("Password").fill(password);
    await page.getByRole("button", { name: "Sign in" }).click();
    await expect(page.getByLabel("Password")).toHaveValue("");
    await expect(page.getByRole("alert")).toContainText("Too many failed attempts");
    await accessible(page); // only now, because the lockout ends after a minute
    await server.restart(); // resets the in-memory login failure counters
  });

  test("lists sessions, ends others at once, and changes the password", async ({ browser, watch }) => {
    watch.allow(/400/);
    const sessions = await Promise.all([server.signIn(), server.signIn()]);
    await within(browser, watch, server, { storageState: sessions[0] }, async (page) => {
      await within(browser, watch, server, { storageState: sessions[1] }, async (other) => {
        await other.goto("/console/account");
        const rows = other.locator("#sessions").locator("xpath=ancestor::section").getByRole("row");
        await expect(rows.filter({ hasText: "This session" })).toHaveCount(1);
        expect(await rows.count()).toBeGreaterThanOrEqual(3);
        await page.goto("/console/account");
        await page.setViewportSize({ width: 1280, height: 900 });
        const hidden = await page.locator(".table-box").evaluate((box) => {
          for (const name of box.querySelectorAll("tbody th bdi")) name.textContent = "A browser with a long name on a system with a long name";
          for (const address of box.querySelectorAll("tbody td.quiet")) address.textContent = "2001:db8:1234:5678:9abc:def0:1234:5678";
          for (const time of box.querySelectorAll("time")) time.textContent = "59 minutes ago";
          return box.scrollWidth - box.clientWidth;
        });
        expect(hidden, "pixels of the buttons that end sessions").toBe(0);
        await page.getByRole("button", { name: "Sign out others" }).click();
        await expect(page.locator("#toasts")).toContainText("Signed out");
        await expect(page.getByRole("button", { name: "Sign out others" })).toHaveCount(0);
        await other.reload();
        await expect(other).toHaveURL(/console\/login/);
      });
      await page.getByLabel("Current password").fill("something else");
      await page.getByLabel("New password").fill("a new sentence to enter");
      await page.getByLabel("Confirm password").fill("a new sentence to enter");
      await page.getByRole("button", { name: "Change password" }).click();
      await expect(page.locator(".error")).toContainText("Incorrect current password");
      await page.getByLabel("Current password").fill(password);
      await page.getByLabel("New password").fill(`${password}!`);
      await page.getByLabel("Confirm password").fill(`${password}!`);
      await page.getByRole("button", { name: "Change password" }).click();
      await expect(page.locator("#toasts")).toContainText("Password changed");
    });
  });

  test("ends the session at once when one signs out", async ({ page, context, watch }) => {
    watch.allow(/401/);
    await page.goto("/console/login");
    await page.getByLabel("User name").fill(user);
    await page.getByLabel("Password").fill(`${password}!`);
    await page.getByRole("button", { name: "Sign in" }).click();
    await expect(page.locator(".account summary")).toContainText(user);
    const cookies = await context.cookies();
    await page.locator(".account summary").click();
    await page.getByRole("button", { name: "Sign out" }).click();
    await expect(page.getByRole("status").filter({ hasText: "You have signed out" })).toBeVisible();
    await context.addCookies(cookies); // a copy of the old cookie must not work
    await page.goto("/console/account");
    await expect(page).toHaveURL(/console\/login/);
  });
});
