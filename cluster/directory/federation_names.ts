/** Determines which local clusters belong to a federation. A federation is named after its hub. */
import { notReadyError, readTextIfPresent } from "../system/mod.ts";
import { dataDirectory } from "./home.ts";
import { clusterPaths } from "./paths.ts";
import { type ClusterSpec, isHub } from "../model/mod.ts";
import { checkClusterName, clusterNames, parseSpec, readSpec } from "./spec_file.ts";

export const defaultHubName = "hub";

/** The limit exists because each member's zone is named with one letter. */
export const maxManagedMembers = 26;

/** Returns `member1`, `member2` and so on, as in Karmada's tutorials. */
export function memberNames(count: number): string[] {
  return Array.from({ length: count }, (_, i) => `member${i + 1}`);
}

/** Returns a member's zone, such as `zone-a` for `member1`. */
export function zoneOf(member: string): string {
  return `zone-${String.fromCharCode("a".charCodeAt(0) + memberNames(maxManagedMembers).indexOf(member))}`;
}

/** Returns the cluster name of a member that `federation up` created. */
export function clusterNameOf(hub: string, member: string): string {
  return hub === defaultHubName ? member : `${hub}-${member}`;
}

/** Returns true if `federation up` created the cluster as the given hub or as one of its members. */
export function belongsToFederation(
  hub: string,
  { name, federation }: Pick<ClusterSpec, "name" | "federation">,
): boolean {
  if (federation?.role !== "member") return federation !== undefined && name === hub;
  return federation.hub === hub && name === clusterNameOf(hub, federation.name);
}

/** Returns the spec of a member's local cluster, or null if it was deleted or an unrelated cluster has its name. */
export async function memberSpecOf(hub: string, member: string): Promise<ClusterSpec | null> {
  const spec = await readSpec(clusterNameOf(hub, member)).catch(() => null);
  return spec !== null && belongsToFederation(hub, spec) ? spec : null;
}

/** Returns a cluster's spec, even if its removal was interrupted, or null if it is missing or unreadable. */
export async function lastKnownSpec(name: string): Promise<ClusterSpec | null> {
  const removed = `${dataDirectory(name)}/${clusterPaths.removedSpec}`;
  try {
    return await readSpec(name) ?? parseSpec(await readTextIfPresent(removed) ?? "", removed);
  } catch {
    return null;
  }
}

export async function hubNames(): Promise<string[]> {
  const specs = await Promise.all((await clusterNames()).map((each) => readSpec(each)));
  return specs.flatMap((spec) => spec !== null && isHub(spec) ? spec.name : []);
}

/** @throws CliError */
export async function requireHub(name: string): Promise<ClusterSpec> {
  const spec = await readSpec(checkClusterName(name));
  if (spec !== null && isHub(spec)) return spec;
  const others = await hubNames();
  throw notReadyError(`No federation named "${name}"`, {
    hint: others.length > 0
      ? `choose one with --name: ${others.join(", ")}`
      : `${federationCommand(spec === null ? name : defaultHubName, "up")} makes one`,
  });
}

export function federationCommand(hub: string, words: string): string {
  return `deno task cluster federation ${words} --name ${hub}`;
}

/** The hub's context in the federation's kubeconfig. No member may have this name. */
export const hubContext = "hub";
