// A small shop in the namespace Production, whose order service a bad value brings down.
import { request } from "@playwright/test";
import { expect } from "./fixture.ts";
import { fetchFrom, Polls } from "./listeners.ts";
import { type Key, noHeartbeats, pause, type Server } from "./server.ts";

/** Returns the key of a configuration in Production. */
export const inProduction = (dataId: string) => ({ ns: "prod", group: "DEFAULT_GROUP", dataId });
export const orderService = inProduction("order-service.yml");
export const pool = (size: number) => `pool:\n  size: ${size}\n  idle: 5\n`;

export interface Client {
  ip: string;
  polls: Polls;
}

/** Waits for a condition. expect.poll would pass as soon as the current test ends, and an incident spans several. */
async function until(what: string, holds: () => Promise<boolean>): Promise<void> {
  for (const deadline = Date.now() + 200_000; !(await holds()); await pause(500)) {
    if (Date.now() > deadline) throw new Error(`timed out waiting for ${what}`);
  }
}

/** Starts clients at 127.0.`subnet`.1 and up. */
export async function startClients(server: Server, key: Required<Key>, app: string, subnet: number, count: number): Promise<Client[]> {
  const ips = Array.from({ length: count }, (_, i) => `127.0.${subnet}.${i + 1}`);
  const clients = ips.map((ip) => ({ ip, polls: new Polls(server, key, 1, { "Client-AppName": app }, ip) }));
  const query = new URLSearchParams({ namespace: key.ns, group: key.group, dataId: key.dataId });
  await until(`${count} listeners`, async () => (await server.api<{ listeners: number }>("GET", `/delivery?${query}`)).listeners === count);
  return clients;
}

export async function stopClients(clients: Client[]): Promise<void> {
  await Promise.all(clients.map((c) => c.polls.stop()));
}

/** Publishes a value on which all 20 clients of order-service exit, and returns that time once it is an incident. */
export async function causeIncident(server: Server): Promise<Date> {
  await server.publish(orderService, pool(20), { type: "yaml", operator: "alice", comment: "First version" });
  const clients = await startClients(server, orderService, "order-service", 1, 20);
  const metadata = JSON.stringify(noHeartbeats);
  const instances = async (healthy: boolean) => {
    for (const { ip } of clients) {
      const query = new URLSearchParams({ namespaceId: "prod", serviceName: "order-service", ip, port: "8080", healthy: String(healthy), metadata });
      expect(await (await fetchFrom(ip, `${server.url}/nacos/v1/ns/instance?${query}`, { method: "POST" })).text()).toBe("ok");
    }
  };
  await instances(true);
  const browser = await request.newContext({ baseURL: server.url, storageState: await server.session() });
  const shown = (path: string, text: string) => until(`"${text}" on ${path}`, async () => (await (await browser.get(path)).text()).includes(text));
  await shown("/console/activity?ns=prod&q=service:order-service", "First version"); // the subscriptions are recorded
  await server.publish(orderService, pool(0), { operator: "bob", comment: "Tune the pool" });
  await Promise.all([stopClients(clients), instances(false)]); // as after missed heartbeats
  const failed = new Date();
  await shown("/?ns=prod", "lost 20 of 20 instances");
  await browser.dispose();
  return failed;
}
