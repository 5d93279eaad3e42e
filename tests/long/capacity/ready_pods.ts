/** Follows the ready pods of each workload, budget and Service through a disruption. It shares no code with the survey. */
import type { Pod, PodDisruptionBudget, Service } from "../../../api/gen/types.ts";
import { isBeingDeleted, type KubeObject } from "../../../api/meta.ts";
import { controllerOf, isPodReady } from "../../../api/pods.ts";
import { ofKind } from "../../../experiments/objects/objects.ts";

export interface ReadyCounts {
  readonly before: number;
  readonly lowest: number;
  readonly after: number;
}

/** Returns a name such as `deployment/shop/web`. */
export function fullName(kind: string, { metadata }: KubeObject, name = metadata?.name): string {
  return `${kind.toLowerCase()}/${metadata?.namespace}/${name}`;
}

export function serves(pod: Pod): boolean {
  return isPodReady(pod) && !isBeingDeleted(pod);
}

/** The generated budgets have only `matchLabels`. */
export function selects({ metadata, spec }: PodDisruptionBudget, pod: Pod): boolean {
  return metadata?.namespace === pod.metadata?.namespace &&
    Object.entries(spec?.selector?.matchLabels ?? {}).every(([key, value]) => pod.metadata?.labels?.[key] === value);
}

export class ReadyPods {
  readonly #byUid: ReadonlyMap<string | undefined, KubeObject>;
  readonly #budgets: readonly PodDisruptionBudget[];
  readonly #services: readonly Service[];
  readonly #groups = new Map<string, { readonly ready: Set<string>; before: number; lowest: number }>();
  /** The UIDs of the running pods that never become ready. */
  readonly #unready = new Set<string>();
  /** The identities of the unready pods that have ended and have no replacement yet. */
  readonly #unreplaced: string[] = [];

  constructor(objects: readonly KubeObject[], pods: readonly Pod[], budgets: readonly PodDisruptionBudget[]) {
    this.#byUid = new Map(objects.map((each) => [each.metadata?.uid, each]));
    this.#budgets = budgets;
    this.#services = ofKind(objects, "Service");
    for (const pod of pods) {
      this.observe(pod);
      if (pod.status?.phase === "Running" && !isPodReady(pod)) this.#unready.add(pod.metadata?.uid ?? "");
    }
    for (const group of this.#groups.values()) group.before = group.lowest = group.ready.size;
  }

  /** Returns the name of the Deployment or StatefulSet, which an operator may own, or else of the outermost owner. */
  workloadOf(object: KubeObject): string {
    const reference = controllerOf(object.metadata);
    if (reference === undefined || object.kind === "Deployment" || object.kind === "StatefulSet") {
      return fullName(object.kind ?? "Pod", object);
    }
    const owner = this.#byUid.get(reference.uid);
    return owner === undefined ? fullName(reference.kind, object, reference.name) : this.workloadOf(owner);
  }

  budgetsOf(pod: Pod): string[] {
    return this.#budgets.filter((each) => selects(each, pod)).map((each) => fullName("PodDisruptionBudget", each));
  }

  servicesOf(pod: Pod): string[] {
    return this.#services.filter(({ metadata = {}, spec }) =>
      spec?.selector !== undefined && selects({ metadata, spec: { selector: { matchLabels: spec.selector } } }, pod)
    ).map((each) => fullName("Service", each));
  }

  observe(pod: Pod, { isGone = false } = {}): void {
    const uid = pod.metadata?.uid ?? "";
    if ((isGone || isBeingDeleted(pod)) && this.#unready.delete(uid)) this.#unreplaced.push(this.#identityOf(pod));
    for (const name of [this.workloadOf(pod), ...this.budgetsOf(pod), ...this.servicesOf(pod)]) {
      const group = this.#groups.getOrInsert(name, { ready: new Set(), before: 0, lowest: 0 });
      if (!isGone && serves(pod)) group.ready.add(uid);
      else group.ready.delete(uid);
      group.lowest = Math.min(group.lowest, group.ready.size);
    }
  }

  /** The replacement of an unready pod is unready too. */
  stateOfNew(pod: Pod): "ready" | "unready" {
    const uid = pod.metadata?.uid ?? "";
    if (this.#unready.has(uid)) return "unready";
    const index = this.#unreplaced.indexOf(this.#identityOf(pod));
    if (index < 0) return "ready";
    this.#unreplaced.splice(index, 1);
    this.#unready.add(uid);
    return "unready";
  }

  /** Returns what a pod has in common with its replacement. */
  #identityOf(pod: Pod): string {
    const { kind = "", uid = "" } = controllerOf(pod.metadata) ?? {};
    return ["ReplicaSet", "Job"].includes(kind) ? uid : fullName("Pod", pod);
  }

  countsOf(name: string): ReadyCounts {
    const { before = 0, lowest = 0, ready } = this.#groups.get(name) ?? {};
    return { before, lowest, after: ready?.size ?? 0 };
  }
}
