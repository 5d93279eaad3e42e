import type { HostPathVolumeSource } from "../../api/gen/types.ts";
import { errorMessage } from "../../base/errors.ts";
import type { Disk, FileKind } from "../../platform/mod.ts";
import { resolveLinks } from "../files.ts";
import { VolumeError } from "./types.ts";

/** The file kind that each hostPath `type` requires, with upstream's wording for the error. */
const typeRequirements: Readonly<Record<string, { readonly kind: FileKind; readonly words: string }>> = {
  Directory: { kind: "directory", words: "a directory" },
  DirectoryOrCreate: { kind: "directory", words: "a directory" },
  File: { kind: "file", words: "a file" },
  FileOrCreate: { kind: "file", words: "a file" },
  Socket: { kind: "socket", words: "a socket file" },
  CharDevice: { kind: "characterDevice", words: "a character device" },
  BlockDevice: { kind: "blockDevice", words: "a block device" },
};

/** Validates a hostPath against its `type`, and creates it if the type allows that. @throws VolumeError */
export async function checkHostPath(
  disk: Disk,
  volume: string,
  source: HostPathVolumeSource,
  mayCreate = true,
): Promise<void> {
  const { path, type = "" } = source;
  const target = await resolveLinks(disk, path);
  const found = target === null ? null : await disk.inspect(target);
  if (found === null && !mayCreate) {
    throw new VolumeError(volume, `${path} does not exist, and the node has it on a read-only file system`);
  }
  if (type === "") {
    // Create a missing directory, as container runtimes do. If that fails, the mount reports the error.
    if (found === null) await makeDirectory(disk, path).catch(() => {});
    return;
  }
  const requirement = typeRequirements[type];
  if (requirement === undefined) throw new VolumeError(volume, `${type} is an invalid volume type`);
  if (found?.kind === requirement.kind) return;
  if (found !== null || !type.endsWith("OrCreate")) {
    throw new VolumeError(volume, `hostPath type check failed: ${path} is not ${requirement.words}`);
  }
  try {
    if (requirement.kind === "directory") return await makeDirectory(disk, path);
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
