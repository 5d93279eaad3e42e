import type { Endpoint, Route } from "./table.ts";

/** The endpoint that each client was sent to, for Services with affinity. The least recently used entries go first. */
export interface AffinityMap {
  readonly entries: Map<string, { readonly key: string; readonly untilMs: number }>;
  readonly bound: number;
}

export function createAffinityMap(bound: number): AffinityMap {
  return { entries: new Map(), bound };
}

export interface Choice {
  readonly route: Route;
  readonly endpoints: readonly Endpoint[];
  readonly clientIP: string;
  /** Endpoints that did not answer for this very connection, as `ip:port`. */
  readonly tried: ReadonlySet<string>;
}

export function endpointKey(endpoint: Endpoint): string {
  return `${endpoint.ip}:${endpoint.port}`;
}

/**
 * Picks an endpoint: the client's own when the service has affinity and that endpoint is still there, otherwise any. With
 * affinity a client that nobody remembers gets the endpoint that any proxy would give it: should the one that served it die,
 * the next one goes on the same way.
 * @param random in [0, 1) @param now milliseconds, monotonic
 * @returns null when there is none left to try
 */
export function choose(choice: Choice, affinity: AffinityMap, random: number, now: number): Endpoint | null {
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
      remember(affinity, key, same, now + route.affinityMs);
      return same;
    }
  }
  if (route.affinityMs === 0) return candidates[Math.floor(random * candidates.length)] ?? null;
  const chosen = nearest(clientIP, candidates);
  remember(affinity, key, chosen, now + route.affinityMs);
  return chosen;
}

/** Rendezvous hashing (Thaler and Ravishankar 1998): another endpoint more or less moves no more clients than it must. */
function nearest(clientIP: string, candidates: readonly Endpoint[]): Endpoint {
  const weight = (endpoint: Endpoint) => hash(`${clientIP} ${endpointKey(endpoint)}`);
  return candidates.reduce((best, each) => weight(each) > weight(best) ? each : best);
}

/** FNV-1a, then mixed until every bit depends on every other: addresses differ in their last digits only. */
function hash(text: string): number {
  let value = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) value = Math.imul(value ^ text.charCodeAt(i), 0x01000193);
  value = Math.imul(value ^ value >>> 16, 0x85ebca6b);
  value = Math.imul(value ^ value >>> 13, 0xc2b2ae35);
  return (value ^ value >>> 16) >>> 0;
}

function remember(affinity: AffinityMap, key: string, endpoint: Endpoint, untilMs: number): void {
  affinity.entries.delete(key);
  affinity.entries.set(key, { key: endpointKey(endpoint), untilMs });
  if (affinity.entries.size <= affinity.bound) return;
  for (const oldest of affinity.entries.keys()) {
    affinity.entries.delete(oldest);
    return;
  }
}
