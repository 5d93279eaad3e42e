import { fromUtf8, utf8 } from "../../base/bytes.ts";
import { isRecord } from "../../base/json.ts";
import type { Disk } from "../../platform/mod.ts";
import { isDigest } from "../images/digest.ts";
import type { BuiltLayer, ImageWorkspace } from "../images/maker.ts";
import { maxCachedSteps } from "./limits.ts";

/** A part of every key. Raise it when a step's result changes, so that the layers of earlier releases are not reused. */
export const stepCacheVersion = 2;

/** Maps a digest of a step's inputs to the layer it produced, or to null if it changed no file. */
export interface StepCache {
  find(key: string): Promise<BuiltLayer | null | undefined>;
  keep(key: string, layer: BuiltLayer | null): Promise<void>;
}

/** Opens the cache file. It is rewritten under a lock, so concurrent builds do not lose each other's entries. */
export function openStepCache(
  disk: Disk,
  path: string,
  { has, exclusive }: Pick<ImageWorkspace, "has" | "exclusive">,
): StepCache {
  async function read(): Promise<Map<string, BuiltLayer | null>> {
    if (await disk.stat(path) === null) return new Map();
    try {
      const value: unknown = JSON.parse(fromUtf8(await disk.readFile(path)));
      const steps = isRecord(value) ? Object.entries(value) : [];
      return new Map(steps.flatMap(([key, step]): [string, BuiltLayer | null][] => {
        if (step === null) return [[key, null]];
        if (!isRecord(step) || !isDigest(step.diffId) || !isDigest(step.blob)) return [];
        return [[key, { diffId: step.diffId, blob: step.blob, blobBytes: Number(step.blobBytes) }]];
      }));
    } catch (error) {
      if (error instanceof SyntaxError) return new Map(); // A corrupt cache only causes steps to rerun.
      throw error;
    }
  }
  return {
    async find(key) {
      const layer = (await read()).get(key);
      return layer === undefined || layer === null || await has(layer) ? layer : undefined;
    },
    keep: (key, layer) =>
      exclusive("steps", async () => {
        const steps = await read();
        steps.delete(key);
        steps.set(key, layer);
        const recentSteps = [...steps].slice(-maxCachedSteps);
        await disk.writeFileAtomic(path, utf8(JSON.stringify(Object.fromEntries(recentSteps))));
      }),
  };
}
