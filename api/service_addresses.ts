import { ipText, parseIp } from "../base/ip.ts";
import type { IPAddress } from "./gen/types.ts";
import { asRecord, asStrings, getPath, text } from "./json_value.ts";
import type { KubeObject } from "./meta.ts";
import { isIpv6, standardIpText } from "./lenient_ip.ts";

const managedBy = "ipaddress.kubernetes.io/managed-by";
const allocator = "ipallocator.k8s.io";

export type IpFamily = "IPv4" | "IPv6";

/** @param address an IP address or a CIDR */
export function familyOf(address: string): IpFamily {
  return isIpv6(address) ? "IPv6" : "IPv4";
}

/** Returns the cluster IPs allocated to a Service, in the canonical form that names their IPAddress objects. */
export function allocatedClusterIps(service: KubeObject | null): string[] {
  const spec = asRecord(getPath(service, "spec"));
  if (spec["type"] === "ExternalName") return [];
  const all = asStrings(spec["clusterIPs"]);
  const list = all.length > 0 ? all : [text(spec["clusterIP"])];
  return list.filter((it) => it !== "" && it !== "None").map((it) => {
    const ip = it.includes(":") ? parseIp(it) : undefined;
    return standardIpText(ip === undefined ? it : ipText(ip));
  });
}

/** Builds the IPAddress object that records a cluster IP's allocation (KEP-1880). */
export function serviceIpAddressObject(address: string, service: Readonly<KubeObject>): IPAddress {
  const { name = "", namespace = "" } = service.metadata ?? {};
  return {
    kind: "IPAddress",
    apiVersion: "networking.k8s.io/v1",
    metadata: {
      name: address,
      labels: { "ipaddress.kubernetes.io/ip-family": familyOf(address), [managedBy]: allocator },
    },
    spec: { parentRef: { group: "", resource: "services", namespace, name } },
  };
}

/** Returns whether the IPAddress belongs to the Service IP allocator. Other controllers may create their own. */
export function isServiceIpAddress({ metadata }: Readonly<IPAddress>): boolean {
  return metadata?.labels?.[managedBy] === allocator;
}
