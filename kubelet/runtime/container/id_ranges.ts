import { fromUtf8 } from "../../../base/bytes.ts";
import type { UserMapping } from "../../../containers/mod.ts";
import type { Disk } from "../../../platform/mod.ts";
import { readEnd } from "../../files.ts";
import { RuntimeError } from "../types.ts";
import type { Found } from "./images.ts";

/**
 * The user IDs that containers can have: all of the machine's; in a rootless cluster 65,537 if the user has a
 * subordinate range; or else the user's own alone.
 */
export type IdRange = "machine" | "range" | "one";

/** As many as an image may name. */
const idsOfPod = 65_536;

/**
 * For a pod with `hostUsers: false`. Of the machine's ids it gets some that no other pod of the cluster has, told apart by the
 * last half of its address. A range has no more than those of one pod: there its root has rights over the pod alone, and
 * its ids are those of the user's other pods.
 */
export async function usersOf(ip: string, range: IdRange, disk: Pick<Disk, "readFile">): Promise<UserMapping> {
  if (range === "machine") {
    const [, , worker = 0, host = 0] = ip.split(".").map(Number);
    const ids = [[0, (worker * 256 + host) * idsOfPod, idsOfPod]] as const;
    return { uids: ids, gids: ids };
  }
  const [uids, gids] = await Promise.all(["uid_map", "gid_map"].map(async (name) => {
    return sameIds(fromUtf8(await disk.readFile(`/proc/self/${name}`)));
  }));
  return { uids: uids ?? [], gids: gids ?? [] };
}

/** Each id is itself. The kernel takes no range that lies in several of those which `map` has. */
export function sameIds(map: string): UserMapping["uids"] {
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

/** With these an image's script starts itself again as somebody else. */
const stepsDown = ["gosu", "su-exec"].flatMap((name) => {
  return ["usr/local/bin", "usr/bin", "usr/sbin", "sbin", "bin"].map((directory) => `${directory}/${name}`);
});

const moreIds = "give the cluster more (apt install uidmap, a line in /etc/subuid and /etc/subgid, stop and start)";

/**
 * Why a container that began as root may have failed where there is one user, and the remedy; null: not for that.
 * @param directory the container's, with its raw output
 */
export async function oneUserProblem({ root }: Found, directory: string, disk: Disk): Promise<string | null> {
  const tails = await Promise.all(["stdout", "stderr"].map((name) => readEnd(disk, `${directory}/${name}`, 4096)));
  const output = tails.map((bytes) => fromUtf8(bytes)).join("\n");
  if (/^E: set(groups|e[ug]id) \d+ failed/m.test(output)) {
    return `apt switches to the user _apt, and this cluster has one user: add -o APT::Sandbox::User=root, or ${moreIds}`;
  }
  const because = (how: string) =>
    `its image steps down from root by ${how}, and this cluster has one user: set runAsUser, or ${moreIds}`;
  // Every Debian has setpriv: only the container's output tells whether it was used.
  if (/setpriv: setres[ug]id failed/.test(output)) return because("setpriv");
  for (const layer of root.kind === "layers" ? root.lower : []) {
    for (const path of stepsDown) {
      if (await disk.inspect(`${layer}/${path}`).catch(() => null) === null) continue;
      return because(path.slice(path.lastIndexOf("/") + 1));
    }
  }
  return null;
}
