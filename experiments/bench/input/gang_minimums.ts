/** Finds the gangs of a trace whose `min_pods` cannot be taken as it is written. */
import type { PodKind } from "./trace_rows.ts";

export class GangMinimums {
  readonly #groups = new Map<string, { pods: number; readonly minimums: Set<number> }>();
  #rowsWithTooFew = 0;

  add({ group, minPods = 0 }: PodKind, pods: number): void {
    if (!group) {
      if (minPods > pods) this.#rowsWithTooFew++;
      return;
    }
    const gang = this.#groups.getOrInsertComputed(group, () => ({ pods: 0, minimums: new Set() }));
    gang.pods += pods;
    if (minPods > 0) gang.minimums.add(minPods);
  }

  warnings(): string[] {
    const gangs = [...this.#groups.values()];
    const tooFew = this.#rowsWithTooFew +
      gangs.filter(({ pods, minimums }) => minimums.values().some((each) => each > pods)).length;
    const unequal = gangs.filter(({ minimums }) => minimums.size > 1).length;
    return [
      ...tooFew > 0
        ? [`Gangs with fewer pods than their min_pods: ${tooFew}. Each starts with the pods that it has.`]
        : [],
      ...unequal > 0 ? [`Gangs whose rows differ in min_pods: ${unequal}. Each gets its largest value.`] : [],
    ];
  }
}
