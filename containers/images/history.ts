import type { ImageRecord } from "./catalog.ts";
import type { Content } from "./content.ts";
import { readImage } from "./storage.ts";
import type { HistoryStep } from "./types.ts";

/** Steps that made no layer have none: the others take the layers in their order. */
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
