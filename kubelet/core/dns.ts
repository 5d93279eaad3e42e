import type { Pod } from "../../api/gen/types.ts";

/** The content of a resolv.conf. */
export interface DnsSettings {
  readonly servers: readonly string[];
  readonly searches: readonly string[];
  readonly options: readonly string[];
}

export interface DnsSources {
  /** The addresses of the cluster's DNS service; empty if the cluster has no DNS. */
  readonly clusterServers: readonly string[];
  /** The cluster's DNS domain, such as `cluster.local`. */
  readonly clusterDomain: string;
  /** The node's own resolv.conf. */
  readonly host: DnsSettings;
}

export interface DnsWarning {
  readonly reason: "MissingClusterDNS" | "DNSConfigForming";
  readonly message: string;
}

/** The API's limits, which derive from historical libc limits. */
const maxServers = 3;
const maxSearches = 32;
const maxSearchCharacters = 2048;

/** Parses resolv.conf as resolvers do: the last `search` line wins, and options accumulate. */
export function parseResolvConf(text: string): DnsSettings {
  const servers: string[] = [];
  let searches: string[] = [];
  const options: string[] = [];
  for (const line of text.split("\n")) {
    const [word, ...rest] = line.replace(/[#;].*/, "").trim().split(/\s+/);
    if (word === "nameserver" && rest[0] !== undefined) servers.push(rest[0]);
    else if (word === "search") searches = rest.map((each) => each.length > 1 ? each.replace(/\.$/, "") : each);
    else if (word === "options") options.push(...rest);
  }
  return { servers, searches, options };
}

export function formatResolvConf({ servers, searches, options }: DnsSettings): string {
  const lines = [
    ...(searches.length > 0 ? [`search ${searches.join(" ")}`] : []),
    ...servers.map((server) => `nameserver ${server}`),
    ...(options.length > 0 ? [`options ${options.join(" ")}`] : []),
  ];
  return lines.map((line) => `${line}\n`).join("");
}

/** Computes a pod's DNS settings from `dnsPolicy` and `dnsConfig`. @param text the pod's name, for messages */
export function podDns(
  pod: Readonly<Pod>,
  text: string,
  sources: DnsSources,
): { readonly dns: DnsSettings; readonly warnings: readonly DnsWarning[] } {
  const spec = pod.spec;
  const warnings: DnsWarning[] = [];
  const policy = spec?.dnsPolicy ?? "ClusterFirst";
  const wantsCluster = policy === "ClusterFirstWithHostNet" ||
    (policy === "ClusterFirst" && spec?.hostNetwork !== true);
  let dns = sources.host;
  if (policy === "None") dns = { servers: [], searches: [], options: [] };
  else if (wantsCluster && sources.clusterServers.length > 0) dns = clusterFirst(pod, sources);
  else if (wantsCluster) {
    const message =
      'kubelet does not have ClusterDNS IP configured and cannot create Pod using "ClusterFirst" policy. ' +
      'Falling back to "Default" policy.';
    warnings.push({ reason: "MissingClusterDNS", message: `pod: ${JSON.stringify(text)}. ${message}` });
  }
  const { nameservers = [], searches = [], options = [] } = spec?.dnsConfig ?? {};
  const merged: DnsSettings = {
    servers: unique([...dns.servers, ...nameservers]),
    searches: unique([...dns.searches, ...searches]),
    options: mergeOptions(dns.options, options.map(({ name = "", value }) => value ? `${name}:${value}` : name)),
  };
  return { dns: withinLimits(merged, warnings), warnings };
}

function clusterFirst(pod: Readonly<Pod>, { clusterServers, clusterDomain, host }: DnsSources): DnsSettings {
  const clusterSearches = clusterDomain === ""
    ? []
    : [`${pod.metadata?.namespace}.svc.${clusterDomain}`, `svc.${clusterDomain}`, clusterDomain];
  return { servers: clusterServers, searches: unique([...clusterSearches, ...host.searches]), options: ["ndots:5"] };
}

function unique(texts: readonly string[]): string[] {
  return [...new Set(texts)];
}

/** Merges options by name, so the pod's `ndots:2` replaces `ndots:5`. */
function mergeOptions(before: readonly string[], added: readonly string[]): string[] {
  const byName = new Map<string, string>();
  for (const option of [...before, ...added]) byName.set(option.split(":")[0] ?? "", option);
  return [...byName.values()];
}

function withinLimits(dns: DnsSettings, warnings: DnsWarning[]): DnsSettings {
  const servers = dns.servers.slice(0, maxServers);
  if (servers.length < dns.servers.length) {
    const message =
      "Nameserver limits were exceeded, some nameservers have been omitted, the applied nameserver line " +
      `is: ${servers.join(" ")}`;
    warnings.push({ reason: "DNSConfigForming", message });
  }
  const searches = dns.searches.slice(0, maxSearches);
  while (searches.join(" ").length > maxSearchCharacters) searches.pop();
  if (searches.length < dns.searches.length) {
    const message = "Search Line limits were exceeded, some search paths have been omitted, the applied search line " +
      `is: ${searches.join(" ")}`;
    warnings.push({ reason: "DNSConfigForming", message });
  }
  return { servers, searches, options: dns.options };
}
