import type { Node } from "../../api/gen/types.ts";
import type { PodInfo } from "./node_info.ts";

/** A cluster change that may make an unschedulable pod fit. The names match upstream's, for metrics. */
export type ClusterEvent =
  | { readonly kind: "NodeAdd"; readonly node: Readonly<Node> }
  | { readonly kind: "NodeUpdate"; readonly old: Readonly<Node>; readonly node: Readonly<Node> }
  | { readonly kind: "NodeDelete" }
  /** A namespace's labels have changed. */
  | { readonly kind: "NamespaceUpdate" }
  | { readonly kind: "AssignedPodAdd"; readonly pod: PodInfo }
  /** Also sent when a pod's nomination is cleared, which frees the resources reserved for it. */
  | { readonly kind: "AssignedPodDelete"; readonly pod: PodInfo }
  | { readonly kind: "AssignedPodUpdate"; readonly old: PodInfo; readonly pod: PodInfo }
  | { readonly kind: "StorageChange" }
  /** Devices were added or freed, or a ResourceClaim or DeviceClass has changed. */
  | { readonly kind: "DeviceChange" }
  | { readonly kind: "PluginChange" }
  /** The waiting pod itself changed. */
  | { readonly kind: "PodUpdate"; readonly old: PodInfo; readonly pod: PodInfo };
