import { getPath, isRecord } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import type { ResourceInfo } from "../../api/resources.ts";
import {
  snapshotGroup,
  type VolumeSnapshot,
  type VolumeSnapshotClass,
  volumeSnapshotClasses,
  type VolumeSnapshotContent,
  volumeSnapshotContents,
  volumeSnapshots,
} from "../../api/snapshots.ts";
import type { Informer, InformerHandlers } from "../../client/mod.ts";
import type { Informers } from "../informers.ts";

/** An informer for a kind whose CRD may not exist. It is empty while the CRD is absent. */
export type OptionalCrdInformer<T extends KubeObject> = Pick<
  Informer<T>,
  "get" | "list" | "byIndex" | "subscribe" | "hasSynced"
>;

export interface SnapshotInformers {
  readonly snapshots: OptionalCrdInformer<VolumeSnapshot>;
  readonly contents: OptionalCrdInformer<VolumeSnapshotContent>;
  readonly snapshotClasses: OptionalCrdInformer<VolumeSnapshotClass>;
  /** @throws while an informer has not synced, because a missing object proves nothing until then */
  requireListed(): void;
  /** Returns whether the CRDs are our add-on's. Separately installed ones come with their own snapshot controller. */
  ownsSnapshots(): boolean;
}

export function watchSnapshotKinds(informers: Informers): SnapshotInformers {
  const kinds = {
    snapshots: follow<VolumeSnapshot>(informers, volumeSnapshots, ["source"]),
    contents: follow<VolumeSnapshotContent>(informers, volumeSnapshotContents, ["source", "volumeSnapshotRef"]),
    snapshotClasses: follow<VolumeSnapshotClass>(informers, volumeSnapshotClasses, []),
  };
  return {
    ...kinds,
    requireListed() {
      if (Object.values(kinds).some((kind) => !kind.hasSynced)) throw new Error("snapshots are still being listed");
    },
    ownsSnapshots() {
      const definition = informers.customResourceDefinitions.get(`${volumeSnapshots.resource}.${snapshotGroup}`);
      return definition?.metadata?.labels?.["app.kubernetes.io/managed-by"] === "sauropod";
    },
  };
}

/** @param needed required spec fields. Objects without them, which a third-party CRD may admit, are ignored. */
function follow<T extends KubeObject>(
  informers: Informers,
  { type }: ResourceInfo,
  needed: string[],
): OptionalCrdInformer<T> {
  let current: Informer<KubeObject> | undefined;
  const subscribers: InformerHandlers<T>[] = [];
  const isFullObject = (object: Readonly<KubeObject> | undefined): object is Readonly<T> =>
    object !== undefined && needed.every((field) => isRecord(getPath(object, "spec", field)));
  informers.onWatched(({ info, informer }) => {
    if (info.type !== type) return;
    current = informer;
    informer.subscribe({
      added: (object) => isFullObject(object) && subscribers.forEach((each) => each.added?.(object)),
      updated: (old, next) =>
        isFullObject(next) &&
        subscribers.forEach((each) => isFullObject(old) ? each.updated?.(old, next) : each.added?.(next)),
      deleted,
    });
  });
  informers.onUndefined(({ informer }) => {
    if (informer !== current) return;
    current = undefined;
    informer.list().forEach(deleted);
  });
  function deleted(object: Readonly<KubeObject>): void {
    if (isFullObject(object)) subscribers.forEach((each) => each.deleted?.(object));
  }
  return {
    get: (key) => [current?.get(key)].find(isFullObject),
    list: () => current?.list().filter(isFullObject) ?? [],
    byIndex: (index, value) => current?.byIndex(index, value).filter(isFullObject) ?? [],
    subscribe: (handlers) => void subscribers.push(handlers),
    get hasSynced() {
      return current?.hasSynced ?? true;
    },
  };
}
