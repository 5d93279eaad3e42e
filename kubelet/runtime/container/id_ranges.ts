import { fromUtf8 } from "../../../base/bytes.ts";
import type { UserMapping } from "../../../containers/mod.ts";
import type { Disk } from "../../../platform/mod.ts";
import { readTail } from "../../files.ts";
import { RuntimeError } from "../types.ts";
import type { ResolvedImage } from "./images.ts";

/**
 * The user IDs available to containers: all of the host's (`machine`), 65,537 in a rootless cluster with subordinate
 * IDs (`range`), or only the user's own (`one`).
 */
export type AvailableUserIds = "machine" | "range" | "one";

/** The number of IDs that a pod needs, which covers all IDs that an image may use. */
const idsOfPod = 65_536;

/**
 * Returns the ID mapping for a pod with `hostUsers: false`. With all host IDs, each pod gets a distinct block, selected
 * by the last two octets of its IP. A subordinate range fits only one block, so all pods share the same IDs, although
 * each pod's root is still privileged only in its own namespaces.
 */
export async function podUserMapping(
  ip: string,
  range: AvailableUserIds,
  disk: Pick<Disk, "readFile">,
): Promise<UserMapping> {
  if (range === "machine") {
    const [, , worker = 0, host = 0] = ip.split(".").map(Number);
    const ids = [[0, (worker * 256 + host) * idsOfPod, idsOfPod]] as const;
    return { uids: ids, gids: ids };
  }
  const [uids, gids] = await Promise.all(["uid_map", "gid_map"].map(async (name) => {
    return identityIdMapping(fromUtf8(await disk.readFile(`/proc/self/${name}`)));
  }));
  return { uids: uids ?? [], gids: gids ?? [] };
}

/** Returns an identity mapping. It is split like `map`, because a range may not span several parent ranges. */
export function identityIdMapping(map: string): UserMapping["uids"] {
  const ranges = map.trim().split("\n").map((line) => line.trim().split(/\s+/).map(Number));
  const ids = ranges.flatMap(([first = 0, , count = 0]) => {
    const end = Math.min(first + count, idsOfPod);
    return end > first ? [[first, first, end - first] as const] : [];
  });
  if (ids.reduce((sum, [, , count]) => sum + count, 0) === idsOfPod) return ids;
  throw new RuntimeError(
    "unsupported",
    "a pod with hostUsers: false needs 65,536 users, which takes root, or that many subordinate IDs in /etc/subuid and " +
      "/etc/subgid (apt install uidmap, then stop and start the cluster)",
  );
}

/** The tools with which entrypoint scripts drop privileges. */
const privilegeDropTools = ["gosu", "su-exec"].flatMap((name) => {
  return ["usr/local/bin", "usr/bin", "usr/sbin", "sbin", "bin"].map((directory) => `${directory}/${name}`);
});

const moreIdsHint = "give the cluster more (apt install uidmap, a line in /etc/subuid and /etc/subgid, stop and start)";

/**
 * Diagnoses a root container's failure when only one UID is mapped. Returns the cause and remedy, or null.
 * @param directory the container's directory, which holds its raw output
 */
export async function diagnoseSingleUidFailure(
  { root }: ResolvedImage,
  directory: string,
  disk: Disk,
): Promise<string | null> {
  const tails = await Promise.all(["stdout", "stderr"].map((name) => readTail(disk, `${directory}/${name}`, 4096)));
  const output = tails.map((bytes) => fromUtf8(bytes)).join("\n");
  if (/^E: set(groups|e[ug]id) \d+ failed/m.test(output)) {
    return `apt switches to the user _apt, and this cluster has one user: add -o APT::Sandbox::User=root, or ${moreIdsHint}`;
  }
  const because = (how: string) =>
    `its image steps down from root by ${how}, and this cluster has one user: set runAsUser, or ${moreIdsHint}`;
  // All Debian images contain setpriv, so only the output shows whether it was used.
  if (/setpriv: setres[ug]id failed/.test(output)) return because("setpriv");
  for (const layer of root.kind === "layers" ? root.lower : []) {
    for (const path of privilegeDropTools) {
      if (await disk.inspect(`${layer}/${path}`).catch(() => null) === null) continue;
      return because(path.slice(path.lastIndexOf("/") + 1));
    }
  }
  return null;
}
