/** The meaning of `--kubeconfig` and `--context`. This file imports nothing, so that any verb can load it. */

/** A running cluster. Without `kubeconfig` it is in kubectl's files, and without `context` it is the current one. */
export interface KubeconfigSource {
  readonly kubeconfig?: string | undefined;
  readonly context?: string | undefined;
}

/** Returns the flag that asks for a running cluster, if there is one. */
export function kubeconfigFlagOf({ kubeconfig, context }: KubeconfigSource): string | undefined {
  return kubeconfig !== undefined ? "--kubeconfig" : context !== undefined ? "--context" : undefined;
}

/** Returns what messages and reports call the cluster. */
export function kubeconfigNameOf({ kubeconfig, context }: KubeconfigSource): string {
  return kubeconfig || (context ? `context ${context}` : "the current context");
}
