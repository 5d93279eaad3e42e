import type { Container, VolumeMount } from "../api/gen/types.ts";
import { errorMessage } from "../base/errors.ts";
import { expandVariablesStrictly } from "./core/env.ts";
import { mountAt, mountsBelow } from "./core/node_mounts.ts";
import type { NodeContext, StartRequest } from "./node_context.ts";
import type { Mount } from "./runtime/types.ts";
import type { ReadyVolume } from "./volumes/types.ts";

const hostsPath = "/etc/hosts";
const defaultMessagePath = "/dev/termination-log";

/**
 * Returns a container's mounts: its volumes and, if it is isolated, kubelet-managed files such as /etc/hosts.
 * @throws Error with a user-facing message
 */
export async function mountsOf(
  node: NodeContext,
  request: StartRequest,
  volumes: ReadonlyMap<string, ReadyVolume>,
  env: Readonly<Record<string, string>>,
): Promise<Mount[]> {
  const { pod, container, podIP, attempt } = request;
  const mounts: Mount[] = [];
  for (const mount of container.volumeMounts ?? []) {
    const volume = volumes.get(mount.name);
    if (volume === undefined) throw new Error(`container ${container.name} mounts ${mount.name}: no such volume`);
    if (volume.kind === "device") {
      throw new Error(`volume ${mount.name} has volumeMode Block, but is specified in volumeMounts`);
    }
    const subPath = subPathOf(container, mount, env);
    const own = await mountOf(node, container, mount, ...innermost(volume, subPath));
    mounts.push(own, ...submountsOf(own, volume, subPath));
  }
  for (const { name, devicePath } of node.runtime.reachable ? container.volumeDevices ?? [] : []) {
    const volume = volumes.get(name);
    if (volume?.kind !== "device") {
      throw new Error(`volume ${name} has volumeMode Filesystem, but is specified in volumeDevices`);
    }
    const { path: hostPath, readOnly, withoutLinks } = volume;
    mounts.push({ hostPath, containerPath: devicePath, readOnly, isDevice: true, ...withoutLinks && { withoutLinks } });
  }
  const { files } = node;
  if (!node.runtime.isolates || files === null) return mounts;
  const isUnmounted = (containerPath: string) => !mounts.some((each) => each.containerPath === containerPath);
  if (podIP !== "" && isUnmounted(hostsPath)) {
    mounts.push({ hostPath: await files.hosts(pod, podIP), containerPath: hostsPath, readOnly: false });
  }
  const messagePath = container.terminationMessagePath || defaultMessagePath;
  if (isUnmounted(messagePath)) {
    const hostPath = await files.terminationMessageFile(pod.metadata?.uid ?? "", container.name, attempt);
    mounts.push({ hostPath, containerPath: messagePath, readOnly: false });
  }
  return mounts;
}

/** Returns the volume and the subPath to mount. A subPath may lead into one of the node's mounts. */
function innermost(volume: ReadyVolume, subPath: string): [ReadyVolume, string] {
  const mount = volume.kind === "path" ? mountAt(volume.submounts ?? [], subPath) : null;
  if (mount === null) return [volume, subPath];
  const { hostPath: path, readOnly, rest } = mount;
  return [{ kind: "path", path, readOnly, isImmutable: readOnly, withoutLinks: true }, rest.slice(1)];
}

/** Returns the node's mounts that a container sees through a volume of one of their parents. */
function submountsOf(parent: Mount, volume: ReadyVolume, subPath: string): Mount[] {
  // These mounts would propagate into the cluster's directory, and backups would then copy the host's files.
  if (volume.kind !== "path" || parent.propagation === "Bidirectional") return [];
  return mountsBelow(volume.submounts ?? [], subPath).map(({ hostPath, nodePath, readOnly }) => ({
    hostPath,
    withoutLinks: true,
    containerPath: parent.containerPath.replace(/\/+$/, "") + nodePath,
    readOnly: readOnly || parent.readOnly,
    recursiveReadOnly: readOnly || parent.readOnly,
  }));
}

async function mountOf(
  node: NodeContext,
  container: Readonly<Container>,
  mount: VolumeMount,
  volume: ReadyVolume,
  subPath: string,
): Promise<Mount> {
  const isImmutable = volume.kind === "path" && volume.isImmutable === true;
  const propagation = mount.mountPropagation;
  const readOnly = (mount.readOnly ?? false) || volume.kind === "image" || volume.readOnly;
  const recursive = isImmutable || mount.recursiveReadOnly === "Enabled" || mount.recursiveReadOnly === "IfPossible";
  const common = {
    containerPath: mount.mountPath,
    readOnly,
    ...(propagation === "HostToContainer" || propagation === "Bidirectional" ? { propagation } as const : {}),
    ...(readOnly && recursive ? { recursiveReadOnly: true } : {}),
  };
  if (volume.kind === "image") return { hostPath: "", image: { reference: volume.reference, subPath }, ...common };
  const withoutLinks = volume.withoutLinks === true;
  if (subPath === "") return { hostPath: volume.path, ...withoutLinks && { withoutLinks }, ...common };
  const resolved = await node.volumes.subPath(volume.path, subPath, volume).catch((error) => {
    const why = errorMessage(error);
    throw new Error(
      `failed to prepare subPath for volumeMount ${JSON.stringify(mount.name)} of container ` +
        `${JSON.stringify(container.name)}: ${why}`,
    );
  });
  // A plain process gets a symlink, which must follow ConfigMap updates. A bind mount uses the resolved path.
  if (!node.runtime.isolates) return { hostPath: `${volume.path}/${subPath}`, ...common };
  return { hostPath: resolved, withoutLinks: true, ...common };
}

function subPathOf(
  container: Readonly<Container>,
  mount: VolumeMount,
  env: Readonly<Record<string, string>>,
): string {
  if (!mount.subPathExpr) return mount.subPath ?? "";
  const expanded = expandVariablesStrictly(mount.subPathExpr, env);
  if (expanded !== null) return expanded;
  throw new Error(
    `failed to expand subPath for volumeMount ${JSON.stringify(mount.name)} of container ` +
      JSON.stringify(container.name),
  );
}
