/** Names that a federation's hub shares with its apiservers (docs/federation.md). */

export const credentialsNamespace = "karmada-cluster";

/** Set by admission on a PropagationPolicy whose author is not allowed to modify ClusterPropagationPolicies. */
export const limitedPreemptionAnnotation = "sauropod.dev/preempts-only-in-namespace";

/** Set on a binding: a JSON list of the dependencies that are propagated with its workload. */
export const dependenciesAnnotation = "resourcebinding.karmada.io/dependencies";
