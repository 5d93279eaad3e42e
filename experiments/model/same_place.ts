/** Tells whether the successor of a pod can take that pod's place without asking the scheduler. */
import type { Node, PersistentVolume, Pod } from "../../api/gen/types.ts";
import { clone, equalJson } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { compileAffinity, matchesRequiredAffinity } from "../../api/node_selector.ts";
import { findUntoleratedTaint } from "../../api/pods.ts";
import { setPodDefaults } from "../../api/rules/pod_defaults.ts";
import { isAccessibleFromNode } from "../../api/volume_binding.ts";
import { keyOf } from "../../client/cache.ts";
import { hostPortsOf } from "../../scheduler/core/host_ports.ts";
import { inlineDisksOf } from "../../scheduler/core/volumes.ts";
import { podPartOf } from "../objects/objects.ts";
import { requestsOf } from "./amounts.ts";

/** The fields of a pod, besides its requests and labels, by which a scheduler chooses its node. */
const placementFields = [
  "nodeName",
  "nodeSelector",
  "affinity",
  "tolerations",
  "topologySpreadConstraints",
  "priorityClassName",
  "runtimeClassName",
  "schedulerName",
  "hostNetwork",
  "resourceClaims",
  "schedulingGates",
] as const;

/** Returns whether a scheduler treats the pods of two templates alike. A new image or variable does not matter to it. */
export function placesAlike(a: KubeObject, b: KubeObject): boolean {
  // The API adds labels to the template of a Job, and refuses any change of them.
  const essence = (
    workload: KubeObject,
  ) => [a.kind === "Job" ? {} : podPartOf(workload)?.pod.metadata?.labels ?? {}, placementOf(workload)];
  return equalJson(essence(a), essence(b));
}

/** Returns what a scheduler reads of a workload's pods, apart from their labels. */
export function placementOf(workload: KubeObject): unknown[] {
  const spec = clone(podPartOf(workload)?.pod.spec ?? { containers: [] });
  // Only a pod, and not its template, gets requests from its limits and host ports from `hostNetwork`.
  setPodDefaults({ spec });
  const limits = spec.containers.map(({ resources }) => resources?.limits ?? {});
  const volumes = (spec.volumes ?? []).flatMap<unknown>((volume) =>
    volume.persistentVolumeClaim?.claimName ?? volume.ephemeral?.volumeClaimTemplate?.spec ?? inlineDisksOf(volume)
  );
  const fields = placementFields.map((field) => spec[field] ?? null);
  return [requestsOf({ spec }), limits, hostPortsOf({ spec }), volumes, fields];
}

/** Returns whether a node has been cordoned, tainted or relabelled, so that a pod cannot return to it. */
export function isKeptOff(pod: Readonly<Pod>, node: Readonly<Node> | undefined): boolean {
  if (node === undefined || pod.spec?.nodeName) return false;
  const cordon = node.spec?.unschedulable ? [{ key: "node.kubernetes.io/unschedulable", effect: "NoSchedule" }] : [];
  const taint = findUntoleratedTaint([...node.spec?.taints ?? [], ...cordon], pod.spec?.tolerations, [
    "NoSchedule",
    "NoExecute",
  ]);
  return taint !== undefined || !matchesRequiredAffinity(compileAffinity(pod), node);
}

/** Returns whether a pod may get a node from which it reaches a volume. Every node reaches one that is not known. */
export function mayUse(pod: Readonly<Pod>, volume: PersistentVolume | undefined, node: Readonly<Node>): boolean {
  if (pod.spec?.nodeName) return pod.spec.nodeName === keyOf(node);
  return isAccessibleFromNode(volume ?? {}, node) && !isKeptOff(pod, node);
}
