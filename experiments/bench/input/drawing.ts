/** Draws the pods of a benchmark from pod templates. */
import type { Pod } from "../../../api/gen/types.ts";
import type { PodTemplate } from "./manifests.ts";
import type { PodList } from "./workload.ts";

/** Takes each replica once in a round. A stride in the golden ratio mixes the templates in every part of the round. */
export function repeating(templates: readonly PodTemplate[], count: number): PodList {
  let total = 0;
  const ends = templates.map(({ replicas }) => total += replicas);
  const gcd = (a: number, b: number): number => b === 0 ? a : gcd(b, a % b);
  let stride = Math.ceil(total * (Math.sqrt(5) - 1) / 2);
  while (gcd(stride, total) > 1) stride++;
  const templateAt = (i: number) => {
    const replica = i * stride % total;
    let low = 0;
    let high = ends.length - 1;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (replica < (ends[middle] ?? 0)) high = middle;
      else low = middle + 1;
    }
    return templates[low];
  };
  function podAt(i: number): Pod {
    const { pod = {}, gang, roundsPerGang = 1 } = templateAt(i) ?? {};
    if (gang === undefined) return pod;
    const schedulingGroup = { podGroupName: `${gang}-${Math.floor(i / (total * roundsPerGang)) + 1}` };
    return { ...pod, spec: { containers: [], ...pod.spec, schedulingGroup } };
  }
  return {
    count,
    podAt,
    minPodsAt: (i) => templateAt(i)?.minPods,
    nameAt: (i) => `${templateAt(i)?.name}-${i + 1}`,
  };
}

/** Gives the pods to the scheduler under test if all of them name another, because nothing would be measured otherwise. */
export function forSchedulerUnderTest(templates: readonly PodTemplate[], notes: string[]): readonly PodTemplate[] {
  const names = new Set(templates.map(({ pod }) => pod.spec?.schedulerName));
  if (names.size === 0 || names.has(undefined)) return templates;
  notes.push(`The pods name the scheduler ${[...names].join(" or ")}, and are given to the one under test instead.`);
  return templates.map((each) => {
    const { schedulerName: _name, ...spec } = each.pod.spec ?? { containers: [] };
    return { ...each, pod: { ...each.pod, spec } };
  });
}
