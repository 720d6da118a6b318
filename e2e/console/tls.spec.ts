// Tests the console over TLS, starting with the redirect from plain HTTP.
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "@playwright/test";
import { password, Server, user } from "./server.ts";

const folder = mkdtempSync(join(tmpdir(), "nacre-tls-"));
const files = { "tls-cert-file": join(folder, "cert.pem"), "tls-key-file": join(folder, "key.pem") };
const server = new Server({ ...files, "tls-only": "on" });

test.beforeAll(async () => {
  const made = ["req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "300", "-subj", "/CN=127.0.0.1", "-addext", "subjectAltName=IP:127.0.0.1"];
  execFileSync("openssl", [...made, "-out", files["tls-cert-file"], "-keyout", files["tls-key-file"]], { stdio: "ignore" });
  await server.start();
});
test.afterAll(async () => {
  await server.stop();
  rmSync(folder, { recursive: true });
});
test.use({ ignoreHTTPSErrors: true });

test("who comes without TLS is led to it, signs in, and sees what happens", async ({ page, context }) => {
  const secure = server.url.replace("http:", "https:");
  await page.goto(`${server.url}/console/activity`);
  await expect(page).toHaveURL(`${secure}/console/login?back=%2Fconsole%2Factivity`);
  await page.getByLabel("User name").fill(user);
  await page.getByLabel("Password", { exact: true }).fill(password);
  await page.getByRole("button", { name: "Sign in" }).click();
  await expect(page.locator("[data-state]")).toHaveText("Live");
  const cookies = await context.cookies();
  expect(cookies.length).toBeGreaterThan(0);
  expect(cookies.filter((c) => !c.secure || !c.name.startsWith("__Host-"))).toEqual([]);
  const answer = await page.request.put(`${secure}/nacre/v1/config?namespace=public&group=g&dataId=a.yaml`, { data: { content: "a: 1" } });
  expect(answer.status()).toBe(200);
  await expect(page.locator(".timeline")).toContainText("a.yaml");
});
