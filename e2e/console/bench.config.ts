import { defineConfig } from "@playwright/test";
import tests from "./playwright.config.ts";

// One worker, so that nothing else competes for the CPU.
export default defineConfig({ ...tests, testMatch: "*.bench.ts", workers: 1 });
