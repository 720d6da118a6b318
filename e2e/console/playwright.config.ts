import { defineConfig } from "@playwright/test";

// The tests in a file share one server and its data. Three files at a time keep two cores busy while one of them waits.
// Files start in alphabetical order, so all-pages, which takes longest, starts first.
export default defineConfig({
  testDir: ".",
  outputDir: "../../.cache/playwright",
  // These limits only detect hangs. Timings are reported by measured() and don't fail tests.
  timeout: 900_000,
  expect: { timeout: 60_000 },
  workers: 3,
  fullyParallel: false,
  forbidOnly: true,
  reporter: [["list"]],
  use: {
    actionTimeout: 60_000, // names the missing element long before the test's own timeout
    screenshot: "only-on-failure",
    launchOptions: {
      executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium-headless-shell",
      args: [
        "--no-sandbox",
        "--disable-gpu",
        "--disable-quic",
        "--no-first-run",
        "--disable-background-networking",
        "--disable-component-update",
        "--disable-sync",
        "--host-resolver-rules=MAP *.test 127.0.0.1",
        "--no-proxy-server",
      ],
    },
  },
});
