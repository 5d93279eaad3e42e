import { fromUtf8 } from "../../base/bytes.ts";
import { mountPoint } from "../../base/mountinfo.ts";
import type { Disk } from "../../platform/mod.ts";
import { MS } from "../syscalls/constants.ts";

/** What lists must know of the machine, and of who runs them. */
export interface HostInfo {
  /** As on a machine that has just begun to start: such a root cannot be left by `pivot_root`. */
  readonly rootIsRamfs: boolean;
  /** Who is not may mount nothing before it is in a sandbox with users of its own. */
  readonly isRoot: boolean;
  /** Not only of a user namespace. */
  readonly isHostRoot: boolean;
  /** An ordinary user may give a container the one id that is the user's own. */
  readonly hasSingleId: boolean;
  /** MS flags for access times. In a user namespace a new /proc or /sys must have those of the host's. */
  readonly atime: { readonly proc: number; readonly sys: number };
}

export async function readHostInfo(disk: Disk): Promise<HostInfo> {
  const [mounts, status, ids = ""] = await Promise.all(
    ["mountinfo", "status", "uid_map"].map(async (name) => fromUtf8(await disk.readFile(`/proc/self/${name}`))),
  );
  const isRoot = /^Uid:\s+\d+\s+0\s/m.test(status ?? "");
  return {
    rootIsRamfs: /^\S+ \S+ \S+ \/ \/ .* - (rootfs|ramfs) /m.test(mounts ?? ""),
    isRoot,
    isHostRoot: isRoot && /^\s*0\s+0\s+4294967295$/m.test(ids),
    hasSingleId: !isRoot || /^\s*0\s+\d+\s+1\s*$/.test(ids),
    atime: { proc: atimeFlags(mounts ?? "", "/proc"), sys: atimeFlags(mounts ?? "", "/sys") },
  };
}

function atimeFlags(mountinfo: string, path: string): number {
  const options = mountinfo.split("\n").findLast((line) => mountPoint(line) === path)?.split(" ")[5]?.split(",");
  if (options === undefined) return 0;
  const files = options.includes("noatime") ? MS.NOATIME : options.includes("relatime") ? 0 : MS.STRICTATIME;
  return files | (options.includes("nodiratime") ? MS.NODIRATIME : 0);
}
