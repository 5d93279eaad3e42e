import type { Node } from "../../api/gen/types.ts";
import type { PodInfo } from "./node_info.ts";

/** Something happened in the cluster that may help a pod that did not fit. Names as upstream's, for the metrics. */
export type ClusterEvent =
  | { readonly kind: "NodeAdd"; readonly node: Readonly<Node> }
  | { readonly kind: "NodeUpdate"; readonly old: Readonly<Node>; readonly node: Readonly<Node> }
  | { readonly kind: "NodeDelete" }
  /** A namespace's labels have changed. */
  | { readonly kind: "NamespaceUpdate" }
  | { readonly kind: "AssignedPodAdd"; readonly pod: PodInfo }
  /** Or the resources reserved by its nomination are free again. */
  | { readonly kind: "AssignedPodDelete"; readonly pod: PodInfo }
  | { readonly kind: "AssignedPodUpdate"; readonly old: PodInfo; readonly pod: PodInfo }
  /** A claim, a volume or a class of storage. */
  | { readonly kind: "StorageChange" }
  /** Devices are offered or free again, or a claim or class has changed. */
  | { readonly kind: "DeviceChange" }
  /** A user's plugin is another one. */
  | { readonly kind: "PluginChange" }
  /** The waiting pod itself changed. */
  | { readonly kind: "PodUpdate"; readonly old: PodInfo; readonly pod: PodInfo };
