import { type Disk, DiskError } from "../../platform/mod.ts";

/**
 * A new directory is as durable as the name it has in its parent, and so on up. Before its first file every one is
 * synced: an earlier start may have made them and died. One that we may not open was not made by us.
 */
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
