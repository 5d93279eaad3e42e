import type { HostPathVolumeSource, PersistentVolume, Pod, Volume } from "../../api/gen/types.ts";
import { allContainers, podLimits } from "../../api/pods.ts";
import { integerValue, parseInteger } from "../../api/quantity.ts";
import { claimNameOf, diskAnnotation, isCrashTestVolume, localVolumeHandle } from "../../api/volume_binding.ts";
import type { Features } from "../../api/versions/mod.ts";
import { errorMessage } from "../../base/errors.ts";
import type { RestClient } from "../../client/mod.ts";
import { KeyedMutex } from "../../platform/async/mod.ts";
import type { Clock, Disk } from "../../platform/mod.ts";
import { hostPathOf } from "../core/csi_paths.ts";
import { nestedMountPoints } from "../core/nested_mounts.ts";
import type { HostMounts } from "../runtime/host_types.ts";
import type { NodeCsi } from "./csi/mod.ts";
import { type DesiredVolume, inlineVolume } from "./csi/publish.ts";
import { createDiskMeter } from "../disk_meter.ts";
import { resolveLinks } from "../files.ts";
import * as limits from "../limits.ts";
import { varLogOf } from "../runtime/pod_logs.ts";
import { writeAtomically } from "./atomic_writer.ts";
import { volumeOfClaim } from "./claims.ts";
import type { NodeDisks } from "./disks.ts";
import { checkHostPath } from "./host_path.ts";
import { findLocalVolume } from "./local_volume.ts";
import { type NodeFile, type NodeRoot, resolveNodePath } from "./node_root.ts";
import { applyFsGroup, applyPodFsGroup, unmappedIdHint } from "./ownership.ts";
import type { PodCertificates } from "./pod_certificates.ts";
import { filesOf } from "./sources.ts";
import { resolveSubPath } from "./sub_path.ts";
import { createTokens } from "./tokens.ts";
import type { VolumeMetrics } from "./volume_metrics.ts";
import { type ReadyVolume, type VolumeContext, VolumeError, type Volumes } from "./types.ts";

export interface VolumesDeps {
  /** Defaults to those of Kubernetes 1.36. */
  readonly features?: Features | undefined;
  readonly client: RestClient;
  readonly disk: Disk;
  readonly clock: Clock;
  /** If absent, memory-backed volumes are stored on disk. */
  readonly mounts?: HostMounts | undefined;
  /** Whether containers run under distinct UIDs, so that files are chowned. Otherwise the kubelet owns all files. */
  readonly hasOwners: boolean;
  /** The root directory of hostPath volumes. If absent, they refer to the host's own files. */
  readonly nodeRoot?: NodeRoot | undefined;
  /** The directory of this host's local volumes. If absent, each uses the path in its PersistentVolume. */
  readonly localVolumesDirectory?: string | undefined;
  /** Emits a Warning event on the pod. */
  readonly warn?: (pod: Readonly<Pod>, reason: string, message: string) => void;
  readonly volumeMetrics?: VolumeMetrics;
  readonly podCertificates?: PodCertificates | undefined;
  readonly csi?: Pick<NodeCsi, "root" | "volumes"> | undefined;
  readonly disks?: Pick<NodeDisks, "setUp" | "isServed" | "release"> | undefined;
}

/** Creates the node's volume manager. Pod-scoped volumes are stored in `pods/UID/volumes/NAME`. */
export function createVolumes(dataDirectory: string, deps: VolumesDeps): Volumes {
  const { client, disk, clock, mounts, hasOwners, csi, disks, podCertificates } = deps;
  /** The volumes that were last set up for each pod, and when. */
  const known = new Map<
    string,
    {
      readonly at: number;
      readonly marks: string;
      readonly volumes: ReadonlyMap<string, ReadyVolume>;
      /** The crash-test volumes among them, whose servers may have died since. Only a setup starts others. */
      readonly served: readonly PersistentVolume[];
    }
  >();
  const tokens = createTokens(client, clock);
  const meter = createDiskMeter(disk, clock);
  /** Serializes setup per pod, because its containers may start concurrently. */
  const mutex = new KeyedMutex();
  /** The PersistentVolume that a pod's claim was found bound to. */
  const bound = new WeakMap<Volume, PersistentVolume>();
  /** The paths of the `local` PersistentVolumes that each pod uses, if this kubelet has set them up. */
  const localPaths = new Map<string, Set<string>>();
  let stampCounter = 0;

  function directoryOf(podUid: string): string {
    return `${dataDirectory}/pods/${podUid}`;
  }

  /** Returns a unique directory name in upstream's format: `2026_01_31_10_00_00.123000001`. */
  function nextStamp(): string {
    stampCounter = (stampCounter + 1) % 1_000_000;
    const now = new Date(clock.now()).toISOString().replace(/[-:T]/g, "_").replace("Z", "");
    return now + String(stampCounter).padStart(6, "0");
  }

  /** Sets up a pod-scoped volume: emptyDir, configMap, secret, downwardAPI or projected. */
  async function setUpPodScoped(pod: Readonly<Pod>, volume: Volume, context: VolumeContext): Promise<ReadyVolume> {
    const directory = `${directoryOf(pod.metadata?.uid ?? "")}/volumes/${volume.name}`;
    const group = hasOwners ? pod.spec?.securityContext?.fsGroup : undefined;
    if (volume.emptyDir !== undefined) {
      const inMemory = volume.emptyDir.medium === "Memory";
      await makeEmpty(directory, inMemory ? memorySize(pod, volume.emptyDir.sizeLimit, context) : null, group);
      // Propagation needs a shared mount, and the host's root is shared by default only under systemd.
      if (propagates(pod, volume.name)) await mounts?.share(directory);
      return { kind: "path", path: directory, readOnly: false };
    }
    const { configMap, secret, downwardAPI, projected } = volume;
    if ((configMap ?? secret ?? downwardAPI ?? projected) === undefined) {
      throw new VolumeError(volume.name, "volumes of this kind are not supported on this node");
    }
    // Create the directory while the API objects are fetched. Wait for both, so that a retry cannot overlap them.
    const directoryCreated = makeEmpty(directory, configMap === undefined ? limits.secretMountBytes : null, group);
    const [read] = await Promise.allSettled([
      filesOf(pod, volume, context, { client, tokens, podCertificates, features: deps.features }),
      directoryCreated,
    ]);
    await directoryCreated;
    if (read.status === "rejected") throw read.reason;
    const files = read.value;
    const owned = hasOwners ? files : new Map([...files].map(([path, { bytes, mode }]) => [path, { bytes, mode }]));
    const mountPoints = nestedMountPoints(pod, volume.name);
    await writeAtomically(disk, directory, { files: owned, mountPoints }, nextStamp(), async (path) => {
      if (group !== undefined) await applyFsGroup(disk, path, group, { readOnly: true });
    });
    return { kind: "path", path: directory, readOnly: true };
  }

  /**
   * Creates a world-writable directory. An existing one is left as containers have modified it.
   * @param memoryBytes the tmpfs size, or null for a directory on disk
   */
  async function makeEmpty(directory: string, memoryBytes: number | null, group: number | undefined): Promise<void> {
    const finish = async (path: string, mode: number) => {
      await disk.setMode(path, mode);
      if (group !== undefined) await applyFsGroup(disk, path, group, { readOnly: false });
    };
    if (memoryBytes !== null && mounts !== undefined) {
      if ((await mounts.below(directory)).includes(directory)) return;
      await disk.mkdir(directory);
      const size = Number.isFinite(memoryBytes) ? { sizeBytes: memoryBytes } : {};
      // Kubernetes leaves a tmpfs its default mode, which has the sticky bit.
      await mounts.mountMemory(directory, { ...size, mode: 0o1777 });
      return await finish(directory, 0o1777);
    }
    if (await disk.inspect(directory) !== null) return;
    // Prepare the directory under a temporary name, so that a crash cannot leave a half-initialized volume.
    const tempDirectory = `${directory}..new`;
    await disk.remove(tempDirectory, { recursive: true });
    await disk.mkdir(tempDirectory);
    await finish(tempDirectory, 0o777);
    await disk.rename(tempDirectory, directory);
  }

  async function setUpVolume(pod: Readonly<Pod>, volume: Volume, context: VolumeContext): Promise<ReadyVolume> {
    const { hostPath, image } = volume;
    if (hostPath !== undefined) return await setUpHostPath(pod, volume.name, hostPath);
    if (volume.csi !== undefined) return await setUpCsi(inlineVolume(pod, volume.name, volume.csi));
    if (image !== undefined) {
      const { reference = "", pullPolicy } = image;
      return { kind: "image", reference, ...(pullPolicy === undefined ? {} : { pullPolicy }) };
    }
    const claimName = claimNameOf(pod, volume);
    if (claimName !== undefined) {
      const found = await volumeOfClaim(client, pod, volume.name, claimName);
      bound.set(volume, found);
      return await setUpPersistent(pod, volume, found, context);
    }
    return await setUpPodScoped(pod, volume, context);
  }

  async function onHost(name: string, source: HostPathVolumeSource): Promise<ReadyVolume & { kind: "path" }> {
    await checkHostPath(disk, name, source);
    return { kind: "path", path: source.path, readOnly: false };
  }

  async function inNode(
    name: string,
    source: HostPathVolumeSource,
    { path, mount, submounts, withoutLinks }: NodeFile,
  ): Promise<ReadyVolume & { kind: "path" }> {
    const readOnly = mount?.readOnly ?? false;
    const pathLimits = { ...withoutLinks && { withoutLinks }, ...readOnly && { isImmutable: true } };
    await checkHostPath(disk, name, { ...source, path }, pathLimits);
    return { kind: "path", path, readOnly, ...pathLimits, ...submounts.length > 0 && { submounts } };
  }

  /** Prepares a path that leads into one of the node's mounts. Returns null for any other path. */
  async function inNodeMount(
    name: string,
    source: HostPathVolumeSource,
  ): Promise<ReadyVolume & { kind: "path" } | null> {
    if (deps.nodeRoot === undefined || deps.nodeRoot.mounts.length === 0) return null;
    const file = await resolveNodePath(disk, deps.nodeRoot, source.path);
    return file.entersMount ? await inNode(name, source, file) : null;
  }

  /**
   * Prepares a hostPath volume. The CSI directory is made a shared mount, so that a driver's mounts propagate to the
   * host and to other pods.
   */
  async function setUpHostPath(pod: Readonly<Pod>, name: string, source: HostPathVolumeSource): Promise<ReadyVolume> {
    const mounted = await inNodeMount(name, source);
    if (mounted !== null) return mounted;
    const logs = /^\/var\/log(\/(?:pods|containers)(?:\/.*)?)?\/?$/.exec(source.path);
    if (logs !== null) return await onHost(name, { ...source, path: varLogOf(dataDirectory) + (logs[1] ?? "") });
    const path = csi === undefined ? source.path : hostPathOf(source.path, csi.root);
    if (csi !== undefined && path !== source.path) await mutex.run(csi.root, async () => await mounts?.share(csi.root));
    const { nodeRoot } = deps;
    if (nodeRoot === undefined || path !== source.path) return await onHost(name, { ...source, path });
    if (propagates(pod, name)) await mutex.run(nodeRoot.directory, async () => await mounts?.share(nodeRoot.directory));
    return await inNode(name, source, await resolveNodePath(disk, nodeRoot, path));
  }

  async function setUpCsi(wanted: Omit<DesiredVolume, "tokens">): Promise<ReadyVolume> {
    if (csi === undefined) throw new VolumeError(wanted.name, "this node has no CSI drivers");
    const path = await csi.volumes.setUp({ ...wanted, tokens });
    return { kind: wanted.spec.volumeMode === "Block" ? "device" : "path", path, readOnly: wanted.readOnly };
  }

  async function setUpPersistent(
    pod: Readonly<Pod>,
    { name, persistentVolumeClaim }: Volume,
    volume: PersistentVolume,
    { isForNewSandbox = false, claimsInUse }: VolumeContext,
  ): Promise<ReadyVolume> {
    const { metadata, spec = {} } = volume;
    const { hostPath, local, csi } = spec;
    const readOnly = persistentVolumeClaim?.readOnly === true || csi?.readOnly === true;
    if (csi !== undefined) return await setUpCsi({ pod, name: metadata?.name ?? "", spec: { ...spec, csi }, readOnly });
    if (hostPath !== undefined) {
      const handle = localVolumeHandle(volume);
      const directory = deps.localVolumesDirectory;
      if (handle === undefined || directory === undefined) {
        const found = await inNodeMount(name, hostPath) ?? await onHost(name, hostPath);
        return { ...found, readOnly: readOnly || found.readOnly };
      }
      const path = await findLocalVolume(disk, name, hostPath, `${directory}/${handle}`);
      const isExclusive = isCrashTestVolume(volume) ||
        metadata?.annotations?.[diskAnnotation] === "true" && !spec.accessModes?.some((mode) => mode.endsWith("Many"));
      return { kind: "path", path: isExclusive && disks ? await disks.setUp(pod, volume, path) : path, readOnly };
    }
    if (local === undefined) {
      throw new VolumeError(name, `persistentvolume "${metadata?.name}" is of a kind that this node cannot mount`);
    }
    const isBlock = spec.volumeMode === "Block";
    const source = { path: local.path, type: isBlock ? "BlockDevice" : "Directory" };
    const mounted = await inNodeMount(name, source) ?? await onHost(name, source);
    const found = { ...mounted, readOnly: readOnly || mounted.readOnly };
    if (isBlock) return { ...found, kind: "device" };
    // As in Kubernetes, only the volume's first user applies its fsGroup, so running programs keep the modes they have set.
    await mutex.run(found.path, async () => {
      const isFirst = isForNewSandbox && !localPaths.values().some((paths) => paths.has(found.path)) &&
        !(await claimsInUse?.())?.has(`${spec.claimRef?.namespace}/${spec.claimRef?.name}`);
      if (hasOwners && !found.readOnly && isFirst) await applyPodFsGroup(disk, found.path, pod, found);
      localPaths.getOrInsert(pod.metadata?.uid ?? "", new Set()).add(found.path);
    });
    return found;
  }

  async function setUp(pod: Readonly<Pod>, context: VolumeContext): Promise<ReadonlyMap<string, ReadyVolume>> {
    const found = new Map<string, ReadyVolume>();
    // Try every volume, because the token comes last and must be renewed even if a driver or signer is down.
    let failure: VolumeError | undefined;
    async function setUpOne(volume: Volume): Promise<void> {
      const startedAt = clock.monotonic();
      try {
        const made = await setUpVolume(pod, volume, context);
        found.set(volume.name, made);
        if (made.kind === "path" && !known.has(pod.metadata?.uid ?? "")) {
          await checkPropagation(pod, volume.name, made.path);
        }
      } catch (error) {
        const message = errorMessage(error);
        failure ??= error instanceof VolumeError
          ? error
          : new VolumeError(volume.name, message + await unmappedIdHint(disk, message), { cause: error });
      }
      const seconds = (clock.monotonic() - startedAt) / 1000;
      deps.volumeMetrics?.setUp(pod, volume, {
        ready: found.get(volume.name) ?? null,
        bound: bound.get(volume),
        seconds,
      });
    }
    for (const group of concurrentGroupsOf(pod)) await Promise.all(group.map(setUpOne));
    if (failure !== undefined) throw failure;
    known.set(pod.metadata?.uid ?? "", {
      at: clock.monotonic(),
      marks: labelsAndAnnotationsOf(pod),
      volumes: found,
      served: (pod.spec?.volumes ?? []).flatMap((each) => bound.get(each) ?? []).filter(isCrashTestVolume),
    });
    return found;
  }

  /** Warns if mount propagation cannot work. The kubelet does not change the host's mounts to fix that. */
  async function checkPropagation(pod: Readonly<Pod>, name: string, path: string): Promise<void> {
    if (mounts?.isShared === undefined || !propagates(pod, name)) return;
    if (await mounts.isShared(await resolveLinks(disk, path) ?? path)) return;
    const message = `mountPropagation of volume "${name}" has no effect: ${path} is not on a shared mount. ` +
      "As root, mount --make-rshared / changes that; an emptyDir always propagates";
    deps.warn?.(pod, "MountPropagationIgnored", message);
  }

  async function unmount(podUid: string): Promise<void> {
    deps.volumeMetrics?.forget(podUid);
    localPaths.delete(podUid);
    await disks?.release(podUid);
    if (mounts === undefined) return;
    for (const path of await mounts.below(directoryOf(podUid))) await mounts.unmount(path);
  }

  return {
    setUp: (pod, context) => mutex.run(pod.metadata?.uid ?? "", () => setUp(pod, context)),
    recent(pod) {
      const { at, volumes } = known.get(pod.metadata?.uid ?? "") ?? { at: -Infinity, volumes: null };
      return clock.monotonic() - at < limits.volumeReuseMs && !projectsStatusFields(pod) ? volumes : null;
    },
    async mounted(podUid) {
      const last = known.get(podUid);
      for (const volume of last?.served ?? []) if (!await disks?.isServed(volume).catch(() => false)) return null;
      return last?.volumes ?? null;
    },
    subPath: (volume, subPath, pathLimits) => resolveSubPath(disk, volume, subPath, pathLimits),
    isStale(pod) {
      const last = known.get(pod.metadata?.uid ?? "");
      // A running pod without an entry was started by an earlier kubelet.
      if (last === undefined) return pod.status?.podIP !== undefined;
      if (tokens.forgetInvalidated(pod.metadata?.uid ?? "")) {
        // The volumes stay stale until a refresh succeeds.
        known.set(pod.metadata?.uid ?? "", { ...last, at: -Infinity });
        return true;
      }
      const fromApi = (pod.spec?.volumes ?? []).some(({ configMap, secret, downwardAPI, projected }) =>
        (configMap ?? secret ?? downwardAPI ?? projected) !== undefined
      );
      return fromApi &&
        (clock.monotonic() - last.at > limits.volumeRefreshMs || last.marks !== labelsAndAnnotationsOf(pod));
    },
    expireCredentials() {
      tokens.clear();
      podCertificates?.renewAll();
      for (const [uid, last] of known) known.set(uid, { ...last, at: -Infinity });
    },
    used: (podUid, volume) => meter.measure(`${directoryOf(podUid)}/volumes/${volume}`),
    release: (podUid) =>
      mutex.run(podUid, async () => {
        localPaths.delete(podUid);
        await disks?.release(podUid);
        await csi?.volumes.release(podUid);
      }),
    async unmount(podUid) {
      known.delete(podUid);
      await unmount(podUid);
    },
    async tearDown(podUid) {
      known.delete(podUid);
      tokens.forget(podUid);
      podCertificates?.forget(podUid);
      // Unmount first, because a recursive removal would descend into mounted volumes.
      await unmount(podUid);
      await disk.remove(directoryOf(podUid), { recursive: true });
    },
  };
}

function propagates(pod: Readonly<Pod>, volume: string): boolean {
  return allContainers(pod.spec).some(({ volumeMounts = [] }) =>
    volumeMounts.some(({ name, mountPropagation = "None" }) => name === volume && mountPropagation !== "None")
  );
}

/**
 * Returns a key whose change triggers a refresh. The downward API exposes this metadata, and changing an annotation is
 * the usual way to force a ConfigMap update.
 */
function labelsAndAnnotationsOf({ metadata }: Readonly<Pod>): string {
  return JSON.stringify([metadata?.labels, metadata?.annotations]);
}

/** Returns whether a volume exposes `status.*` fields, such as the pod IP, which change once the sandbox exists. */
function projectsStatusFields(pod: Readonly<Pod>): boolean {
  return (pod.spec?.volumes ?? []).some(({ downwardAPI, projected }) => {
    const items = [downwardAPI, ...(projected?.sources ?? []).map((source) => source.downwardAPI)];
    return items.some((each) => (each?.items ?? []).some(({ fieldRef }) => fieldRef?.fieldPath?.startsWith("status.")));
  });
}

/**
 * Returns the size of a volume in memory, which is never more than the node or the pod may use. Infinity means no
 * limit.
 */
function memorySize(pod: Readonly<Pod>, sizeLimit: string | undefined, context: VolumeContext): number {
  const bounds = [parseInteger(context.allocatable.memory ?? "0"), parseInteger(sizeLimit ?? "0")];
  const allHaveLimits = (pod.spec?.containers ?? []).every((each) => each.resources?.limits?.memory !== undefined);
  const podLimit = podLimits(pod).get("memory");
  if (podLimit !== undefined && allHaveLimits) bounds.push(integerValue(podLimit));
  return Math.min(...bounds.filter((each) => each > 0));
}

/**
 * Groups the volumes that wait for a driver, so that none waits for another's call. Inline volumes are kept apart from
 * claims, because the path of one depends on whether a PersistentVolume of its name is published already.
 */
function concurrentGroupsOf({ spec }: Readonly<Pod>): Iterable<Volume[]> {
  return Map.groupBy(
    spec?.volumes ?? [],
    (each) => each.csi ? "inline" : each.persistentVolumeClaim || each.ephemeral ? "claims" : each,
  ).values();
}
