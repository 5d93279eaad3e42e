/** The nodes and pods on which `deno task bench decisions` measures every scheduler. */
import type { Node, Pod, PodSpec } from "../../api/gen/types.ts";
import { defaultNode, hostLabel, zoneLabel } from "../../experiments/objects/shapes.ts";
import type { PodKind } from "../step_names.ts";

export const namespace = "default";
/** No scheduler has this name. It keeps the resident pods out of the watch for bindings. */
export const residentScheduler = "none";
const zoneCount = 3;
const applicationCount = 10;
/** The measured pods belong to the first application, as a tenth of the resident pods do. */
const labelSelector = { matchLabels: { app: "app-0" } };

const constraints: Readonly<Record<PodKind, Partial<PodSpec>>> = {
  "plain": {},
  "spread": {
    topologySpreadConstraints: [
      { maxSkew: 1, topologyKey: zoneLabel, whenUnsatisfiable: "DoNotSchedule", labelSelector },
    ],
  },
  "anti-affinity": {
    affinity: {
      podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: hostLabel, labelSelector }] },
    },
  },
};

export function nodeAt(index: number): Node {
  const name = `node-${index}`;
  const labels = { [hostLabel]: name, [zoneLabel]: `zone-${index % zoneCount}` };
  return { ...defaultNode, metadata: { name, labels } };
}

/** Returns the pod that is bound to the node of this index from the start. */
export function residentPodAt(index: number): Pod {
  return {
    metadata: { name: `resident-${index}`, namespace, labels: { app: `app-${index % applicationCount}` } },
    spec: { nodeName: `node-${index}`, schedulerName: residentScheduler, containers: containersAt(index) },
  };
}

/** Returns the pod of this index, which differs between schedulers only in its name and `schedulerName`. */
export function measuredPodAt(index: number, kind: PodKind, names: { pod: string; scheduler: string }): Pod {
  return {
    metadata: { name: names.pod, namespace, labels: labelSelector.matchLabels },
    spec: { schedulerName: names.scheduler, containers: containersAt(index), ...constraints[kind] },
  };
}

/** Consecutive pods differ in their requests, because Sauropod would skip most nodes for a run of equal pods. */
function containersAt(index: number): PodSpec["containers"] {
  const requests = { cpu: `${100 + 50 * (index % 7)}m`, memory: `${500 + 100 * (index % 11)}Mi` };
  return [{ name: "pause", image: "sauropod.dev/pause:1", resources: { requests } }];
}
