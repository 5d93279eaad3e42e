/** A cluster at rest, in the model that the capacity questions use, with each pod under its workload. */
import type { Node, Service } from "../../../api/gen/types.ts";
import { defaultFeatures } from "../../../api/versions/mod.ts";
import { createFastEvaluator } from "../../../scheduler/hot/evaluator.ts";
import { profileWithUserPlugins } from "../../../scheduler/plugins/settings.ts";
import { type ClusterContents, isEnding } from "../../model/contents.ts";
import { type Budgets, budgetsOf } from "../../model/placement/budgets.ts";
import { Disks } from "../../model/placement/disks.ts";
import { replay } from "../../model/placement/scenario.ts";
import type { PodState, Simulation, SimulationDeps } from "../../model/placement/simulation.ts";
import { LabelIndex } from "../../objects/label_index.ts";
import { nameOf } from "../../objects/objects.ts";
import { type Budget, type Named, namedOfKind, selectorOfService, type Workload } from "../input/application.ts";
import type { SurveySubject } from "../input/input.ts";
import { runningApplicationOf, workloadNameOf } from "../input/running_application.ts";
import { type Scene, sceneOf } from "../scene.ts";

export interface ModelOptions {
  readonly seed: number;
  /** Is called often, and lets signals and output through now and then. */
  readonly pause?: (() => Promise<void>) | undefined;
}

/** A Service that selects some pods of a workload and not the others, such as that of a database's primary. */
export interface PartialService {
  readonly service: Named<Service>;
  readonly pods: readonly PodState[];
}

/** Every loss tries the pods again that were pending before it, so only this many take part, by their priority. */
export const pendingMax = 100;

export class ClusterAtRest {
  readonly contents: ClusterContents;
  readonly simulation: Simulation;
  readonly scene: Scene;
  /** The application's workloads, and the owners of all other pods. */
  readonly workloads: readonly Workload[];
  readonly budgets: Budgets;
  readonly budgetsByName: ReadonlyMap<string, Budget>;
  /** The pods that are ready before any loss. */
  readonly ready: ReadonlySet<PodState>;
  readonly partialServices = new Map<PodState, PartialService[]>();
  readonly disks: Disks;
  readonly #workloadsByPod = new Map<PodState, Workload>();
  readonly #pods = new Map<Workload, PodState[]>();
  readonly #hosts = new Map<string, string[]>();

  static async create(subject: SurveySubject, given: ClusterContents, options: ModelOptions): Promise<ClusterAtRest> {
    const contents = subject.hasRealNodes ? given : { ...given, nodes: given.nodes.map(withAmpleRoom) };
    const scenario = { contents: { ...contents, replaced: [] }, added: new Set<never>() };
    const { simulation } = await replay(scenario, simulationDepsOf(contents, options));
    const pending = simulation.pods.filter(({ state }) => state === "waiting")
      .sort((a, b) => (b.pod.spec?.priority ?? 0) - (a.pod.spec?.priority ?? 0));
    for (const pod of pending.slice(pendingMax)) simulation.end(pod);
    return new ClusterAtRest(subject, contents, simulation);
  }

  private constructor(subject: SurveySubject, contents: ClusterContents, simulation: Simulation) {
    const { application, isRunning, given } = subject;
    this.contents = contents;
    this.simulation = simulation;
    const latest = new Map(
      isRunning ? [] : [...given, ...application.objects].map((each) => [nameOf(each.object), each]),
    );
    const whole = isRunning ? application : runningApplicationOf([...latest.values()], contents.pods);
    const byName = new Map([...whole.workloads, ...application.workloads].map((each) => [nameOf(each.object), each]));
    this.workloads = [...byName.values()];
    this.budgetsByName = new Map(whole.budgets.map((each) => [each.name, each]));
    this.ready = new Set(simulation.pods.filter((pod) => simulation.wasReady(pod.source) && simulation.isReady(pod)));
    this.disks = new Disks(contents, simulation);
    this.budgets = budgetsOf(contents, simulation.pods, (pod) => simulation.isReady(pod));
    for (const pod of simulation.pods) {
      const workload = byName.get(workloadNameOf(pod.source.owner));
      if (workload === undefined) continue;
      this.#workloadsByPod.set(pod, workload);
      this.#pods.getOrInsert(workload, []).push(pod);
      if (this.ready.has(pod)) this.#hosts.getOrInsert(workload.name, []).push(pod.node ?? "");
    }
    this.scene = sceneOf(
      subject,
      contents.pods.filter((each) => isRunning || !isEnding(each)).map(({ pod }) => pod),
      (each) => this.#hosts.get(each.name) ?? [],
    );
    this.#findPartialServices();
  }

  /** Returns undefined for a pod that a trial has added, and for the last terminating pods of a deleted workload. */
  workloadOf(pod: PodState): Workload | undefined {
    return this.#workloadsByPod.get(pod);
  }

  podsOf(workload: Workload): readonly PodState[] {
    return this.#pods.get(workload) ?? [];
  }

  readyCountOf(workload: Workload): number {
    return this.scene.hostsOf(workload).length;
  }

  #findPartialServices(): void {
    const { objects, index: workloads } = this.scene.subject.application;
    const index = new LabelIndex(this.ready, ({ pod }) => pod.metadata);
    for (const service of namedOfKind<Service>(objects, "Service")) {
      const selector = selectorOfService(service.object);
      const whole = new Set<Workload | undefined>(workloads.select(service.namespace, selector));
      const partial = { service, pods: index.select(service.namespace, selector) };
      const parts = partial.pods.filter((pod) => !whole.has(this.workloadOf(pod)));
      for (const pod of parts) this.partialServices.getOrInsert(pod, []).push(partial);
    }
  }
}

/** The default scheduler stands in for every other that a pod names. */
export function simulationDepsOf({ pods }: ClusterContents, { seed, pause }: ModelOptions): SimulationDeps {
  const schedulerName = "default-scheduler";
  const names = new Set([schedulerName, ...pods.flatMap(({ pod }) => pod.spec?.schedulerName ?? [])]);
  const evaluatorOf = (name: string) =>
    createFastEvaluator(profileWithUserPlugins([], { schedulerName: name }, defaultFeatures));
  return {
    features: defaultFeatures,
    seed,
    schedulerName,
    evaluators: async () => [...names].map(evaluatorOf),
    pause: pause ?? (async () => {}),
  };
}

/** The size of a stand-in node is arbitrary, so no verdict may depend on what else it holds. */
function withAmpleRoom(node: Node): Node {
  const allocatable = { ...node.status?.allocatable, cpu: "10000", memory: "100Ti", pods: "100000" };
  return { ...node, status: { ...node.status, allocatable } };
}
