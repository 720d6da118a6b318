// Measures the server's CPU time and the response time for each main page of a large installation, on Linux. It needs no browser:
// npx playwright test -c e2e/console/bench.config.ts pages
import { readdirSync, readFileSync } from "node:fs";
import { test } from "@playwright/test";
import { estatePages, publishEstate, runEstate } from "./estate.ts";
import { measured, Server } from "./fixture.ts";

const server = new Server();
const stopped = new AbortController();
const rounds = 7;

/** Returns the CPU time of all threads of the server, in ms. */
function cpuMs(): number {
  const tasks = `/proc/${server.pid}/task`;
  return readdirSync(tasks).reduce((ms, task) => ms + Number.parseInt(readFileSync(`${tasks}/${task}/schedstat`, "utf8")) / 1e6, 0);
}

test.afterAll(async () => {
  stopped.abort();
  await server.stop();
});

test("CPU time of pages", async () => {
  test.setTimeout(900_000);
  await server.start();
  const headers = { Cookie: (await server.session()).cookies.map((c) => `${c.name}=${c.value}`).join("; ") };
  const read = async (path: string) => {
    const response = await fetch(server.url + path, { headers, redirect: "error" });
    if (!response.ok) throw new Error(`${path}: ${response.status}`);
    return response.text();
  };
  await publishEstate(server);
  await runEstate(server, read, stopped.signal);
  for (const path of estatePages) {
    const cpu: number[] = [];
    const elapsed: number[] = [];
    for (let round = 0; round < rounds; round++) {
      const before = cpuMs();
      const began = performance.now();
      await read(path);
      elapsed.push(performance.now() - began);
      cpu.push(cpuMs() - before);
    }
    for (const [name, samples] of Object.entries({ "CPU time": cpu, "response time": elapsed })) {
      const median = samples.toSorted((a, b) => a - b)[rounds >> 1]!;
      measured(`${name} of ${path}, first ${Math.round(samples[0]!)} ms, median of ${rounds}`, Math.round(median), 100);
    }
  }
});
