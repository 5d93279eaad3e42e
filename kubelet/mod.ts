export { type HollowNodesConfig, startHollowNodes } from "./hollow_nodes.ts";
export { type KubeletConfig, type KubeletDeps, type KubeletTimers, startKubelet } from "./kubelet.ts";
export type { ContainerParts } from "./runtime/container/open.ts";
export type { Program } from "./runtime/process/images.ts";
export { parseThresholds } from "./core/eviction/thresholds.ts";
export type { CriParts } from "./runtime/cri/runtime.ts";
export type { CopyImage } from "./image_puller.ts";
export type { ComponentState } from "./core/component_status.ts";
export type { ComponentSource, ShownComponent } from "./static_pods/component_pods.ts";
