import type { PodDisruptionBudget } from "../../api/gen/types.ts";
import type { Labels, Selector } from "../../api/labels.ts";
import type { PodInfo } from "./node_info.ts";

/** What plugins read beside nodes and pods, as of now. */
export interface Surroundings {
  readonly namespaceLabels: (namespace: string) => Labels | undefined;
  /** What selects the pods of the same Services and the same controller; empty: it has neither. */
  readonly peersOf: (pod: PodInfo) => Selector;
  readonly budgets: (namespace: string) => readonly Readonly<PodDisruptionBudget>[];
}

export const noSurroundings: Surroundings = { namespaceLabels: () => undefined, peersOf: () => [], budgets: () => [] };
