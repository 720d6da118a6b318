// Import and export.
import { readFileSync, writeFileSync } from "node:fs";
import { accessible, expect, hard, keysBound, Server, testOn } from "./fixture.ts";

const server = new Server();
const test = testOn(server);
test.describe.configure({ mode: "serial" });
let zip = "";

test("what is exported is a ZIP that Nacos reads", async ({ page }, info) => {
  await server.publish({ group: "orders", dataId: "a.yaml" }, "a: 1\n", { type: "yaml", desc: hard.chinese, tags: ["one"] });
  await server.publish({ group: "orders", dataId: "b.yaml" }, "b: 1\n", { type: "yaml" });
  await server.publish({ group: "pay", dataId: "c.properties" }, "c=1\n", { type: "properties" });
  await page.goto("/console/transfer");
  await accessible(page);
  const downloading = page.waitForEvent("download");
  await page.getByRole("button", { name: "Export ZIP" }).click();
  zip = info.outputPath("export.zip");
  writeFileSync(zip, readFileSync(await (await downloading).path()));
  const text = readFileSync(zip).toString("latin1");
  expect(text).toContain("orders/a.yaml");
  expect(text).toContain("pay/c.properties");
  await page.getByLabel("Group").fill("pay");
  const some = page.waitForEvent("download");
  await page.getByRole("button", { name: "Export ZIP" }).click();
  const part = readFileSync(await (await some).path()).toString("latin1");
  expect(part).toContain("pay/c.properties");
  expect(part).not.toContain("orders/a.yaml");
});

test("a dry run says what is new, the same, different; then it is done as chosen", async ({ page }) => {
  await server.publish({ group: "orders", dataId: "a.yaml" }, "a: changed here\n", { type: "yaml" });
  await server.remove({ group: "pay", dataId: "c.properties" });
  await page.goto("/console/transfer");
  await page.getByLabel("Drop a file").setInputFiles(zip);
  await page.getByRole("button", { name: "Preview import" }).click();
  await expect(page.locator("main")).toContainText("New 1 · Conflicts 1 · Unchanged 1");
  await expect(page.locator(".review-file").filter({ hasText: "a.yaml" })).toContainText(/Overwritten if selected.*changed here/s);
  const chosen = page.locator("input[name=take]:checked");
  await expect(chosen).toHaveCount(1); // only the new configuration is preselected
  await expect(page.getByRole("checkbox", { name: "a.yaml" })).not.toBeChecked();
  await keysBound(page);
  await page.getByLabel("Select all").check();
  await expect(chosen).toHaveCount(2);
  await page.getByLabel("Select all").uncheck();
  await expect(chosen).toHaveCount(0);
  await page.getByRole("checkbox", { name: "c.properties" }).check();
  await expect(page.locator(".review-file").filter({ hasText: "c.properties" })).toContainText("New");
  expect(await server.content({ group: "pay", dataId: "c.properties" })).toBeUndefined(); // nothing has been imported yet
  await accessible(page);
  await page.getByRole("button", { name: /^Import to / }).click();
  await expect(page.getByRole("heading", { level: 1 })).toHaveText("Import finished");
  expect(await server.content({ group: "pay", dataId: "c.properties" })).toBe("c=1\n");
  expect(await server.content({ group: "orders", dataId: "a.yaml" })).toBe("a: changed here\n");

  await page.goto("/console/transfer");
  await page.getByLabel("Drop a file").setInputFiles(zip);
  await page.getByRole("button", { name: "Preview import" }).click();
  await page.getByRole("checkbox", { name: "a.yaml" }).check();
  await page.getByRole("button", { name: /^Import to / }).click();
  await expect(page.getByRole("heading", { level: 1 })).toHaveText("Import finished");
  expect(await server.content({ group: "orders", dataId: "a.yaml" })).toBe("a: 1\n");

  await page.goto("/console/transfer");
  await page.getByLabel("Drop a file").setInputFiles(zip);
  await page.getByRole("button", { name: "Preview import" }).click();
  await expect(page.locator("main")).toContainText("Nothing to import"); // a second run changes nothing
});

test("what is no ZIP with configurations is refused in words", async ({ page, watch }) => {
  watch.allow(/400/, /413/, /404/, /410/);
  for (const [name, buffer] of [
    ["not.zip", Buffer.from("this is no ZIP")],
    ["cut.zip", readFileSync(zip).subarray(0, 200)],
    ["empty.zip", Buffer.from("504b0506000000000000000000000000000000000000", "hex")],
  ] as const) {
    await page.goto("/console/transfer");
    await page.getByLabel("Drop a file").setInputFiles({ name, mimeType: "application/zip", buffer });
    await page.getByRole("button", { name: "Preview import" }).click();
    await expect(page.getByRole("alert"), name).toContainText(/damaged|no configuration/);
  }
  await accessible(page);
});

test("a file that is dropped on the form is chosen", async ({ page }) => {
  await page.goto("/console/transfer");
  const field = page.getByLabel("Drop a file");
  const box = (await field.boundingBox())!;
  const at = { x: box.x + box.width * 0.8, y: box.y + box.height * 0.8, data: { items: [], files: [zip], dragOperationsMask: 1 } };
  const browser = await page.context().newCDPSession(page);
  for (const type of ["dragEnter", "dragOver", "drop"] as const) await browser.send("Input.dispatchDragEvent", { type, ...at });
  await expect.poll(() => field.evaluate((input: HTMLInputElement) => input.files?.[0]?.name)).toBe("export.zip");
  await page.getByRole("button", { name: "Preview import" }).click();
  await expect(page.getByRole("heading", { level: 1 })).toContainText("Import preview");
});
