import type { HostPathVolumeSource } from "../../api/gen/types.ts";
import { errorMessage } from "../../base/errors.ts";
import { pathParts } from "../../base/paths.ts";
import type { Disk, FileKind } from "../../platform/mod.ts";
import { resolveLinks } from "../files.ts";
import { type PathRestrictions, VolumeError } from "./types.ts";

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
  { isImmutable, withoutLinks = false }: PathRestrictions = {},
): Promise<void> {
  const { path, type = "" } = source;
  const target = await resolveLinks(disk, path);
  const found = target === null ? null : await disk.inspect(target);
  if (found === null && isImmutable) {
    throw new VolumeError(volume, `${path} does not exist, and the node has it on a read-only file system`);
  }
  const create = withoutLinks ? createWithoutSymlinks : createAt;
  if (type === "") {
    // Create a missing directory, as container runtimes do. If that fails, the mount reports the error.
    if (found === null) await create(disk, path, "directory").catch(() => {});
    return;
  }
  const requirement = typeRequirements[type];
  if (requirement === undefined) throw new VolumeError(volume, `${type} is an invalid volume type`);
  if (found?.kind === requirement.kind) return;
  if (found !== null || !type.endsWith("OrCreate")) {
    throw new VolumeError(volume, `hostPath type check failed: ${path} is not ${requirement.words}`);
  }
  try {
    await create(disk, path, requirement.kind);
  } catch (error) {
    throw new VolumeError(volume, errorMessage(error), { cause: error });
  }
}

async function createAt(disk: Disk, path: string, kind: FileKind): Promise<void> {
  if (kind === "directory") await disk.mkdir(path);
  else (await disk.open(path, { create: true })).close();
  await disk.setMode(path, kind === "directory" ? 0o755 : 0o644);
}

/** Creates a file or directory without following symlinks, because a pod could replace any parent with one. */
export async function createWithoutSymlinks(disk: Disk, path: string, kind: FileKind): Promise<void> {
  const parts = pathParts(path);
  // As in Kubernetes, the parent of a file must exist.
  for (let i = kind === "directory" ? 0 : parts.length - 1; i < parts.length; i++) {
    const parent = `/${parts.slice(0, i).join("/")}`;
    const current = `/${parts.slice(0, i + 1).join("/")}`;
    if (await disk.inspect(current) !== null) continue;
    await disk.pinned(parent, async (pin) => {
      if (kind === "directory") await disk.mkdir(`${pin}/${parts[i]}`);
      else (await disk.open(`${pin}/${parts[i]}`, { createNew: true })).close();
    });
    await disk.pinned(current, (pin) => disk.setMode(pin, kind === "directory" ? 0o755 : 0o644));
  }
}
