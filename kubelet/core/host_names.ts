import type { HostAlias, Pod } from "../../api/gen/types.ts";

/** The kernel's limit on the length of a hostname. */
const maxHostname = 64;

export interface PodNames {
  /** The host name that the containers see. */
  readonly hostname: string;
  /** The unqualified hostname. `domain` is the pod's DNS domain, or "" if it has none. */
  readonly short: string;
  readonly domain: string;
}

/** Returns a pod's hostname and domain. @throws RangeError if its FQDN hostname exceeds the kernel's limit */
export function podNames(pod: Readonly<Pod>, clusterDomain: string): PodNames {
  const { hostname, hostnameOverride, subdomain = "", setHostnameAsFQDN } = pod.spec ?? {};
  if (hostnameOverride) return { hostname: hostnameOverride, short: hostnameOverride, domain: "" };
  const short = hostname || (pod.metadata?.name ?? "").slice(0, maxHostname - 1).replace(/[-.]+$/, "");
  const domain = subdomain === "" ? "" : `${subdomain}.${pod.metadata?.namespace}.svc.${clusterDomain}`;
  if (setHostnameAsFQDN !== true || domain === "") return { hostname: short, short, domain };
  const full = `${short}.${domain}`;
  if (full.length > maxHostname) {
    throw new RangeError(
      `failed to construct FQDN from Pod hostname and cluster domain, FQDN ${full} is too long (${maxHostname} ` +
        `characters is the max, ${full.length} characters requested)`,
    );
  }
  return { hostname: full, short, domain };
}

/** Builds /etc/hosts for a pod with its own network. Conformance tests compare the exact text. */
export function podHostsFile(ips: readonly string[], names: PodNames, aliases: readonly HostAlias[]): string {
  const hostsEntry = names.domain === "" ? names.short : `${names.short}.${names.domain}\t${names.short}`;
  return [
    "# Kubernetes-managed hosts file.",
    "127.0.0.1\tlocalhost",
    "::1\tlocalhost ip6-localhost ip6-loopback",
    "fe00::0\tip6-localnet",
    "fe00::0\tip6-mcastprefix",
    "fe00::1\tip6-allnodes",
    "fe00::2\tip6-allrouters",
    ...ips.map((ip) => `${ip}\t${hostsEntry}`),
    "",
  ].join("\n") + aliasLines(aliases);
}

/** Builds /etc/hosts for a hostNetwork pod: the node's file plus the pod's host aliases. */
export function hostNetworkHostsFile(ofNode: string, aliases: readonly HostAlias[]): string {
  return `# Kubernetes-managed hosts file (host network).\n${ofNode}${aliasLines(aliases)}`;
}

function aliasLines(aliases: readonly HostAlias[]): string {
  if (aliases.length === 0) return "";
  const lines = aliases.map(({ ip, hostnames = [] }) => `${ip}\t${hostnames.join("\t")}\n`);
  return `\n# Entries added by HostAliases.\n${lines.join("")}`;
}
