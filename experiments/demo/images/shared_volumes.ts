/** The default StorageClass serves every node, whereas real storage may refuse a second one. */
import type { PersistentVolume } from "../../../api/gen/types.ts";
import { persistentVolumes } from "../../../api/resources.ts";
import type { RestClient } from "../../../client/types.ts";
import type { ContainerInstance } from "./container.ts";

function volumeUidsOf({ launch }: ContainerInstance): string[] {
  return launch.mounts.flatMap(({ hostPath }) => /^\/volumes\/([^/]+)/.exec(hostPath)?.[1] ?? []);
}

/** Marks a container that shares a ReadWriteOnce volume with one on another node. @param others is read at once */
export async function markSharedVolumes(
  container: ContainerInstance,
  others: Iterable<ContainerInstance>,
  client: RestClient,
): Promise<void> {
  const own = new Set(volumeUidsOf(container));
  if (own.size === 0) return;
  const shared = [...others].filter(({ node }) => node !== container.node).flatMap(volumeUidsOf).filter((uid) =>
    own.has(uid)
  );
  if (shared.length === 0) return;
  // Without an answer, no volume is known to allow many nodes.
  const list = await client.list<PersistentVolume>(persistentVolumes).catch(() => null);
  const allowsMany = (uid: string) =>
    list?.items.find(({ metadata }) => metadata?.uid === uid)?.spec?.accessModes?.some((mode) => mode.endsWith("Many"));
  if (!shared.every(allowsMany)) {
    container.mark("the limit of a ReadWriteOnce volume to one node, which this pod exceeds,");
  }
}
