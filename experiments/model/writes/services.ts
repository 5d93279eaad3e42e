/** Checks the node ports, addresses and IP families of added Services against those of the cluster. */
import type { Service } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { nodePortsOf } from "../../../apiserver/registry/service_allocation.ts";
import { nameOf, ofKind } from "../../objects/objects.ts";
import { type Mention, type Remark, remarkOn } from "../remark.ts";

export function serviceRemarks(given: readonly KubeObject[], cluster: readonly KubeObject[]): Remark[] {
  return [
    ...remarkOn(
      "unknown",
      "node-port-out-of-range",
      unusualPortsOf(given, cluster),
    ),
    ...addressRemarks(given, cluster),
    ...remarkOn(
      "unknown",
      "ip-family-absent",
      foreignFamiliesOf(given, cluster),
    ),
    ...remarkOn(
      "unknown",
      "allocation-moved",
      movedAllocationsOf(ofKind(given, "Service"), ofKind(cluster, "Service")),
    ),
  ];
}

/** A dump does not show the range of node ports, unless a Service has one beyond the default range. */
function unusualPortsOf(given: readonly KubeObject[], cluster: readonly KubeObject[]): Mention[] {
  const used = ofKind<Service>(cluster, "Service").flatMap(nodePortsOf);
  const least = used.reduce((a, b) => Math.min(a, b), 30_000);
  const most = used.reduce((a, b) => Math.max(a, b), 32_767);
  return ofKind<Service>(given, "Service").flatMap((service) =>
    nodePortsOf(service).filter((port) => port < least || port > most).map((port) => ({
      object: nameOf(service),
      item: String(port),
    }))
  );
}

/** A dump does not show the range of cluster IPs either. An address far from all others is probably outside it. */
function addressRemarks(given: readonly KubeObject[], cluster: readonly KubeObject[]): Remark[] {
  const addressesIn = (objects: readonly KubeObject[]) =>
    ofKind<Service>(objects, "Service").map((each) => ({ object: nameOf(each), item: each.spec?.clusterIP ?? "" }))
      .filter(({ item }) => item !== "" && item !== "None");
  const networkOf = (address: string) => address.split(/[.:]/, 2).join();
  const present = new Set(addressesIn(cluster).map(({ item }) => item));
  const networks = new Set(present.values().map(networkOf));
  const { near = [], far = [] } = Object.groupBy(
    addressesIn(given).filter(({ item }) => !present.has(item)),
    ({ item }) => networks.size === 0 || networks.has(networkOf(item)) ? "near" : "far",
  );
  return [...remarkOn("unknown", "cluster-ip-far", far), ...remarkOn("fits", "cluster-ip-assumed", near)];
}

function foreignFamiliesOf(given: readonly KubeObject[], cluster: readonly KubeObject[]): string[] {
  const present = new Set(ofKind<Service>(cluster, "Service").flatMap(({ spec }) => spec?.ipFamilies ?? []));
  const requiredBy = ({ spec }: Service) =>
    spec?.ipFamilyPolicy === "RequireDualStack" ? ["IPv4", "IPv6"] : spec?.ipFamilies ?? [];
  // A headless Service without a selector may have any family.
  const services = ofKind<Service>(given, "Service").filter(({ spec }) =>
    spec?.clusterIP !== "None" || spec.selector !== undefined
  );
  return services.filter((each) => present.size > 0 && requiredBy(each).some((family) => !present.has(family))).map(
    nameOf,
  );
}

/** Names what only one Service of a cluster can have. */
function allocationsOf(service: Readonly<Service>): string[] {
  const { clusterIP, clusterIPs = [] } = service.spec ?? {};
  const addresses = [...new Set([clusterIP, ...clusterIPs])].filter((each) => each && each !== "None");
  return [
    ...nodePortsOf(service).map((port) => `the node port ${port}`),
    ...addresses.map((address) => `the cluster IP ${address}`),
  ];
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

/** An updated Service keeps a port that it no longer states, and gives another up only when its turn comes. */
function movedAllocationsOf(given: readonly Service[], present: readonly Service[]): Mention[] {
  const names = new Set(given.map(nameOf));
  const updated = present.filter((each) => names.has(nameOf(each)));
  const holders = new Map(updated.flatMap((each) => allocationsOf(each).map((held) => [held, nameOf(each)] as const)));
  return given.flatMap((service) =>
    allocationsOf(service).filter((each) => holders.has(each) && holders.get(each) !== nameOf(service))
      .map((item) => ({ object: nameOf(service), item }))
  );
}
