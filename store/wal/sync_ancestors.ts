import { type Disk, DiskError } from "../../platform/mod.ts";

/** A crashed start may have created ancestors without syncing. One that we may not open is not ours, and is skipped. */
export async function syncAncestors(disk: Disk, directory: string): Promise<void> {
  for (let path = directory; path !== ""; path = path.slice(0, path.lastIndexOf("/"))) {
    const parent = path.slice(0, Math.max(path.startsWith("/") ? 1 : 0, path.lastIndexOf("/"))) || ".";
    try {
      await disk.syncDirectory(parent);
    } catch (error) {
      if (!(error instanceof DiskError && error.kind === "permission")) throw error;
    }
    if (!path.includes("/")) return;
  }
}
