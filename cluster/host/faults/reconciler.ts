/** Keeps the effects of faults in line with their intents while pods are replaced and nodes come and go. */
import type { Pod } from "../../../api/gen/types.ts";
import { toError } from "../../../base/errors.ts";
import { replanFaults } from "./kinds.ts";
import { type Fault, faultKeyOf, intentKeyOf } from "./table.ts";
import { dependsOnObjects, type FaultableCluster } from "./targets.ts";

/** A cache of the pods and nodes among which faults select. */
export interface TargetObjects extends Pick<FaultableCluster, "nodes" | "pods">, Disposable {
  /** Takes the word of a kubelet that this pod has this address, which the API shows only later. */
  announce(pod: Pod): void;
  /** Makes lookups fail until the cache has every change from before this call. */
  catchUp(): void;
}

/** The cluster as it is now. */
export interface TargetSource {
  topology(): Pick<FaultableCluster, "spec" | "instances">;
  /** Opens a cache, which calls `onChange` whenever a fault might select something else. */
  watchObjects(onChange: () => void): Promise<TargetObjects>;
}

export class FaultReconciler {
  readonly #source: TargetSource;
  readonly #onChange: () => void;
  /** The cache is open only while a fault needs it, so that a cluster without such faults does no work for it. */
  #objects: Promise<TargetObjects> | null = null;

  constructor(source: TargetSource, onChange: () => void) {
    this.#source = source;
    this.#onChange = onChange;
  }

  /** Returns the faults that the intents stand for now. A fault whose effects are unchanged keeps its identity. */
  async replan(faults: readonly Fault[]): Promise<Fault[]> {
    const cluster: FaultableCluster = {
      ...this.#source.topology(),
      states: async () => [],
      nodes: async (selector) => await (await this.#open()).nodes(selector),
      pods: async (namespace, selectors) => await (await this.#open()).pods(namespace, selectors),
    };
    const present = new Map(faults.map((fault) => [faultKeyOf(fault), fault]));
    const replanned = new Map<string, Fault>();
    for (const [intentKey, group] of Map.groupBy(faults, intentKeyOf)) {
      for (const fault of await replanGroup(group, cluster)) {
        const key = faultKeyOf(fault);
        const before = present.get(key);
        // A later command has replaced this one's fault of the same target.
        if (before !== undefined && intentKeyOf(before) !== intentKey) continue;
        replanned.set(key, before !== undefined && JSON.stringify(before) === JSON.stringify(fault) ? before : fault);
      }
    }
    return [...replanned.values()];
  }

  async announce(pod: Pod): Promise<void> {
    (await this.#open()).announce(pod);
  }

  /** A new fault was planned from the API itself, so a cache that is behind must not undo that plan. */
  async noteAdded(faults: readonly Fault[]): Promise<void> {
    if (this.#needsObjects(faults)) (await this.#objects)?.catchUp();
  }

  /** Closes the cache unless one of the faults needs it. @returns whether one does */
  releaseUnlessNeeded(faults: readonly Fault[]): boolean {
    if (this.#needsObjects(faults)) return true;
    this.#objects?.then((objects) => objects[Symbol.dispose](), () => {});
    this.#objects = null;
    return false;
  }

  #needsObjects(faults: readonly Fault[]): boolean {
    const sides = faults.flatMap(({ intent }) => intent?.targets ?? []);
    if (sides.length === 0) return false;
    const { spec } = this.#source.topology();
    return sides.some((side) => dependsOnObjects(side, spec));
  }

  #open(): Promise<TargetObjects> {
    return this.#objects ??= this.#source.watchObjects(this.#onChange);
  }
}

/** An intent that cannot be planned keeps its last effects, and says that it may miss some of its targets. */
async function replanGroup(group: readonly Fault[], cluster: FaultableCluster): Promise<readonly Fault[]> {
  const [first] = group;
  if (first?.intent === undefined) return group;
  try {
    return await replanFaults(first, first.intent, cluster);
  } catch (error) {
    return [{ ...first, problem: toError(error).message }, ...group.slice(1)];
  }
}
