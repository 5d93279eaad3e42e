/** Derives the gangs of a benchmark from its list of pods. */
import type { KubeObject } from "../../../api/meta.ts";
import { splitKey } from "../../../client/cache.ts";
import type { PodList } from "./workload.ts";

interface Gang {
  size: number;
  /** It is 0 if the gang needs all its pods. */
  minPods: number;
}

function gangsOf({ count, podAt, minPodsAt }: PodList, namespace: string): Map<string, Gang> {
  const gangs = new Map<string, Gang>();
  for (let i = 0; i < count; i++) {
    const { metadata, spec } = podAt(i);
    const name = spec?.schedulingGroup?.podGroupName;
    if (name === undefined) continue;
    const gang = gangs.getOrInsert(`${metadata?.namespace ?? namespace}/${name}`, { size: 0, minPods: 0 });
    gang.size++;
    gang.minPods = Math.max(gang.minPods, minPodsAt?.(i) ?? 0);
  }
  return gangs;
}

/** Returns a PodGroup for each gang, which needs its minimum or else all of its pods. */
export function podGroupsOf(pods: PodList, namespace: string): KubeObject[] {
  return [...gangsOf(pods, namespace)].map(([key, { size, minPods }]) => ({
    apiVersion: "scheduling.k8s.io/v1alpha2",
    kind: "PodGroup",
    metadata: splitKey(key),
    spec: { schedulingPolicy: { gang: { minCount: Math.min(size, minPods || size) } } },
  }));
}

/** Returns a note if a gang's minimum is lowered to its number of pods. */
export function incompleteGangNotes(pods: PodList, namespace: string): string[] {
  if (pods.minPodsAt === undefined) return [];
  const incomplete = [...gangsOf(pods, namespace).values()].filter(({ size, minPods }) => size < minPods);
  const [first] = incomplete;
  return first === undefined ? [] : [
    `Gangs that start below their minimum, because they have fewer pods, as when --pods ends within one: ${incomplete.length}. ` +
    `The first has ${first.size} of ${first.minPods}.`,
  ];
}
