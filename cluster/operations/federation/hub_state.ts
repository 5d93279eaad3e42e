/** Stores the federation state that is local to this machine rather than in the hub's API. */
import { changeSpec, dataDirectory, ensureHome } from "../../directory/mod.ts";
import { lockFile } from "../../system/mod.ts";
import type { ClusterSpec } from "../../model/mod.ts";

/** Serializes `up`, `down`, `join` and `leave`. The file is outside the hub's directory, which may be deleted. */
export async function lockFederation(hub: string, waitMs: number): Promise<Disposable> {
  const holder = `another command that changes federation "${hub}"`;
  return await lockFile(`${await ensureHome()}/.federation-${hub}.lock`, holder, waitMs);
}

/** The members that `federation up` keeps running and registered. */
export function managedMembersOf({ federation }: ClusterSpec): readonly string[] {
  return federation?.role === "hub" ? federation.members : [];
}

export async function changeManagedMembers(
  hub: string,
  change: (members: readonly string[]) => readonly string[],
): Promise<void> {
  await changeSpec(
    dataDirectory(hub),
    (spec) => ({ ...spec, federation: { role: "hub", members: change(managedMembersOf(spec)) } }),
  );
}
