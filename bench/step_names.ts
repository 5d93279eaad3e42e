/** Benchmark steps that can be run individually. They are listed here so that `--help` does not load their code. */

export const storeSteps = ["start", "put", "put64", "get", "watch", "kill", "stop", "memory"] as const;
export type StoreStep = typeof storeSteps[number];
/** `memory` is excluded because it takes a minute per run. */
export const defaultStoreSteps: readonly StoreStep[] = storeSteps.filter((step) => step !== "memory");

export const apiSteps = ["create", "list", "fanout", "memory", "definitions", "kill"] as const;
export type ApiStep = typeof apiSteps[number];

export const containerSteps = ["start", "unpack", "pods", "containerd"] as const;
export type ContainerStep = typeof containerSteps[number];

export const clusterSteps = ["up", "idle", "idle-upstream", "idle-all-in-one", "create", "fanout", "hollow"] as const;
export type ClusterStep = typeof clusterSteps[number];

export const costBreakdownSteps = ["write", "pod", "rest", "floor-write", "floor-pod"] as const;

export const slowedParts = ["extender", "plugin", "command"] as const;

export const podKinds = ["plain", "spread", "anti-affinity"] as const;
export type PodKind = typeof podKinds[number];
export const plantedChecks = ["delay", "pause", "capacity", "store", "cost"] as const;
