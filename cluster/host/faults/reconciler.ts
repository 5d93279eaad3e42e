/** Keeps the effects of faults in line with their intents while pods are replaced and nodes come and go. */
import type { Node, Pod } from "../../../api/gen/types.ts";
import { toError } from "../../../base/errors.ts";
import { replanFaults } from "./kinds.ts";
import { selectsPods } from "./queries.ts";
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
  topology(): Pick<FaultableCluster, "spec" | "instances" | "crashTestVolumes">;
  /** Opens a cache, which calls `onChange` whenever a fault might select something else. */
  watchObjects(onChange: () => void): Promise<TargetObjects>;
}

type LapseSource = (fault: Fault) => Promise<string | undefined>;

export class FaultReconciler {
  readonly #source: TargetSource;
  readonly #onChange: () => void;
  readonly #lapseOf: LapseSource;
  /** The cache is open only while a fault needs it, so that a cluster without such faults does no work for it. */
  #objects: Promise<TargetObjects> | null = null;
  #hasAnnouncements = false;

  constructor(source: TargetSource, onChange: () => void, lapseOf: LapseSource) {
    this.#lapseOf = lapseOf;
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
    const replanned: Fault[] = [];
    for (const group of Map.groupBy(faults, intentKeyOf).values()) {
      for (const planned of await replanGroup(group, cluster)) {
        const lapse = await this.#lapseOf(planned);
        const fault = lapse === undefined ? planned : { ...planned, lapse };
        const before = present.get(faultKeyOf(fault));
        replanned.push(before !== undefined && JSON.stringify(before) === JSON.stringify(fault) ? before : fault);
      }
    }
    return replanned;
  }

  async announce(pod: Pod): Promise<void> {
    this.#hasAnnouncements = true;
    (await this.#open()).announce(pod);
  }

  /** A new fault was planned from the API itself, so a cache that is behind must not undo that plan. */
  async noteAdded(faults: readonly Fault[]): Promise<void> {
    if (this.#needsObjects(faults)) (await this.#objects)?.catchUp();
  }

  /** Closes the cache unless one of the faults needs it. @returns whether one does */
  releaseUnlessNeeded(faults: readonly Fault[]): boolean {
    const isNeeded = this.#needsObjects(faults);
    // Kubelets stop announcing addresses when no fault selects pods, so the announced ones would go out of date.
    if (!isNeeded || this.#hasAnnouncements && !selectsPods({ faults })) {
      this.#objects?.then((objects) => objects[Symbol.dispose](), () => {});
      this.#objects = null;
      this.#hasAnnouncements = false;
    }
    return isNeeded;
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

/**
 * A pod or node that cannot have the fault is left out. If the rest cannot be planned either, the intent keeps its last
 * effects. In both cases it says that it may miss some of its targets.
 */
async function replanGroup(group: readonly Fault[], cluster: FaultableCluster): Promise<readonly Fault[]> {
  const [first] = group;
  const intent = first?.intent;
  if (first === undefined || intent === undefined) return group;
  const plan = (within: FaultableCluster) => replanFaults(first, intent, within);
  try {
    return await plan(cluster);
  } catch (error) {
    const faults = await plan(withPlannableObjects(cluster, plan)).catch(() => group);
    return faults.map((fault, index) => index === 0 ? { ...fault, problem: toError(error).message } : fault);
  }
}

/** Returns the cluster without the pods and nodes for which `plan` fails when it is given that one alone. */
function withPlannableObjects(
  cluster: FaultableCluster,
  plan: (within: FaultableCluster) => Promise<unknown>,
): FaultableCluster {
  const succeedsWith = (found: { pods?: Pod[]; nodes?: Node[] }) =>
    plan({ ...cluster, pods: async () => found.pods ?? [], nodes: async () => found.nodes ?? [] })
      .then(() => true, () => false);
  async function keep<T>(objects: readonly T[], isPlannable: (object: T) => Promise<boolean>): Promise<T[]> {
    const kept: T[] = [];
    for (const object of objects) if (await isPlannable(object)) kept.push(object);
    return kept;
  }
  return {
    ...cluster,
    nodes: async (selector) => await keep(await cluster.nodes(selector), (node) => succeedsWith({ nodes: [node] })),
    pods: async (namespace, selectors) =>
      await keep(await cluster.pods(namespace, selectors), (pod) => succeedsWith({ pods: [pod] })),
  };
}
