// Tests services and their instances. Instances are registered through the v1 API.
// Each test has its own addresses, because all services at one address are one instance.
import type { Page } from "@playwright/test";
import { accessible, expect, goByKey, keysBound, measured, Server, testOn, within } from "./fixture.ts";
import { noHeartbeats } from "./server.ts";

const server = new Server();
const test = testOn(server);
const page = (name: string, part = "") => `/console/service${part}?${new URLSearchParams({ ns: "public", group: "DEFAULT_GROUP", name })}`;
/** Instance metadata with timeouts that outlast all tests in this file, because the tests send no heartbeats. */
const lasting = JSON.stringify({ zone: "east", ...noHeartbeats });

async function register(serviceName: string, ip: string, more: Record<string, string> = {}): Promise<void> {
  const res = await fetch(`${server.url}/nacos/v1/ns/instance`, { method: "POST", body: new URLSearchParams({ serviceName, ip, port: "8080", metadata: lasting, ...more }) });
  expect(await res.text()).toBe("ok");
}

const more = (p: Page) => p.locator("main .head .menu > summary").click();

/** Selects an action in the menu of an instance's row. */
async function choose(p: Page, action: string, address: string): Promise<void> {
  await p.getByLabel(`Actions for ${address}`).click();
  await p.getByRole("button", { name: `${action}: ${address}` }).click();
}

/** Returns the instance addresses that a client would discover. */
async function found(serviceName: string): Promise<string[]> {
  const res = await fetch(`${server.url}/nacos/v1/ns/instance/list?${new URLSearchParams({ serviceName })}`);
  const { hosts } = (await res.json()) as { hosts: { ip: string }[] };
  return hosts.map((h) => h.ip).sort();
}

test("no service yet: the page says what makes one appear; then it does, without a reload", async ({ page: p }) => {
  await p.goto("/console/services");
  await expect(p.locator(".empty")).toContainText("No applications");
  await accessible(p);
  await register("appears", "10.0.1.1");
  await expect(p.getByRole("link", { name: "appears" })).toBeVisible();
});

test("an instance that is taken offline is not found any more and stays so through ten registrations; undo brings it back", async ({ page: p }) => {
  await register("orders", "10.0.0.1");
  await register("orders", "10.0.0.2", { clusterName: "HZ" });
  await p.goto(page("orders"));
  const from = Date.now();
  await choose(p, "Take offline", "10.0.0.1:8080");
  await expect.poll(() => found("orders"), { intervals: [50] }).toEqual(["10.0.0.2"]);
  measured("from the click on Take offline until no client finds the instance", Date.now() - from, 1_000);
  const undo = p.getByRole("button", { name: "Undo" });
  await expect(undo).toBeVisible();
  await keysBound(p);
  await undo.focus(); // otherwise the message disappears after 10 s
  for (let i = 0; i < 10; i++) await register("orders", "10.0.0.1");
  expect(await found("orders")).toEqual(["10.0.0.2"]);
  await expect(p.locator("main")).toContainText("Offline · nacos");
  await undo.click();
  await expect(p.locator("#answer")).toContainText("2 instances online.");
  expect(await found("orders")).toEqual(["10.0.0.1", "10.0.0.2"]);
  await accessible(p);
});

test("rows stay current while some are ticked and a menu is open, and the ticked ones are drained together", async ({ page: p }) => {
  for (const ip of ["10.0.2.2", "10.0.2.3", "10.0.2.4"]) await register("drained", ip);
  await p.goto(page("drained"));
  await keysBound(p);
  for (const n of [2, 3, 4]) await p.getByRole("checkbox", { name: `Select 10.0.2.${n}:8080` }).check();
  await p.getByLabel("Actions for 10.0.2.3:8080").press("Enter");
  await p.keyboard.press("Tab");
  await register("drained", "10.0.2.1");
  await register("drained", "10.0.2.3", { healthy: "false" }); // its row moves to the top
  await fetch(`${server.url}/nacos/v1/ns/instance?serviceName=drained&ip=10.0.2.4&port=8080`, { method: "DELETE" });
  await expect(p.locator(".fleet tbody th")).toHaveText(["10.0.2.3:8080", "10.0.2.1:8080", "10.0.2.2:8080"]);
  await expect(p.getByRole("button", { name: "Drain: 10.0.2.3:8080" })).toBeFocused();
  await expect(p.locator(".bulk")).toContainText("2 selected");
  await p.keyboard.press("Escape");

  await p.locator(".bulk").getByRole("button", { name: "Drain…" }).click({ delay: 120 });
  const dialog = p.getByRole("dialog", { name: "Drain 2 instances" });
  await expect(dialog.getByRole("listitem")).toHaveText(["10.0.2.3:8080", "10.0.2.2:8080"]);
  await expect(dialog).toContainText("1 other instance keeps serving.");
  await accessible(p);
  await dialog.getByLabel("Ramp down over (seconds)").fill("0");
  await dialog.getByLabel("Grace period (seconds)").fill("0");
  await p.keyboard.press("Enter");
  await expect.poll(() => found("drained")).toEqual(["10.0.2.1"]);
  await expect(p.locator("#live")).toContainText("Drained · nacos");
  await p.getByRole("button", { name: "Bring online: 10.0.2.2:8080" }).click({ delay: 120 });
  await expect(p.getByLabel("Actions for 10.0.2.2:8080")).toBeFocused();
});

test("what is done with chosen rows, and to take it back, keeps the filter that was typed", async ({ page: p }) => {
  const others = Array.from({ length: 12 }, (_, i) => `10.0.3.${100 + i}`); // short lists have no filter
  for (const ip of [...others, "10.0.3.2"]) await register("filtered", ip);
  await p.goto(page("filtered"));
  await p.getByRole("searchbox").fill("10.0.3.2");
  await expect(p.locator("#live tbody tr")).toHaveCount(1);
  await p.getByRole("checkbox", { name: "Select 10.0.3.2:8080" }).check();
  await p.locator(".bulk").getByRole("button", { name: "Take offline" }).click();
  await expect.poll(() => found("filtered")).toEqual(others);
  await p.waitForURL(/text=10\.0\.3\.2/);
  await p.getByRole("button", { name: "Undo" }).click();
  await expect.poll(() => found("filtered")).toEqual([...others, "10.0.3.2"]);
  await expect(p.getByRole("searchbox")).toHaveValue("10.0.3.2");
});

test("an open page says that it can't be kept up to date, and that its service is gone", async ({ page: p, watch }) => {
  watch.allow(/404|500/);
  await register("leaves", "10.0.4.1");
  await p.goto(page("leaves"));
  await expect(p.locator("#answer")).toContainText("1 instance online");
  await p.route("**/console/service?*", (route) => route.fulfill({ status: 500, contentType: "text/html", body: "<h1>Internal error</h1>" }));
  await expect(p.locator("#connection")).toContainText("This page may be out of date");
  await accessible(p);
  await p.unroute("**/console/service?*");
  await expect(p.locator("#connection")).toBeHidden();
  await fetch(`${server.url}/nacos/v1/ns/instance?${new URLSearchParams({ serviceName: "leaves", ip: "10.0.4.1", port: "8080" })}`, { method: "DELETE" });
  expect((await fetch(`${server.url}/nacos/v1/ns/service?serviceName=leaves`, { method: "DELETE" })).status).toBe(200);
  await expect(p.locator("#live")).toContainText("Service not found");
  await expect(p.locator("#answer")).toBeEmpty();
});

test("weight and metadata are checked, applied, told why, and go back", async ({ page: p, watch }) => {
  watch.allow(/400/);
  await register("weighed", "10.0.5.1");
  await p.goto(page("weighed"));
  await p.getByRole("link", { name: "10.0.5.1:8080", exact: true }).click();
  await p.getByRole("link", { name: "Edit weight" }).press("Enter");
  const weight = p.getByRole("textbox", { name: "Weight" });
  await expect(weight).toBeFocused();
  await keysBound(p);
  await p.getByRole("slider", { name: "Weight" }).press("ArrowRight");
  await expect(weight).toHaveValue("1.1");
  await weight.fill("10001");
  await weight.press("Enter");
  await expect(weight).toHaveAccessibleDescription(/from 0 to 10,000/);
  await accessible(p);
  await weight.fill("0.5");
  await expect(p.getByRole("slider", { name: "Weight" })).toHaveValue("0.5");
  // The page follows the instance, and leaves the open form alone.
  await register("weighed", "10.0.5.1", { weight: "2" });
  await expect(p.locator("#answer")).toContainText("with weight 2.");
  await expect(weight).toHaveValue("0.5");
  await weight.press("Enter");
  await expect(p.locator(".events li").first()).toContainText("weight 0.5");
  await expect(p.getByRole("link", { name: "Edit weight" })).toBeFocused();
  await p.setViewportSize({ width: 1366, height: 650 });
  await p.getByRole("link", { name: "Edit metadata" }).click();
  await expect(p.getByRole("button", { name: "Apply metadata" })).toBeInViewport();
  await p.getByRole("textbox", { name: "Metadata" }).fill('{"zone": "west"}');
  await p.getByRole("button", { name: "Apply metadata" }).click();
  await expect(p.locator("#instance-metadata dl")).toContainText("west");
  await expect(p.getByRole("link", { name: "Edit metadata" })).toBeFocused();
  await expect(p.locator(".events li").first()).toContainText(/:\s+1 metadata key\s*$/);
  await expect(p.locator("#answer")).toContainText("with weight 0.5.");
  await more(p);
  await p.getByRole("button", { name: "Reset overrides" }).click();
  await expect(p.locator(".events li").first()).toContainText("Override removed");
  await expect(p.getByLabel("More actions")).toBeFocused();
  await expect(p.locator("#instance-metadata")).toContainText("east");
});

test("Drain is in sight on an instance's page, works by keyboard, and the button follows the state", async ({ page: p }) => {
  await register("leaving", "127.0.0.1");
  await p.setViewportSize({ width: 1366, height: 650 });
  await p.goto("/console/instance?ns=public&name=leaving&ip=127.0.0.1&port=8080");
  await keysBound(p);
  const drain = p.locator("#drain > summary");
  await expect(drain).toBeInViewport({ ratio: 1 });
  await drain.press("Enter");
  const over = p.getByLabel("Ramp down over (seconds)");
  await expect(over).toBeFocused();
  await expect(p.getByRole("button", { name: "Start draining" })).toBeInViewport({ ratio: 1 });
  await accessible(p);
  await over.fill("1");
  await p.getByLabel("Grace period (seconds)").fill("1");
  await p.keyboard.press("Enter");
  await expect(p.locator("#toasts")).toContainText("Draining 127.0.0.1:8080.");
  await expect(p.locator("#answer")).toContainText("Drained · nacos");
  await expect(p.locator("#answer")).toBeFocused(); // a second Enter must not undo the drain
  await p.getByRole("button", { name: "Bring online" }).press("Enter");
  await expect(drain).toBeFocused();
  await expect(p.locator(".events li").first()).toContainText("Brought online by nacos");
});

test("a service's settings have one bar that names the edits, and a cluster shows only the fields of its check", async ({ page: p }) => {
  await register("checked", "127.0.0.2", { ephemeral: "false" });
  await p.goto(page("checked", "/settings"));
  await keysBound(p);
  const bar = p.locator(".unsaved");
  await expect(bar).toBeHidden();
  await expect(p.getByLabel("Expression")).toBeHidden();
  await p.getByLabel("Protection threshold").fill("0.5");
  await p.locator("#cluster-DEFAULT > summary").press("Enter");
  await expect(p.getByLabel("Path")).toBeHidden();
  await p.getByLabel("Health check", { exact: true }).selectOption("HTTP");
  await expect(p.getByLabel("Statement")).toBeHidden();
  await p.getByLabel("Path").fill("/up");
  await expect(bar).toContainText("Not saved: Protection threshold, Cluster DEFAULT");
  await accessible(p);
  await p.keyboard.press("Enter");
  await expect(p.locator("#toasts")).toContainText("Settings saved.");
  await expect(p.locator("#cluster-DEFAULT > summary")).toContainText("HTTP request");
  await expect(p.locator("#cluster-DEFAULT > summary")).toBeFocused();
  await expect(p.getByLabel("Protection threshold")).toHaveValue("0.5");
  await expect(bar).toBeHidden();
  await p.getByLabel("Protection threshold").fill("0.6");
  await bar.getByRole("button").click();
  await expect(bar).toBeHidden();
  await expect(p.getByLabel("Protection threshold")).toBeFocused();
});

test("without script a persistent instance is added, its service's cluster described, and both removed", async ({ browser, watch }) => within(browser, watch, server, { javaScriptEnabled: false }, async (p) => {
  await p.goto("/console/services");
  await more(p);
  await p.getByRole("link", { name: "New service" }).click();
  await p.getByRole("textbox", { name: "Name", exact: true }).fill("by-hand");
  await p.getByLabel("Instance type").selectOption("persistent");
  await p.getByRole("button", { name: "Create" }).click();
  await p.getByRole("link", { name: "Add instance" }).click();
  await p.getByRole("textbox", { name: "Address" }).fill("10.9.0.1");
  await p.getByRole("textbox", { name: "Port" }).fill("3306");
  await p.getByRole("button", { name: "Add instance" }).click();
  await expect(p.locator("main")).toContainText("10.9.0.1");
  await more(p);
  await p.getByRole("link", { name: "Service settings" }).click();
  await p.locator("#cluster-DEFAULT > summary").click();
  await p.getByLabel("Health check", { exact: true }).selectOption("NONE");
  await p.getByRole("button", { name: "Save" }).click();
  await expect(p.locator("#cluster-DEFAULT > summary")).toContainText("None: set manually");
  await p.goto(page("by-hand"));
  await p.getByRole("link", { name: "10.9.0.1:3306", exact: true }).click();
  await more(p);
  await p.locator("#remove summary").click();
  await p.locator("#remove button[type=submit]").click();
  await expect(p.locator("#answer")).toContainText("No instances");
  await more(p);
  await p.locator("#delete summary").click();
  await p.locator("#delete button[type=submit]").click();
  await expect(p.locator("#toasts")).toContainText("Deleted by-hand.");
  expect(await (await fetch(`${server.url}/nacos/v1/ns/service/list?pageNo=1&pageSize=100`)).text()).not.toContain("by-hand");
}));

test("G S and the palette lead to services", async ({ page: p }) => {
  await register("reached", "10.0.6.1");
  await p.goto("/console/configs");
  await goByKey(p, "s");
  await p.waitForURL(/\/console\/services/);
  await p.keyboard.press("Control+k");
  await p.keyboard.type("reached");
  await expect(p.getByRole("option", { name: /^reached/ })).toBeVisible();
  await p.keyboard.press("Enter");
  await expect(p.getByRole("link", { name: "10.0.6.1:8080", exact: true })).toBeVisible();
});

test("who sends heartbeats is among the clients, with a page that leads to what it registers; who is told over UDP, too", async ({ page: p }) => {
  // The UDP client polls only once, and is dropped after two of these intervals.
  const interval = await fetch(`${server.url}/nacos/v1/ns/operator/switches?entry=pushCacheMillis&value=3600000`, { method: "PUT" });
  expect(await interval.text()).toBe("ok");
  await register("of-a-client", "10.8.0.1");
  await register("of-a-client-too", "10.8.0.1");
  const list = await fetch(`${server.url}/nacos/v1/ns/instance/list?serviceName=of-a-client&clientIP=10.8.0.1&udpPort=50001`, { headers: { "User-Agent": "Nacos-Java-Client:v1.4.8" } });
  expect(list.status).toBe(200);
  await p.goto("/console/applications/clients");
  await p.getByRole("searchbox").fill("10.8.0.1");
  await expect(p.locator("#live tbody tr")).toHaveText([/HTTP heartbeats, UDP push/]);
  await expect(p.locator("#live tbody tr").filter({ hasText: "UDP push" })).toContainText("Received");
  await accessible(p);
  await p.getByLabel("Transport").selectOption({ label: "HTTP heartbeats" });
  await expect(p).toHaveURL(/transport=beat/);
  await expect(p.locator("#live tbody tr")).not.toContainText("50001");
  await p.locator("#live tbody").getByRole("link", { name: "of-a-client", exact: true }).click();
  await p.waitForURL(/\/console\/instance\?.*of-a-client/);
  await expect(p.locator("#services tbody tr")).toHaveCount(2);
  await expect(p.locator("#connections")).toContainText("UDP push");
  await accessible(p);
});

test("taking the last instance of a production service offline is confirmed in a dialog", async ({ page: p }) => {
  await server.addNamespace("prod", "Production");
  for (const ip of ["10.0.0.1", "10.0.0.2"]) await register("payments", ip, { namespaceId: "prod" });
  await p.goto(page("payments").replace("ns=public", "ns=prod"));
  await choose(p, "Take offline", "10.0.0.1:8080");
  await expect(p.locator("#toasts")).toContainText("1 other instance");
  await keysBound(p); // without scripts, the confirmation is a page

  await choose(p, "Take offline", "10.0.0.2:8080");
  const dialog = p.getByRole("dialog", { name: /10\.0\.0\.2:8080/ });
  await expect(dialog).toBeVisible();
  await accessible(p);
  await dialog.getByRole("button", { name: "Take offline in Production" }).click();
  await expect(p.locator("#toasts")).toContainText("10.0.0.2:8080");
  await expect(p.locator("#answer")).toContainText("2 instances offline.");

  // The dialog of a drain asks, too.
  await p.getByRole("button", { name: "Bring online: 10.0.0.1:8080" }).click();
  await expect(p.locator("#toasts")).toContainText("is online");
  await p.getByRole("link", { name: "10.0.0.1:8080", exact: true }).click();
  await p.waitForURL(/console\/instance/);
  await keysBound(p);
  await p.locator("#drain > summary").click();
  await p.getByRole("button", { name: "Start draining" }).click();
  await p.getByRole("button", { name: "Start draining in Production" }).click();
  await expect(p.getByRole("button", { name: "Stop draining" })).toBeVisible();
});
