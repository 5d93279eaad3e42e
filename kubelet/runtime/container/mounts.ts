import { toLatin1, utf8 } from "../../../base/bytes.ts";
import {
  type AllowedDevice,
  type ContainerSpec,
  type ImageStore,
  type Launcher,
  LaunchError,
  type MountSpec,
  resolveMountPoints,
  type StartedContainer,
} from "../../../containers/mod.ts";
import type { Archives, Disk } from "../../../platform/mod.ts";
import { cleanMountPath } from "../../core/nested_mounts.ts";
import { resolveLinks } from "../../files.ts";
import type { ContainerInstance } from "../local/driver.ts";
import { type Mount, RuntimeError } from "../types.ts";

const propagations = { None: "private", HostToContainer: "slave", Bidirectional: "shared" } as const;

/** Returns a container's volume mounts and the pod's shared files. @param shared the sandbox's directory */
export async function mountsOf(
  { config, directory, sandbox }: ContainerInstance,
  shared: string,
  parts: MountDeps,
): Promise<MountSpec[]> {
  const { disk } = parts;
  const mounts = await Promise.all(config.mounts.map((mount) => {
    const { image } = mount;
    return image === undefined ? volume(mount, disk) : imageVolume({ ...mount, image }, directory, parts);
  }));
  const taken = new Set(mounts.map(({ target }) => target));
  if (sandbox.config?.isolation?.hostIpc === true && !taken.has("/dev/shm")) {
    mounts.push(await volume({ hostPath: "/dev/shm", containerPath: "/dev/shm", readOnly: false }, disk));
  }
  for (const name of ["hostname", "resolv.conf"]) {
    const source = `${shared}/${name}`;
    if (taken.has(`/etc/${name}`) || await disk.stat(source) === null) continue;
    mounts.push({
      source,
      target: `/etc/${name}`,
      isFile: true,
      readOnly: config.isolation?.readOnlyRoot ?? false,
      recursiveReadOnly: false,
      propagation: "private",
    });
  }
  // Sort parents first, so that nested mounts are not hidden.
  return mounts.sort((a, b) => a.target.length - b.target.length);
}

/**
 * Starts a container, and retries with resolved mount points if one is behind a dangling symlink. That is rare, so the
 * layers are opened only after a failure.
 */
export async function startWithMounts(
  { launcher, archives }: { readonly launcher: Launcher; readonly archives: Pick<Archives, "openTree"> },
  spec: ContainerSpec,
): Promise<StartedContainer> {
  try {
    return await launcher.start(spec);
  } catch (error) {
    const isMissing = error instanceof LaunchError && error.code === "ENOENT" && /^(make|mount) \//.test(error.step);
    if (!isMissing || spec.root.kind !== "layers") throw error;
    const layers = spec.root.lower.map((directory) => archives.openTree(directory));
    try {
      return await launcher.start({ ...spec, mounts: resolveMountPoints(spec.mounts, layers) });
    } finally {
      for (const layer of layers) layer.close();
    }
  }
}

/** Returns the type and major and minor numbers of a container's device volumes. */
export async function devicesOf(
  { config }: ContainerInstance,
  { disk, archives }: { readonly disk: Disk; readonly archives: Pick<Archives, "openTree"> },
): Promise<AllowedDevice[]> {
  return await Promise.all(
    config.mounts.filter(({ isDevice }) => isDevice).map(async ({ hostPath, readOnly }) => {
      const path = await resolveLinks(disk, hostPath) ?? hostPath;
      const tree = archives.openTree("/");
      try {
        const node = tree.stat(toLatin1(utf8(path.slice(1))));
        // A CSI driver may publish a regular file instead of a device.
        if (node?.kind !== "block" && node?.kind !== "character") return [];
        return [{ type: node.kind === "block" ? "b" : "c", major: node.major, minor: node.minor, readOnly } as const];
      } finally {
        tree.close();
      }
    }),
  ).then((devices) => devices.flat());
}

export interface MountDeps {
  readonly disk: Disk;
  readonly images: Pick<ImageStore, "find" | "hold">;
}

/** Returns the mount of an image volume. Symlinks in its subPath cannot escape the image. */
async function imageVolume(
  { image: { reference, subPath }, containerPath }: Mount & { readonly image: NonNullable<Mount["image"]> },
  holder: string,
  { images }: MountDeps,
): Promise<MountSpec> {
  const image = await images.find(reference);
  if (image === null) throw new RuntimeError("start", `image "${reference}" is no longer on this node`);
  if (image.layers.length === 0) throw new RuntimeError("start", `image "${reference}" has no files`);
  await images.hold(image.id, holder);
  return {
    source: subPath.split("/").filter((part) => part !== "").join("/"),
    layers: image.layers.toReversed(),
    target: cleanMountPath(containerPath),
    isFile: false,
    readOnly: true,
    recursiveReadOnly: false,
    propagation: "private",
  };
}

async function volume(mount: Mount, disk: Disk): Promise<MountSpec> {
  const source = mount.hostPath;
  const info = await disk.stat(source);
  if (info === null) throw new RuntimeError("start", `${source} does not exist: it cannot be mounted`);
  return {
    source,
    target: cleanMountPath(mount.containerPath),
    isFile: !info.isDirectory,
    readOnly: mount.readOnly,
    recursiveReadOnly: mount.recursiveReadOnly ?? false,
    propagation: propagations[mount.propagation ?? "None"],
    isDevice: mount.isDevice === true && (await disk.inspect(source))?.kind !== "file",
    withoutLinks: mount.withoutLinks ?? false,
  };
}
