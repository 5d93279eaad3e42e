/** A federation is named after its hub. This file says which clusters of this machine belong to it. */
import { notReadyError, readTextIfPresent } from "../system/mod.ts";
import { dataDirectory, layout } from "./home.ts";
import { type ClusterSpec, isHub } from "../model/mod.ts";
import { checkName, clusterNames, parseSpec, readSpec } from "./spec_file.ts";

export const defaultHub = "hub";

/** Each has a zone that is named by a letter. */
export const maxOwnMembers = 26;

/** `member1`, `member2` and so on, as in Karmada's tutorials. */
export function memberNames(count: number): string[] {
  return Array.from({ length: count }, (_, i) => `member${i + 1}`);
}

/** `zone-a` for `member1`. */
export function zoneOf(member: string): string {
  return `zone-${String.fromCharCode("a".charCodeAt(0) + memberNames(maxOwnMembers).indexOf(member))}`;
}

/** The name by which other verbs know a member that `federation up` made. */
export function clusterNameOf(hub: string, member: string): string {
  return hub === defaultHub ? member : `${hub}-${member}`;
}

/** Whether `federation up` made the cluster, as that hub or as one of its members. */
export function belongsTo(hub: string, { name, federation }: Pick<ClusterSpec, "name" | "federation">): boolean {
  if (federation?.role !== "member") return federation !== undefined && name === hub;
  return federation.hub === hub && name === clusterNameOf(hub, federation.name);
}

/** The cluster that `federation up` made for a member. Null: it was deleted, though another may have its name now. */
export async function memberSpecOf(hub: string, member: string): Promise<ClusterSpec | null> {
  const spec = await readSpec(clusterNameOf(hub, member)).catch(() => null);
  return spec !== null && belongsTo(hub, spec) ? spec : null;
}

/** Also of a cluster whose removal was interrupted. Null: there is none, or it cannot be read. */
export async function lastSpecOf(name: string): Promise<ClusterSpec | null> {
  const removed = `${dataDirectory(name)}/${layout.removedSpec}`;
  try {
    return await readSpec(name) ?? parseSpec(await readTextIfPresent(removed) ?? "", removed);
  } catch {
    return null;
  }
}

export async function hubNames(): Promise<string[]> {
  const specs = await Promise.all((await clusterNames()).map(readSpec));
  return specs.flatMap((spec) => spec !== null && isHub(spec) ? spec.name : []);
}

/** @throws CliError */
export async function requireHub(name: string): Promise<ClusterSpec> {
  const spec = await readSpec(checkName(name));
  if (spec !== null && isHub(spec)) return spec;
  const others = await hubNames();
  throw notReadyError(`No federation named "${name}"`, {
    hint: others.length > 0
      ? `choose one with --name: ${others.join(", ")}`
      : `${federationCommand(spec === null ? name : defaultHub, "up")} makes one`,
  });
}

/** A command line for a hint. */
export function federationCommand(hub: string, words: string): string {
  return `deno task cluster federation ${words}${hub === defaultHub ? "" : ` --name ${hub}`}`;
}

/** The hub's context in the federation's kubeconfig. No member may have this name. */
export const hubContext = "hub";
