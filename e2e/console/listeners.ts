// Listeners for tests: long-polling clients that behave like Nacos HTTP clients, and clients that use the Nacos Go
// SDK.
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { mkdirSync } from "node:fs";
import { request } from "node:http";
import { connect } from "node:net";
import { join } from "node:path";
import { type Key, type Server, pause } from "./server.ts";

const between = "\x02";
const end = "\x01";

interface Sent {
  method?: string;
  headers?: Record<string, string>;
  body?: URLSearchParams;
  signal?: AbortSignal;
}

/** Like fetch, but from the given loopback address. */
export function fetchFrom(localAddress: string | undefined, url: string, sent: Sent): Promise<Response> {
  if (!localAddress) return fetch(url, sent);
  const headers = { "Content-Type": "application/x-www-form-urlencoded", ...sent.headers };
  return new Promise((resolve, reject) => {
    const call = request(url, { ...sent, headers, localAddress }, (answer) => {
      answer.setEncoding("utf8").toArray().then((parts) => resolve(new Response(parts.join(""), { status: answer.statusCode })), reject);
    });
    call.on("error", reject).end(sent.body?.toString());
  });
}

/** A group of clients that long-poll a configuration and read it when notified of a change. */
export class Polls {
  private readonly over = new AbortController();
  private readonly running: Promise<void>[] = [];
  /** While true, clients don't read the configuration after a change notification. */
  stuck = false;

  constructor(
    private readonly server: Server,
    private readonly key: Key,
    count: number,
    private readonly headers: Record<string, string> = {},
    private readonly address?: string,
  ) {
    for (let i = 0; i < count; i++) this.running.push(this.poll(i));
  }

  async stop(): Promise<void> {
    this.over.abort();
    await Promise.all(this.running);
  }

  private async poll(i: number): Promise<void> {
    const { ns = "", group = "DEFAULT_GROUP", dataId } = this.key;
    const query = new URLSearchParams({ dataId, group, ...(ns && { tenant: ns }) });
    const { signal } = this.over;
    // Like nacos-client 1.4.8, a client names its application in reads and in polls.
    const version = "Nacos-Java-Client:v1.4.8";
    const headers = { "Client-AppName": `poll-${i % 3}`, "Client-Version": version, "User-Agent": version, ...this.headers };
    let md5 = "";
    while (!signal.aborted) {
      try {
        const content = await fetchFrom(this.address, `${this.server.url}/nacos/v1/cs/configs?${query}`, { signal, headers });
        const text = await content.text();
        md5 = content.ok ? createHash("md5").update(text).digest("hex") : "";
        for (let changed = false; !changed || this.stuck; ) {
          const answer = await fetchFrom(this.address, `${this.server.url}/nacos/v1/cs/configs/listener`, {
            method: "POST",
            signal,
            headers: { "Long-Pulling-Timeout": "30000", ...headers },
            body: new URLSearchParams({ "Listening-Configs": [dataId, group, md5, ...(ns ? [ns] : [])].join(between) + end }),
          });
          changed = (await answer.text()) !== "";
          if (changed && this.stuck) await pause(200);
        }
      } catch {
        if (!signal.aborted) await pause(200); // the server is down
      }
    }
  }
}

/**
 * Starts long-polling clients on plain sockets, and returns a function that stops them. A thousand Polls would use
 * more CPU than the server and the browser together. The clients don't reconnect, and the configuration must be in the
 * default namespace.
 */
export function startCrowd(server: Server, { group = "DEFAULT_GROUP", dataId }: Key, count: number): () => void {
  const headers = "HTTP/1.1\r\nHost: 127.0.0.1\r\nUser-Agent: Nacos-Java-Client:v1.4.8\r\n";
  const read = `GET /nacos/v1/cs/configs?${new URLSearchParams({ dataId, group })} ${headers}\r\n`;
  const listen = (content: string) => {
    const md5 = createHash("md5").update(content, "latin1").digest("hex");
    const body = new URLSearchParams({ "Listening-Configs": [dataId, group, md5].join(between) + end }).toString();
    return `POST /nacos/v1/cs/configs/listener ${headers}Long-Pulling-Timeout: 30000\r\nContent-Type: application/x-www-form-urlencoded\r\nContent-Length: ${body.length}\r\n\r\n${body}`;
  };
  const sockets = Array.from({ length: count }, () => {
    const socket = connect(server.port, "127.0.0.1").setEncoding("latin1");
    let request = read;
    let response = "";
    socket.write(request);
    return socket.on("data", (chunk) => {
      response += chunk;
      const start = response.indexOf("\r\n\r\n") + 4;
      if (start < 4 || response.length - start < Number(/content-length: (\d+)/i.exec(response)?.[1])) return;
      const body = response.slice(start);
      response = "";
      if (request === read) request = listen(body);
      else if (body !== "") request = read; // the configuration has changed
      socket.write(request);
    });
  });
  return () => sockets.forEach((socket) => socket.destroy());
}

/** A process that runs Nacos Go SDK clients. */
export class SDK {
  private constructor(private readonly child: ChildProcess) {}

  /** Builds the client program, which start needs. */
  static build(): void {
    const folder = join(import.meta.dirname, "../../.cache/sdk");
    mkdirSync(folder, { recursive: true });
    execFileSync("go", ["build", "-buildvcs=false", "-o", join(folder, "go-listen"), "./listen"], { cwd: join(import.meta.dirname, "../sdk/go"), stdio: "pipe", timeout: 900_000 });
  }

  static async start(server: Server, { ns = "", group = "DEFAULT_GROUP", dataId }: Key, clients: number, app: string): Promise<SDK> {
    const child = spawn(join(import.meta.dirname, "../../.cache/sdk/go-listen"), [String(server.port), String(clients), app, ns, group, dataId], { stdio: ["pipe", "pipe", "inherit"] });
    const lines = child.stdout[Symbol.asyncIterator]() as AsyncIterator<Buffer>;
    let said = "";
    while (!said.includes("listening")) {
      const { done, value } = await lines.next();
      if (done) throw new Error(`the SDK ended: ${said}`);
      said += value;
    }
    child.stdout.resume();
    return new SDK(child);
  }

  async stop(): Promise<void> {
    if (this.child.exitCode !== null || this.child.signalCode !== null) return;
    const ended = once(this.child, "exit");
    this.child.kill("SIGKILL");
    await ended;
  }
}
