/** A cluster as it might become. Whether a pod fits is the scheduler's to say. */
import type { DaemonSet, Node, Pod } from "../../../api/gen/types.ts";
import { controllerOf, podRequests } from "../../../api/pods.ts";
import { milliValue, parseMilli } from "../../../api/quantity.ts";
import { daemonPod, placementOf, verdictOn } from "../../core/daemon_pods.ts";
import { type Instance, labelsOf } from "./instance.ts";

/** The scheduler's filters over nodes and pods that are only supposed. */
export interface Fit {
  setNode(node: Readonly<Node>): void;
  removeNode(name: string): void;
  /** Moves the pod there; null: off its node. */
  place(pod: Readonly<Pod>, node: string | null): void;
  /** Why a pod that is not placed does not fit a node; empty where it does. Good until the next change. */
  filterRunner(pod: Readonly<Pod>): (node: string) => readonly string[];
}

/** The labels and resources of every new machine of a pool. */
export interface Template {
  readonly labels: Readonly<Record<string, string>>;
  readonly allocatable: Readonly<Record<string, string>>;
}

/** Without what somebody gave this one node: a new one would not have it, and the pod that it was made for would stay Pending. */
export function templateOf({ metadata, status }: Readonly<Node>): Template {
  const only = (fields: Readonly<Record<string, string>> = {}, keys: RegExp) =>
    Object.fromEntries(Object.entries(fields).filter(([key]) => keys.test(key)));
  return {
    labels: only(metadata?.labels, /^(beta\.)?kubernetes\.io\/(os|arch)$/),
    allocatable: only(status?.allocatable, /^(cpu|memory|pods|ephemeral-storage)$/),
  };
}

/** The larger of the shares of CPU and memory that pods request. */
export function shareOf(pods: readonly Readonly<Pod>[], allocatable: Template["allocatable"] = {}): number {
  const requests = pods.map(podRequests);
  return Math.max(...["cpu", "memory"].map((resource) => {
    const sum = requests.flatMap((each) => each.get(resource) ?? []).reduce((sum, it) => sum + milliValue(it), 0);
    return sum === 0 ? 0 : sum / parseMilli(allocatable[resource] ?? "0");
  }));
}

export class Layout {
  readonly #fit: Fit;
  readonly #daemonSets: readonly Readonly<DaemonSet>[];
  readonly #names: string[] = [];
  readonly #pods = new Map<string, Set<Readonly<Pod>>>();
  /** Where the last pod fitted: the next one looks there first, and not at all the full nodes before it. */
  #last = 0;

  constructor(fit: Fit, daemonSets: readonly Readonly<DaemonSet>[]) {
    this.#fit = fit;
    this.#daemonSets = daemonSets;
  }

  podsOn(name: string): Readonly<Pod>[] {
    return [...this.#pods.get(name) ?? []];
  }

  add(node: Readonly<Node>, pods: readonly Readonly<Pod>[]): void {
    const name = node.metadata?.name ?? "";
    this.#fit.setNode(node);
    this.#names.push(name);
    this.#pods.set(name, new Set());
    for (const pod of pods) this.put(pod, name);
  }

  /** The node that a machine will be, with the daemons that it will have. @param pods that are there already */
  expect(instance: Instance, template: Template, pods: readonly Readonly<Pod>[] = []): void {
    const { name } = instance;
    const labels = { ...template.labels, ...labelsOf(instance), "kubernetes.io/hostname": name };
    const node = { metadata: { name, labels }, status: { allocatable: template.allocatable } };
    const present = new Set(pods.map(({ metadata }) => controllerOf(metadata)?.uid));
    this.add(node, pods);
    for (const set of this.#daemonSets) {
      if (present.has(set.metadata?.uid) || verdictOn(node, placementOf(set)) !== "run") continue;
      const pod = daemonPod(set, name, "");
      const daemon = { ...pod, metadata: { ...pod.metadata, uid: `${set.metadata?.uid} ${name}` } };
      if (this.objections(daemon, name).length === 0) this.put(daemon, name);
    }
  }

  /** With its pods. */
  remove(name: string): void {
    for (const pod of this.podsOn(name)) this.take(pod, name);
    this.#pods.delete(name);
    this.#names.splice(this.#names.lastIndexOf(name), 1);
    this.#fit.removeNode(name);
  }

  put(pod: Readonly<Pod>, name: string): void {
    this.#pods.get(name)?.add(pod);
    this.#fit.place(pod, name);
  }

  take(pod: Readonly<Pod>, name: string): void {
    this.#pods.get(name)?.delete(pod);
    this.#fit.place(pod, null);
  }

  objections(pod: Readonly<Pod>, name: string): readonly string[] {
    return this.#fit.filterRunner(pod)(name);
  }

  /** Puts the pod on some node that it fits. @returns which; undefined: there is none */
  settle(pod: Readonly<Pod>): string | undefined {
    const objections = this.#fit.filterRunner(pod);
    for (let i = 0; i < this.#names.length; i++) {
      const at = (this.#last + i) % this.#names.length;
      const name = this.#names[at] ?? "";
      if (objections(name).length > 0) continue;
      this.#last = at;
      this.put(pod, name);
      return name;
    }
    return undefined;
  }
}
