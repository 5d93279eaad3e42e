import { equalJson } from "../api/json_value.ts";
import type { DaemonSet, Node } from "../api/gen/types.ts";
import { daemonSets as info } from "../api/resources.ts";
import { keyOf } from "../client/mod.ts";
import { revisionsViewOf } from "./controller_revision.ts";
import { type FailedPodBackoff, isBackoffExpired, nextBackoff } from "./core/daemon_nodes.ts";
import { eligibilityOf, nodeConstraintsOf, type NodeEligibility } from "./core/daemon_pods.ts";
import { reconcileDaemonSet } from "./core/daemon_set.ts";
import type { Informers } from "./informers.ts";
import * as limits from "./limits.ts";
import { controllerFor } from "./object_controller.ts";
import { claimableChildren, ownerEnqueuer, watchOwned } from "./owned.ts";
import type { Controller, Enqueue } from "./runner.ts";

/** The failed-pod back-off by node, for one generation of a DaemonSet. A new generation resets it. */
interface Failures {
  readonly of: string;
  readonly nodes: Map<string, FailedPodBackoff>;
}

export function daemonSetController(informers: Informers): Controller {
  const { daemonSets, nodes, pods } = informers;
  const failures = new Map<string, Failures>();

  function failuresOf(
    key: string,
    { metadata, status }: Readonly<DaemonSet>,
    now: number,
  ): Map<string, FailedPodBackoff> {
    const of = `${metadata?.uid}/${status?.observedGeneration ?? 0}`;
    const known = failures.get(key);
    const nodes = known?.of === of ? known.nodes : new Map<string, FailedPodBackoff>();
    for (const [name, failed] of nodes) if (isBackoffExpired(failed, now)) nodes.delete(name);
    failures.set(key, { of, nodes });
    return nodes;
  }

  return controllerFor(daemonSets, {
    name: info.singular,
    forget: (key) => failures.delete(key),
    subscribe(enqueue) {
      const enqueueOwner = ownerEnqueuer(info.kind, daemonSets, enqueue);
      watchOwned(pods, enqueueOwner);
      watchOwned(informers.controllerRevisions, enqueueOwner);
      watchNodes(informers, enqueue);
    },
    async reconcile(daemonSet, context, key) {
      const failed = failuresOf(key, daemonSet, context.now);
      const decision = reconcileDaemonSet({
        features: context.features,
        daemonSet,
        nodes: nodes.list(),
        pods: claimableChildren(pods, daemonSet),
        ...revisionsViewOf(informers, daemonSet),
        failed,
        burst: limits.burstDaemons,
      }, context.now);
      for (const node of decision.failedOn) failed.set(node, nextBackoff(failed.get(node), context.now));
      await context.execute(decision);
    },
  });
}

/** Requeues a DaemonSet only when a node change affects its eligibility, so that heartbeats are ignored. */
function watchNodes({ daemonSets, nodes }: Informers, enqueue: Enqueue): void {
  function enqueueWhere(changed: (verdictOf: (node: Readonly<Node>) => NodeEligibility) => boolean): void {
    for (const daemonSet of daemonSets.list()) {
      const placement = nodeConstraintsOf(daemonSet);
      if (changed((node) => eligibilityOf(node, placement))) enqueue(keyOf(daemonSet), limits.batchDelayMs);
    }
  }
  nodes.subscribe({
    added: (node) => enqueueWhere((verdictOf) => verdictOf(node) === "run"),
    updated(old, node) {
      const same = equalJson(old.metadata?.labels, node.metadata?.labels) &&
        equalJson(old.spec?.taints, node.spec?.taints);
      if (!same) enqueueWhere((verdictOf) => verdictOf(old) !== verdictOf(node));
    },
    deleted: (node) => enqueueWhere((verdictOf) => verdictOf(node) !== "leave"),
  });
}
