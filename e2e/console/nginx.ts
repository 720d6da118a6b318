// A real nginx in front of servers, set up as teams do it for Nacos.
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { chmod, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "@playwright/test";
import { freePort, type Server } from "./server.ts";

const binary = join(import.meta.dirname, "../../.cache/nginx/usr/sbin/nginx");
export const hasNginx = existsSync(binary);

/** The browser maps all names below .test to 127.0.0.1, but doesn't trust them as it trusts localhost. */
export class Nginx {
  /** The addresses of a bare proxy_pass, of the same with TLS, and of one that passes WebSockets and drops the port. */
  bare = "";
  tls = "";
  sockets = "";
  /** Empty pages on another port of the same host, and on another site. */
  neighbour = "";
  elsewhere = "";
  private folder = "";
  private child?: ChildProcess;

  async start(nodes: Server[]): Promise<void> {
    const port = await freePort([1, 2, 3]);
    this.bare = `http://config.shop.test:${port}`;
    this.tls = `https://config.shop.test:${port + 1}`;
    this.sockets = `http://config.shop.test:${port + 2}`;
    this.neighbour = `http://config.shop.test:${port + 3}`;
    this.elsewhere = `http://tickets.test:${port + 3}`;
    this.folder = await mkdtemp(join(tmpdir(), "nacre-nginx-"));
    await chmod(this.folder, 0o755); // workers run as another user
    const certificate = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=config.shop.test -keyout key.pem -out cert.pem";
    execFileSync("openssl", certificate.split(" "), { cwd: this.folder, stdio: "ignore" });
    await writeFile(join(this.folder, "nginx.conf"), settings(port, nodes));
    this.child = spawn(binary, ["-p", this.folder, "-c", "nginx.conf", "-e", "error.log"], { stdio: "inherit" });
    await expect.poll(() => fetch(`http://127.0.0.1:${port}/livez`).then((answer) => answer.ok, () => false)).toBe(true);
  }

  async stop(): Promise<void> {
    if (this.child?.kill()) await once(this.child, "exit");
    if (this.folder) await rm(this.folder, { recursive: true, force: true });
  }
}

function settings(port: number, nodes: Server[]): string {
  return `daemon off;
    pid nginx.pid;
    events {}
    http {
      access_log off;
      ${["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((name) => `${name}_temp_path ${name};`).join("\n")}
      upstream nacos_cluster {
        ${nodes.map((node) => `server 127.0.0.1:${node.port} max_fails=0;`).join("\n")}
      }
      server {
        listen 127.0.0.1:${port};
        listen 127.0.0.1:${port + 1} ssl;
        ssl_certificate cert.pem;
        ssl_certificate_key key.pem;
        location / { proxy_pass http://nacos_cluster; }
      }
      server {
        listen 127.0.0.1:${port + 2};
        proxy_http_version 1.1;
        proxy_set_header Host $host;
        proxy_set_header Upgrade $http_upgrade;
        proxy_set_header Connection $http_connection;
        location / { proxy_pass http://nacos_cluster; }
      }
      server {
        listen 127.0.0.1:${port + 3};
        default_type text/html;
        return 200 "<title>Elsewhere</title>";
      }
    }`;
}
