import type { WritableLayer } from "../../../containers/mod.ts";
import type { Disk } from "../../../platform/mod.ts";
import { readPods } from "../local/records.ts";

/**
 * Returns the writable layer of a container's newest instance, or null if there is none.
 * @param dataDirectory the kubelet's data directory
 */
export async function findWritableLayer(
  disk: Disk,
  dataDirectory: string,
  { podUid, container }: { readonly podUid: string; readonly container: string },
): Promise<WritableLayer | null> {
  const { containers } = await readPods(disk, dataDirectory);
  const [newest] = containers
    .filter(({ stored }) => stored.container.podUid === podUid && stored.container.name === container)
    .sort((a, b) => b.stored.container.attempt - a.stored.container.attempt);
  if (newest === undefined) return null;
  const { stored, directory } = newest;
  const mounted = stored.config.mounts.map(({ containerPath }) => containerPath);
  return { imageId: stored.container.imageId, upper: `${directory}/upper`, mounted };
}
