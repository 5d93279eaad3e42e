/** Follows the ready pods of the workloads through one trial of the model. */
import { matchesLabelSelector } from "../../../api/labels.ts";
import { belongsToNode } from "../../model/contents.ts";
import { stillSelects } from "../../model/placement/budgets.ts";
import type { Refusal } from "../../model/placement/drain.ts";
import { outstaysLoss, staysTerminating } from "../../model/placement/hung_nodes.ts";
import type { PodState } from "../../model/placement/simulation.ts";
import { nameOf } from "../../objects/objects.ts";
import type { Evidence, LossEnding, RefusedEviction } from "../evidence.ts";
import { type Budget, selectorOfService, type Workload } from "../input/application.ts";
import { statedLabelsOf } from "../input/workloads.ts";
import type { Loss } from "../losses.ts";
import { attachedElsewhere, type Obstacle, obstacleOfMessage, severeFirst, standingObstacles } from "../obstacles.ts";
import type { ClusterAtRest, PartialService } from "./model.ts";

interface Dip {
  lowest: number;
  isServed: boolean;
  readonly emptied: Set<PartialService["service"]>;
}

export class Observation {
  readonly #model: ClusterAtRest;
  readonly #loss: Loss;
  /** The ready pods in the place of the loss, by workload. */
  readonly #inPlace: ReadonlyMap<Workload | undefined, readonly PodState[]>;
  readonly #hungNodes: ReadonlySet<string | null>;
  readonly #earlierVictims: number;
  readonly #dips = new Map<Workload, Dip>();
  /** The pods that were ready before the loss, and were not when the cluster last came to rest. */
  #missing: readonly PodState[] = [];

  /** @param pods those in the place of the loss @param hungNodes the nodes that keep their volumes attached */
  constructor(model: ClusterAtRest, loss: Loss, pods: readonly PodState[], hungNodes: Iterable<string> = []) {
    this.#model = model;
    this.#loss = loss;
    this.#inPlace = Map.groupBy(pods.filter((pod) => model.ready.has(pod)), (pod) => model.workloadOf(pod));
    this.#hungNodes = new Set(hungNodes);
    this.#earlierVictims = model.simulation.victims.length;
  }

  get missing(): readonly PodState[] {
    return this.#missing;
  }

  get victims(): ClusterAtRest["simulation"]["victims"] {
    return this.#model.simulation.victims.slice(this.#earlierVictims);
  }

  /** Notes that these pods were down at the same time, beside those that were still missing. */
  wave(disrupted: Iterable<PodState>): void {
    const model = this.#model;
    const down = new Set([...this.#missing, ...disrupted].filter((pod) => model.ready.has(pod)));
    const byWorkload = Map.groupBy(down, (pod) => model.workloadOf(pod));
    const leftOf = (workload: Workload) => model.readyCountOf(workload) - (byWorkload.get(workload)?.length ?? 0);
    for (const [workload, pods] of byWorkload) {
      if (workload === undefined) continue;
      const dip = this.#dipOf(workload);
      dip.lowest = Math.min(dip.lowest, leftOf(workload));
      dip.isServed &&= leftOf(workload) > 0 || workload.standbys.some((each) => leftOf(each) > 0);
      for (const partial of new Set(pods.flatMap((pod) => model.partialServices.get(pod) ?? []))) {
        if (leftOf(workload) > 0 && partial.pods.every((pod) => down.has(pod))) dip.emptied.add(partial.service);
      }
    }
    this.#missing = [...down].filter((pod) => !this.#serves(pod));
  }

  /** Returns the evidence about each workload that has lost a ready pod, or has one that could not be evicted. */
  finish(refusals: readonly Refusal[] = [], newNodesFor?: (pod: PodState) => Obstacle["newNodes"]): Evidence[] {
    const model = this.#model;
    const byWorkload = <T>(items: Iterable<T>, podOf: (item: T) => PodState) =>
      Map.groupBy(items, (item) => model.workloadOf(podOf(item)));
    const refused = byWorkload(refusals, ({ pod }) => pod);
    const preempted = byWorkload(this.victims, ({ victim }) => victim);
    const missing = byWorkload(this.#missing, (pod) => pod);
    // A pod that was pending before may get the node that an equal replacement would otherwise have got.
    const started = byWorkload(
      model.simulation.changes.entries().filter(([pod, { wasReady }]) => !wasReady && this.#serves(pod)),
      ([pod]) => pod,
    );
    for (const workload of refused.keys()) if (workload !== undefined) this.#dipOf(workload);
    return [...this.#dips].map(([workload, { lowest, isServed, emptied }]) => {
      const before = model.readyCountOf(workload);
      const [preemption] = preempted.get(workload) ?? [];
      const own = missing.get(workload) ?? [];
      const after = Math.min(before, before - own.length + (started.get(workload)?.length ?? 0));
      return {
        loss: this.#loss,
        workload,
        before,
        spared: before - (this.#inPlace.get(workload)?.length ?? 0),
        lowest,
        isServed,
        after,
        obstacle: after < before ? this.worstObstacleOf(own, newNodesFor) : null,
        preemptedBy: preemption && model.workloadOf(preemption.by),
        refusals: refused.get(workload)?.map((each) => this.#describe(each)) ?? [],
        emptied: [...emptied],
        deselectedBy: [
          ...new Set(
            this.#inPlace.get(workload)?.flatMap((
              pod,
            ) => [...this.#servicesMissing(pod, workload), ...this.#budgetsMissing(pod, workload)]),
          ),
        ],
        isBackOnNode: this.#loss.kind === "drain" &&
          (this.#inPlace.get(workload)?.some(({ isEvicted, node }) => isEvicted && node === this.#loss.place) ?? false),
      };
    });
  }

  /** Takes the scheduler's message at its word, so a lack of room may hide a rule. */
  obstacleOf(pod: PodState): Obstacle {
    const { state, heldBy, reason, source } = pod;
    if (state === "lost") return { kind: "no controller", text: `${reason}.` };
    if (state !== "waiting") {
      if (belongsToNode(source)) return standingObstacles.ownNode;
      if (this.#model.simulation.isReady(pod)) return attachedElsewhere;
      if (this.#model.simulation.hasFailingRevision(pod)) return standingObstacles.revision;
      const waits = source.owner.kind === "StatefulSet" || !outstaysLoss(pod.pod);
      return waits ? standingObstacles.terminating : standingObstacles.toleration;
    }
    const stranded = this.#model.simulation.strandedVolumeOf(pod);
    return stranded === null
      ? this.#obstacleOfReason(reason ?? "", heldBy ?? "other")
      : { kind: "volume", text: `${stranded}.` };
  }

  /** The pod's volumes must not be stranded. */
  #obstacleOfReason(reason: string, otherwise?: Obstacle["kind"]): Obstacle {
    const obstacle = obstacleOfMessage(reason, otherwise);
    const isVolumeInReach = obstacle.kind === "volume" && this.#model.scene.subject.hasRealNodes;
    return { ...obstacle, ...isVolumeInReach && { isVolumeInReach } };
  }

  worstObstacleOf(
    pods: readonly PodState[],
    newNodesFor?: (pod: PodState) => Obstacle["newNodes"],
  ): LossEnding["obstacle"] {
    const compare = severeFirst(this.#loss);
    let first: { readonly pod: PodState; readonly obstacle: Obstacle } | undefined;
    for (const pod of pods) {
      const stated = this.obstacleOf(pod);
      // The question costs a pass over the nodes, so it is not asked again once a pod is known to lack room.
      const isInDoubt = stated.kind === "room" && first?.obstacle.kind !== "room";
      const rule = isInDoubt ? this.#model.simulation.reasonDespiteRoom(pod) : null;
      const obstacle = rule === null ? stated : this.#obstacleOfReason(`even with room on every node, ${rule}`);
      if (first === undefined || compare(obstacle, first.obstacle) < 0) first = { pod, obstacle };
    }
    const newNodes = first && newNodesFor?.(first.pod);
    return first === undefined ? null : { ...first.obstacle, ...newNodes && { newNodes } };
  }

  /** A machine that hangs keeps the disks of its terminating pods. */
  #serves(pod: PodState): boolean {
    const { disks } = this.#model;
    const isHeld = pod.isEvicted && this.#hungNodes.has(pod.source.from) && staysTerminating(pod.source.pod);
    return disks.serves(pod) && !(isHeld && disks.has(pod));
  }

  /** A Service of several pods loses them one by one, without any loss that shows a label of unknown origin. */
  #servicesMissing(state: PodState, workload: Workload): PartialService["service"][] {
    const { labels } = state.pod.metadata ?? {};
    return (this.#model.partialServices.get(state) ?? []).filter(({ service, pods }) => {
      const isDoubted = pods.length > 1 && workload.object.spec !== undefined;
      return !matchesLabelSelector(
        selectorOfService(service.object),
        isDoubted ? statedLabelsOf(workload, labels) : labels,
      );
    }).map(({ service }) => service);
  }

  #budgetsMissing(state: PodState, workload: Workload): Budget[] {
    const { budgets, budgetsByName } = this.#model;
    // An operator's pods have no template that could show their labels.
    const own = workload.object.spec === undefined ? [] : budgets.get(state) ?? [];
    return own.flatMap(({ object }) => budgetsByName.get(nameOf(object)) ?? []).filter((budget) =>
      !workload.budgets.includes(budget) &&
      !matchesLabelSelector(budget.object.spec?.selector, statedLabelsOf(workload, state.pod.metadata?.labels))
    );
  }

  #dipOf(workload: Workload): Dip {
    return this.#dips.getOrInsertComputed(
      workload,
      () => ({ lowest: this.#model.readyCountOf(workload), isServed: true, emptied: new Set() }),
    );
  }

  #describe(refusal: Refusal): RefusedEviction {
    const model = this.#model;
    const { pod, reason, budgets } = refusal;
    return {
      pod: nameOf({ ...pod.source.pod, kind: "Pod" }),
      node: pod.node ?? pod.source.from ?? "",
      isReady: model.ready.has(pod),
      reason,
      budgets: budgets.flatMap(({ object }) => model.budgetsByName.get(nameOf(object)) ?? []),
      detail: this.#detailOf(refusal),
    };
  }

  #detailOf({ reason, budgets: [budget] }: Refusal): string {
    if (reason === "uncountable") return budget?.failure ?? "";
    if (reason !== "awaits replacement" || budget === undefined) return "";
    if (!budget.pods.every((pod) => stillSelects(budget, pod))) return "its replacement lacks a label of the selector.";
    return this.worstObstacleOf(this.#missing.filter((pod) => this.#model.budgets.get(pod)?.includes(budget)))?.text ??
      "";
  }
}
