/** Simulates changes to the cluster, using the scheduler's filters to decide whether pods fit. */
import type { DaemonSet, Node, Pod } from "../../../api/gen/types.ts";
import { controllerOf, podRequests } from "../../../api/pods.ts";
import { milliValue, parseMilli } from "../../../api/quantity.ts";
import { daemonPod, eligibilityOf, nodeConstraintsOf } from "../../core/daemon_pods.ts";
import { type Instance, labelsOf } from "./instance.ts";

/** Runs the scheduler's filters on hypothetical nodes and pods. */
export interface SchedulingSimulator {
  setNode(node: Readonly<Node>): void;
  removeNode(name: string): void;
  /** Assigns the pod to `node`, or unassigns it if `node` is null. */
  place(pod: Readonly<Pod>, node: string | null): void;
  /** Returns a function that lists why an unassigned pod does not fit a node. It is valid until the next change. */
  filterRunner(pod: Readonly<Pod>): (node: string) => readonly string[];
}

/** The labels and resources of every new machine of a pool. */
export interface NodeTemplate {
  readonly labels: Readonly<Record<string, string>>;
  readonly allocatable: Readonly<Record<string, string>>;
}

/** Custom labels and resources are omitted: a new node would lack them, so a pod that needs them would stay Pending. */
export function templateOf({ metadata, status }: Readonly<Node>): NodeTemplate {
  const pickKeys = (fields: Readonly<Record<string, string>> = {}, keys: RegExp) =>
    Object.fromEntries(Object.entries(fields).filter(([key]) => keys.test(key)));
  return {
    labels: pickKeys(metadata?.labels, /^(beta\.)?kubernetes\.io\/(os|arch)$/),
    allocatable: pickKeys(status?.allocatable, /^(cpu|memory|pods|ephemeral-storage)$/),
  };
}

/** Returns the fraction of allocatable CPU or memory that the pods request, whichever is larger. */
export function utilizationOf(pods: readonly Readonly<Pod>[], allocatable: NodeTemplate["allocatable"] = {}): number {
  const requests = pods.map(podRequests);
  return Math.max(...["cpu", "memory"].map((resource) => {
    const sum = requests.flatMap((each) => each.get(resource) ?? []).reduce((sum, it) => sum + milliValue(it), 0);
    return sum === 0 ? 0 : sum / parseMilli(allocatable[resource] ?? "0");
  }));
}

export class ClusterSnapshot {
  readonly #simulator: SchedulingSimulator;
  readonly #daemonSets: readonly Readonly<DaemonSet>[];
  readonly #names: string[] = [];
  readonly #pods = new Map<string, Set<Readonly<Pod>>>();
  /** The index of the node that took the last pod. The next search starts there, to skip full nodes. */
  #lastNodeIndex = 0;

  constructor(fit: SchedulingSimulator, daemonSets: readonly Readonly<DaemonSet>[]) {
    this.#simulator = fit;
    this.#daemonSets = daemonSets;
  }

  podsOn(name: string): Readonly<Pod>[] {
    return [...this.#pods.get(name) ?? []];
  }

  add(node: Readonly<Node>, pods: readonly Readonly<Pod>[]): void {
    const name = node.metadata?.name ?? "";
    this.#simulator.setNode(node);
    this.#names.push(name);
    this.#pods.set(name, new Set());
    for (const pod of pods) this.put(pod, name);
  }

  /** Adds the future node of an instance, with its DaemonSet pods. @param pods the pods already assigned to it */
  expect(instance: Instance, template: NodeTemplate, pods: readonly Readonly<Pod>[] = []): void {
    const { name } = instance;
    const labels = { ...template.labels, ...labelsOf(instance), "kubernetes.io/hostname": name };
    const node = { metadata: { name, labels }, status: { allocatable: template.allocatable } };
    const present = new Set(pods.map(({ metadata }) => controllerOf(metadata)?.uid));
    this.add(node, pods);
    for (const set of this.#daemonSets) {
      if (present.has(set.metadata?.uid) || eligibilityOf(node, nodeConstraintsOf(set)) !== "run") continue;
      const pod = daemonPod(set, name, "");
      const daemon = { ...pod, metadata: { ...pod.metadata, uid: `${set.metadata?.uid} ${name}` } };
      if (this.objections(daemon, name).length === 0) this.put(daemon, name);
    }
  }

  remove(name: string): void {
    for (const pod of this.podsOn(name)) this.take(pod, name);
    this.#pods.delete(name);
    this.#names.splice(this.#names.lastIndexOf(name), 1);
    this.#simulator.removeNode(name);
  }

  put(pod: Readonly<Pod>, name: string): void {
    this.#pods.get(name)?.add(pod);
    this.#simulator.place(pod, name);
  }

  take(pod: Readonly<Pod>, name: string): void {
    this.#pods.get(name)?.delete(pod);
    this.#simulator.place(pod, null);
  }

  objections(pod: Readonly<Pod>, name: string): readonly string[] {
    return this.#simulator.filterRunner(pod)(name);
  }

  settle(pod: Readonly<Pod>): string | undefined {
    const filterFailures = this.#simulator.filterRunner(pod);
    for (let i = 0; i < this.#names.length; i++) {
      const at = (this.#lastNodeIndex + i) % this.#names.length;
      const name = this.#names[at] ?? "";
      if (filterFailures(name).length > 0) continue;
      this.#lastNodeIndex = at;
      this.put(pod, name);
      return name;
    }
    return undefined;
  }
}
