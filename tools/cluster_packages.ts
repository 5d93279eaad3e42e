/** The packages inside `cluster/`, and the imports between them. */

/** A package imports only those before it, types and dynamic imports included. */
export const clusterPackages: readonly string[] = [
  "model",
  "system",
  "options",
  "directory",
  ..."access addons apiserver authority balancer faults kubeconfig pki runtime store store_client supervisor rootless"
    .split(" ").map((name) => `host/${name}`),
  "host/images",
  "host/network",
  "host/volumes",
  ..."control machines lifecycle reshape encryption certificates backup federation doctor".split(" ")
    .map((name) => `operations/${name}`),
  ..."config scheduler kind envtest".split(" ").map((name) => `compat/${name}`),
  "request",
  "wiring",
  "sim",
  "npm",
  "entry",
];

function indexOf(path: string): number {
  return clusterPackages.findIndex((name) => path.startsWith(`cluster/${name}/`));
}

/** Returns the rule that forbids an import of a file in `cluster/`, or null. Tests are not judged here. */
export function violatedClusterRule(from: string, to: string): string | null {
  const source = indexOf(from);
  const target = indexOf(to);
  if (target < 0) return `${to} lies in no package of tools/cluster_packages.ts`;
  if (source === target) return null;
  if (source >= 0 && target > source) return "a package of cluster/ imports only those listed before it";
  // An entry point imports single files, so that its process does not load the code of other components.
  const isEntry = from.startsWith("cluster/entry/") || from === "cluster/main.ts";
  const isSurface = ["mod", "portable"].some((name) => to === `cluster/${clusterPackages[target]}/${name}.ts`);
  return isEntry || isSurface ? null : "import the package's mod.ts";
}
