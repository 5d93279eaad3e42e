/**
 * A new cluster's processes load while the CLI still generates their keys. A marker file holds them back meanwhile. So
 * while it exists, no key has been used, and all may be generated again.
 */
import type { Timers } from "../../platform/mod.ts";
import { exists } from "../system/mod.ts";
import { clusterPaths } from "./home.ts";

export function isPkiPending(directory: string): boolean {
  return exists(`${directory}/${clusterPaths.pendingPki}`);
}

/** The wait has no deadline, because `start` completes the keys of an `up` that was killed. */
export async function waitForPki(directory: string, timers: Timers): Promise<void> {
  for (let polls = 0; isPkiPending(directory); polls++) await timers.sleep(Math.min(5 + polls, 500));
}
