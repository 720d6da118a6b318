// Checks every page for axe violations in both themes and languages, for layout at every width, and for missing
// translations. With SHOTS=1, it saves screenshots of all pages to e2e/console/shots.
import type { Browser, Page } from "@playwright/test";
import { violations } from "./axe.ts";
import { accessible, configPath, expect, hard, Server, shoot, testOn, type Watch, within } from "./fixture.ts";
import { Polls } from "./listeners.ts";
import { noHeartbeats } from "./server.ts";

const server = new Server({ "console-gallery": "on" });
const test = testOn(server);
const key = { ns: "orders", group: "orders-service", dataId: "application.yaml" };
const hardKey = { ns: "hard", group: "group-of-a-long-name.".repeat(6).slice(0, 120), dataId: hard.long };
const service = { ns: "orders", group: "orders-service", name: "orders" };
const hardService = { ns: "hard", group: "group-of-a-long-name.".repeat(6).slice(0, 120), name: `<img/src=x/onerror=alert(1)>${"service-of-a-long-name.".repeat(20)}`.slice(0, 500) };
const servicePath = (of: typeof service, part = "", more: Record<string, string> = {}) => `/console/${part.startsWith("/") || part === "" ? `service${part}` : part}?${new URLSearchParams({ ...of, ...more })}`;
const revisions: number[] = [];
let polls: Polls[] = [];

test.beforeAll(async () => {
  await server.addNamespace("orders", "Orders 订单");
  await server.addNamespace("hard", `${hard.arabic} ${hard.emoji} ${"long-".repeat(20)}`, hard.markup);
  await server.addNamespace("live", "Production, Frankfurt");
  await server.addNamespace("empty", "Empty");
  for (let i = 0; i < 12; i++) {
    const content = `# ${hard.chinese.slice(0, 18)}\nserver:\n  port: ${8080 + i}\nspring:\n  redis:\n    host: redis-${i}.example.com\n    password: secret\n${"pool:\n  max: 20\n".repeat(i % 2)}`;
    revisions.push(await server.publish(key, content, { type: "yaml", desc: "The service that takes orders", tags: ["eu", "tier-1"], appName: "orders", operator: i % 3 ? "alice" : "", comment: i === 9 ? `More room for ${hard.emoji}` : "" }));
  }
  await server.publish(key, "server:\n  port: 9999\n", { gray: { ips: "127.0.0.9" } });
  await server.publish(hardKey, `${hard.markup}\n${hard.arabic}\n${hard.emoji}\n${"no-place-to-break".repeat(40)}\n`, { desc: `${hard.markup} ${hard.arabic}`.slice(0, 128), tags: [hard.emoji, hard.chinese.slice(0, 60)], appName: hard.markup.slice(0, 60), comment: hard.markup, operator: hard.arabic });
  await server.publish(hardKey, `${hard.markup}\n${hard.arabic} changed\n`, { comment: "without-a-place-to-break".repeat(18) });
  for (let i = 0; i < 130; i++) await server.publish({ ns: "orders", group: i % 3 ? "orders-service" : "pay-service", dataId: `part-${i}.${["yaml", "json", "properties", "toml"][i % 4]}` }, '{"a": 1}', { desc: i % 5 ? "" : "Part of the service", tags: i % 7 ? [] : ["eu"] });
  await server.remove({ ns: "orders", group: "pay-service", dataId: "part-0.yaml" });
  await server.publish({ ns: "hard", dataId: "gone" }, "x");
  await server.remove({ ns: "hard", dataId: "gone" });
  for (const [of, ip, more] of [[service, "10.0.0.1", {}], [service, "10.0.0.2", { clusterName: "HZ", enabled: "false" }], [hardService, "host-of-a-long-name.".repeat(5), {}]] as const) {
    const metadata = JSON.stringify({ zone: hard.emoji, "<img src=x onerror=alert(1)>": `${hard.markup} ${hard.arabic}`, long: "no-place-to-break".repeat(20), ...noHeartbeats });
    const res = await fetch(`${server.url}/nacos/v1/ns/instance`, { method: "POST", body: new URLSearchParams({ namespaceId: of.ns, groupName: of.group, serviceName: of.name, ip, port: "8080", metadata, ...more }) });
    expect(await res.text()).toBe("ok");
  }
  await server.api("POST", "/locks?operator=alice", { key: "orders/nightly", owner: "worker-3", leaseMs: 1_800_000 });
  await server.api("POST", "/locks", { key: `${hard.markup}${"no-place-to-break".repeat(20)}`, owner: `${hard.arabic} ${"long-".repeat(30)}`, leaseMs: 1_800_000 });
  await server.api("PUT", "/notifications/operations", { kind: "webhook", url: `${server.url}/refuses-post`, events: ["config.changed", "node.down"] });
  const mailTarget = `/notifications/${encodeURIComponent(`${hard.arabic} <b> ${"long-".repeat(20)}`.slice(0, 60).trim())}`;
  await server.api("PUT", mailTarget, { kind: "mail", recipients: [`${"long-".repeat(12)}@example.com`], events: ["instance.unhealthy"], language: "zh" });
  await server.api("POST", "/notifications/operations/test");
  await server.api("POST", `${mailTarget}/test`); // fails, because there is no SMTP server
  const hardName = { user: `إعدادات.${"long-".repeat(20)}`.slice(0, 50), role: `订单.${"no-place-to-break".repeat(3)}`.slice(0, 50) };
  await server.send("/console/settings/users", { name: "shop", role: "shop-reader" });
  await server.send("/console/settings/users", { name: hardName.user, role: hardName.role });
  for (const user of ["shop", "nacos"]) await server.send("/console/settings/users/role", { role: hardName.role, user });
  for (const resource of ["orders:*:*", "*:shop-*:naming/order*", ":*:config/app.yaml", "hard*", `hard:${"a-long-group.".repeat(4)}:config/${"no-place".repeat(7)}`]) {
    await server.send("/console/settings/users/permit", { role: "shop-reader", resource, action: "r" });
    await server.send("/console/settings/users/permit", { role: hardName.role, resource, action: "rw" });
  }
  polls = [new Polls(server, key, 9), new Polls(server, hardKey, 2, { "Client-AppName": "an-application-of-a-very-long-name-".repeat(3) })];
  await expect.poll(async () => (await server.api<{ total: number }>("GET", "/delivery/clients")).total).toBe(11);
});
test.afterAll(() => Promise.all(polls.map((p) => p.stop())));

interface Visit {
  name: string;
  open(page: Page): Promise<unknown>;
  path?: string;
  /** If true, the page is opened without signing in. */
  out?: boolean;
}

const at = (name: string, path: string | (() => string), out = false): Visit => ({ name, out, path: typeof path === "string" ? path : undefined, open: (page) => page.goto(typeof path === "string" ? path : path()) });

/** Edits a configuration and continues to the review page. The `meanwhile` callback runs while the editor is open. */
async function toReview(page: Page, of = key, meanwhile: () => Promise<unknown> = async () => {}): Promise<void> {
  await page.goto(configPath(of, "edit"));
  await page.locator(".cm-content").click();
  await meanwhile();
  await page.keyboard.press("Control+Home");
  await page.keyboard.insertText("added: true\n");
  await page.locator("form#edit button.primary").click();
  await page.waitForURL(/review/);
}

/** Selects three configurations and opens the page for the given bulk action. */
async function toBulk(page: Page, action: string, q = "part-1"): Promise<void> {
  await page.goto(`/console/configs?${new URLSearchParams({ ns: "orders", q })}`);
  for (const box of (await page.locator("input[name=row]").all()).slice(0, 3)) await box.check();
  await page.locator(`.bulk button[formaction*=${action}]`).click();
  if (action === "delete") await page.getByRole("dialog", { name: /3/ }).waitFor();
  else await page.waitForURL(new RegExp(`configs/${action}`));
}

const pages: Visit[] = [
  at("login", "/console/login", true),
  at("used-link", `/console/setup/${"A".repeat(26)}`, true),
  at("home", "/"),
  at("configs", "/console/configs?ns=orders"),
  at("configs-found", "/console/configs?ns=orders&all=1&q=spring.redis.host"),
  at("configs-hard", "/console/configs?ns=hard"),
  at("configs-none", "/console/configs?ns=orders&q=nothing-is-called-like-this"),
  at("configs-wrong", "/console/configs?ns=orders&q=changed%3Asoon"),
  at("configs-empty", "/console/configs?ns=empty"),
  at("configs-production", "/console/configs?ns=live"),
  at("content", configPath(key)),
  at("content-hard", configPath(hardKey)),
  at("content-absent", configPath({ ns: "orders", dataId: "absent.yaml" })),
  at("config-clients", configPath(key, "clients")),
  at("config-history", configPath(key, "history")),
  at("config-history-hard", configPath(hardKey, "history")),
  at("config-widen", configPath(key, "", { widen: "beta" })),
  at("config-snippets", configPath(key, "snippets")),
  at("compare", () => configPath(key, "compare", { from: String(revisions[3]), to: String(revisions[8]) })),
  at("compare-split", () => configPath(key, "compare", { from: String(revisions[3]), to: String(revisions[8]), view: "split" })),
  at("version", () => configPath(key, "version", { v: String(revisions[9]) })),
  at("restore", () => configPath(key, "restore", { v: String(revisions[3]) })),
  at("edit", configPath(key, "edit")),
  at("edit-hard", configPath(hardKey, "edit")),
  at("new", "/console/config/new?ns=orders"),
  { name: "review", open: (page) => toReview(page) },
  {
    name: "merge",
    async open(page) {
      const of = { ...key, dataId: `merge-${Date.now()}.yaml` }; // a new name avoids the previous visit's draft
      await server.publish(of, "a: 1\nb: 2\n", { type: "yaml" });
      await toReview(page, of, () => server.publish(of, "a: theirs\nb: 2\n", { type: "yaml", operator: "bob" }));
      await expect(page.locator(".merge")).toBeVisible();
    },
  },
  {
    name: "clone",
    async open(page) {
      await toBulk(page, "clone");
      await page.locator("select[name=target]").selectOption("empty");
      await page.locator("#refresh").click();
      await expect(page.locator("input[name=take]")).toHaveCount(3);
    },
  },
  {
    name: "dry-run",
    async open(page) {
      const zip = Buffer.from(await (await fetch(`${server.url}/nacre/v1/export?namespace=orders`)).arrayBuffer());
      await page.goto("/console/transfer?ns=hard");
      await page.locator("input[type=file]").setInputFiles({ name: "export.zip", mimeType: "application/zip", buffer: zip });
      await page.locator("form[action$=import] button.primary").click();
      await page.waitForURL((url) => url.pathname !== "/console/transfer");
      await expect(page.locator(".review-file")).not.toHaveCount(0);
    },
  },
  { name: "delete-many", open: (page) => toBulk(page, "delete") },
  { name: "tags", open: (page) => toBulk(page, "tag") },
  {
    name: "replace",
    async open(page) {
      await toBulk(page, "replace", "part-1*.json key:a");
      await page.locator("input[name=find]").fill("1");
      await page.locator("input[name=with]").fill("2");
      await page.locator("#refresh").click();
      await expect(page.locator(".review-file [name=take]")).toHaveCount(3);
    },
  },
  at("services", "/console/services?ns=orders"),
  at("services-hard", "/console/services?ns=hard"),
  at("services-empty", "/console/services?ns=empty"),
  at("service", servicePath(service)),
  at("service-hard", servicePath(hardService)),
  at("service-absent", servicePath({ ...service, name: "absent" })),
  at("callers", servicePath(service, "applications/clients")),
  at("service-settings", servicePath(service, "/settings")),
  {
    name: "service-cluster",
    open: async (page) => {
      await page.goto(servicePath(service, "/settings"));
      await page.locator("#cluster-HZ > summary").click();
    },
  },
  at("service-cluster-new", servicePath(service, "/cluster")),
  at("service-new", "/console/services/new?ns=orders"),
  at("instance", servicePath(service, "instance", { ip: "10.0.0.1", port: "8080", cluster: "DEFAULT" })),
  at("instance-hard", servicePath(hardService, "instance", { ip: "host-of-a-long-name.".repeat(5), port: "8080", cluster: "DEFAULT" })),
  at("instance-new", servicePath(service, "/add")),
  at("host", "/console/services/host?ip=10.0.0.1"),
  at("applications", "/console/applications"),
  at("application", "/console/application?all=1&name="),
  at("clients", "/console/applications/clients"),
  {
    name: "client",
    async open(page) {
      await page.goto("/console/applications/clients");
      await page.goto((await page.locator("#live tbody a").first().getAttribute("href"))!);
    },
  },
  at("client-gone", "/console/client?id=nobody"),
  at("activity", "/console/activity"),
  at("wall", "/console/activity?wall=1"),
  at("locks", "/console/services/locks"),
  at("locks-none", "/console/services/locks?text=nobody"),
  at("notifications", "/console/settings/notifications"),
  at("notifications-new", "/console/settings/notifications/new"),
  at("notifications-target", "/console/settings/notifications/target?name=operations"),
  at("cluster", "/console/cluster"),
  at("chart", "/console/cluster/chart?name=requests"),
  at("backup", "/console/settings/backup"),
  at("cluster-begin", "/console/cluster/add?this=10.0.0.1:8848&at=10.0.0.2:88x"),
  at("namespaces", "/console/settings/namespaces"),
  at("namespace-edit", "/console/settings/namespaces/edit?id=hard"),
  at("users", "/console/settings/users"),
  at("users-none", "/console/settings/users?q=0"),
  at("user-new", "/console/settings/users/new"),
  at("user", "/console/settings/users/user?user=shop"),
  at("user-own", "/console/settings/users/user?user=nacos"),
  at("users-roles", "/console/settings/users/roles"),
  at("users-role", "/console/settings/users/role?role=shop-reader"),
  at("users-role-new", "/console/settings/users/role?role=nobody-has-it"),
  at("users-check", "/console/settings/users/check"),
  at("users-allowed", "/console/settings/users/check?user=&action=r&kind=config&ns=orders&group=g&name=a"),
  at("users-denied", "/console/settings/users/check?user=shop&action=w&kind=config&ns=live&group=&name="),
  at("audit", "/console/activity/audit"),
  at("audit-refused", "/console/activity/audit?result=refused&from=2020-01-01"),
  at("audit-none", "/console/activity/audit?actor=nobody-like-this"),
  at("transfer", "/console/transfer?ns=orders"),
  at("namespaces-compared", "/console/configs/compare?from=orders&to=hard&ns=hard"),
  at("keys", () => configPath(key, "keys")),
  at("promotion", "/console/configs/promote?from=orders&to=live"),
  at("connect", "/console/connect?ns=orders"),
  at("changes", "/console/activity?all=1&kind=change"),
  at("changes-none", "/console/activity?ns=empty&kind=change"),
  at("deleted", "/console/configs?deleted=1&ns=orders"),
  at("deleted-empty", "/console/configs?deleted=1&ns=empty"),
  at("account", "/console/account"),
  at("account-tokens", "/console/account/tokens"),
  at("account-token-new", "/console/account/tokens/new"),
  at("account-two-factor", "/console/account/two-factor"),
  at("manual", "/console/docs/security"),
  at("missing", "/console/there-is-no-such-page"),
  at("gallery", "/console/gallery?frame=warnings"),
];

/** Returns the page's UI texts, excluding content written by users or clients. */
const ownTexts = (page: Page) =>
  page.evaluate(() => {
    const skip = "bdi, :has(bdi)[title], code, .diff, .key-changes, pre, kbd, time, svg, script, style, noscript, [translate=no], .cm-editor, [lang]:not(html), textarea, select[name=ns] option, select[name=from] option, select[name=to] option, select[name=target] option, .chart";
    const out: string[] = [];
    const walk = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
    while (walk.nextNode()) {
      const parent = walk.currentNode.parentElement;
      const text = walk.currentNode.textContent?.trim() ?? "";
      if (text && parent && !parent.closest(skip)) out.push(text);
    }
    for (const element of document.querySelectorAll("[aria-label], [placeholder], [title]")) {
      if (element.closest(skip)) continue;
      for (const name of ["aria-label", "placeholder", "title"]) {
        const text = element.getAttribute(name)?.trim();
        if (text) out.push(text);
      }
    }
    return [...new Set(out)];
  });

/** Matches texts that are the same in every language. */
const names = /^(?:[\d\s.,:%+−–·/()-]*|Nacre.*|MD5|ID|API|SDK|Slack|Microsoft Teams|CSV|ZIP|PROD|HTTP|gRPC|IP|YAML|JSON|TOML|XML|HTML|Properties|Spring.*|Java.*|Go|Dubbo|Python.*|Node.*|curl|nginx|[0-9a-f]{32}|Ctrl.*|Alt\+N|[\d.,]+\s*(?:[KMGT]?i?B|ms|s|%).*|Group|Data ID|DataId|DEFAULT|HZ|Leader|UTC|UTF-8|\/health|SELECT 1|\d+\.\d+\.\d+\S*)$/;

/** The axe rules that depend on texts, such as button names. */
const rulesOfTexts = ["aria-command-name", "aria-dialog-name", "aria-input-field-name", "aria-toggle-field-name", "aria-tooltip-name", "button-name", "document-title", "empty-heading", "frame-title", "html-has-lang", "html-lang-valid", "image-alt", "input-button-name", "label", "link-name", "select-name", "summary-name", "valid-lang"];

const tabs = new Map<string, Page>();
test.afterAll(() => Promise.all([...tabs.values()].map((tab) => tab.context().close())));

/**
 * Calls `use` with a tab that has no state from earlier visits. There is one tab per language, because a new one
 * needs a new process, which costs more than most visits.
 */
async function inTab(browser: Browser, watch: Watch, locale: string, signedIn: boolean, use: (page: Page) => Promise<void>): Promise<void> {
  const page = tabs.get(locale) ?? (await (await browser.newContext({ baseURL: server.url, storageState: undefined, locale, reducedMotion: "reduce" })).newPage());
  tabs.set(locale, page);
  await page.context().clearCookies();
  if (signedIn) await page.context().addCookies((await server.session()).cookies);
  await page.emulateMedia({ colorScheme: "light" });
  await page.setViewportSize({ width: 1280, height: 900 });
  watch.of(page);
  await use(page);
  await page.goto("/readyz"); // the page's scripts end, but its storage stays within reach
  await page.evaluate(() => [localStorage, sessionStorage].forEach((storage) => storage.clear()));
  await page.removeAllListeners(undefined, { behavior: "wait" });
}

/** Checks a page at every width, in both themes and both languages. */
async function holds(visit: Visit, browser: Browser, watch: Watch): Promise<void> {
  watch.allow(/40[034]/, /409/, /410/);
  const english: string[] = [];
  for (const locale of ["en-US", "zh-CN"]) {
    await inTab(browser, watch, locale, !visit.out, async (page) => {
      await visit.open(page);
      await expect(page.locator("html")).toHaveAttribute("lang", locale === "en-US" ? "en" : "zh-CN");
      await expect(page.locator("h1")).not.toHaveCount(0);
      if (locale === "en-US") {
        await accessible(page);
        await shoot(page, visit.name, "light");
        await page.emulateMedia({ colorScheme: "dark" });
        await shoot(page, visit.name, "dark");
        expect(await violations(page, { type: "rule", values: ["color-contrast"] }), "dark").toEqual([]); // only this rule depends on the theme
      } else {
        expect(await violations(page, { type: "rule", values: rulesOfTexts })).toEqual([]); // only these rules depend on the language
      }
      for (const width of [320, 640, 768, 1280, 1920]) {
        await page.setViewportSize({ width, height: 900 });
        await fits(page, width);
      }
      const texts = await ownTexts(page);
      expect(texts.filter((t) => /\{[^{}|]*\|[^{}|]*\}/.test(t)), "forms of words that were not chosen").toEqual([]);
      if (locale === "en-US") english.push(...texts);
      else if (!visit.name.startsWith("gallery")) {
        const left = texts.filter((t) => /[A-Za-z]{2}/.test(t) && !names.test(t) && english.includes(t));
        expect(left, "not translated").toEqual([]);
        expect(texts.filter((t) => /^[A-Za-z]+(\.[a-z][A-Za-z]+)+$/.test(t) && !names.test(t)), "keys of texts").toEqual([]);
        expect(texts.filter((t) => /%!|%[sd]|\{\w+\}/.test(t)), "places that were not filled").toEqual([]);
      }
    });
  }
}

for (const visit of pages) test(`every width, theme and language: ${visit.name}`, ({ browser, watch }) => holds(visit, browser, watch));

test("every width, theme and language: sections that are not listed here", async ({ browser, watch, page }) => {
  await page.goto("/");
  const links = await page.locator("ul.nav a, #palette-icons a").evaluateAll((all) => all.map((a) => a.getAttribute("href") ?? ""));
  expect(links.length).toBeGreaterThan(10);
  const listed = new Set(pages.map((p) => p.path?.split("?")[0]));
  for (const path of links.filter((l) => !listed.has(l.split("?")[0]))) await holds(at(path.replace(/\W+/g, "-"), path), browser, watch);
});

/**
 * Checks that nothing is wider than the window, except inside scrollable elements such as code, diffs and the
 * editor.
 */
async function fits(page: Page, width: number): Promise<void> {
  const wide = await page.evaluate(() => {
    if (document.documentElement.scrollWidth <= innerWidth) return [];
    const inBox = (e: Element | null): boolean => !!e && (/(auto|scroll|hidden|clip)/.test(getComputedStyle(e).overflowX) || inBox(e.parentElement));
    const out = [...document.querySelectorAll("body *")].filter((e) => e.getBoundingClientRect().right > innerWidth + 1 && !inBox(e.parentElement));
    return [`${document.documentElement.scrollWidth} > ${innerWidth}`, ...out.slice(0, 4).map((e) => e.outerHTML.slice(0, 120))];
  });
  expect(wide, `at ${width}`).toEqual([]);
  const outside = await page.locator(".table-box .end :is(button, summary)").evaluateAll((all) =>
    all.filter((b) => b.checkVisibility() && b.getBoundingClientRect().right > b.closest(".table-box")!.getBoundingClientRect().right).map((b) => b.outerHTML.slice(0, 120)),
  );
  expect(outside, `actions outside of their table at ${width}`).toEqual([]);
}

test("reduced motion: nothing moves", async ({ browser, watch }) => {
  await within(browser, watch, server, { reducedMotion: "reduce" }, async (page) => {
    for (const path of ["/", "/console/configs?ns=orders", configPath(key, "clients"), configPath(key, "edit")]) {
      await page.goto(path);
      const moving = await page.evaluate(() => {
        const long = (list: string) => list.split(",").some((d) => Number.parseFloat(d) * (d.trim().endsWith("ms") ? 0.001 : 1) > 0.011);
        return [...document.querySelectorAll("body *")]
          .filter((e) => !e.closest(".cm-editor"))
          .filter((e) => {
            const s = getComputedStyle(e);
            return (s.animationName !== "none" && long(s.animationDuration)) || (long(s.transitionDuration) && s.transitionProperty !== "none");
          })
          .map((e) => e.outerHTML.slice(0, 100))
          .slice(0, 5);
      });
      expect(moving, path).toEqual([]);
    }
  });
});

test("what has the focus is seen: no bar covers it", async ({ page }) => {
  for (const path of ["/console/configs?ns=orders", configPath(key, "edit"), configPath(key, "history")]) {
    await page.goto(path);
    for (let i = 0; i < 45; i++) {
      await page.keyboard.press("Tab");
      const covered = await page.evaluate(() => {
        const e = document.activeElement;
        if (!e || e === document.body || e.matches(".unseen, [type=radio], [type=checkbox], .cm-content")) return "";
        const box = e.getBoundingClientRect();
        if (box.width < 2 || box.height < 2) return "";
        const points = [[0.5, 0.5], [0.1, 0.5], [0.9, 0.5]].map(([x, y]) => document.elementFromPoint(box.left + box.width * x!, box.top + box.height * y!));
        return points.some((p) => p && (e.contains(p) || p.contains(e))) ? "" : `${e.outerHTML.slice(0, 120)} at ${Math.round(box.top)} under ${points[0]?.outerHTML.slice(0, 80)}`;
      });
      expect(covered, path).toBe("");
      if (await page.evaluate(() => document.activeElement?.classList.contains("cm-content"))) await page.keyboard.press("Escape");
    }
  }
});
