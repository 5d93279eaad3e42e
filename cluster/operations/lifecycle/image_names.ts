/**
 * The names of images belong to a cluster's data: a pod must not start a backup's program on newer files. They are in the
 * shared image store, which a restore cannot swap, so it swaps a file with the names that are to be set.
 */
import { removeDurably, writeText } from "../../../platform/files.ts";
import type { Platform } from "../../../platform/mod.ts";
import { clusterPaths } from "../../directory/mod.ts";
import { readTextIfPresent } from "../../system/mod.ts";

export interface ImageName {
  readonly name: string;
  readonly id: string;
}

/** Has these names set before the data in `directory` are next used. */
export async function requestImageNames(
  directory: string,
  names: readonly ImageName[],
  { disk }: Platform,
): Promise<void> {
  await writeText(disk, `${directory}/${clusterPaths.imageNames}`, JSON.stringify(names) + "\n");
}

/** Carries out {@linkcode requestImageNames}, if it was called. */
export async function applyRequestedImageNames(directory: string, platform: Platform): Promise<void> {
  const path = `${directory}/${clusterPaths.imageNames}`;
  const text = await readTextIfPresent(path, platform.disk);
  if (text === null) return;
  await setImageNames(JSON.parse(text), platform);
  await removeDurably(platform.disk, path);
}

/** Gives each name to its image, unless that has been removed meanwhile. */
export async function setImageNames(names: readonly ImageName[], platform: Platform): Promise<void> {
  if (names.length === 0) return;
  // Imported lazily, because only a restore needs the image store here.
  const store = await (await import("../../host/images/mod.ts")).openImageStore(platform);
  const present = new Set((await store.list()).map(({ id }): string => id));
  for (const { name, id } of names) if (present.has(id)) await store.tag(id, name);
}
