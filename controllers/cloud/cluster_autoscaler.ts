import type { Pod } from "../../api/gen/types.ts";
import { pods as podsInfo } from "../../api/resources.ts";
import { errorMessage } from "../../base/errors.ts";
import { referenceTo } from "../../client/mod.ts";
import { makeDecision } from "../core/action.ts";
import { index } from "../informers.ts";
import * as limits from "../limits.ts";
import { waitForInformers } from "../look_up.ts";
import { onAnyChange } from "../owned.ts";
import type { Controller, ControllerDeps } from "../runner.ts";
import { type NodeTemplate, type SchedulingSimulator, templateOf } from "./core/layout.ts";
import { type AutoscalerPlan, planAutoscaling, type ScalingTimers } from "./core/round.ts";
import { needsScaleUp, type PoolView, type ScaleUpPlan } from "./core/scale_up.ts";
import { savedNodeTemplate, writeStatus } from "./core/status.ts";
import type { CloudInformers } from "./informers.ts";
import type { NodePool } from "./provider.ts";
import type { ClockJumpCorrection } from "../../api/time.ts";

const singletonKey = "pool";

export interface AutoscalerConfig {
  readonly timers: ScalingTimers;
  /** Returns a new, empty scheduling simulation. */
  fit(): SchedulingSimulator;
}

/** Adds machines for Pending pods and removes unneeded machines. */
export function clusterAutoscaler(
  informers: CloudInformers,
  pool: NodePool,
  { timers, fit }: AutoscalerConfig,
  { client, recorder, clock, log, metrics }: ControllerDeps,
): Controller {
  const { nodes, pods, daemonSets, budgets, status } = informers;
  const addedTotal = metrics.counter("cluster_autoscaler_scaled_up_nodes_total", "Machines that were added.");
  const removedTotal = metrics.counter("cluster_autoscaler_scaled_down_nodes_total", "Machines that were removed.");
  let template: NodeTemplate | undefined;
  /** The monotonic time at which each machine was first seen without a Node. */
  let missingSince = new Map<string, number>();
  /** The last NotTriggerScaleUp message recorded for each pod, by UID. */
  let lastMessages = new Map<string | undefined, string>();

  async function viewPool(): Promise<PoolView | undefined> {
    const { instances, vacancies } = await pool.list(nodes.list());
    const unregistered = instances.filter(({ name }) => nodes.get(name) === undefined);
    missingSince = new Map(unregistered.map(({ name }) => [name, missingSince.get(name) ?? clock.monotonic()]));
    const templateNode = instances.map(({ name }) => nodes.get(name)).find((node) =>
      node?.status?.allocatable !== undefined
    );
    template = templateNode === undefined ? template ?? savedNodeTemplate(status.list()[0]) : templateOf(templateNode);
    if (template !== undefined) return { min: pool.min, max: pool.max, instances, vacancies, template };
    // Without a node template, create one machine to learn it from.
    if (instances.length === 0 && (pool.min > 0 || pods.list().some(needsScaleUp))) {
      await pool.create(vacancies.slice(0, 1).map(({ name }) => name));
    }
    return undefined;
  }

  function plan(view: PoolView, rebase: ClockJumpCorrection): AutoscalerPlan {
    const cluster = {
      pool: view,
      rebase,
      nodes: nodes.list(),
      pods: pods.list(),
      daemonSets: daemonSets.list(),
      budgetsOf: (namespace: string) => budgets.byIndex(index.namespace, namespace),
      missedForMs: (name: string) => clock.monotonic() - (missingSince.get(name) ?? clock.monotonic()),
    };
    return planAutoscaling(cluster, fit(), timers, clock.now());
  }

  function podEvent(pod: Readonly<Pod>, type: "Normal" | "Warning", reason: string, message: string): void {
    recorder.event(referenceTo(podsInfo, pod), type, reason, message);
  }

  async function scaleUp({ added, helped, refused }: ScaleUpPlan, size: number): Promise<void> {
    for (const [pod, why] of refused) {
      if (lastMessages.get(pod.metadata?.uid) === why) continue;
      podEvent(pod, "Normal", "NotTriggerScaleUp", `pod didn't trigger scale-up: ${why}`);
    }
    lastMessages = new Map([...refused].map(([pod, why]) => [pod.metadata?.uid, why]));
    if (added.length === 0) return;
    const change = `[{workers ${size}->${size + added.length} (max: ${pool.max})}]`;
    for (const pod of helped) podEvent(pod, "Normal", "TriggeredScaleUp", `pod triggered scale-up: ${change}`);
    try {
      await pool.create(added);
    } catch (error) {
      for (const pod of helped) podEvent(pod, "Warning", "FailedScaleUp", `Scale-up failed: ${errorMessage(error)}`);
      throw error;
    }
    addedTotal.add(added.length);
  }

  /** Evicts a pod. If a PodDisruptionBudget blocks the eviction, the next round retries. */
  async function evict(pod: Readonly<Pod>): Promise<void> {
    const { name = "", namespace = "", uid } = pod.metadata ?? {};
    try {
      await client.createSubresource(podsInfo, { name, namespace, subresource: "eviction" }, {
        apiVersion: "policy/v1",
        kind: "Eviction",
        metadata: { name, namespace },
        deleteOptions: { preconditions: { uid } },
      });
      podEvent(pod, "Normal", "ScaleDown", "deleting pod for node scale down");
    } catch (error) {
      log.debug("cannot evict yet", { namespace, name, error: errorMessage(error) });
    }
  }

  return {
    name: "cluster-autoscaler",
    serial: true,
    keys: () => [singletonKey],
    subscribe(enqueue) {
      for (const { informer } of informers.all) onAnyChange(informer, () => enqueue(singletonKey, timers.scanMs));
    },
    async sync(_key, context) {
      const view = await viewPool();
      if (view === undefined) return;
      let round = plan(view, context.rebase);
      if (round.growth.added.length + round.evicted.length + round.removed.length > 0) {
        await waitForInformers(client, [nodes, pods]);
        round = plan(view, context.rebase);
      }
      if (context.signal.aborted) return;
      await Promise.all(round.evicted.map(evict));
      if (round.removed.length > 0) await pool.remove(round.removed);
      removedTotal.add(round.removed.length);
      await scaleUp(round.growth, view.instances.length - round.removed.length);
      const actions = [...round.actions, ...writeStatus(status.list()[0], view, round.states)];
      await context.execute(makeDecision(actions, round.isAtRest ? limits.autoscalerResyncMs : timers.scanMs));
    },
  };
}
