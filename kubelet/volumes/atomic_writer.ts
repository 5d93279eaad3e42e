import { writeFile } from "../../platform/files.ts";
import type { VolumeFiles } from "../core/volume_files.ts";
import type { Disk } from "../../platform/mod.ts";
import { listIfPresent, readIfPresent } from "../files.ts";

const dataName = "..data";
const nextDataName = "..data_tmp";

/**
 * Publishes `files` in `directory` atomically, like upstream's AtomicWriter. They are written to a timestamped
 * directory, the `..data` symlink is switched to it, and the visible names are symlinks through `..data`. Programs that
 * watch it see a single change. Unchanged files are not rewritten.
 * @param stamp a unique name for the new directory
 * @param prepare called with the new directory before it is published
 */
export async function writeAtomically(
  disk: Disk,
  directory: string,
  files: VolumeFiles,
  stamp: string,
  prepare: (path: string) => Promise<void>,
): Promise<void> {
  const old = await linkAt(disk, `${directory}/${dataName}`);
  if (old === null || !await containsExactly(disk, `${directory}/${old}`, files)) {
    const next = `..${stamp}`;
    await disk.remove(`${directory}/${next}`, { recursive: true });
    await writeAll(disk, `${directory}/${next}`, files);
    await prepare(`${directory}/${next}`);
    await disk.remove(`${directory}/${nextDataName}`);
    await disk.link(next, `${directory}/${nextDataName}`);
    await disk.rename(`${directory}/${nextDataName}`, `${directory}/${dataName}`);
  }
  const names = new Set([...files.keys()].map((path) => path.split("/")[0] ?? ""));
  for (const name of names) {
    const path = `${directory}/${name}`;
    const target = `${dataName}/${name}`;
    if (await linkAt(disk, path) === target) continue;
    await disk.remove(path, { recursive: true });
    await disk.link(target, path);
  }
  const current = await linkAt(disk, `${directory}/${dataName}`);
  for (const name of await disk.list(directory)) {
    if (names.has(name) || name === dataName || name === current) continue;
    await disk.remove(`${directory}/${name}`, { recursive: true });
  }
}

async function linkAt(disk: Disk, path: string): Promise<string | null> {
  return (await disk.inspect(path))?.kind === "link" ? await disk.readLink(path) : null;
}

async function writeAll(disk: Disk, root: string, files: VolumeFiles): Promise<void> {
  await disk.mkdir(root);
  await disk.setMode(root, 0o755);
  for (const [path, { bytes, mode, uid }] of files) {
    const parts = path.split("/");
    for (let depth = 1; depth < parts.length; depth++) {
      const parent = `${root}/${parts.slice(0, depth).join("/")}`;
      await disk.mkdir(parent);
      await disk.setMode(parent, 0o755);
    }
    await writeFile(disk, `${root}/${path}`, bytes, { create: true });
    if (uid !== undefined) await disk.setOwner(`${root}/${path}`, { uid });
    await disk.setMode(`${root}/${path}`, mode);
  }
}

/** Returns whether `root` contains exactly these files. Modes are ignored, because fsGroup changes them. */
async function containsExactly(disk: Disk, root: string, files: VolumeFiles): Promise<boolean> {
  for (const [path, { bytes }] of files) {
    const found = await readIfPresent(disk, `${root}/${path}`).catch(() => null);
    if (found === null || found.length !== bytes.length || found.some((byte, i) => byte !== bytes[i])) return false;
  }
  return await countFiles(disk, root) === files.size;
}

async function countFiles(disk: Disk, directory: string): Promise<number> {
  let count = 0;
  for (const name of await listIfPresent(disk, directory)) {
    const path = `${directory}/${name}`;
    count += (await disk.inspect(path))?.kind === "directory" ? await countFiles(disk, path) : 1;
  }
  return count;
}
