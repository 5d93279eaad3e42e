/** Builds the file system with which a container starts. */
import { utf8 } from "../../../base/bytes.ts";
import { formatResolvConf, type ModelLaunch, podHostsFile, podNames } from "../../../kubelet/portable.ts";
import type { Clock } from "../../../platform/mod.ts";
import { ContainerFiles, type Mount, type User } from "./files.ts";
import type { Image } from "./images.ts";
import { clusterDomain, dnsSettingsOf } from "./resolver.ts";
import { ensureInode, type Inode, newDirectory, type VolumeStorage } from "./storage.ts";

export interface RootOptions {
  readonly launch: ModelLaunch;
  readonly image: Image;
  readonly user: User;
  readonly isReadOnly: boolean;
  readonly workingDir: string;
  readonly terminationMessagePath: string;
  /** Gets what is written to the standard output of the container's first process. */
  log(bytes: Uint8Array): void;
}

const partialDirectories = ["/bin", "/dev", "/etc", "/lib", "/proc", "/sys", "/usr", "/usr/bin", "/usr/sbin", "/var"];

/** @throws Error if a mount does not fit its place */
export function rootFilesOf(options: RootOptions, storage: VolumeStorage, clock: Clock): ContainerFiles {
  const { launch: { pod, podIP, mounts: volumes }, image } = options;
  const common = { uid: 0, modifiedAtMs: clock.now() };
  const fileOf = (text: string, mode = 0o644): Inode => ({ ...common, mode, bytes: utf8(text) });
  const root = newDirectory(common.modifiedAtMs);
  for (const path of [...partialDirectories, ...image.partialDirectories]) ensureInode(root, path).isPartial = true;
  for (const path of ["/home", options.workingDir, ...image.directories]) ensureInode(root, path);
  ensureInode(root, "/root").mode = 0o700;
  ensureInode(root, "/tmp").mode = 0o1777;
  for (const [path, text] of Object.entries(image.files)) {
    ensureInode(root, path, fileOf(text, text.startsWith("#!") ? 0o755 : 0o644));
  }
  for (const [path, target] of Object.entries(image.links)) ensureInode(root, path, { ...common, mode: 0o777, target });
  for (const fd of [1, 2]) ensureInode(root, `/proc/1/fd/${fd}`, { ...common, mode: 0o666, write: options.log });
  ensureInode(root, "/dev/null", { ...common, mode: 0o666, write: () => {} });
  const names = podNames(pod, clusterDomain);
  ensureInode(root, "/etc/hostname", fileOf(`${names.hostname}\n`));
  ensureInode(root, "/etc/hosts", fileOf(podHostsFile([podIP], names, pod.spec?.hostAliases ?? [])));
  ensureInode(root, "/etc/resolv.conf", fileOf(formatResolvConf(dnsSettingsOf(pod))));

  const mounts = new Map<string, Mount>();
  const files = new ContainerFiles({ inode: root, isReadOnly: options.isReadOnly }, mounts, options.user, clock);
  function mount(at: string, mounted: Mount): void {
    const isDirectory = mounted.inode.entries !== undefined;
    const { path, inode, parent, rest } = files.locate(at);
    const point = inode ?? ensureInode(parent, rest.join("/"), isDirectory ? undefined : fileOf(""));
    if (isDirectory !== (point.entries !== undefined)) {
      throw new Error(`error mounting a volume to rootfs at "${at}": not a directory`);
    }
    mounts.set(path, mounted);
  }
  const hasGroup = pod.spec?.securityContext?.fsGroup !== undefined;
  for (const each of volumes.toSorted((a, b) => a.containerPath.length - b.containerPath.length)) {
    const isGroupOwned = hasGroup && !each.hostPath.startsWith("/nodes/");
    const inode = ensureInode(storage.root, each.hostPath);
    mount(each.containerPath, { inode, isReadOnly: each.readOnly, isGroupOwned });
  }
  mount(options.terminationMessagePath, { inode: fileOf("", 0o666), isReadOnly: false });
  return files;
}
