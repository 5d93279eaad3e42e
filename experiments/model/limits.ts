/** The limits of the model of a cluster. docs/capacity.md states them. */

/** The pods of a cluster that a question is asked of, with those of `--add`. Kubernetes supports 150,000. */
export const maxClusterPods = 200_000;

/** A rollout may take a step for each replica, and each step retries the pending pods. */
export const maxRolloutReplicas = 1_000;
