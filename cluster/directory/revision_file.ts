/** The file in the home directory that records the first revision of the latest restored or recovered store. */
import type { Disk } from "../../platform/mod.ts";
import { listDirectory } from "../system/mod.ts";
import { homeDirectory } from "./home.ts";

/** Returns the file's path, and that of the lock which its writer holds. */
export function revisionFile(): { readonly path: string; readonly lockPath: string } {
  const path = `${homeDirectory()}/.revision`;
  return { path, lockPath: `${path}.lock` };
}

/** Removes the temporary files of killed writers. It does nothing while a live writer holds the lock. */
export async function removeRevisionLeftovers(disk: Disk): Promise<void> {
  const entries = await listDirectory(homeDirectory(), disk) ?? [];
  const leftovers = entries.filter((entry) => /^\.revision\.[0-9a-f]{8}\.tmp$/.test(entry));
  if (leftovers.length === 0) return;
  const lock = await disk.tryLock(revisionFile().lockPath, { shared: false });
  if (lock === null) return;
  try {
    for (const entry of leftovers) await disk.remove(`${homeDirectory()}/${entry}`);
  } finally {
    lock.release();
  }
}
