import type {
  AllocationResult,
  Device,
  DeviceRequestAllocationResult,
  DeviceTaintRule,
  Node,
  ResourceSlice,
  ResourceSliceSpec,
  ResourceV1ResourceClaim,
} from "../../../api/gen/types.ts";
import { matchesNodeSelector } from "../../../api/node_selector.ts";
import { deviceId, ruleSelects } from "../../../api/resource_claims.ts";

export type Claim = Readonly<ResourceV1ResourceClaim>;

/** The latest generation of ResourceSlices in one driver's pool. */
export interface Pool {
  /** `driver/pool`. */
  readonly id: string;
  readonly slices: readonly Readonly<ResourceSliceSpec>[];
  readonly offers: readonly AvailableDevice[];
  /**
   * False while the driver is still publishing slices, or has published a device twice. No devices are allocated from
   * such a pool.
   */
  readonly isWhole: boolean;
}

export interface AvailableDevice {
  /** `driver/pool/device`. */
  readonly id: string;
  readonly device: Readonly<Device>;
  readonly slice: Readonly<ResourceSliceSpec>;
  readonly pool: Pool;
  /** The nodes from which the device can be used. */
  readonly reach: Pick<Device, "nodeName" | "nodeSelector" | "allNodes">;
}

export function isAvailableOnNode(
  { nodeName, nodeSelector, allNodes }: AvailableDevice["reach"],
  node: Readonly<Node>,
): boolean {
  if (nodeName) return nodeName === node.metadata?.name;
  return nodeSelector === undefined ? allNodes === true : matchesNodeSelector(nodeSelector, node);
}

/** A multimap that removes a key when its set becomes empty. */
class Groups<T> {
  readonly #byKey = new Map<string, Set<T>>();

  of(key: string): T[] {
    return [...this.#byKey.get(key) ?? []];
  }

  record(key: string, item: T, sign: 1 | -1): void {
    const items = this.#byKey.get(key) ?? new Set();
    if (sign === 1) this.#byKey.set(key, items.add(item));
    else if (items.delete(item) && items.size === 0) this.#byKey.delete(key);
  }
}

/** Tracks devices and their allocations, both those in the API and those decided but not yet written. */
export class Inventory {
  readonly #slicesOfPool = new Groups<Readonly<ResourceSlice>>();
  /** Slices without a node name are stored under "". */
  readonly #slicesOfNode = new Groups<Readonly<ResourceSlice>>();
  readonly #pools = new Map<string, Pool>();
  readonly #taintRules = new Set<Readonly<DeviceTaintRule>>();
  /** Both maps are keyed by claim UID. */
  readonly #written = new Map<string, AllocationResult>();
  readonly #assumed = new Map<string, { readonly allocation: AllocationResult; pods: number }>();
  readonly #uses = new Groups<DeviceRequestAllocationResult>();

  /** Adds (1) or removes (-1) a slice. Removal must pass the same object that was added. */
  recordSlice(slice: Readonly<ResourceSlice>, sign: 1 | -1): void {
    this.#slicesOfPool.record(poolIdOf(slice), slice, sign);
    this.#slicesOfNode.record(slice.spec.nodeName ?? "", slice, sign);
    this.#pools.delete(poolIdOf(slice));
  }

  /** Adds (1) or removes (-1) a rule. Removal must pass the same object that was added. */
  recordTaintRule(rule: Readonly<DeviceTaintRule>, sign: 1 | -1): void {
    if (sign === 1) this.#taintRules.add(rule);
    else this.#taintRules.delete(rule);
    this.#pools.clear();
  }

  recordClaim(claim: Claim, sign: 1 | -1): void {
    const allocation = claim.status?.allocation;
    if (allocation === undefined) return;
    this.#change(claim, (uid) => sign === 1 ? this.#written.set(uid, allocation) : this.#written.delete(uid));
  }

  /** Reserves an allocation until it is written, counting the pods that share it. @returns a release function */
  promise(claim: Claim, allocation: AllocationResult): () => void {
    const assumed = this.#assumed.get(claim.metadata?.uid ?? "") ?? { allocation, pods: 0 };
    assumed.pods++;
    this.#change(claim, (uid) => this.#assumed.set(uid, assumed));
    return () => this.#change(claim, (uid) => --assumed.pods === 0 && this.#assumed.delete(uid));
  }

  allocationOf({ metadata: { uid = "" } = {} }: Claim): AllocationResult | undefined {
    return this.#written.get(uid) ?? this.#assumed.get(uid)?.allocation;
  }

  isPromised({ metadata: { uid = "" } = {} }: Claim): boolean {
    return this.#assumed.has(uid);
  }

  /** Returns a device's allocations, excluding admin access, which consumes nothing. */
  usesOf({ id }: AvailableDevice): readonly DeviceRequestAllocationResult[] {
    return this.#uses.of(id);
  }

  /** Returns the pools that may have a device for the node, in order of name. */
  poolsNear(node: Readonly<Node>): Pool[] {
    const shared = this.#slicesOfNode.of("").filter(({ spec }) =>
      spec.perDeviceNodeSelection || isAvailableOnNode(spec, node)
    );
    const ids = new Set([...this.#slicesOfNode.of(node.metadata?.name ?? ""), ...shared].map(poolIdOf));
    return [...ids].sort().map((id) => {
      return this.#pools.getOrInsertComputed(id, () => poolOf(id, this.#slicesOfPool.of(id), [...this.#taintRules]));
    });
  }

  #change(claim: Claim, change: (uid: string) => unknown): void {
    const count = (sign: 1 | -1) => {
      for (const use of this.allocationOf(claim)?.devices?.results ?? []) {
        if (!use.adminAccess) this.#uses.record(deviceId(use), use, sign);
      }
    };
    count(-1);
    change(claim.metadata?.uid ?? "");
    count(1);
  }
}

function poolIdOf({ spec }: Readonly<ResourceSlice>): string {
  return `${spec.driver}/${spec.pool.name}`;
}

function poolOf(id: string, all: Readonly<ResourceSlice>[], rules: readonly Readonly<DeviceTaintRule>[]): Pool {
  const generation = all.reduce((newest, { spec }) => Math.max(newest, spec.pool.generation ?? 0), 0);
  const slices = all.sort((a, b) => `${a.metadata?.name}` < `${b.metadata?.name}` ? -1 : 1).map(({ spec }) => spec)
    .filter(({ pool }) => (pool.generation ?? 0) === generation);
  const offers: AvailableDevice[] = [];
  const deviceNames = slices.flatMap(({ devices = [] }) => devices.map(({ name }) => name));
  const isWhole = slices.length === slices[0]?.pool.resourceSliceCount &&
    new Set(deviceNames).size === deviceNames.length;
  const pool = { id, slices, offers, isWhole };
  for (const slice of slices) {
    for (const published of slice.devices ?? []) {
      const names = { driver: slice.driver, pool: slice.pool.name, device: published.name };
      const added = rules.filter((rule) => ruleSelects(rule, names)).map(({ spec }) => spec.taint);
      const device = added.length === 0 ? published : { ...published, taints: [...published.taints ?? [], ...added] };
      offers.push({
        id: `${id}/${device.name}`,
        device,
        slice,
        pool,
        reach: slice.perDeviceNodeSelection ? device : slice,
      });
    }
  }
  return pool;
}
