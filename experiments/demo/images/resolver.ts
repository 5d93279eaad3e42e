/** Resolves names as a pod's C library would, with the answers of the DNS add-on's core. */
import { answerClusterQuery, answerReverseQuery } from "../../../addons/dns/core/cluster.ts";
import { recordTypes } from "../../../addons/dns/core/message.ts";
import type { ClusterView as DnsView } from "../../../addons/dns/types.ts";
import type { Pod } from "../../../api/gen/types.ts";
import { podDns } from "../../../kubelet/portable.ts";
import { maxCallDepth } from "./limits.ts";

export const clusterDomain = "cluster.local";
export const clusterDnsAddress = "10.96.0.10";
/** The nodes and the terminal use this server, which knows nothing of the cluster. */
const nodeDns = { servers: ["192.168.1.1"], searches: [], options: [] };
const zone = clusterDomain.split(".");
const serverOptions = {
  pods: "insecure",
  ttlSeconds: 30,
  endpointPodNames: false,
  ignoreEmptyServices: false,
  ownAddress: clusterDnsAddress,
} as const;

export type DnsSettings = ReturnType<typeof podDns>["dns"];

export function dnsSettingsOf(pod: Readonly<Pod> | undefined): DnsSettings {
  if (pod === undefined) return nodeDns;
  return podDns(pod, "", { clusterServers: [clusterDnsAddress], clusterDomain, host: nodeDns }).dns;
}

/** Returns the full names that a resolver tries for a name. */
export function candidatesOf(name: string, { searches }: DnsSettings): string[] {
  return name.endsWith(".") ? [name.slice(0, -1)] : [...searches.map((domain) => `${name}.${domain}`), name];
}

/** Returns the addresses of a full name, or `external` if only the Internet could tell. */
export function queryDns(name: string, settings: DnsSettings, view: DnsView, depth = 0): string[] | "external" {
  const labels = name.toLowerCase().split(".");
  if (labels.slice(-zone.length).join(".") !== clusterDomain) {
    const last = labels.at(-1) ?? "";
    return labels.length === 1 || last === "svc" || last === "local" || view.hasNamespace(last) ? [] : "external";
  }
  if (settings.servers[0] !== clusterDnsAddress || depth > maxCallDepth) return [];
  const question = { name: labels, type: recordTypes.A, class: 1 };
  const result = answerClusterQuery(question, labels.slice(0, -zone.length), zone, view, serverOptions);
  if (result.kind === "alias") return queryDns(result.target.join("."), settings, view, depth + 1);
  return result.kind === "found" ? result.answers.flatMap(({ data }) => data.map((bytes) => bytes.join("."))) : [];
}

export function reverseDns(address: string, view: DnsView): string | undefined {
  const question = { name: [...address.split(".").reverse(), "in-addr", "arpa"], type: recordTypes.PTR, class: 1 };
  const result = answerReverseQuery(question, zone, view, serverOptions);
  return result.kind === "found" ? result.answers[0]?.data[0]?.join(".") : undefined;
}

/** Looks a name up in the text of /etc/hosts. */
export function addressInHosts(text: string, name: string): string | undefined {
  return text.split("\n").map((line) => line.replace(/#.*/, "").trim().split(/\s+/))
    .find(([address = "", ...names]) => !address.includes(":") && names.includes(name))?.[0];
}
