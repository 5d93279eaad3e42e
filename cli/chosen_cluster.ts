import type { Sources } from "../cluster/model/mod.ts";
import { clusterNames } from "../cluster/directory/mod.ts";

/**
 * The cluster that a verb which destroys nothing is about. Without `--name` it is `default` if that exists, else the only
 * cluster, else kubectl's current context. Verbs that destroy something never guess.
 */
export async function chosenCluster(name: string, sources: Sources): Promise<string> {
  if (sources.has("name")) return name;
  const names = await clusterNames();
  if (names.includes(name)) return name;
  if (names.length === 0) {
    // The verb then says that the cluster's directory is gone.
    return (await import("../cluster/operations/control/mod.ts")).displacements()[0]?.name ?? name;
  }
  if (names.length === 1) return names[0] ?? name;
  // Loaded when needed: it brings the YAML library.
  const { contextNameOf, currentContext } = await import("../cluster/host/kubeconfig/mod.ts");
  const current = await currentContext();
  for (const each of names) if (await contextNameOf(each) === current) return each;
  return name;
}
