/** Names that a federation's hub shares with its apiservers (docs/federation.md). */

/** The namespace of the Secrets with the members' credentials. */
export const credentialsNamespace = "karmada-cluster";

/** Admission puts it on a PropagationPolicy whose author may not change ClusterPropagationPolicies. */
export const limitedPreemptionAnnotation = "sauropod.dev/preempts-only-in-namespace";

/** On a binding: a JSON list of the objects that its workload takes along. */
export const dependenciesAnnotation = "resourcebinding.karmada.io/dependencies";
