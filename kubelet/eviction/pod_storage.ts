import type { Pod } from "../../api/gen/types.ts";
import type { PodStorage } from "../core/eviction/storage_limits.ts";
import type { ContainerRuntime, ContainerStorage } from "../runtime/types.ts";
import type { Volumes } from "../volumes/types.ts";

export interface MeasuredStorage extends PodStorage {
  /** The storage of each container. Instances that have ended count too, since their files are still there. */
  readonly containers: readonly MeasuredContainer[];
  readonly files: number;
}

interface MeasuredContainer extends ContainerStorage {
  readonly bytes: number;
}

/** Measures the disk usage of a pod's emptyDir volumes, writable layers and logs. */
export async function measureStorage(
  pod: Readonly<Pod>,
  { runtime, volumes }: { readonly runtime: Pick<ContainerRuntime, "containerStorage">; readonly volumes: Volumes },
): Promise<MeasuredStorage> {
  const uid = pod.metadata?.uid ?? "";
  const localVolumes = (pod.spec?.volumes ?? []).filter(({ emptyDir }) =>
    emptyDir !== undefined && emptyDir.medium !== "Memory"
  );
  const sizes = await Promise.all(localVolumes.map(async ({ name }) => [name, await volumes.used(uid, name)] as const));
  const containers = await runtime.containerStorage?.(uid) ?? [];
  const ofContainers = containers.reduce((sum, { writableFiles }) => sum + writableFiles, 0);
  return {
    volumes: new Map(sizes.map(([name, { bytes }]) => [name, bytes])),
    containers: byName(containers),
    files: sizes.reduce((sum, [, { files }]) => sum + files, ofContainers),
  };
}

function byName(containers: readonly ContainerStorage[]): MeasuredContainer[] {
  const sums = new Map<string, MeasuredContainer>();
  for (const { name, writableBytes, writableFiles, logBytes } of containers) {
    const before = sums.get(name) ?? { writableBytes: 0, writableFiles: 0, logBytes: 0, bytes: 0 };
    sums.set(name, {
      name,
      writableBytes: before.writableBytes + writableBytes,
      writableFiles: before.writableFiles + writableFiles,
      logBytes: before.logBytes + logBytes,
      bytes: before.bytes + writableBytes + logBytes,
    });
  }
  return [...sums.values()];
}
