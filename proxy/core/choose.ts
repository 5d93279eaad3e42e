import type { Endpoint, Route } from "./table.ts";

/** An LRU map of each client's endpoint, for Services with session affinity. */
export interface AffinityMap {
  readonly entries: Map<string, { readonly key: string; readonly untilMs: number }>;
  readonly bound: number;
}

export function createAffinityMap(bound: number): AffinityMap {
  return { entries: new Map(), bound };
}

export interface EndpointQuery {
  readonly route: Route;
  readonly endpoints: readonly Endpoint[];
  readonly clientIP: string;
  /** The endpoints that already failed for this connection, as `ip:port`. */
  readonly tried: ReadonlySet<string>;
}

export function endpointKey(endpoint: Endpoint): string {
  return `${endpoint.ip}:${endpoint.port}`;
}

/**
 * Picks an endpoint: at random, or with session affinity the client's previous one if it still exists. A new client
 * with affinity is assigned by hash, so that another proxy makes the same choice if this one dies.
 * @param random in [0, 1) @param now milliseconds, monotonic
 * @returns null if no untried endpoint remains
 */
export function chooseEndpoint(
  choice: EndpointQuery,
  affinity: AffinityMap,
  random: number,
  now: number,
): Endpoint | null {
  const { route, clientIP, tried } = choice;
  const candidates = choice.endpoints.filter((each) => !tried.has(endpointKey(each)));
  if (candidates.length === 0) return null;
  const key = `${clientIP} ${route.clusterIP}:${route.port}`;
  if (route.affinityMs > 0) {
    const known = affinity.entries.get(key);
    const same = known !== undefined && known.untilMs > now
      ? candidates.find((each) => endpointKey(each) === known.key)
      : undefined;
    if (same !== undefined) {
      recordAffinity(affinity, key, same, now + route.affinityMs);
      return same;
    }
  }
  if (route.affinityMs === 0) return candidates[Math.floor(random * candidates.length)] ?? null;
  const chosen = chooseByHash(clientIP, candidates);
  recordAffinity(affinity, key, chosen, now + route.affinityMs);
  return chosen;
}

/** Picks by rendezvous hashing (Thaler and Ravishankar 1998), so that endpoint changes move few clients. */
function chooseByHash(clientIP: string, candidates: readonly Endpoint[]): Endpoint {
  const weight = (endpoint: Endpoint) => hash(`${clientIP} ${endpointKey(endpoint)}`);
  return candidates.reduce((best, each) => weight(each) > weight(best) ? each : best);
}

/** Computes FNV-1a with a final avalanche step, since addresses differ only in their last digits. */
function hash(text: string): number {
  let value = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) value = Math.imul(value ^ text.charCodeAt(i), 0x01000193);
  value = Math.imul(value ^ value >>> 16, 0x85ebca6b);
  value = Math.imul(value ^ value >>> 13, 0xc2b2ae35);
  return (value ^ value >>> 16) >>> 0;
}

function recordAffinity(affinity: AffinityMap, key: string, endpoint: Endpoint, untilMs: number): void {
  affinity.entries.delete(key);
  affinity.entries.set(key, { key: endpointKey(endpoint), untilMs });
  if (affinity.entries.size <= affinity.bound) return;
  for (const oldest of affinity.entries.keys()) {
    affinity.entries.delete(oldest);
    return;
  }
}
