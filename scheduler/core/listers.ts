import type { PodDisruptionBudget } from "../../api/gen/types.ts";
import type { Labels, Selector } from "../../api/labels.ts";
import { Inventory } from "./devices/inventory.ts";
import type { DeviceSources } from "./devices/requests.ts";
import type { PodInfo } from "./node_info.ts";
import { emptyLister } from "./lister.ts";
import { emptyVolumeSources, type VolumeSources } from "./volumes.ts";

/** The objects other than nodes and pods that plug-ins read. */
export interface Listers {
  readonly namespaceLabels: (namespace: string) => Labels | undefined;
  /** Selects the pods of the same Services and the same controller. It is empty if the pod has neither. */
  readonly peersOf: (pod: PodInfo) => Selector;
  readonly budgets: (namespace: string) => readonly Readonly<PodDisruptionBudget>[];
  readonly storage: VolumeSources;
  readonly devices: DeviceSources;
  /** Returns how many of a PodGroup's pods must be scheduled together, or undefined if there is no such group. */
  readonly quorumOf: (group: string) => number | undefined;
}

export const emptyListers: Listers = {
  namespaceLabels: () => undefined,
  peersOf: () => [],
  budgets: () => [],
  storage: emptyVolumeSources(),
  devices: { claims: emptyLister, classes: emptyLister, inventory: new Inventory(), selects: null },
  quorumOf: () => 0,
};
