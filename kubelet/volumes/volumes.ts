import type { HostPathVolumeSource, PersistentVolume, Pod, Volume } from "../../api/gen/types.ts";
import { allContainers, podLimits } from "../../api/pods.ts";
import { integerValue, parseInteger } from "../../api/quantity.ts";
import { claimNameOf, localVolumeHandle } from "../../api/volume_binding.ts";
import { errorMessage } from "../../base/errors.ts";
import type { RestClient } from "../../client/mod.ts";
import { KeyedMutex } from "../../platform/async/mod.ts";
import type { Clock, Disk } from "../../platform/mod.ts";
import { hostPathOf } from "../core/csi_paths.ts";
import type { HostMounts } from "../runtime/host_types.ts";
import type { NodeCsi } from "./csi/mod.ts";
import { inlineVolume, type WantedVolume } from "./csi/publish.ts";
import { createDiskMeter } from "../disk_meter.ts";
import { resolveLinks } from "../files.ts";
import * as limits from "../limits.ts";
import { varLogOf } from "../runtime/pod_logs.ts";
import { writeAtomically } from "./atomic_writer.ts";
import { volumeOfClaim } from "./claims.ts";
import { checkHostPath } from "./host_path.ts";
import { findLocalVolume } from "./local_volume.ts";
import { inNodeRoot } from "./node_root.ts";
import { giveToGroup, giveToPod, idsHint } from "./ownership.ts";
import type { PodCertificates } from "./pod_certificates.ts";
import { filesOf } from "./sources.ts";
import { resolveSubPath } from "./sub_path.ts";
import { createTokens } from "./tokens.ts";
import { type ReadyVolume, type VolumeContext, VolumeError, type Volumes } from "./types.ts";

export interface VolumesDeps {
  readonly client: RestClient;
  readonly disk: Disk;
  readonly clock: Clock;
  /** Absent: what should lie in memory lies on the disk. */
  readonly mounts?: HostMounts | undefined;
  /** Whether containers run as users of their own: then files are theirs. Otherwise all is the kubelet's. */
  readonly hasOwners: boolean;
  /** The directory below which hostPath volumes lie; absent: they name the host's own files. */
  readonly nodeRoot?: string | undefined;
  /** The directory of this machine's local volumes; absent: each is where its PersistentVolume says. */
  readonly localVolumesDirectory?: string | undefined;
  /** A Warning event of the pod. */
  readonly warn?: (pod: Readonly<Pod>, reason: string, message: string) => void;
  readonly podCertificates?: PodCertificates | undefined;
  readonly csi?: Pick<NodeCsi, "root" | "volumes"> | undefined;
}

/** Every volume of the node's pods, in `pods/UID/volumes/NAME` of the kubelet's directory or where it says itself. */
export function createVolumes(dataDirectory: string, deps: VolumesDeps): Volumes {
  const { client, disk, clock, mounts, hasOwners, csi, podCertificates } = deps;
  /** The volumes that were last set up for each pod, and when. */
  const known = new Map<
    string,
    { readonly at: number; readonly marks: string; readonly volumes: ReadonlyMap<string, ReadyVolume> }
  >();
  const tokens = createTokens(client, clock);
  const meter = createDiskMeter(disk, clock);
  /** Containers of one pod start together; its volumes are made once. */
  const mutex = new KeyedMutex();
  let stamps = 0;

  function directoryOf(podUid: string): string {
    return `${dataDirectory}/pods/${podUid}`;
  }

  /** Unlike any other, and in the words of upstream's: `2026_01_31_10_00_00.123000001`. */
  function nextStamp(): string {
    stamps = (stamps + 1) % 1_000_000;
    const now = new Date(clock.now()).toISOString().replace(/[-:T]/g, "_").replace("Z", "");
    return now + String(stamps).padStart(6, "0");
  }

  /** Volumes that are the pod's alone. */
  async function own(pod: Readonly<Pod>, volume: Volume, context: VolumeContext): Promise<ReadyVolume> {
    const directory = `${directoryOf(pod.metadata?.uid ?? "")}/volumes/${volume.name}`;
    const group = hasOwners ? pod.spec?.securityContext?.fsGroup : undefined;
    if (volume.emptyDir !== undefined) {
      const inMemory = volume.emptyDir.medium === "Memory";
      await makeEmpty(directory, inMemory ? memorySize(pod, volume.emptyDir.sizeLimit, context) : null, group);
      // Mounts propagate only below a shared mount, which the host's disk is only under systemd.
      if (propagates(pod, volume.name)) await mounts?.share(directory);
      return { kind: "path", path: directory, readOnly: false };
    }
    const { configMap, secret, downwardAPI, projected } = volume;
    if ((configMap ?? secret ?? downwardAPI ?? projected) === undefined) {
      throw new VolumeError(volume.name, "volumes of this kind are not supported on this node");
    }
    // The place is made while the API answers. Both end before anything is tried again.
    const place = makeEmpty(directory, configMap === undefined ? limits.secretMountBytes : null, group);
    const [read] = await Promise.allSettled([
      filesOf(pod, volume, context, { client, tokens, podCertificates }),
      place,
    ]);
    await place;
    if (read.status === "rejected") throw read.reason;
    const files = read.value;
    const owned = hasOwners ? files : new Map([...files].map(([path, { bytes, mode }]) => [path, { bytes, mode }]));
    await writeAtomically(disk, directory, owned, nextStamp(), async (path) => {
      if (group !== undefined) await giveToGroup(disk, path, group, { readOnly: true });
    });
    return { kind: "path", path: directory, readOnly: true };
  }

  /**
   * A directory for everyone, once: what containers made of it since is theirs.
   * @param memoryBytes null: on the disk
   */
  async function makeEmpty(directory: string, memoryBytes: number | null, group: number | undefined): Promise<void> {
    const finish = async (path: string) => {
      await disk.setMode(path, 0o777);
      if (group !== undefined) await giveToGroup(disk, path, group, { readOnly: false });
    };
    if (memoryBytes !== null && mounts !== undefined) {
      if ((await mounts.below(directory)).includes(directory)) return;
      await disk.mkdir(directory);
      const size = Number.isFinite(memoryBytes) ? { sizeBytes: memoryBytes } : {};
      await mounts.mountMemory(directory, { ...size, mode: 0o777 });
      return await finish(directory);
    }
    if (await disk.inspect(directory) !== null) return;
    // Made beside its place: a crash on the way leaves no volume that looks complete.
    const unfinished = `${directory}..new`;
    await disk.remove(unfinished, { recursive: true });
    await disk.mkdir(unfinished);
    await finish(unfinished);
    await disk.rename(unfinished, directory);
  }

  async function ready(pod: Readonly<Pod>, volume: Volume, context: VolumeContext): Promise<ReadyVolume> {
    const { hostPath, image } = volume;
    if (hostPath !== undefined) return await ofHost(pod, volume.name, hostPath);
    if (volume.csi !== undefined) return await ofDriver(inlineVolume(pod, volume.name, volume.csi));
    if (image !== undefined) {
      const { reference = "", pullPolicy } = image;
      return { kind: "image", reference, ...(pullPolicy === undefined ? {} : { pullPolicy }) };
    }
    const claimName = claimNameOf(pod, volume);
    if (claimName !== undefined) {
      const found = await volumeOfClaim(client, pod, volume.name, claimName);
      return await persistent(pod, volume, found);
    }
    return await own(pod, volume, context);
  }

  async function onHost(name: string, source: HostPathVolumeSource): Promise<ReadyVolume & { kind: "path" }> {
    await checkHostPath(disk, name, source);
    return { kind: "path", path: source.path, readOnly: false };
  }

  /**
   * Prepares a hostPath volume. Mounts that a driver's pod makes below the worker's directory must reach the machine,
   * and other pods from there.
   */
  async function ofHost(pod: Readonly<Pod>, name: string, source: HostPathVolumeSource): Promise<ReadyVolume> {
    const logs = /^\/var\/log(\/(?:pods|containers)(?:\/.*)?)?\/?$/.exec(source.path);
    if (logs !== null) return await onHost(name, { ...source, path: varLogOf(dataDirectory) + (logs[1] ?? "") });
    const path = csi === undefined ? source.path : hostPathOf(source.path, csi.root);
    if (csi !== undefined && path !== source.path) await mutex.run(csi.root, async () => await mounts?.share(csi.root));
    const { nodeRoot } = deps;
    if (nodeRoot === undefined || path !== source.path) return await onHost(name, { ...source, path });
    if (propagates(pod, name)) await mutex.run(nodeRoot, async () => await mounts?.share(nodeRoot));
    return await onHost(name, { ...source, path: await inNodeRoot(disk, nodeRoot, path) });
  }

  async function ofDriver(wanted: Omit<WantedVolume, "tokens">): Promise<ReadyVolume> {
    if (csi === undefined) throw new VolumeError(wanted.name, "this node has no CSI drivers");
    const path = await csi.volumes.setUp({ ...wanted, tokens });
    return { kind: wanted.spec.volumeMode === "Block" ? "device" : "path", path, readOnly: wanted.readOnly };
  }

  async function persistent(
    pod: Readonly<Pod>,
    { name, persistentVolumeClaim }: Volume,
    volume: PersistentVolume,
  ): Promise<ReadyVolume> {
    const { metadata, spec = {} } = volume;
    const { hostPath, local, csi } = spec;
    const readOnly = persistentVolumeClaim?.readOnly === true || csi?.readOnly === true;
    if (csi !== undefined) return await ofDriver({ pod, name: metadata?.name ?? "", spec: { ...spec, csi }, readOnly });
    if (hostPath !== undefined) {
      const [handle, directory] = [localVolumeHandle(volume), deps.localVolumesDirectory];
      if (handle === undefined || directory === undefined) return { ...await onHost(name, hostPath), readOnly };
      return { kind: "path", path: await findLocalVolume(disk, name, hostPath, `${directory}/${handle}`), readOnly };
    }
    if (local === undefined) {
      throw new VolumeError(name, `persistentvolume "${metadata?.name}" is of a kind that this node cannot mount`);
    }
    const isBlock = spec.volumeMode === "Block";
    await checkHostPath(disk, name, { path: local.path, type: isBlock ? "BlockDevice" : "Directory" });
    // Once: modes that the pod's programs have set since are theirs.
    const isFirst = !known.has(pod.metadata?.uid ?? "");
    if (hasOwners && !isBlock && !readOnly && isFirst) await giveToPod(disk, local.path, pod);
    return { kind: isBlock ? "device" : "path", path: local.path, readOnly };
  }

  async function setUp(pod: Readonly<Pod>, context: VolumeContext): Promise<ReadonlyMap<string, ReadyVolume>> {
    const found = new Map<string, ReadyVolume>();
    // All are tried: the token comes last, and must be renewed though a driver or a signer is away.
    let failure: VolumeError | undefined;
    for (const volume of pod.spec?.volumes ?? []) {
      try {
        const made = await ready(pod, volume, context);
        found.set(volume.name, made);
        if (made.kind === "path" && !known.has(pod.metadata?.uid ?? "")) {
          await checkPropagation(pod, volume.name, made.path);
        }
      } catch (error) {
        const message = errorMessage(error);
        failure ??= error instanceof VolumeError
          ? error
          : new VolumeError(volume.name, message + await idsHint(disk, message), { cause: error });
      }
    }
    if (failure !== undefined) throw failure;
    known.set(pod.metadata?.uid ?? "", { at: clock.monotonic(), marks: marksOf(pod), volumes: found });
    return found;
  }

  /** The mounts of the host are not the kubelet's to change. */
  async function checkPropagation(pod: Readonly<Pod>, name: string, path: string): Promise<void> {
    if (mounts?.isShared === undefined || !propagates(pod, name)) return;
    if (await mounts.isShared(await resolveLinks(disk, path) ?? path)) return;
    const message = `mountPropagation of volume "${name}" has no effect: ${path} is not on a shared mount. ` +
      "As root, mount --make-rshared / changes that; an emptyDir always propagates";
    deps.warn?.(pod, "MountPropagationIgnored", message);
  }

  async function unmount(podUid: string): Promise<void> {
    if (mounts === undefined) return;
    for (const path of await mounts.below(directoryOf(podUid))) await mounts.unmount(path);
  }

  return {
    setUp: (pod, context) => mutex.run(pod.metadata?.uid ?? "", () => setUp(pod, context)),
    recent(pod) {
      const { at, volumes } = known.get(pod.metadata?.uid ?? "") ?? { at: -Infinity, volumes: null };
      return clock.monotonic() - at < limits.volumeReuseMs && !hasAddress(pod) ? volumes : null;
    },
    subPath: (volume, subPath) => resolveSubPath(disk, volume, subPath),
    isStale(pod) {
      const last = known.get(pod.metadata?.uid ?? "");
      // A pod that runs and is not known was started by an earlier kubelet.
      if (last === undefined) return pod.status?.podIP !== undefined;
      const fromApi = (pod.spec?.volumes ?? []).some(({ configMap, secret, downwardAPI, projected }) =>
        (configMap ?? secret ?? downwardAPI ?? projected) !== undefined
      );
      return fromApi && (clock.monotonic() - last.at > limits.volumeRefreshMs || last.marks !== marksOf(pod));
    },
    expireCredentials() {
      tokens.clear();
      podCertificates?.renewAll();
      for (const [uid, last] of known) known.set(uid, { ...last, at: -Infinity });
    },
    used: (podUid, volume) => meter.measure(`${directoryOf(podUid)}/volumes/${volume}`),
    release: (podUid) => mutex.run(podUid, async () => await csi?.volumes.release(podUid)),
    async unmount(podUid) {
      known.delete(podUid);
      await unmount(podUid);
    },
    async tearDown(podUid) {
      known.delete(podUid);
      tokens.forget(podUid);
      podCertificates?.forget(podUid);
      // Removing goes into whatever is mounted below.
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

/** Files may show them; and to change one is the known way to have a changed ConfigMap mounted at once. */
function marksOf({ metadata }: Readonly<Pod>): string {
  return JSON.stringify([metadata?.labels, metadata?.annotations]);
}

/** Files that say where the pod is reached change once it has a sandbox. */
function hasAddress(pod: Readonly<Pod>): boolean {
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
  const everyLimited = (pod.spec?.containers ?? []).every((each) => each.resources?.limits?.memory !== undefined);
  const ofPod = podLimits(pod).get("memory");
  if (ofPod !== undefined && everyLimited) bounds.push(integerValue(ofPod));
  return Math.min(...bounds.filter((each) => each > 0));
}
