/** Stands in for the metrics add-on in a simulation, in which pods use what their annotations say. */
import { handleRequest, parseMetricsPath } from "../../../addons/metrics/core/apis.ts";
import { simulateMeters } from "../../../addons/metrics/core/simulated.ts";
import type { Pod } from "../../../api/gen/types.ts";
import * as resources from "../../../api/resources.ts";
import type { RestClient } from "../../../client/types.ts";
import type { Clock } from "../../../platform/mod.ts";

/** Returns what the add-on would answer to a GET of `path`. @throws ApiError */
export async function readModelledMetrics(path: string, client: RestClient, clock: Clock): Promise<unknown> {
  const [pathname = "", query] = path.split("?");
  const parts = parseMetricsPath(pathname);
  const options = { namespace: parts.namespace, fieldSelector: "status.phase=Running" };
  const { items: pods } = await client.list<Pod>(resources.pods, options);
  const meters = simulateMeters(pods.map(({ spec }) => spec?.nodeName ?? ""), pods, clock.now());
  const view = {
    nodes: () => [],
    pods: () => pods,
    metersOf: (node: string) => meters.get(node),
    history: { of: () => [] },
    series: new Map(),
  };
  const request = { ...parts, query: Object.fromEntries(new URLSearchParams(query)), wantsTable: false };
  return handleRequest(request, view, clock.now());
}
