import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { request } from "@playwright/test";

/** Identifies a configuration. If omitted, the namespace is the default namespace and the group is DEFAULT_GROUP. */
export interface Key {
  ns?: string;
  group?: string;
  dataId: string;
}

/** Optional attributes to publish along with the content. */
export interface Attributes {
  type?: string;
  desc?: string;
  appName?: string;
  tags?: string[];
  owner?: string;
  gray?: { ips?: string; tag?: string };
  comment?: string;
  operator?: string;
}

export const user = "nacos";
export const password = "correct horse battery";

/** A user's cookies, in Playwright's storage state format. */
export type Session = Awaited<ReturnType<Awaited<ReturnType<typeof request.newContext>>["storageState"]>>;

/** The browser's User-Agent header, which identifies it in the session list. */
const browserName = "Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) HeadlessChrome/156.0.0.0 Safari/537.36";

/** A dedicated Nacre server on a free pair of ports. Its data folder is deleted by stop(). */
export class Server {
  url = "";
  port = 0;
  log = "";
  private child?: ChildProcess;
  /** The data folder. */
  folder = "";
  private signedIn?: Promise<Session>;

  /**
   * `settings` holds flags without the leading dashes. If `setUp` is false, the server starts without an
   * administrator.
   */
  constructor(
    protected readonly settings: Record<string, string> = {},
    private readonly setUp = true,
  ) {}

  /** Starts bin/nacre and returns when it is ready. */
  async start(): Promise<void> {
    await this.reserve(1000);
    await this.run();
  }

  /** Creates a data folder and picks a free port. The ports at the offsets in `steps` are free, too. */
  async reserve(...steps: number[]): Promise<void> {
    this.folder = await mkdtemp(join(tmpdir(), "nacre-e2e-"));
    this.port = await freePort(steps);
    this.url = `http://127.0.0.1:${this.port}`;
  }

  /** Kills the process. */
  kill(): Promise<void> {
    return this.end("SIGKILL");
  }

  /** Restarts the process with the same data and address. The `meanwhile` callback runs while the server is down. */
  async restart(signal: "SIGTERM" | "SIGKILL" = "SIGTERM", meanwhile: () => Promise<void> = async () => {}): Promise<void> {
    await this.end(signal);
    await meanwhile();
    await this.run();
  }

  /** Suspends or resumes the process. */
  freeze(stopped: boolean): void {
    this.child?.kill(stopped ? "SIGSTOP" : "SIGCONT");
  }

  async stop(): Promise<void> {
    await this.end("SIGTERM");
    if (this.folder) await rm(this.folder, { recursive: true, force: true });
  }

  get pid(): number | undefined {
    return this.child?.pid;
  }

  /** The one-time setup link from the server log. */
  get setUpLink(): string {
    return /url=(http:\S+\/console\/setup\/\S+)/.exec(this.log)?.[1] ?? "";
  }

  /** Returns the administrator's session. Signs in only on the first call. */
  session(): Promise<Session> {
    return (this.signedIn ??= this.signIn());
  }

  /** Signs in with a new session, as the administrator by default. */
  async signIn(username = user, secret = password): Promise<Session> {
    const context = await request.newContext({ baseURL: this.url, storageState: { cookies: [], origins: [] }, userAgent: browserName });
    let form = await (await context.get("/console/login")).text();
    for (const end = Date.now() + 60_000; form.includes("no administrator yet") && Date.now() < end; await pause(50)) {
      form = await (await context.get("/console/login")).text(); // a cluster creates its admin after it starts serving
    }
    const entry = /name="entry" value="([^"]+)"/.exec(form)?.[1] ?? "";
    const answer = await context.post("/console/login", { form: { entry, username, password: secret }, maxRedirects: 0 });
    if (answer.status() !== 303) throw new Error(`signing in: ${answer.status()}`);
    const session = await context.storageState();
    await context.dispose();
    return session;
  }

  /** Submits a console form as the administrator. Throws if the form is rejected. */
  async send(path: string, form: Record<string, string>): Promise<void> {
    const context = await request.newContext({ baseURL: this.url, storageState: await this.session() });
    const csrf = /name="csrf" content="([^"]+)"/.exec(await (await context.get("/console/account")).text())?.[1] ?? "";
    const answer = await context.post(path, { form: { csrf, ...form }, maxRedirects: 0 });
    if (!answer.ok() && answer.status() !== 303) throw new Error(`${path}: ${answer.status()} ${await answer.text()}`);
    await context.dispose();
  }

  /** Requires approval in a namespace, as an administrator does on its page. */
  async requireApproval(id: string): Promise<void> {
    const context = await request.newContext({ baseURL: this.url, storageState: await this.session() });
    const page = await (await context.get(`/console/settings/namespaces/edit?id=${id}`)).text();
    await context.dispose();
    const stored = (/name="stored" value="([^"]*)"/.exec(page)?.[1] ?? "").replaceAll("&amp;", "&");
    await this.send("/console/settings/namespaces/edit", { ...Object.fromEntries(new URLSearchParams(stored)), id, stored, approval: "1" });
  }

  /** Calls the API. Throws if the response has an error status. */
  async api<T = unknown>(method: string, path: string, body?: unknown): Promise<T> {
    const answer = await fetch(`${this.url}/nacre/v1${path}`, {
      method,
      headers: { "Content-Type": "application/json" },
      body: body === undefined ? undefined : JSON.stringify(body),
    });
    const text = await answer.text();
    if (!answer.ok) throw new Error(`${method} ${path}: ${answer.status} ${text}`);
    return (text ? JSON.parse(text) : undefined) as T;
  }

  /** Publishes a configuration and returns its revision. */
  async publish(key: Key | string, content: string, { comment = "", operator = "", ...attributes }: Attributes = {}): Promise<number> {
    const at = query(key);
    if (comment) at.set("comment", comment);
    if (operator) at.set("operator", operator);
    await this.needNamespace(at.get("namespace")!);
    return (await this.api<{ revision: number }>("PUT", `/config?${at}`, { content, ...attributes })).revision;
  }

  async remove(key: Key | string): Promise<void> {
    await this.api("DELETE", `/config?${query(key)}`);
  }

  async content(key: Key | string): Promise<string | undefined> {
    const answer = await fetch(`${this.url}/nacre/v1/config?${query(key)}`);
    if (answer.status === 404) return undefined;
    return ((await answer.json()) as { content: string }).content;
  }

  async addNamespace(id: string, name = id, desc = ""): Promise<void> {
    await this.api("POST", "/namespaces", { id, name, desc });
  }

  /** Creates a namespace unless it exists, because Nacre's API publishes into no other. */
  private async needNamespace(id: string): Promise<void> {
    if (id === "public") return;
    const answer = await fetch(`${this.url}/nacre/v1/namespaces/${id}`);
    await answer.text();
    if (answer.status !== 404) return;
    await this.addNamespace(id).catch((error: Error) => {
      if (!error.message.includes(": 409 ")) throw error; // a simultaneous publish has created it
    });
  }

  /** Publishes many configurations in a namespace, 1,000 per request. */
  async seed(ns: string, count: number, make: (i: number) => { dataId: string; group: string; content: string; type?: string }): Promise<void> {
    await this.needNamespace(ns);
    const size = 1_000;
    let next = 0;
    const work = async () => {
      while (next < count) {
        const from = next;
        next += size;
        const configs = Array.from({ length: Math.min(size, count - from) }, (_, i) => make(from + i));
        await this.api("POST", `/imports?policy=overwrite&namespace=${ns}`, { configs });
      }
    };
    await Promise.all(Array.from({ length: 4 }, work));
  }

  async run(): Promise<void> {
    const binary = process.env.NACRE ?? join(import.meta.dirname, "../../bin/nacre");
    if (!existsSync(binary)) throw new Error(`${binary} is not there (make build)`);
    const quiet = { "access-log": "off", "backup-dir": "off" };
    const flags = { "http-addr": `127.0.0.1:${this.port}`, "data-dir": this.folder, ...quiet, auth: "off", ...this.settings };
    const env = { ...process.env, NACRE_ADMIN_PASSWORD: this.setUp ? password : "" };
    const child = spawn(binary, ["serve", ...Object.entries(flags).map(([name, value]) => `--${name}=${value}`)], { env, stdio: ["ignore", "ignore", "pipe"] });
    this.child = child;
    this.log = "";
    child.stderr.on("data", (chunk) => (this.log += chunk));
    for (const end = Date.now() + 60_000; ; await pause(25)) {
      if (this.log.includes("msg=serving") && (await fetch(`${this.url}/readyz`).then((answer) => answer.ok, () => false))) return;
      if (Date.now() > end || child.exitCode !== null) {
        child.kill("SIGKILL");
        throw new Error(`${binary} did not become ready:\n${this.log}`);
      }
    }
  }

  private async end(signal: NodeJS.Signals): Promise<void> {
    const child = this.child;
    if (!child || child.exitCode !== null || child.signalCode !== null) return;
    const ended = once(child, "exit");
    child.kill("SIGCONT");
    child.kill(signal);
    await ended;
  }
}

/** A three-node cluster. This object is the first node. */
export class Cluster extends Server {
  readonly others: Server[] = [];

  constructor() {
    super({ mode: "cluster", "cluster-size": "3" });
  }

  override async start(): Promise<void> {
    const nodes = [this, new Server(this.settings), new Server(this.settings)];
    for (const n of nodes) await n.reserve(1000, 1001, -1000, -999);
    const file = (name: string) => join(this.folder, name);
    await writeFile(file("key"), "of a cluster in a browser's tests, which is long enough");
    await writeFile(file("members"), nodes.map((n) => `127.0.0.1:${n.port}\n`).join(""));
    Object.assign(this.settings, { "cluster-key-file": file("key"), "cluster-conf": file("members") });
    this.others.push(...nodes.slice(1));
    await Promise.all(nodes.map((n) => n.run()));
  }

  override async stop(): Promise<void> {
    await Promise.all([super.stop(), ...this.others.map((n) => n.stop())]);
  }
}

export function pause(ms: number): Promise<void> {
  return new Promise((done) => setTimeout(done, ms));
}

/** Converts a key to API query parameters. */
function query(key: Key | string): URLSearchParams {
  const { ns = "public", group = "DEFAULT_GROUP", dataId } = typeof key === "string" ? { dataId: key } : key;
  return new URLSearchParams({ namespace: ns, group, dataId });
}

/**
 * Finds a free port such that the ports at the offsets in `steps` are free, too. All of them are below the
 * ephemeral port range.
 */
export async function freePort(steps: number[]): Promise<number> {
  for (;;) {
    const port = 10_100 + Math.floor(Math.random() * 20_900); // browsers refuse the port 10080
    const free = await Promise.all([0, ...steps].map((step) => isFree(port + step)));
    if (!free.includes(false)) return port;
  }
}

function isFree(port: number): Promise<boolean> {
  return new Promise((done) => {
    const server = createServer();
    server.once("error", () => done(false));
    server.listen(port, "127.0.0.1", () => server.close(() => done(true)));
  });
}

/** The metadata of an instance that stays healthy for a day without heartbeats. */
export const noHeartbeats = { "preserved.heart.beat.timeout": "86400000", "preserved.ip.delete.timeout": "86400000" };
