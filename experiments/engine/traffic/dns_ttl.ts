/** Reads how long clients may cache the answers of the cluster's DNS. */
import { isReverseName } from "../../../addons/dns/core/addresses.ts";
import { limitedTtl } from "../../../addons/dns/core/cache.ts";
import { settingsFromCorefile } from "../../../addons/dns/core/configuration.ts";
import { CorefileError } from "../../../addons/dns/core/corefile.ts";
import { defaultCorefile } from "../../../addons/dns/manifests.ts";
import type { ConfigMap } from "../../../api/gen/types.ts";
import { configMaps } from "../../../api/resources.ts";
import { ApiError, type RestClient } from "../../../client/mod.ts";

function ttlMsOf(corefile: string): number | undefined {
  const [seconds] = settingsFromCorefile(corefile).blocks.flatMap(({ cluster, cache }) => {
    if (cluster === null) return [];
    return limitedTtl(cache, cluster.zones.find((zone) => !isReverseName(zone)) ?? [], cluster.ttlSeconds);
  });
  return seconds === undefined ? undefined : seconds * 1_000;
}

export const defaultDnsTtlMs = ttlMsOf(defaultCorefile) ?? 0;

/** Returns the TTL in the cluster's Corefile, or the default if there is none that the DNS would accept. */
export async function dnsTtlMsOf(client: RestClient): Promise<number> {
  try {
    const { data } = await client.get<ConfigMap>(configMaps, "coredns", "kube-system");
    return ttlMsOf(data?.Corefile ?? "") ?? defaultDnsTtlMs;
  } catch (error) {
    if (error instanceof CorefileError || error instanceof ApiError && error.code === 404) return defaultDnsTtlMs;
    throw error;
  }
}
