import type { ImageRecord } from "./catalog.ts";
import type { Content } from "./content.ts";
import { readImage } from "./storage.ts";
import type { HistoryStep } from "./types.ts";

/** Returns an image's history. Layers are assigned in order to the steps that are not marked as empty. */
export async function historyOf(content: Content, record: ImageRecord): Promise<HistoryStep[]> {
  const { document } = await readImage(content, record.manifest, record.names[0] ?? record.id);
  const layers = record.layers.values();
  return document.history.map(({ created, createdBy, comment, emptyLayer }) => ({
    createdAtMs: Date.parse(created) || 0,
    createdBy,
    comment,
    sizeBytes: emptyLayer ? 0 : layers.next().value?.blobBytes ?? 0,
  }));
}
