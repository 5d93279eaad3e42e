import { type Disk, DiskError } from "../../platform/mod.ts";

/** Syncs all ancestors, which a crashed start may have left unsynced. Unreadable ones are not ours, and are skipped. */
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
