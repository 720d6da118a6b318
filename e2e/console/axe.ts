// Checks the accessibility of pages with axe.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, type Page } from "@playwright/test";
import type Axe from "axe-core";

const source = readFileSync(join(import.meta.dirname, "../../node_modules/axe-core/axe.min.js"), "utf8");

/**
 * Runs axe and describes each violated rule in a string. It checks only the first 20 rows of a list, because further
 * rows have the same markup and take seconds to check.
 */
export async function violations(page: Page, runOnly: Axe.RunOnly, impacts?: Axe.ImpactValue[]): Promise<string[]> {
  await page.waitForLoadState(); // a page's text arrives before its styles
  for (const frame of page.frames()) {
    if (!(await frame.evaluate(() => "axe" in window))) await frame.evaluate(`${source};undefined`);
  }
  // Only the description leaves the page: sending axe's whole result costs more than the check.
  return page.evaluate(
    async ([runOnly, impacts]) => {
      const { axe } = window as unknown as { axe: typeof Axe };
      const run = async (again: number): Promise<Axe.AxeResults> => {
        try {
          return await axe.run({ exclude: ["tbody tr:nth-child(n+21), .timeline-row:nth-child(n+21), .version-row:nth-child(n+21)"] }, { runOnly, resultTypes: ["violations"] });
        } catch (e) {
          // Axe fails if a live region is replaced during its run.
          if (again === 0 || !String(e).includes("reading 'nthChild'")) throw e;
          return run(again - 1);
        }
      };
      const found = await run(2);
      if (found.passes.length + found.violations.length + found.incomplete.length === 0) throw new Error("axe found nothing to check");
      return found.violations
        .filter((v) => !impacts || impacts.includes(v.impact ?? null))
        .map((v) => `${v.id} (${v.nodes.length}): ${v.nodes.slice(0, 4).map((n) => `${n.target.join(" ")} ${n.html.slice(0, 120)} ${n.any[0]?.message ?? ""}`).join("\n  ")}`);
    },
    [runOnly, impacts] as const,
  );
}

/** Checks that axe finds no serious violations of WCAG 2.2 AA. */
export async function accessible(page: Page): Promise<void> {
  const found = await violations(page, { type: "tag", values: ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa"] }, ["serious", "critical"]);
  expect(found, await page.title()).toEqual([]);
}
