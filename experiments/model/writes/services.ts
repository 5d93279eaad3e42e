/** Checks the node ports, addresses and IP families of added Services against those of the cluster. */
import type { Service } from "../../../api/gen/types.ts";
import { nodePortsOf } from "../../../apiserver/registry/service_allocation.ts";
import { nameOf } from "../../objects/objects.ts";
import type { Mention } from "../remark.ts";

/** These are the bounds of kube-apiserver's default range. */
const defaultNodePorts = { min: 30_000, max: 32_767 };

/** A dump shows neither the ranges of node ports and cluster IPs, nor IP families that no Service has. */
export function unusualAllocationsOf(given: readonly Service[], present: readonly Service[]): Mention[] {
  const byName = new Map(present.map((each) => [nameOf(each), each]));
  const ports = new Set(present.flatMap(nodePortsOf));
  const families = new Set(present.flatMap(({ spec }) => spec?.ipFamilies ?? ["IPv4"]));
  return given.flatMap((service) => {
    const object = nameOf(service);
    const held = allocationsOf(byName.get(object) ?? {});
    const { ipFamilyPolicy, ipFamilies = [] } = service.spec ?? {};
    const required = ipFamilyPolicy === "RequireDualStack" ? ["IPv4", "IPv6"] : ipFamilies;
    // A port that moves between two Services is free only if the first gives it up in time.
    const usual = nodePortsOf(service)
      .filter((port) => port >= defaultNodePorts.min && port <= defaultNodePorts.max && !ports.has(port));
    return [
      ...allocationsOf(service).filter((each) => !held.includes(each) && !usual.map(portText).includes(each)),
      ...required.filter((family) => families.size > 0 && !families.has(family)).map((family) =>
        `the family ${family}`
      ),
    ].map((item) => ({ object, item }));
  });
}

function portText(port: number): string {
  return `the node port ${port}`;
}

/** Names what only one Service of a cluster can have. */
function allocationsOf(service: Readonly<Service>): string[] {
  const { clusterIP, clusterIPs = [] } = service.spec ?? {};
  const addresses = [...new Set([clusterIP, ...clusterIPs])].filter((each) => each && each !== "None");
  return [...nodePortsOf(service).map(portText), ...addresses.map((address) => `the cluster IP ${address}`)];
}

/** Returns why the API refuses each Service that asks for what another has. */
export function takenAllocationsOf(given: readonly Service[], present: readonly Service[]): Mention[] {
  const names = new Set(given.map(nameOf));
  const holders = new Map<string, string>();
  const refusals: Mention[] = [];
  for (const service of [...present.filter((each) => !names.has(nameOf(each))), ...given]) {
    const name = nameOf(service);
    for (const allocation of allocationsOf(service)) {
      const holder = holders.getOrInsert(allocation, name);
      if (holder !== name && names.has(name)) {
        refusals.push({ object: name, reason: `${name} asks for ${allocation}, which ${holder} has` });
      }
    }
  }
  return refusals;
}
