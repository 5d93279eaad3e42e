import type { HostPathVolumeSource } from "../../api/gen/types.ts";
import { errorMessage } from "../../base/errors.ts";
import type { Disk, FileKind } from "../../platform/mod.ts";
import { resolveLinks } from "../files.ts";
import { VolumeError } from "./types.ts";

/** The kind of file that each `type` demands, with upstream's wording for the error. */
const demands: Readonly<Record<string, { readonly kind: FileKind; readonly words: string }>> = {
  Directory: { kind: "directory", words: "a directory" },
  DirectoryOrCreate: { kind: "directory", words: "a directory" },
  File: { kind: "file", words: "a file" },
  FileOrCreate: { kind: "file", words: "a file" },
  Socket: { kind: "socket", words: "a socket file" },
  CharDevice: { kind: "characterDevice", words: "a character device" },
  BlockDevice: { kind: "blockDevice", words: "a block device" },
};

/** Checks the machine's path as `type` asks, and makes it where that allows. @throws VolumeError */
export async function checkHostPath(disk: Disk, volume: string, source: HostPathVolumeSource): Promise<void> {
  const { path, type = "" } = source;
  const target = await resolveLinks(disk, path);
  const found = target === null ? null : await disk.inspect(target);
  if (type === "") {
    // As container runtimes do; what cannot be made will be said by whoever mounts it.
    if (found === null) await makeDirectory(disk, path).catch(() => {});
    return;
  }
  const demand = demands[type];
  if (demand === undefined) throw new VolumeError(volume, `${type} is an invalid volume type`);
  if (found?.kind === demand.kind) return;
  if (found !== null || !type.endsWith("OrCreate")) {
    throw new VolumeError(volume, `hostPath type check failed: ${path} is not ${demand.words}`);
  }
  try {
    if (demand.kind === "directory") return await makeDirectory(disk, path);
    (await disk.open(path, { create: true })).close();
    await disk.setMode(path, 0o644);
  } catch (error) {
    throw new VolumeError(volume, errorMessage(error), { cause: error });
  }
}

async function makeDirectory(disk: Disk, path: string): Promise<void> {
  await disk.mkdir(path);
  await disk.setMode(path, 0o755);
}
