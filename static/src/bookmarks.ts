// Opens the bookmarks of Nacos' console. Their route is in the fragment, which the server never sees.
import { root } from "./page.ts";

/** The pages of one configuration, by Nacos' routes in lower case. */
const pages = new Map([
  ["configdetail", "config"],
  ["configeditor", "config/edit"],
  ["configsync", "config"],
  ["historyrollback", "config/history"],
  ["historydetail", "config/history"],
  ["configrollback", "config/history"],
  ["listeningtoquery", "config/clients"],
]);

function targetOf(fragment: string): string | undefined {
  const [, name = "", parameters] = /^#\/(\w+)\??(.*)/.exec(fragment) ?? [];
  const route = name.toLowerCase();
  const query = new URLSearchParams(parameters);
  const first = (...names: string[]) => names.map((one) => query.get(one)).find(Boolean);
  const ns = first("namespace", "tenant") ?? "public";
  const dataId = first("historyDataId", "listeningDataId", "dataId");
  const group = first("historyGroup", "listeningGroup", "group") ?? "DEFAULT_GROUP";
  if (route === "configurationmanagement") return `configs?${new URLSearchParams({ ns, q: first("dataId") ?? "" })}`;
  if (!pages.has(route) || !dataId) return undefined;
  return `${pages.get(route)}?${new URLSearchParams({ ns, group, dataId })}`;
}

export function followBookmarks(): void {
  const follow = () => {
    const target = targetOf(location.hash);
    if (target) location.replace(`${root}console/${target}`);
  };
  follow();
  addEventListener("hashchange", follow);
}
