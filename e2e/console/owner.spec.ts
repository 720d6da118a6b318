// Tests owners of configurations and services in a real browser: autosaved drafts, and pages with long names.
import { accessible, configPath, expect, hard, Server, shoot, testOn, withoutSidewaysScroll } from "./fixture.ts";

const server = new Server();
const test = testOn(server);

test("a changed owner is saved with the draft", async ({ page }) => {
  await server.publish("draft.yaml", "a: 1\n", { type: "yaml", owner: "payments" });
  await page.goto(configPath("draft.yaml", "edit"));
  await expect(page.locator(".cm-content")).toBeVisible(); // changes are detected once the editor is visible
  await page.getByRole("button", { name: "Attributes" }).click();
  await page.getByLabel("Owner").fill("search");
  await expect(page.locator("[data-draft-state]")).toHaveText("Draft saved");
  await page.reload();
  await expect(page.getByLabel("Owner")).toHaveValue("search");
});

test("lists and pages fit with long owners, wide and narrow", async ({ page }) => {
  await server.publish("long.yaml", "a: 1\n", { type: "yaml", owner: hard.chinese, desc: "Timeouts of the payment service", tags: ["core", "eu"] });
  await server.publish("short.yaml", "a: 1\n", { type: "yaml", owner: "payments" });
  await server.publish("none.yaml", "a: 1\n", { type: "yaml" });
  for (const [serviceName, owner] of [["orders", hard.chinese], ["stock", "payments"], ["free", ""]]) {
    const metadata = JSON.stringify(owner ? { owner } : {});
    const made = await fetch(`${server.url}/nacos/v1/ns/service`, { method: "POST", body: new URLSearchParams({ serviceName: serviceName!, metadata }) });
    expect(await made.text()).toBe("ok");
  }
  const service = "/console/service?ns=public&group=DEFAULT_GROUP&name=orders";
  for (const [name, path] of Object.entries({
    configs: "/console/configs", config: configPath("long.yaml"), services: "/console/services", service, settings: service.replace("?", "/settings?"),
  })) {
    await page.goto(path);
    await expect(page.locator("main")).toContainText("Owner");
    for (const width of [1440, 390]) {
      await page.setViewportSize({ width, height: 900 });
      await withoutSidewaysScroll(page);
    }
    await accessible(page);
    await shoot(page, `owner-${name}`, "light");
  }
});
