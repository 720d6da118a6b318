import { defineConfig } from "@playwright/test";

// The tests in a file share one server and its data. Running two files at a time keeps two cores busy. Files start
// in alphabetical order, so all-pages, which takes as long as all the others combined, starts first.
export default defineConfig({
  testDir: ".",
  outputDir: "../../.cache/playwright",
  // Long enough for a machine that stalls for a while. Timings are reported by measured() and don't fail tests.
  timeout: 120_000,
  expect: { timeout: 20_000 },
  workers: 2,
  fullyParallel: false,
  forbidOnly: true,
  reporter: [["list"]],
  use: {
    actionTimeout: 30_000, // names the missing element long before the test's own timeout
    screenshot: "only-on-failure",
    launchOptions: {
      executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium",
      args: [
        "--no-sandbox",
        "--disable-gpu",
        "--disable-quic",
        "--no-first-run",
        "--disable-background-networking",
        "--disable-component-update",
        "--disable-sync",
      ],
    },
  },
});
