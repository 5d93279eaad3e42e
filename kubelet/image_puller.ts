import { Semaphore } from "../platform/async/mod.ts";
import type { Clock } from "../platform/mod.ts";
import * as limits from "./limits.ts";
import type { ContainerRuntime, ImageInfo, RegistryCredentials } from "./runtime/types.ts";

export interface PullResult {
  readonly image: ImageInfo;
  /** The duration including the time spent queued. `pullMs` excludes it. */
  readonly totalMs: number;
  readonly pullMs: number;
}

/** Limits concurrent pulls. Requests for the same image with the same credentials share one pull. */
export interface ImagePuller {
  pull(reference: string, credentials: readonly RegistryCredentials[]): Promise<PullResult>;
}

export function createImagePuller(runtime: ContainerRuntime, clock: Clock): ImagePuller {
  const semaphore = new Semaphore(limits.maxPullsAtOnce);
  const running = new Map<string, Promise<{ image: ImageInfo; pullMs: number }>>();
  return {
    async pull(reference, credentials) {
      const requestedAt = clock.monotonic();
      const key = JSON.stringify([reference, credentials]);
      let pull = running.get(key);
      if (pull === undefined) {
        pull = semaphore.run(async () => {
          const startedAt = clock.monotonic();
          const image = await runtime.pullImage(reference, credentials);
          return { image, pullMs: clock.monotonic() - startedAt };
        }).finally(() => running.delete(key));
        running.set(key, pull);
      }
      return { ...await pull, totalMs: clock.monotonic() - requestedAt };
    },
  };
}

/**
 * Copies the newest locally built or loaded image with this name, from this host or the `from` hosts, into this host's
 * store. Returns false if there is none.
 */
export type CopyImage = (reference: string, from: "controlPlanes" | "workers") => Promise<boolean>;
