/** Finds the workloads that a cluster's pods name, and that cannot be judged because its dump lacks them. */
import type { Pod } from "../../api/gen/types.ts";
import { controllerOf, isPodTerminal } from "../../api/pods.ts";
import { nameOf, ownerNameOf } from "../engine/input/objects.ts";
import { namedOfKind } from "./application.ts";
import type { Subject } from "./input.ts";
import type { Selection } from "./selection.ts";

/** Jobs and ReplicationControllers are not judged even if the dump has them, so their absence changes no verdict. */
const judgedControllers = /^(apps|extensions)\/\w+ (StatefulSet|DaemonSet|ReplicaSet)$/;

/** Returns the names of those that have a selected pod. */
export function missingWorkloadsOf({ cluster, given, isRunning }: Subject, selection: Selection): string[] {
  if (!isRunning) return [];
  const restored = new Set(cluster.restored.map(({ object }) => nameOf(object)));
  const orphans = namedOfKind<Pod>(given, "Pod").map(({ object }) => object).filter((pod) => {
    const { apiVersion, kind } = controllerOf(pod.metadata) ?? {};
    return judgedControllers.test(`${apiVersion} ${kind}`) && !restored.has(ownerNameOf(pod)) &&
      !isPodTerminal(pod) && pod.metadata?.deletionTimestamp === undefined && selection.hasPod(pod);
  });
  return [...new Set(orphans.map(ownerNameOf))];
}
