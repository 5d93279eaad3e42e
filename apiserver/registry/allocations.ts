import { asStrings, getPath } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { ipAddresses, serviceCidrs, services } from "../../api/resources.ts";
import { formatTime } from "../../api/time.ts";
import type { SideWrite } from "../store_access.ts";
import { parseCached } from "../watchcache/cached.ts";
import { type Cidr, parseServiceRange } from "./cidr.ts";
import { allocateIpsAndNodePorts, nodePortsOf, releaseWritesOf } from "./service_allocation.ts";
import type { Strategy } from "./strategy.ts";
import type { WriteDeps } from "./writing.ts";

export interface Allocation {
  readonly side: readonly SideWrite[];
  /** Called when keys in `side` are already allocated. Throws if the client requested those specific values. */
  onTaken(indexes: readonly number[]): void;
}

const noAllocation: Allocation = { side: [], onTaken: () => {} };

/** Returns the IP and node port allocations and releases for a Service write. Other kinds have none. */
export function sideWritesFor(
  registry: Pick<WriteDeps, "cidrs" | "clock" | "objectRandom" | "random" | "strategy">,
  strategy: Strategy,
  object: KubeObject,
  old: KubeObject | null,
  isDryRun: boolean,
): Allocation {
  if (strategy.info !== services) return noAllocation;
  const { namespace, name } = object.metadata ?? {};
  // Computed lazily, because most Services need no node port.
  let ports: Set<number> | undefined;
  const allocation = allocateIpsAndNodePorts(object, old, {
    cidrs: [...registry.cidrs, ...openRanges(registry.strategy(serviceCidrs))],
    isDryRun,
    random: registry.objectRandom?.(`addresses of ${namespace}/${name}`) ?? registry.random,
    addressTaken: (address) => registry.strategy(ipAddresses).cache.get("", address) !== undefined,
    portTaken: (port) =>
      (ports ??= new Set(strategy.cache.list("").flatMap((it) => nodePortsOf(parseCached(it))))).has(port),
    uuid: () => registry.random.uuid(),
    now: formatTime(registry.clock.now()),
  });
  return {
    side: allocation.side,
    onTaken: (indexes) => {
      for (const index of indexes) {
        const refusal = allocation.refusals[index];
        if (refusal !== null && refusal !== undefined) throw refusal;
      }
    },
  };
}

/** Returns the writes that release a deleted Service's IPs and node ports. */
export function sideWritesForRemoval(strategy: Strategy, old: KubeObject): readonly SideWrite[] {
  return strategy.info === services ? releaseWritesOf(old, null) : [];
}

/** Returns the usable ranges of all ServiceCIDRs that are not terminating. */
function openRanges({ cache }: Strategy): Cidr[] {
  return cache.list("").filter(({ parsed }) => parsed.metadata?.deletionTimestamp === undefined)
    .flatMap(({ parsed }) => asStrings(getPath(parsed, "spec", "cidrs")))
    .flatMap((text) => parseServiceRange(text) ?? []);
}
