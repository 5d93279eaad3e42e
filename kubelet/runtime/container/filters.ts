import { seccompFilter, type SeccompSetting } from "../../../containers/mod.ts";
import type { Disk } from "../../../platform/mod.ts";
import * as limits from "../../limits.ts";

/** Returns the compiled seccomp filter for a container. @throws {SeccompError} */
export type SeccompFilterLookup = (
  setting: SeccompSetting,
  capabilities: readonly string[],
) => Promise<Uint8Array | null>;

/** Creates a cache of compiled seccomp filters. Localhost profiles are not cached, because their files may change. */
export function createSeccompFilterLookup(disk: Disk, processor: "x86_64" | "aarch64"): SeccompFilterLookup {
  const cache = new Map<string, Uint8Array | null>();
  return async (setting, capabilities) => {
    const key = "path" in setting ? null : JSON.stringify([setting.type, capabilities]);
    const found = key === null ? undefined : cache.get(key);
    if (found !== undefined) return found;
    const filter = await seccompFilter(setting, disk, { processor, capabilities });
    if (key === null) return filter;
    if (cache.size >= limits.maxCachedSeccompFilters) cache.clear();
    cache.set(key, filter);
    return filter;
  };
}
