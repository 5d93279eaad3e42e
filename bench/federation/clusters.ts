import type { RestClient } from "../../client/mod.ts";
import type { ClusterSpec } from "../../cluster/model/spec.ts";
import type { Platform } from "../../platform/mod.ts";

export interface Clusters {
  readonly hub: ClusterSpec;
  readonly members: ReadonlyMap<string, RestClient>;
  readonly platform: Platform;
  readonly log: (line: string) => void;
}

export function secondsSince(startedAt: number, now = performance.now()): number {
  return Math.round((now - startedAt) / 10) / 100;
}
