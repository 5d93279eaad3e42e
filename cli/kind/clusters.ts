/** Implements the kind commands that list, describe and delete clusters. */
import { delimiter } from "node:path";
import { failedError, toAbsolutePath, usageError } from "../../cluster/system/mod.ts";
import {
  findKindCluster,
  isHalfDeleted,
  type KindCluster,
  kindClusters,
  requireKindCluster,
  sauropodClusterName,
} from "../../cluster/compat/kind/mod.ts";
import { contextName, kubeconfigText, writeKubeconfig } from "../../cluster/host/kubeconfig/mod.ts";
import { removeCluster } from "../../cluster/operations/lifecycle/mod.ts";
import { cliPlatform } from "../../cluster/host/access/mod.ts";
import { balancerUrl, kubernetesServiceAddress, workersOf } from "../../cluster/model/mod.ts";
import { directoryState } from "../../cluster/directory/mod.ts";
import { print, printNote, printProgress } from "../output.ts";

/** Sets KUBECONFIG for this process to the value of `--kubeconfig`. */
export function useKubeconfig(file: string | undefined): void {
  if (!file) return;
  const path = toAbsolutePath(file);
  if (path.includes(delimiter)) throw usageError(`--kubeconfig takes one file, with no "${delimiter}" in its path`);
  Deno.env.set("KUBECONFIG", path);
}

export function nodesOf(cluster: KindCluster): string[] {
  return workersOf(cluster).map(({ node }) => node);
}

/** Formats a list as Go's `%q` does. */
function quoted(names: readonly string[]): string {
  return `[${names.map((name) => JSON.stringify(name)).join(" ")}]`;
}

export async function deleteCluster(name: string, kubeconfig: string | undefined): Promise<void> {
  useKubeconfig(kubeconfig);
  printProgress(`Deleting cluster ${JSON.stringify(name)} ...`);
  await remove(name);
}

/** Deletes the named clusters, or all kind clusters if `names` is null. */
export async function deleteClusters(names: readonly string[] | null, kubeconfig: string | undefined): Promise<void> {
  useKubeconfig(kubeconfig);
  const chosen = names ?? (await kindClusters()).map(({ kindName }) => kindName);
  for (const name of chosen) await remove(name);
  printProgress(`Deleted clusters: ${quoted(chosen)}`);
}

/** Deletes a cluster only if its spec marks it as created by `kind`. A missing cluster is not an error. */
async function remove(kindName: string): Promise<void> {
  const cluster = await findKindCluster(kindName);
  const name = cluster?.name ?? sauropodClusterName(kindName);
  if (cluster === null && !await isHalfDeleted(kindName)) {
    if (await directoryState(name, cliPlatform().disk) === "cluster") {
      printNote(
        `"${name}" is left alone, since it is not known as kind's: deno task cluster down --name ${name} removes it`,
      );
    }
    return;
  }
  for (const problem of await removeCluster(name, cliPlatform())) printNote(problem);
  if (cluster !== null) printProgress(`Deleted nodes: ${quoted(nodesOf(cluster))}`);
}

export async function getClusters(): Promise<void> {
  const names = (await kindClusters()).map(({ kindName }) => kindName).sort();
  if (names.length === 0) printProgress("No kind clusters found.");
  for (const name of names) print(name);
}

/** Prints the nodes of one cluster, or of all clusters if `name` is null. */
export async function getNodes(name: string | null): Promise<void> {
  const nodes = (await kindClusters()).filter(({ kindName }) => name === null || kindName === name).flatMap(nodesOf);
  for (const node of nodes) print(node);
  if (nodes.length > 0) return;
  printProgress(
    name === null ? "No kind nodes for any cluster." : `No kind nodes found for cluster ${JSON.stringify(name)}.`,
  );
}

function serverOf(cluster: KindCluster, isInternal: boolean): string {
  return isInternal ? `https://${kubernetesServiceAddress(cluster)}:443` : balancerUrl(cluster);
}

export async function getKubeconfig(name: string, isInternal: boolean): Promise<void> {
  const cluster = await requireKindCluster(name);
  print(await kubeconfigText(cluster, serverOf(cluster, isInternal)));
}

export async function exportKubeconfig(
  flags: { readonly name: string; readonly kubeconfig: string | undefined; readonly internal: boolean },
): Promise<void> {
  useKubeconfig(flags.kubeconfig);
  const cluster = await requireKindCluster(flags.name);
  await writeKubeconfig(cluster, { merge: true, server: serverOf(cluster, flags.internal) });
  printProgress(`Set kubectl context to "${contextName(cluster)}"`);
}

export async function exportLogsTo(name: string, directory: string | undefined, version: string): Promise<void> {
  const cluster = await findKindCluster(name);
  if (cluster === null) throw failedError(`unknown cluster "${name}"`);
  const target = directory ?? await Deno.makeTempDir({ prefix: "kind-logs-" });
  printProgress(`Exporting logs for cluster "${name}" to:`);
  print(target);
  await (await import("../../cluster/compat/kind/mod.ts")).exportLogs(cluster, target);
  await Deno.writeTextFile(`${target}/kind-version.txt`, version);
}
