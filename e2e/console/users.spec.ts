// Tests users, roles and permissions.
import { accessible, expect, Server, shoot, testOn, within } from "./fixture.ts";
import { password } from "./server.ts";

const server = new Server();
const test = testOn(server);

test("a colleague may read one namespace after six actions", async ({ page, browser, watch }) => {
  await server.addNamespace("staging", "Staging");
  let actions = 0;
  const act = async (done: Promise<unknown>) => {
    actions++;
    await done;
  };
  await page.goto("/");
  await act(page.getByRole("link", { name: "Settings" }).click());
  await act(page.getByRole("link", { name: "Users" }).click());
  await act(page.getByRole("link", { name: "New user" }).click());
  await expect(page.getByRole("textbox", { name: "User name" })).toBeFocused();
  await accessible(page);
  await act(page.keyboard.type("anna"));
  await act(page.getByLabel("Access to Staging").selectOption("Read, with secrets"));
  await act(page.getByRole("button", { name: "Create user" }).click());
  await expect(page.getByRole("status").filter({ hasText: "Password of anna" })).toBeVisible();
  expect(actions).toBeLessThanOrEqual(6);

  const staging = page.getByLabel("Access to Staging");
  await expect(staging).toHaveValue("r");
  await accessible(page);
  await staging.selectOption("Edit, with secrets");
  await page.getByRole("button", { name: "Save access" }).click();
  await expect(page.locator("#toasts")).toContainText("Changed the access of anna.");
  await expect(staging).toHaveValue("rw");
  await page.getByRole("button", { name: "Undo" }).click();
  await expect(staging).toHaveValue("r");
  await within(browser, watch, server, { javaScriptEnabled: false }, async (plain) => {
    await plain.goto("/console/settings/users/user?user=anna");
    await plain.getByLabel("Access to Staging").selectOption("None");
    await plain.getByRole("button", { name: "Save access" }).click();
    await expect(plain.locator("main")).toContainText("Has no permission in any namespace");
  });
});

test("a page asks before it loses edited levels, but not when they are saved or discarded", async ({ page }) => {
  await server.addNamespace("tests", "Tests");
  let questions = 0;
  page.on("dialog", () => questions++);
  const level = page.getByLabel("Access to Tests");
  const edit = async (option: string) => {
    await level.click(); // browsers ask only after a real gesture
    await page.keyboard.press("Escape");
    await level.selectOption(option);
    await expect(page.locator(".unsaved.has-changes")).toBeVisible();
  };
  await page.goto("/console/settings/users");
  await page.getByRole("link", { name: "New user" }).click();
  await page.getByRole("textbox", { name: "User name" }).fill("carl");
  await page.getByRole("button", { name: "Create user" }).click();
  await expect(page.getByRole("status").filter({ hasText: "Password of carl" })).toBeVisible();
  await edit("Read, with secrets");
  await page.getByRole("button", { name: "Save access" }).click();
  await expect(page.locator("#toasts")).toContainText("Changed the access of carl.");
  await edit("Edit, with secrets");
  await page.getByRole("link", { name: "Discard" }).click();
  await expect(level).toHaveValue("r");
  expect(questions).toBe(0);

  await edit("Edit, with secrets");
  await page.getByRole("link", { name: "Settings" }).first().click();
  await expect(level).toHaveCount(0);
  expect(questions).toBe(1);
});

test("a user gets a role, the role a permission, and the answer who can do what changes with it", async ({ page, browser, watch }) => {
  await server.addNamespace("dev", "Development");
  await page.goto("/");
  await page.keyboard.press("Control+k");
  await page.keyboard.type("users");
  await page.keyboard.press("Enter");
  await expect(page).toHaveURL(/\/console\/settings\/users\?/);

  await page.getByRole("link", { name: "New user" }).click();
  await page.getByRole("textbox", { name: "User name" }).fill("shop");
  await page.getByText("Roles and permissions").click();
  await page.getByLabel("New role").fill("shop-writer");
  await page.getByRole("button", { name: "Create user" }).click();
  const secret = page.getByRole("status").filter({ hasText: "Password of shop" });
  const made = (await secret.locator("dd").last().locator("code").textContent())!;
  await accessible(page);
  await within(browser, watch, server, { storageState: { cookies: [], origins: [] } }, async (other) => {
    await other.goto("/console/login");
    await other.getByLabel("User name").fill("shop");
    await other.getByLabel("Password").fill(made);
    await other.getByRole("button", { name: "Sign in" }).click();
    await expect(other.locator(".account summary")).toContainText("shop");
    await expect(other.locator('a[href^="/console/settings/users"]')).toHaveCount(0);
  });
  await page.goto("/console/settings/users");
  await expect(page.locator("main")).not.toContainText(made);
  await expect(page.getByRole("row").filter({ hasText: "shop-writer" })).toContainText(/just now|\d+ \w+ ago/);

  const ask = async (says: string) => {
    await page.getByRole("link", { name: "Check permissions" }).click();
    await page.getByRole("combobox", { name: "User" }).fill("shop");
    await page.getByLabel("Access").selectOption("Edit");
    await page.getByRole("combobox", { name: "Namespace" }).selectOption("Development");
    await page.getByLabel("Group").fill("orders");
    await page.getByLabel("Name", { exact: true }).fill("app.yaml");
    await page.getByRole("button", { name: "Check" }).click();
    await expect(page.locator(".sentence")).toContainText(says);
    await accessible(page);
  };
  await ask("shop can't edit app.yaml of group orders in Development.");
  await page.locator("main").getByRole("link", { name: "shop-writer" }).click(); // opens the role with the permission form prefilled
  await expect(page.getByLabel("Name", { exact: true })).toHaveValue("app.yaml");
  await page.getByLabel("Name", { exact: true }).fill("*.yaml");
  await accessible(page);
  await page.keyboard.press("Enter");
  const permission = page.getByRole("row").filter({ hasText: "in group orders *.yaml" });
  await expect(permission).toContainText("Configurations");
  await accessible(page);
  await page.locator("main").getByRole("link", { name: "Roles" }).click();
  await ask("shop can edit app.yaml of group orders in Development through shop-writer.");
  await expect(page.locator("main tbody")).toContainText("shop-writer");

  await page.locator("main tbody").getByRole("link", { name: "shop-writer" }).click();
  await permission.getByRole("button", { name: "Remove" }).click();
  await expect(permission).toHaveCount(0);
  await page.getByRole("button", { name: "Undo" }).click();
  await expect(permission).toHaveCount(1);

  await page.getByRole("link", { name: "shop", exact: true }).click();
  await page.locator("#user-roles > summary").click();
  await page.getByRole("button", { name: "Remove: shop-writer" }).click();
  await expect(page.locator("main")).toContainText("No roles");
  await page.getByLabel("More actions").click();
  const remove = page.locator("summary.danger");
  await remove.click();
  const dialog = page.getByRole("dialog", { name: "Delete user shop?" });
  await expect(dialog.getByRole("button", { name: "Cancel" })).toBeFocused();
  await accessible(page);
  await page.keyboard.press("Escape");
  await expect(dialog).toBeHidden();
  await expect(remove).toBeFocused();
  await remove.click();
  await dialog.getByRole("button", { name: "Delete" }).click();
  await expect(page.locator("#toasts")).toContainText("Deleted user shop.");
  await expect(page.getByRole("row").filter({ hasText: "shop" })).toHaveCount(0);
});

test("what is refused is said where it was typed, and the rest stays", async ({ page, watch }) => {
  watch.allow(/400/, /409/);
  await server.send("/console/settings/users", { name: "alice", roles: "ROLE_ADMIN" });
  await page.setViewportSize({ width: 390, height: 800 });
  await page.goto("/console/settings/users/new");
  await page.getByRole("textbox", { name: "User name" }).fill("alice");
  await page.getByLabel("Password").fill("a password of three words");
  await page.getByText("Roles and permissions").click();
  await page.getByRole("checkbox", { name: "ROLE_ADMIN" }).check();
  await page.getByLabel("New role").fill("kept");
  await page.getByRole("button", { name: "Create user" }).click();
  const name = page.getByRole("textbox", { name: "User name" });
  await expect(name).toBeFocused();
  await expect(name).toBeInViewport();
  await expect(name).toHaveAccessibleDescription(/This user name is already taken/);
  await expect(page.getByRole("checkbox", { name: "ROLE_ADMIN" })).toBeChecked();
  await expect(page.getByLabel("New role")).toHaveValue("kept");
  await accessible(page);

  // Another administrator assigns the role after the page was opened.
  await server.send("/console/settings/users", { name: "bob" });
  await page.goto("/console/settings/users/user?user=bob");
  await server.send("/console/settings/users/user", { user: "bob", role: "ROLE_ADMIN" });
  await page.getByLabel("More actions").click();
  await page.locator("summary.danger").click();
  await page.getByRole("button", { name: "Delete" }).click();
  await expect(page.getByRole("alert")).toContainText("Remove the role ROLE_ADMIN before you delete this user");

  await page.goto("/console/settings/users/role?role=ROLE_ADMIN");
  await expect(page.getByRole("button", { name: "Remove: nacos" })).toHaveCount(0);
  await expect(page.getByRole("button", { name: "Remove: alice" })).toBeVisible();
});

test("all of it works without script", async ({ browser, watch }) => {
  await within(browser, watch, server, { javaScriptEnabled: false }, async (page) => {
    await page.goto("/console/settings/users/roles");
    await page.locator("#new > summary").click();
    await page.getByRole("textbox", { name: "Name" }).fill("viewer");
    await page.getByRole("combobox", { name: "First member" }).fill("nacos");
    await page.getByRole("button", { name: "Create role" }).click();
    await page.locator("#permit > summary").click();
    await page.locator("#kind").selectOption("Custom pattern");
    await expect(page.locator("#group")).toBeHidden();
    await page.locator("#resource").fill("dev*");
    await page.keyboard.press("Enter");
    await page.getByLabel("Access to public").selectOption("Read, with secrets");
    await page.getByRole("button", { name: "Save access" }).click();
    await page.getByRole("button", { name: "Remove: Custom pattern dev*" }).click();
    await expect(page.locator(".sentence")).toContainText("Its 1 member can view 1 of");
    await page.getByLabel("More actions").click();
    await page.locator("summary.danger").click();
    await page.getByRole("button", { name: "Delete role" }).click();
    await expect(page).toHaveURL(/\/console\/settings\/users\/roles/);
    await expect(page.getByRole("row").filter({ hasText: "viewer" })).toHaveCount(0);
  });
});

test.describe("a server where applications log in", () => {
  const guarded = new Server({ auth: "on" });
  test.beforeAll(() => guarded.start());
  test.afterAll(() => guarded.stop());

  test("gives a contractor everything except production", async ({ browser, watch }) => {
    watch.allow(/403/, new RegExp(new URL(guarded.url).host));
    await guarded.send("/console/settings/namespaces", { id: "dev", name: "Development" });
    await guarded.send("/console/settings/namespaces", { id: "prod", name: "Production" });
    await guarded.send("/console/settings/users", { name: "carol", password, "access-*": "rw", "access-prod": "v", "access-old": "v" });
    await guarded.send("/console/settings/users", { name: "dave", password, role: "developers" });
    await guarded.send("/console/settings/users/permit", { role: "developers", resource: "dev:*:*", action: "rw" });
    await within(browser, watch, guarded, { baseURL: guarded.url, storageState: await guarded.signIn("nacos") }, async (page) => {
      await page.goto("/console/settings/users/user?user=carol");
      const production = page.getByLabel("Access to Production");
      await expect(production).toHaveValue("rw");
      await expect(production.getByRole("option", { name: "None" })).toBeDisabled();
      await page.getByRole("button", { name: "Exclude production" }).press("Enter");
      await expect(production).toBeFocused();
      await expect(page.locator(".unsaved")).toContainText("Production: View, secrets hidden");
      await expect(page.getByLabel("Access to old")).toHaveValue("v"); // it doesn't exist, so it gets no more access
      await production.selectOption("None");
      await accessible(page);
      await page.getByRole("button", { name: "Save access" }).press("Enter");
      await expect(page.locator(".sentence")).toContainText("Can edit 2 of 4 namespaces, but not production.");

      await page.goto("/console/settings/users/user?user=dave");
      await page.getByLabel("Access to Development").selectOption("View, secrets hidden");
      await expect(page.locator(".unsaved")).toContainText("The user leaves the role developers");
      await page.getByLabel("Access to Development").selectOption("Edit, with secrets");
      await expect(page.getByText("Role developers")).toBeVisible();

      await page.goto("/console/settings/users/new");
      await page.getByLabel("Access to public").selectOption("View, secrets hidden");
      await page.getByText("Roles and permissions").click();
      await page.getByRole("checkbox", { name: "developers" }).check();
      await expect(page.getByLabel("Access to Development")).toHaveValue("rw");
      await expect(page.getByLabel("Access to public")).toHaveValue("v");

      await page.setViewportSize({ width: 1366, height: 650 });
      await page.goto("/console/settings/users/role?role=developers");
      await page.getByLabel("Access to Production").selectOption("Edit, secrets hidden");
      await expect(page.locator(".unsaved")).toContainText("Access will change for dave");
      await expect(page.getByRole("button", { name: "Add member" })).toBeInViewport();
      await accessible(page);
      await page.getByRole("button", { name: "Save access" }).press("Enter");
      await expect(page.locator(".sentence")).toContainText("Its 1 member can edit 2 of 3 namespaces, including production.");
      await page.goto("/console/settings/users");
      await expect(page.locator(".sentence")).toContainText("2 of 3 users can edit production");
      await expect(page.getByRole("row").filter({ hasText: "dave" }).getByText("Edit, secrets hidden")).toBeInViewport();
      await page.locator("#two-factor > summary").press("Enter");
      await expect(page.getByRole("radio", { name: "Optional" })).toBeFocused();
      await accessible(page);
    });
    await within(browser, watch, guarded, { baseURL: guarded.url, storageState: await guarded.signIn("carol") }, async (page) => {
      expect((await page.goto("/console/config/new?ns=dev"))?.status()).toBe(200);
      expect((await page.goto("/console/config/new?ns=prod"))?.status()).toBe(403);
    });
  });

  test("tells the account of an application what it would take to look around, and takes that away at once", async ({ browser, watch }) => {
    watch.allow(/403/, new RegExp(new URL(guarded.url).host));
    await guarded.send("/console/settings/users", { name: "shop", password, role: "reader" });
    const theirs = { baseURL: guarded.url, storageState: await guarded.signIn("shop") };
    await within(browser, watch, guarded, theirs, async (page) => {
      await page.goto("/");
      await expect(page.getByRole("heading", { name: "No access" })).toBeVisible();
      await expect(page.getByText("Ask an administrator for access")).toBeVisible();
      await accessible(page);
      await shoot(page, "for-applications", "light");
      await page.getByRole("link", { name: "Sessions and password" }).click();
      await expect(page.getByRole("heading", { name: "Change password" })).toBeVisible();
      await accessible(page);
      await shoot(page, "for-applications-account", "light");

      const everything = { role: "reader", resource: "*:*:*", action: "r" };
      await guarded.send("/console/settings/users/permit", everything);
      await page.goto("/console/activity");
      await expect(page.locator("[data-state]")).toHaveText("Live");
      await guarded.send("/console/settings/users/permit", { ...everything, take: "true" });
      await guarded.send("/console/settings/namespaces", { id: "secret", name: "secret" }); // triggers a feed event
      await expect(page.locator("[data-state]")).toContainText("no longer have access");
      await expect(page.locator("#activity")).not.toContainText("secret");
      await page.reload();
      await page.getByRole("button", { name: "Sign out" }).click();
      await expect(page).toHaveURL(/login/);
    });
  });
});
