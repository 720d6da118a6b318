// A large installation: 100,000 configurations in three stages, 2,000 applications, and 1,000 open incidents.
import { createHash } from "node:crypto";
import { fetchFrom } from "./listeners.ts";
import { pause, type Server } from "./server.ts";

const stages = [["dev", "Development"], ["test", "Test"], ["prod", "Production"]] as const;
const applications = 2_000;
const filesPerStage = 33_334;
const replicas = 3;
const incidents = 1_000;

const appName = (i: number) => `app-${String(i % applications).padStart(4, "0")}`;
const address = (app: number, replica: number) => `127.${replica + 1}.${app >> 7}.${(app & 127) + 1}`;

/** The first file of each application is named after it, and the others have it as an attribute. */
function file(i: number) {
  const part = Math.floor(i / applications);
  const content = `part${part}:\n  port: ${i}\n  pool:\n    size: 10\n    idle: 2\n`;
  return { group: `team-${i % 50}`, dataId: `${appName(i)}${part ? `-part${part}` : ""}.yml`, type: "yaml", appName: appName(i), content };
}

async function inParallel(count: number, work: (i: number) => Promise<unknown>): Promise<void> {
  let next = 0;
  const worker = async () => {
    while (next < count) await work(next++);
  };
  await Promise.all(Array.from({ length: 8 }, worker));
}

/** Publishes the configurations, with 20 changes that are pending in Test. */
export async function publishEstate(server: Server): Promise<void> {
  for (const [id, name] of stages) await server.addNamespace(id, name);
  for (const [id] of stages) await server.seed(id, filesPerStage, file);
  for (let i = 0; i < 20; i++) await server.publish({ ns: "test", ...file(i) }, file(i).content.replace("idle: 2", "idle: 3"), { type: "yaml", appName: appName(i) });
}

/** Polls the first file of an application, which doesn't change, until the signal or the server ends it. */
async function listen(server: Server, app: number, signal: AbortSignal): Promise<void> {
  const { dataId, group, content } = file(app);
  const md5 = createHash("md5").update(content).digest("hex");
  const body = new URLSearchParams({ "Listening-Configs": [dataId, group, md5, "prod"].join("\x02") + "\x01" });
  const headers = { "Long-Pulling-Timeout": "120000", "Client-AppName": appName(app) };
  const poll = () => fetchFrom(address(app, 0), `${server.url}/nacos/v1/cs/configs/listener`, { method: "POST", headers, body, signal });
  while (await poll().catch(() => undefined));
}

/** Starts the applications in Production, and returns once half of them have an incident. `read` returns a page. */
export async function runEstate(server: Server, read: (path: string) => Promise<string>, signal: AbortSignal): Promise<void> {
  const metadata = '{"preserved.heart.beat.timeout":"9000000","preserved.ip.delete.timeout":"9000000"}';
  const register = (apps: number, healthy: boolean) =>
    inParallel(apps * replicas, async (i) => {
      const app = i % apps;
      const ip = address(app, Math.floor(i / apps));
      const body = new URLSearchParams({ namespaceId: "prod", serviceName: appName(app), ip, port: "8080", healthy: String(healthy), metadata });
      const answer = await (await fetch(`${server.url}/nacos/v1/ns/instance`, { method: "POST", body })).text();
      if (answer !== "ok") throw new Error(`register instance: ${answer}`);
    });
  await register(applications, true);
  for (let app = 0; app < applications; app++) {
    void listen(server, app, signal);
    await pause(2);
  }
  await pause(70_000); // instances count once they have run for a while
  await register(incidents, false);
  while (!(await read("/console/account?in=prod")).includes(`nav-count">${incidents.toLocaleString("en")}<`)) await pause(2_000);
}

const first = new URLSearchParams({ ns: "prod", group: file(0).group, dataId: file(0).dataId });

/** The main pages of the console. */
export const estatePages = [
  "/?all=1", "/?ns=prod",
  ...[
    "applications?all=1", "applications?ns=prod&text=app-19", "application?all=1&name=app-0000", "application?ns=prod&name=app-1999", "applications/clients?all=1",
    "services?ns=prod", "services?ns=prod&app=app-0001", "service?ns=prod&name=app-0000",
    "configs?ns=prod", "configs?all=1", "configs?ns=prod&sort=app", "configs?ns=prod&q=app-1234", "configs?ns=prod&q=key:part3.port",
    `config?${first}`, `config/keys?${first}`, `config/history?${first}`, `config/clients?${first}`, `config/edit?${first}`,
    "configs/compare?ns=prod", "activity?all=1", "activity?ns=prod&q=app:app-0000", "activity?ns=prod&kind=incident", "activity?all=1&q=idle",
    "requests?all=1", "cluster", "settings/namespaces", "find?q=", "find?q=app-123",
  ].map((path) => `/console/${path}`),
];
