import type { Workload } from "../input/application.ts";
import { isBarePod } from "../input/workloads.ts";
import {
  advice,
  couldOverlap,
  isSingleton,
  keepsData,
  newBudget,
  patchOf,
  podPatch,
  spreadFields,
  whyStateful,
} from "../remedies/remedies.ts";
import type { Scene } from "../scene.ts";
import type { Cause, Suggestion } from "../weakness.ts";

export const singleReplica: Cause = {
  name: "single replica",
  meaning: "A workload has one pod, and is down until that is replaced.",
  checks: { node: "workload" },
  explains: {
    "down"({ workload, evidence }, scene) {
      const isAlone = (workload.replicas ?? evidence.before) === 1 && workload.standbys.length === 0;
      const isChosen = evidence.loss.kind === "rollout" && couldOverlap(workload);
      if (!isAlone || isChosen || isBarePod(workload) || evidence.preemptedBy !== undefined && evidence.spared > 0) {
        return undefined;
      }
      return {
        severity: "error",
        explanation: "It has one pod, and none while that is replaced.",
        remedy: addReplica(workload, scene),
      };
    },
  },
};

function addReplica(workload: Workload, scene: Scene): Suggestion {
  const { autoscaler, budgets } = workload;
  if (workload.replicas === null) return advice("Let it run on a second node.");
  if (scene.nodes.length === 1) return advice("Add a second node, and then a second replica.");
  if (keepsData(workload)) {
    return advice(
      `${whyStateful(workload)}, so a second replica may be no copy of the first. Use the program's own replication, ` +
        "or list it in --accept if this outage is tolerable.",
    );
  }
  if (isSingleton(workload)) {
    return advice(
      "Its strategy Recreate suggests that two pods must not run at once. Give it leader election and a second " +
        "replica, or list it in --accept if this outage is tolerable.",
    );
  }
  if (workload.scaledObject !== undefined) {
    return advice(`Set the minReplicaCount of ${workload.scaledObject.name} to 2, and spread the pods.`);
  }
  const maxReplicas = Math.max(2, autoscaler?.object.spec?.maxReplicas ?? 2);
  return {
    advice:
      `If two of its pods can run at once, ${autoscaler ? "set its autoscaler's minReplicas to 2" : "run two"}, ` +
      "spread them, and give them a PodDisruptionBudget.",
    patches: [
      // With replicas in its manifest, each apply would undo what an autoscaler has done.
      podPatch(workload, spreadFields(workload, scene), autoscaler ? {} : { replicas: 2 }),
      ...autoscaler ? [patchOf(autoscaler, { spec: { minReplicas: 2, maxReplicas } })] : [],
      ...budgets.length === 0 ? [newBudget(workload, scene)] : [],
    ],
    responses: [patchOf(workload, { spec: { replicas: 2 } })],
  };
}
