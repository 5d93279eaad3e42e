import type { readKubeconfig } from "./read_kubeconfig.ts";

export type * from "./types.ts";
export { createBatchingTransport } from "./batching.ts";
export { createYieldingLanes } from "./yielding.ts";
export { type AccessAttributes, createDelegatedAuth, type DelegatedAuth } from "./delegated_auth.ts";
export { keyOf, keysByLabel, splitKey } from "./cache.ts";
export {
  ApiError,
  isAlreadyExists,
  isConflict,
  isExpired,
  isNotFound,
  isOutage,
  nullIfNotFound,
  TransportError,
  wasNotSent,
} from "./errors.ts";
export {
  createEventRecorder,
  type EventDetails,
  type EventObject,
  type EventRecorder,
  type EventRecorderDeps,
  type ObjectReference,
  referenceTo,
} from "./events.ts";
export { createHedgingTransport } from "./hedging.ts";
export { createInformer, type InformerDeps } from "./informer.ts";
export { type KubeContext, mergeContext } from "./kubeconfig.ts";
export {
  type LeaderElection,
  type LeaderElectionConfig,
  type LeaderElectionDeps,
  type LeaseObject,
  releaseLease,
  runLeaderElection,
} from "./leader_election.ts";
export { atLeast, latest } from "./resource_version.ts";
export { createRestClient, type RestOptions } from "./rest.ts";
export { type ClosableTransport, createTransport, type TransportDeps, type TransportOptions } from "./transport.ts";
export { createWorkQueueMetrics, type WorkQueueMetrics } from "./workqueue_metrics.ts";
export { createWorkQueue, runWorkers, type WorkQueue, type WorkQueueOptions } from "./workqueue.ts";

/**
 * Reads a kubeconfig. The YAML parser is imported on first use, since cluster components do not need it.
 * @param context defaults to the current context
 * @example
 * ```ts
 * import { readFile } from "node:fs/promises";
 * const { endpoints, tls } = await loadKubeconfig(await readFile("admin.kubeconfig", "utf8"));
 * ```
 */
export async function loadKubeconfig(text: string, context?: string): Promise<ReturnType<typeof readKubeconfig>> {
  return (await import("./read_kubeconfig.ts")).readKubeconfig(text, context);
}
export { isUnexpected, reportFailure, stackOf } from "./object_failure.ts";
export { silentApiServerMs } from "./limits.ts";
