/** Answers at once what a loss does to the pods, by the scheduler's core and the rules of the budgets. */
import { must } from "../../../base/assert.ts";
import { isEnding } from "../../model/contents.ts";
import { type Order, ordersOf } from "../../model/placement/arrival_orders.ts";
import { controlPlaneOf, judgeControlPlane } from "../../model/placement/control_plane.ts";
import { drain, type Refusal } from "../../model/placement/drain.ts";
import { dependsOnDeletion, hangNodes, unreachable } from "../../model/placement/hung_nodes.ts";
import { hasAutoscaler, NewNodes } from "../../model/placement/new_nodes.ts";
import type { PodState } from "../../model/placement/simulation.ts";
import type { Remark } from "../../model/remark.ts";
import { ownerNameOf } from "../../objects/objects.ts";
import { hasUnfinishedRollout } from "../../objects/workloads.ts";
import { damagesOf } from "../damage.ts";
import type { Evidence } from "../evidence.ts";
import type { Workload } from "../input/application.ts";
import type { SurveyNode } from "../input/nodes.ts";
import { isOutage, losesControlPlane, type Loss, maximumOf } from "../losses.ts";
import { type Obstacle, severeFirst, standingObstacles } from "../obstacles.ts";
import type { ClusterAtRest } from "./model.ts";
import { newReplicasOf } from "./new_replicas.ts";
import { Observation } from "./observation.ts";

/** Pods do not compete for the room of stand-in nodes, so a few orders show what their rules allow. */
const standInOrders = 4;

export class Placer {
  /** The names of the losses in which a pod had few nodes to choose from. */
  readonly scarce = new Set<string>();
  readonly #model: ClusterAtRest;
  readonly #orders: readonly Order[];
  readonly #nodesByPlace = new Map<string, SurveyNode[]>();
  readonly #workloads: ReadonlyMap<string, Workload>;
  readonly #newNodes: NewNodes | undefined;
  readonly #controlPlane: ReturnType<typeof controlPlaneOf>;

  constructor(model: ClusterAtRest, seed: number) {
    const { contents, scene: { nodes, subject } } = model;
    this.#model = model;
    this.#orders = ordersOf(seed, contents.pods.length).slice(0, subject.hasRealNodes ? undefined : standInOrders);
    for (const node of nodes) {
      for (const key of [`node ${node.name}`, `zone ${node.zone}`]) this.#nodesByPlace.getOrInsert(key, []).push(node);
    }
    this.#workloads = new Map(model.workloads.map((each) => [each.name, each]));
    this.#newNodes = subject.hasRealNodes && hasAutoscaler(contents) ? new NewNodes(contents) : undefined;
    this.#controlPlane = controlPlaneOf(contents);
  }

  nodesOf({ kind, place }: Loss): readonly SurveyNode[] {
    return this.#nodesByPlace.get(`${kind === "zone" ? "zone" : "node"} ${place}`) ?? [];
  }

  podsOf(loss: Loss): PodState[] {
    return this.#model.simulation.podsOn(this.#namesOf(loss));
  }

  /** Returns the lost nodes that belong to the control plane. */
  controlPlanesOf(loss: Loss): SurveyNode[] {
    return this.nodesOf(loss).filter(({ name }) => this.#controlPlane.nodeNames.has(name));
  }

  /** Returns what a loss does to a running cluster's own control plane, unless that certainly survives. */
  controlPlaneLossOf(loss: Loss): Remark | undefined {
    const { contents: { nodes }, scene: { subject } } = this.#model;
    if (!subject.isRunning || !isOutage(loss) || loss.isWorstPlacement) return undefined;
    if (this.controlPlanesOf(loss).length === 0) return undefined;
    const remark = judgeControlPlane({ nodes, pods: this.#controlPlane.pods }, this.#namesOf(loss), "lost");
    return remark === null || remark.verdict === "fits" ? undefined : remark;
  }

  /** Returns the evidence about each workload that a lost node or zone, a drain, an upgrade or a scaling touches. */
  async evidenceOf(loss: Loss): Promise<Evidence[]> {
    const { simulation, scene: { subject } } = this.#model;
    const workloads = (loss.workloads ?? []).flatMap((name) => this.#workloads.get(name) ?? []);
    if (loss.kind === "drain") return await this.#inOrders(loss, (order) => this.#drain(loss, order));
    if (loss.kind === "upgrade") return await simulation.trial(() => this.#upgrade(loss, workloads));
    if (loss.kind === "scale") {
      return await simulation.trial(() => this.#scale(loss, must(workloads[0], "it names one")));
    }
    if (losesControlPlane(loss, subject) || this.controlPlaneLossOf(loss)?.verdict === "does not fit") {
      return await simulation.trial(async () => this.#withoutControlPlane(loss));
    }
    const deleted = await this.#inOrders(loss, (order) => this.#lose(loss, order, "deleted"));
    const differs = this.podsOf(loss).some(dependsOnDeletion);
    return withBothFates(
      differs ? await this.#inOrders(loss, (order) => this.#lose(loss, order, "hung")) : deleted,
      deleted,
    );
  }

  #namesOf(loss: Loss): Set<string> {
    return new Set(this.nodesOf(loss).map(({ name }) => name));
  }

  /** Tries further orders of arrival if the pods compete, and keeps the worst outcome of each workload. */
  async #inOrders(loss: Loss, work: (order: Order) => Promise<Evidence[]>): Promise<Evidence[]> {
    const results: Evidence[][] = [];
    for (const [i, order] of this.#orders.entries()) {
      const isContended = await this.#model.simulation.trial(async (trial) => {
        results.push(await work(order));
        if (trial.isScarce) this.scarce.add(loss.name);
        return trial.isContended;
      }, i);
      if (i === 0 && !isContended) return results.flat();
    }
    return [...Map.groupBy(results.flat(), ({ workload }) => workload).values()].map((own) => {
      const worst = {
        ...must(own.toSorted(worseFirst)[0], "a group has a member"),
        refusals: own.find(({ refusals }) => refusals.length > 0)?.refusals ?? [],
        emptied: [...new Set(own.flatMap(({ emptied = [] }) => emptied))],
        isServed: own.every(({ isServed }) => isServed),
      };
      const kindsOf = (evidence: Evidence) => damagesOf(evidence).map(({ kind }) => kind);
      const uncertain = kindsOf(worst)
        .filter((kind) => own.length < results.length || own.some((each) => !kindsOf(each).includes(kind)));
      return { ...worst, uncertain };
    });
  }

  async #lose(loss: Loss, order: Order, fate: "deleted" | "hung"): Promise<Evidence[]> {
    const { simulation } = this.#model;
    const names = this.#namesOf(loss);
    const pods = simulation.podsOn(names);
    const observation = new Observation(this.#model, loss, pods, fate === "hung" ? names : []);
    if (fate === "hung") hangNodes(simulation, names, order);
    else simulation.removeNodes(names, order);
    await simulation.settle();
    observation.wave([...pods, ...observation.victims.map(({ victim }) => victim)]);
    return observation.finish([], await this.#newNodesFor(loss, observation));
  }

  #withoutControlPlane(loss: Loss): Evidence[] {
    const pods = this.podsOf(loss);
    const observation = new Observation(this.#model, loss, pods);
    for (const name of this.#namesOf(loss)) this.#model.simulation.changeNode(name, unreachable);
    observation.wave(pods);
    return observation.finish().map((each) => ({ ...each, obstacle: standingObstacles.controlPlane }));
  }

  async #drain(loss: Loss, order: Order): Promise<Evidence[]> {
    const { simulation, budgets, disks } = this.#model;
    const observation = new Observation(this.#model, loss, this.podsOf(loss));
    const refusals = await drain(simulation, this.#namesOf(loss), {
      budgets,
      disks,
      order,
      onWave: (pods) => observation.wave(pods),
    });
    return observation.finish(refusals, await this.#newNodesFor(loss, observation));
  }

  /** Only the pods of these workloads move, since the drains of single nodes have shown whether all others can. */
  async #upgrade(loss: Loss, workloads: readonly Workload[]): Promise<Evidence[]> {
    const model = this.#model;
    const { simulation, budgets, disks } = model;
    const found: Evidence[] = [];
    for (const workload of workloads) {
      await simulation.trial(async () => {
        const pods = model.podsOf(workload);
        const observation = new Observation(model, loss, pods);
        const options = {
          budgets,
          disks,
          order: must(this.#orders[0], "there are several orders"),
          includes: (pod: PodState) => model.workloadOf(pod) === workload,
          onWave: (disrupted: Iterable<PodState>) => observation.wave(disrupted),
        };
        let refusals: Refusal[] = [];
        for (const wave of loss.waves ?? []) {
          if (!pods.some(({ node }) => wave.includes(node ?? ""))) continue;
          const nodes = wave.map((name) => [name, must(simulation.nodes.get(name), "it is a node")] as const);
          refusals = await drain(simulation, new Set(wave), options);
          if (refusals.length > 0) break;
          for (const [name, node] of nodes) simulation.changeNode(name, () => node);
          await simulation.settle();
          observation.wave([]);
        }
        found.push(...observation.finish(refusals));
      });
    }
    return found;
  }

  async #scale(loss: Loss, workload: Workload): Promise<Evidence[]> {
    const model = this.#model;
    const { simulation } = model;
    const ready = model.podsOf(workload).filter((pod) => model.ready.has(pod));
    const first = must(ready[0], "only a workload with a ready pod is scaled");
    const present = model.podsOf(workload).filter(({ source }) => !isEnding(source));
    const added = simulation.addReplicas(newReplicasOf(workload, first, present));
    const observation = new Observation(model, loss, []);
    await simulation.settle({ keepsOrdinals: false });
    observation.wave(observation.victims.map(({ victim }) => victim));
    const victims = observation.finish().map((each) => ({ ...each, preemptedBy: workload }));
    const sharesDisk = workload.object.kind !== "StatefulSet" && model.disks.has(first);
    const pending = present.filter((each) => !model.ready.has(each) && each.state === "waiting");
    const blocked = added.filter((each) => !simulation.isReady(each) || sharesDisk && each.node !== first.node);
    const waiting = [...pending, ...blocked];
    const before = ready.length;
    const started = present.filter((each) => !model.ready.has(each) && simulation.isReady(each));
    const after = before + started.length + added.length - blocked.length;
    const wanted = Math.min(workload.replicas ?? 0, maximumOf(workload));
    const absent = added.slice(0, Math.max(0, wanted - present.length));
    const lacksPods = before < wanted && pending.length === 0 && !absent.some((each) => blocked.includes(each));
    const obstacle = observation.worstObstacleOf(waiting);
    // In a rollout, some of the new pods would have another template than the copied pod.
    const hasSeveralRevisions = new Set(present.map(({ source }) => ownerNameOf(source.pod))).size > 1;
    const isInconclusive = lacksPods ||
      obstacle === null && (hasSeveralRevisions || hasUnfinishedRollout(workload.object));
    const unharmed = { before, spared: before, lowest: before, isServed: true, refusals: [] };
    return [{ loss, workload, ...unharmed, after, obstacle, isStuck: obstacle !== null, isInconclusive }, ...victims];
  }

  async #newNodesFor(loss: Loss, observation: Observation): Promise<(pod: PodState) => Obstacle["newNodes"]> {
    const lacksNode = (pod: PodState) => ["room", "no node", "ordinal"].includes(observation.obstacleOf(pod).kind);
    const pods = this.#newNodes === undefined ? [] : observation.missing.filter(lacksNode);
    const lost = {
      nodes: this.nodesOf(loss).map(({ object }) => object),
      zone: loss.kind === "zone" ? loss.place : undefined,
    };
    const needed = pods.length === 0 ? undefined : await this.#newNodes?.neededFor(this.#model.simulation, pods, lost);
    return (pod) => needed?.helped.has(pod) ? needed.counts : undefined;
  }
}

function worseFirst(a: Evidence, b: Evidence): number {
  const bySeverity = a.obstacle && b.obstacle ? severeFirst(a.loss)(a.obstacle, b.obstacle) : 0;
  return a.lowest - b.lowest || bySeverity || a.after - b.after;
}

/** Joins what a machine that hangs does to each workload with what a terminated one does. Either may spare it. */
function withBothFates(hung: readonly Evidence[], deleted: readonly Evidence[]): Evidence[] {
  const ifHung = new Map(hung.map((each) => [each.workload, each]));
  const ifDeleted = new Map(deleted.map((each) => [each.workload, each]));
  return [...Map.groupBy([...hung, ...deleted], ({ workload }) => workload)].map(([workload, own]) => {
    const worst = own.reduce((a, b) => b.lowest < a.lowest ? b : a);
    const endingIn = (all: ReadonlyMap<Workload, Evidence>) => {
      const { after = worst.before, obstacle = null } = all.get(workload) ?? {};
      return { after, obstacle };
    };
    return {
      ...worst,
      ...endingIn(ifHung),
      ifDeleted: endingIn(ifDeleted),
      deselectedBy: ifDeleted.get(workload)?.deselectedBy ?? [],
      isServed: own.every(({ isServed }) => isServed),
      uncertain: own.flatMap(({ uncertain = [] }) => uncertain),
    };
  });
}
