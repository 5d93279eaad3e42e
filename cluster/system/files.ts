import { basename, dirname, join } from "node:path";
import { mapLimit } from "../../platform/async/mod.ts";
import { readText, withFile, writeText } from "../../platform/files.ts";
import { type Disk, DiskError } from "../../platform/mod.ts";
import { hostPlatform } from "./host.ts";

const syncsAtOnce = 16;

/** Returns null if the call throws. */
export function orNull<T>(read: () => T): T | null {
  try {
    return read();
  } catch {
    return null;
  }
}

/** Returns whether the path exists. Any error, such as a denied permission, counts as false. */
export function exists(path: string): boolean {
  return orNull(() => Deno.statSync(path)) !== null;
}

export function isSameFile(path: string, otherPath: string): boolean {
  const [first, second] = [path, otherPath].map((each) => orNull(() => Deno.statSync(each)));
  return !!first && first.dev === second?.dev && first.ino === second.ino;
}

/** Resolves the links in that part of a path which exists. */
export function resolveSymlinks(path: string): string {
  return orNull(() => Deno.realPathSync(path)) ??
    (dirname(path) === path ? path : join(resolveSymlinks(dirname(path)), basename(path)));
}

export function readProcLink(path: string): string {
  return orNull(() => Deno.readLinkSync(`/proc/${path}`)) ?? "";
}

/** Returns false only if the path is known not to exist. */
export function mayExist(path: string): Promise<boolean> {
  return Deno.stat(path).then(() => true, (error) => !(error instanceof Deno.errors.NotFound));
}

/** The text of a small file, or null when it cannot be read. */
export function tryRead(path: string): string | null {
  return orNull(() => Deno.readTextFileSync(path).trim());
}

/** Returns the sorted names in a directory, or null if there is no directory at that path. */
export function listDirectory(directory: string, disk: Disk = hostPlatform.disk): Promise<string[] | null> {
  return disk.list(directory).catch(async (error) => {
    // `stat` also fails if a file is in the place of a parent directory.
    if (error.cause?.name === "NotADirectory" || (await disk.stat(directory))?.isDirectory !== true) return null;
    throw error;
  });
}

export function writeAll(file: Pick<Deno.FsFile, "writeSync">, bytes: Uint8Array): void {
  for (let at = 0; at < bytes.length;) at += file.writeSync(bytes.subarray(at));
}

/** Replaces a file of the host by `Disk.writeFileAtomic`, through which goes every file that a cluster needs to start. */
export function writeDurableFile(path: string, text: string): Promise<void> {
  return writeText(hostPlatform.disk, path, text);
}

/** Syncs a directory with all below it. Before it is renamed into place, that keeps a loss of power from emptying its files. */
export async function syncTree(path: string): Promise<void> {
  const entries = await Array.fromAsync(Deno.readDir(path));
  await mapLimit(entries, syncsAtOnce, async ({ name, isDirectory, isFile }) => {
    if (isDirectory) await syncTree(`${path}/${name}`);
    else if (isFile) await withFile(hostPlatform.disk, `${path}/${name}`, { readOnly: true }, (file) => file.sync());
  });
  await hostPlatform.disk.syncDirectory(path);
}

/** Waits until the file system of this path has written back all its dirty pages. Only Linux's `sync` can name one. */
export async function syncFileSystem(path: string): Promise<void> {
  if (Deno.build.os !== "linux") return;
  await new Deno.Command("sync", { args: ["-f", path], stdin: "null", stdout: "null", stderr: "null" }).output();
}

/**
 * Replaces a file that only describes running processes. It is not synced, which saves milliseconds, so after a loss of
 * power it may be empty or old.
 */
export async function writeTransientFile(path: string, text: string): Promise<void> {
  const temporary = `${path}.${crypto.randomUUID().slice(0, 8)}.tmp`;
  try {
    await Deno.writeTextFile(temporary, text, { mode: 0o600 });
    await Deno.rename(temporary, path);
  } catch (error) {
    await Deno.remove(temporary).catch(() => {});
    throw error;
  }
}

export function readTextIfPresent(path: string, disk: Disk = hostPlatform.disk): Promise<string | null> {
  return readText(disk, path).catch((error) => {
    if (error instanceof DiskError && error.kind === "notFound") return null;
    throw error;
  });
}
