import type { PersistentVolume, Pod, Volume } from "../../api/gen/types.ts";
import { claimNameOf } from "../../api/volume_binding.ts";
import type { DiskSpace, Platform } from "../../platform/mod.ts";
import * as limits from "../limits.ts";
import type { ReadyVolume } from "./types.ts";

interface VolumeRecord {
  readonly plugin: string;
  isMounted: boolean;
  /** The claim and the directory of a persistent volume with a file system. */
  claim?: { readonly namespace: string; readonly persistentvolumeclaim: string; readonly path: string };
}

const plugins = {
  emptyDir: "empty-dir",
  configMap: "configmap",
  secret: "secret",
  downwardAPI: "downward-api",
  projected: "projected",
  hostPath: "host-path",
  local: "local-volume",
  image: "image",
} as const;

const operationBuckets = [0.1, 0.25, 0.5, 1, 2.5, 5, 10, 15, 25, 50, 120, 300, 600];

const spaceGauges: readonly (readonly [string, string, (space: DiskSpace) => number])[] = [
  ["capacity_bytes", "Size of the volume's file system.", (space) => space.totalBytes],
  ["available_bytes", "Bytes available there.", (space) => space.freeBytes],
  ["used_bytes", "Bytes not available there.", (space) => space.totalBytes - space.freeBytes],
  ["inodes", "Inodes of the volume's file system.", (space) => space.totalFiles],
  ["inodes_free", "Inodes free there.", (space) => space.freeFiles],
  ["inodes_used", "Inodes used there.", (space) => space.totalFiles - space.freeFiles],
];

/** The kubelet's metrics of volumes, with upstream's names. A pod's series end with the pod. */
export class VolumeMetrics {
  readonly #deps: Pick<Platform, "metrics" | "disk" | "timers">;
  readonly #byPod = new Map<string, Map<string, VolumeRecord>>();
  /** The `statfs` calls under way. A file system that hangs is asked only once, because each call occupies a thread. */
  readonly #reading = new Map<string, Promise<void>>();
  readonly #spaces = new Map<string, DiskSpace>();

  constructor(deps: Pick<Platform, "metrics" | "disk" | "timers">) {
    this.#deps = deps;
    deps.metrics.onCollect(() => this.#collect());
  }

  /**
   * Records an attempt to set up a volume.
   * @param outcome.ready null after a failure @param outcome.bound the PersistentVolume, if the volume is a bound claim
   */
  setUp(
    pod: Readonly<Pod>,
    volume: Volume,
    outcome: { ready: ReadyVolume | null; bound: PersistentVolume | undefined; seconds: number },
  ): void {
    const { metrics } = this.#deps;
    const { ready, bound, seconds } = outcome;
    const { uid = "", namespace = "" } = pod.metadata ?? {};
    const records = this.#byPod.getOrInsertComputed(uid, () => new Map());
    const plugin = pluginOf(bound?.spec ?? volume);
    // A volume stays mounted when its refresh fails.
    if (ready !== null || !records.has(volume.name)) {
      const record: VolumeRecord = { plugin, isMounted: ready !== null };
      const persistentvolumeclaim = claimNameOf(pod, volume);
      if (ready?.kind === "path" && persistentvolumeclaim !== undefined) {
        record.claim = { namespace, persistentvolumeclaim, path: ready.path };
      }
      records.set(volume.name, record);
    }
    const labels = { operation_name: "volume_mount", volume_plugin: plugin };
    metrics.histogram("storage_operation_duration_seconds", "Seconds to set up a volume.", operationBuckets)
      .observe(seconds, { ...labels, migrated: "false", status: ready === null ? "fail-unknown" : "success" });
    metrics.counter("storage_operation_errors_total", "Volumes that could not be set up.")
      .add(ready === null ? 1 : 0, labels);
  }

  forget(podUid: string): void {
    this.#byPod.delete(podUid);
  }

  /** Reads the space of the claims' file systems for the next scrape. One that is slow to answer is left out. */
  async refresh(): Promise<void> {
    const { disk, timers } = this.#deps;
    const paths = new Set(this.#records().flatMap(({ claim }) => claim?.path ?? []));
    for (const path of this.#spaces.keys()) if (!paths.has(path)) this.#spaces.delete(path);
    if (paths.size === 0) return;
    const read = (path: string) =>
      disk.space(path).then((space) => void this.#spaces.set(path, space), () => void this.#spaces.delete(path))
        .finally(() => this.#reading.delete(path));
    const { promise: timeout, resolve } = Promise.withResolvers<void>();
    const timer = timers.schedule(limits.volumeSpaceWaitMs, resolve);
    await Promise.race([Promise.all([...paths].map((path) => this.#reading.getOrInsertComputed(path, read))), timeout]);
    timer.cancel();
    for (const path of this.#reading.keys()) this.#spaces.delete(path);
  }

  #records(): VolumeRecord[] {
    return [...this.#byPod.values()].flatMap((records) => [...records.values()]);
  }

  #collect(): void {
    const { metrics } = this.#deps;
    const records = this.#records();
    const total = metrics.gauge("volume_manager_total_volumes", "Volumes that pods want, and that are set up.");
    total.clear();
    for (const [plugin_name, group] of Map.groupBy(records, ({ plugin }) => plugin)) {
      total.set(group.length, { plugin_name, state: "desired_state_of_world" });
      total.set(group.filter(({ isMounted }) => isMounted).length, { plugin_name, state: "actual_state_of_world" });
    }
    for (const [name, help, valueOf] of spaceGauges) {
      const gauge = metrics.gauge(`kubelet_volume_stats_${name}`, help);
      gauge.clear();
      for (const { path, ...labels } of records.flatMap(({ claim }) => claim ?? [])) {
        const space = this.#spaces.get(path);
        if (space !== undefined) gauge.set(valueOf(space), labels);
      }
    }
  }
}

/** Returns the name of the volume plug-in that upstream has for a volume's source. */
function pluginOf(source: { readonly csi?: { readonly driver: string } }): string {
  if (source.csi !== undefined) return `kubernetes.io/csi:${source.csi.driver}`;
  const name = Object.entries(plugins).find(([field]) => field in source)?.[1];
  return name === undefined ? "unknown" : `kubernetes.io/${name}`;
}
