/** The minor versions of Kubernetes that a cluster can emulate, oldest first. */
export const kubernetesVersions = ["1.33", "1.34", "1.35", "1.36", "1.37"] as const;

export type KubernetesVersion = typeof kubernetesVersions[number];

/** The version of a new cluster, unless the user chooses another. */
export const defaultKubernetesVersion: KubernetesVersion = "1.36";

/** The version of a stored cluster or backup that names none. It stays when the default changes. */
export const unnamedKubernetesVersion: KubernetesVersion = "1.36";

/** Returns the minor number of a version such as `1.36`. */
export function minorOf(version: string): number {
  return Number(version.split(".")[1]);
}
