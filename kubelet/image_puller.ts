import { Semaphore } from "../platform/async/mod.ts";
import type { Clock } from "../platform/mod.ts";
import * as limits from "./limits.ts";
import type { ContainerRuntime, ImageInfo, RegistryCredentials } from "./runtime/types.ts";

export interface Pulled {
  readonly image: ImageInfo;
  /** With the wait for earlier pulls, and without. */
  readonly totalMs: number;
  readonly pullMs: number;
}

/** Pulls a few images at once; whoever wants the same image with the same credentials waits for the same pull. */
export interface ImagePuller {
  pull(reference: string, credentials: readonly RegistryCredentials[]): Promise<Pulled>;
}

export function createImagePuller(runtime: ContainerRuntime, clock: Clock): ImagePuller {
  const semaphore = new Semaphore(limits.maxPullsAtOnce);
  const running = new Map<string, Promise<{ image: ImageInfo; pullMs: number }>>();
  return {
    async pull(reference, credentials) {
      const askedAt = clock.monotonic();
      const key = JSON.stringify([reference, credentials]);
      let pull = running.get(key);
      if (pull === undefined) {
        pull = semaphore.run(async () => {
          const began = clock.monotonic();
          const image = await runtime.pullImage(reference, credentials);
          return { image, pullMs: clock.monotonic() - began };
        }).finally(() => running.delete(key));
        running.set(key, pull);
      }
      return { ...await pull, totalMs: clock.monotonic() - askedAt };
    },
  };
}

/**
 * Brings the newest image of this name that was built or loaded on this machine, or on one of those, into this one's
 * store. Returns false if there is none.
 */
export type CopyImage = (reference: string, from: "controlPlanes" | "workers") => Promise<boolean>;
