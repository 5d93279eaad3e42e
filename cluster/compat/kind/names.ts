/** Maps kind's cluster and node names to Sauropod's, and finds the clusters created by `kind`. */
import { createHash } from "node:crypto";
import { controlPlaneRole } from "../config/mod.ts";
import type { ClusterSpec, NodeSettings } from "../../model/mod.ts";
import { failedError, parseObjectOrEmpty, readTextIfPresent, usageError } from "../../system/mod.ts";
import { clusterNames, clusterPaths, dataDirectory, isClusterName, readSpec } from "../../directory/mod.ts";

export type KindCluster = ClusterSpec & { readonly kindName: string };

/** Node names such as `NAME-control-plane2` must fit in a label value of 63 characters. */
const maxNameLength = 48;

/** @throws CliError */
export function checkKindName(name: string): string {
  if (name.length <= maxNameLength && /^[a-z0-9]([a-z0-9-]|(?<!-)\.(?=[a-z0-9]))*$/.test(name)) return name;
  throw usageError(
    `'${name}' is not a valid cluster name: use up to ${maxNameLength} lower-case letters, digits, dots and dashes`,
  );
}

/** Returns the Sauropod cluster name: `kind-NAME`, or a hashed form if that is too long or contains dots. */
export function sauropodClusterName(kindName: string): string {
  if (isClusterName(`kind-${kindName}`)) return `kind-${kindName}`;
  const hash = createHash("sha256").update(kindName).digest("hex").slice(0, 8);
  return `kind-${kindName.replaceAll(/[^a-z0-9]/g, "-").slice(0, 26)}-${hash}`;
}

/** Returns kind's node names, such as `NAME-control-plane`, `NAME-worker` and `NAME-worker2`. */
export function nodeNamesOf(kindName: string, nodes: readonly NodeSettings[]): string[] {
  const counts = new Map<string, number>();
  return nodes.filter(({ isHollow }) => !isHollow).map(({ labels }) => {
    const role = controlPlaneRole in labels ? "control-plane" : "worker";
    const count = (counts.get(role) ?? 0) + 1;
    counts.set(role, count);
    return `${kindName}-${role}${count === 1 ? "" : count}`;
  });
}

export async function kindClusters(): Promise<KindCluster[]> {
  const specs = await Promise.all((await clusterNames()).map((each) => readSpec(each)));
  return specs.filter((spec): spec is KindCluster => typeof spec?.kindName === "string");
}

export async function findKindCluster(kindName: string): Promise<KindCluster | null> {
  return (await kindClusters()).find((each) => each.kindName === kindName) ?? null;
}

/** @throws CliError */
export async function requireKindCluster(kindName: string): Promise<KindCluster> {
  const cluster = await findKindCluster(kindName);
  if (cluster === null) throw failedError(`no nodes found for cluster "${kindName}"`);
  return cluster;
}

/** Returns true if a deletion of this kind cluster was interrupted. */
export async function isHalfDeleted(kindName: string): Promise<boolean> {
  const path = `${dataDirectory(sauropodClusterName(kindName))}/${clusterPaths.removedSpec}`;
  return parseObjectOrEmpty(await readTextIfPresent(path)).kindName === kindName;
}
