/** Builds a rootfs of the host's programs alone: a skeleton with read-only bind mounts of package directories. */
import { type Disk, DiskError } from "../../platform/mod.ts";
import type { MountSpec, RootSpec } from "./types.ts";

const programDirectories = ["bin", "sbin", "lib", "lib32", "lib64", "libx32", "libexec", "share"];
/** These are bind-mounted. /opt, /usr/local/etc and /etc/ssl/private are not, because they hold private files. */
const directories = [
  ...["", "usr/", "usr/local/"].flatMap((prefix) => programDirectories.map((name) => prefix + name)),
  "nix/store",
  "gnu/store",
  "etc/alternatives",
  "etc/ca-certificates",
  "etc/pki/ca-trust",
  "etc/pki/tls/certs",
  "etc/ssl/certs",
].filter((name) => name !== "share" && name !== "libexec");
const files = ["passwd", "group", "nsswitch.conf", "ld.so.cache", "ld.so.conf", "services", "protocols", "os-release"];

export interface HostRootfs {
  readonly root: RootSpec & { readonly kind: "layers" };
  readonly mounts: readonly MountSpec[];
}

export function readOnlyMount(source: string, target: string, isFile: boolean): MountSpec {
  return { source, target, isFile, readOnly: true, recursiveReadOnly: true, propagation: "private" };
}

/** Creates `directory/path` and its parents so that any user may enter them. */
export async function makeSkeletonDirectory(disk: Disk, directory: string, path: string, mode = 0o755): Promise<void> {
  await disk.mkdir(`${directory}/${path}`);
  const parts = path.split("/");
  for (const index of parts.keys()) {
    await disk.setMode([directory, ...parts.slice(0, index + 1)].join("/"), index === parts.length - 1 ? mode : 0o755);
  }
}

/** @param directory the absolute path of the skeleton; it may already exist and be in use by running containers */
export async function prepareHostRootfs(disk: Disk, directory: string): Promise<HostRootfs> {
  const mounts: MountSpec[] = [];
  await makeSkeletonDirectory(disk, directory, "etc");
  for (const path of ["tmp", "var/tmp"]) await makeSkeletonDirectory(disk, directory, path, 0o1777);
  for (const name of directories) {
    const found = await disk.inspect(`/${name}`).catch(() => null);
    if (found?.kind === "directory") mounts.push(readOnlyMount(`/${name}`, `/${name}`, false));
    if (found?.kind !== "link" || await disk.inspect(`${directory}/${name}`) !== null) continue;
    if (name.includes("/")) await makeSkeletonDirectory(disk, directory, name.slice(0, name.lastIndexOf("/")));
    await disk.link(await disk.readLink(`/${name}`), `${directory}/${name}`);
  }
  await Promise.all(files.map(async (name) => {
    try {
      await disk.writeFileAtomic(`${directory}/etc/${name}`, await disk.readFile(`/etc/${name}`));
      await disk.setMode(`${directory}/etc/${name}`, 0o644);
    } catch (error) {
      if (!(error instanceof DiskError)) throw error; // Programs work without the file, as they do on the host.
    }
  }));
  return { root: { kind: "layers", lower: [directory] }, mounts };
}
