/** Checks the host's side of the nodes' mounts. */
import { resolve } from "node:path";
import { errorMessage } from "../../../base/errors.ts";
import type { Disk } from "../../../platform/mod.ts";
import { dataDirectory, homeDirectory } from "../../directory/mod.ts";
import type { WorkerOptions } from "../../model/mod.ts";
import { failedError, resolveSymlinks, usageError } from "../../system/mod.ts";

/** Makes the mounts' host paths absolute. As in kind and Docker, they are relative to the working directory. */
export function withAbsoluteMounts(options: WorkerOptions): WorkerOptions {
  const mounts = options.mounts?.map((mount) => ({ ...mount, hostPath: resolve(mount.hostPath) }));
  return { ...options, ...mounts && { mounts } };
}

/** Resolves the symlinks in the host paths once, before any pod could plant one in a mount that contains another. */
export function withResolvedMounts(options: WorkerOptions): WorkerOptions {
  const mounts = options.mounts?.map((mount) => ({ ...mount, hostPath: resolveSymlinks(mount.hostPath) }));
  return { ...options, ...mounts && { mounts } };
}

/** Creates missing host directories, as Docker does. @throws CliError if a mount is unusable or would be deleted */
export async function prepareMounts(cluster: string, { mounts = [] }: WorkerOptions, disk: Disk): Promise<void> {
  if (mounts.length === 0) return;
  const real = (path: string) => disk.realPath(path).catch(() => path);
  const own = [resolve(dataDirectory(cluster)), `${await real(homeDirectory())}/${cluster}`];
  for (const { hostPath, nodePath } of mounts) {
    const paths = [hostPath, await real(hostPath)];
    if (paths.some((path) => own.some((directory) => `${path}/`.startsWith(`${directory}/`)))) {
      throw usageError(
        `Cannot mount ${hostPath} at ${nodePath}: it is in the cluster's directory, and would be deleted with it`,
      );
    }
    try {
      if (await disk.stat(hostPath) !== null) continue;
      await Deno.mkdir(hostPath, { recursive: true });
    } catch (cause) {
      throw failedError(`Cannot mount ${hostPath} at ${nodePath}: ${errorMessage(cause)}`, {
        hint: "create it, or mount a directory that you may read",
        cause,
      });
    }
  }
}
