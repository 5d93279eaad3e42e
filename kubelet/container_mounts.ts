import type { Container, VolumeMount } from "../api/gen/types.ts";
import { errorMessage } from "../base/errors.ts";
import { expandStrictly } from "./core/env.ts";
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
    mounts.push(await mountOf(node, container, mount, volume, env));
  }
  for (const { name, devicePath } of node.runtime.reachable ? container.volumeDevices ?? [] : []) {
    const volume = volumes.get(name);
    if (volume?.kind !== "device") {
      throw new Error(`volume ${name} has volumeMode Filesystem, but is specified in volumeDevices`);
    }
    mounts.push({ hostPath: volume.path, containerPath: devicePath, readOnly: volume.readOnly, isDevice: true });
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

async function mountOf(
  node: NodeContext,
  container: Readonly<Container>,
  mount: VolumeMount,
  volume: ReadyVolume,
  env: Readonly<Record<string, string>>,
): Promise<Mount> {
  const subPath = subPathOf(container, mount, env);
  const propagation = mount.mountPropagation;
  const readOnly = (mount.readOnly ?? false) || volume.kind === "image" || volume.readOnly;
  const recursive = mount.recursiveReadOnly === "Enabled" || mount.recursiveReadOnly === "IfPossible";
  const common = {
    containerPath: mount.mountPath,
    readOnly,
    ...(propagation === "HostToContainer" || propagation === "Bidirectional" ? { propagation } as const : {}),
    ...(readOnly && recursive ? { recursiveReadOnly: true } : {}),
  };
  if (volume.kind === "image") return { hostPath: "", image: { reference: volume.reference, subPath }, ...common };
  if (subPath === "") return { hostPath: volume.path, ...common };
  const resolved = await node.volumes.subPath(volume.path, subPath).catch((error) => {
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
  const expanded = expandStrictly(mount.subPathExpr, env);
  if (expanded !== null) return expanded;
  throw new Error(
    `failed to expand subPath for volumeMount ${JSON.stringify(mount.name)} of container ` +
      JSON.stringify(container.name),
  );
}
