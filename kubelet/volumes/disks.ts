/**
 * The local volumes that one node uses at a time, as it would a cloud's disks. A controller attaches each to a node, and
 * leaves it there while that Node lists it as in use. A crash-test volume is also mounted through a server of its own.
 */
import type { PersistentVolume, Pod } from "../../api/gen/types.ts";
import { persistentVolumes } from "../../api/resources.ts";
import {
  crashTestNeedText,
  isCrashTestVolume,
  strictSyncParameter,
  uniqueDiskName,
  whyNotAttached,
} from "../../api/volume_binding.ts";
import type { RestClient } from "../../client/mod.ts";
import { KeyedMutex } from "../../platform/async/mod.ts";
import type { Platform } from "../../platform/mod.ts";
import * as limits from "../limits.ts";
import { diskPaths } from "../records/disk_paths.ts";
import type { HostMounts } from "../runtime/host_types.ts";

/** The processes that serve crash-test volumes. Each is known by the directory that the kubelet keeps for its volume. */
export interface CrashTestServers {
  isServing(directory: string): Promise<boolean>;
  /** Resolves once the volume is mounted. @throws Error with a user-facing message */
  start(
    volume: {
      readonly name: string;
      readonly directory: string;
      readonly backingDirectory: string;
      readonly isStrict: boolean;
    },
  ): Promise<void>;
  /** Ends the server, if there is one. Every write is kept. */
  stop(directory: string): Promise<void>;
}

export interface NodeDisksDeps extends Pick<Platform, "disk" | "timers"> {
  readonly nodeName: string;
  readonly client: RestClient;
  readonly mounts?: HostMounts | undefined;
  readonly crashTestServers?: CrashTestServers | undefined;
  /** Writes the Node's `status.volumesInUse`, which includes {@linkcode NodeDisks.inUse}. */
  readonly reportInUse: () => Promise<unknown>;
}

export class NodeDisks {
  readonly #root: string;
  readonly #deps: NodeDisksDeps;
  readonly #mutex = new KeyedMutex();
  /** The UIDs of the pods that use each disk. The files below the root say the same to the next kubelet. */
  readonly #users = new Map<string, Set<string>>();

  constructor(dataDirectory: string, deps: NodeDisksDeps) {
    this.#root = `${dataDirectory}/${diskPaths.disks}`;
    this.#deps = deps;
  }

  async load(): Promise<void> {
    const { disk } = this.#deps;
    const list = async (path: string) => await disk.inspect(path) === null ? [] : await disk.list(path);
    for (const name of await list(this.#root)) {
      const podUids = await list(`${this.#root}/${name}/${diskPaths.pods}`);
      if (podUids.length === 0) await this.#remove(name);
      else this.#users.set(name, new Set(podUids));
    }
  }

  inUse(): string[] {
    return [...this.#users.keys()].map(uniqueDiskName);
  }

  /** @returns the path that the pod's containers mount @throws Error with a user-facing message */
  async setUp(pod: Readonly<Pod>, volume: Readonly<PersistentVolume>, backingDirectory: string): Promise<string> {
    const { client, disk, nodeName, reportInUse } = this.#deps;
    const name = volume.metadata?.name ?? "";
    const podUid = pod.metadata?.uid ?? "";
    await this.#waitUntilAttached(volume);
    return await this.#mutex.run(name, async () => {
      const isNewUser = this.#users.get(name)?.has(podUid) !== true;
      if (isNewUser) {
        const pods = `${this.#root}/${name}/${diskPaths.pods}`;
        await disk.mkdir(pods);
        (await disk.open(`${pods}/${podUid}`, { create: true })).close();
        this.#users.getOrInsert(name, new Set()).add(podUid);
      }
      await reportInUse();
      // The controller is free to move the disk until the report has arrived.
      const problem = whyNotAttached(await client.get<PersistentVolume>(persistentVolumes, name), nodeName);
      if (problem !== null) {
        if (isNewUser) await this.#removeUser(name, podUid);
        throw new Error(problem);
      }
      return isCrashTestVolume(volume) ? await this.#mount(volume, backingDirectory) : backingDirectory;
    });
  }

  /** Returns whether a crash-test volume is mounted, and its server runs. It needs no API server. */
  async isServed({ metadata }: Readonly<PersistentVolume>): Promise<boolean> {
    const { mounts, crashTestServers } = this.#deps;
    const directory = `${this.#root}/${metadata?.name}`;
    if (mounts === undefined || !await crashTestServers?.isServing(directory)) return false;
    return (await mounts.below(`${directory}/${diskPaths.mount}`)).length > 0;
  }

  /** Gives up the disks of a pod whose containers have exited. It is idempotent. */
  async release(podUid: string): Promise<void> {
    for (const [name, users] of [...this.#users]) {
      if (!users.has(podUid)) continue;
      await this.#mutex.run(name, () => this.#removeUser(name, podUid));
      // The kubelet compares the Node with its volumes periodically, which makes up for a report that fails.
      await this.#deps.reportInUse().catch(() => {});
    }
  }

  /** Gives up the disks of pods that were deleted while no kubelet ran. */
  async releaseOrphans(hasPod: (uid: string) => boolean): Promise<void> {
    const podUids = [...this.#users.values()].flatMap((users) => [...users]);
    for (const uid of podUids) if (!hasPod(uid)) await this.release(uid);
  }

  /** The controller sees a new pod at the same time as this kubelet, so a short wait spares most pods a warning. */
  async #waitUntilAttached(volume: Readonly<PersistentVolume>): Promise<void> {
    const { client, timers, nodeName } = this.#deps;
    let problem = whyNotAttached(volume, nodeName);
    for (const pauseMs of limits.pendingPollDelaysMs) {
      if (problem === null) break;
      await timers.sleep(pauseMs);
      const current = await client.get<PersistentVolume>(persistentVolumes, volume.metadata?.name ?? "");
      problem = whyNotAttached(current, nodeName);
    }
    if (problem !== null) throw new Error(problem);
  }

  async #mount(volume: Readonly<PersistentVolume>, backingDirectory: string): Promise<string> {
    const { name = "", annotations } = volume.metadata ?? {};
    const { disk, mounts, crashTestServers: servers } = this.#deps;
    if (mounts === undefined || servers === undefined) throw new Error(`${crashTestNeedText}--runtime container`);
    const directory = `${this.#root}/${name}`;
    const mountPoint = `${directory}/${diskPaths.mount}`;
    if (await this.isServed(volume)) return mountPoint;
    // A server may outlive its mount, and one that was killed leaves a mount on which every call fails.
    await servers.stop(directory);
    await mounts.unmount(mountPoint);
    await disk.mkdir(mountPoint);
    await servers.start({ name, directory, backingDirectory, isStrict: annotations?.[strictSyncParameter] === "true" });
    return mountPoint;
  }

  async #removeUser(name: string, podUid: string): Promise<void> {
    const users = this.#users.get(name);
    if (!users?.has(podUid)) return;
    if (users.size > 1) await this.#deps.disk.remove(`${this.#root}/${name}/${diskPaths.pods}/${podUid}`);
    else await this.#remove(name);
    users.delete(podUid);
  }

  async #remove(name: string): Promise<void> {
    const { disk, mounts, crashTestServers } = this.#deps;
    const directory = `${this.#root}/${name}`;
    await crashTestServers?.stop(directory);
    await mounts?.unmount(`${directory}/${diskPaths.mount}`);
    // This removal is not recursive, so it fails rather than delete the files of a volume that is still mounted.
    await disk.remove(`${directory}/${diskPaths.mount}`);
    await disk.remove(directory, { recursive: true });
    this.#users.delete(name);
  }
}
