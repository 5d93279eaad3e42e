/** A map keyed by exact host name, by wildcard (`*.example.org`), or by "" for any host. */
export type ByHost<T> = ReadonlyMap<string, T>;

/** A wildcard matches one label in Ingresses and certificates, and any number in the Gateway API. */
export type WildcardMode = "oneLabel" | "anyLabels";

/** Returns the first defined result of `pick` over the entries that match `host`, most specific first. */
export function findByHost<T, R>(
  entries: ByHost<T>,
  host: string,
  wildcards: WildcardMode,
  pick: (entry: T) => R | undefined,
): R | undefined {
  let dot = 0;
  for (let name = entries.size === 1 && entries.has("") ? "" : host;;) {
    const entry = entries.get(name);
    const found = entry === undefined ? undefined : pick(entry);
    if (found !== undefined || name === "") return found;
    dot = dot > 0 && wildcards === "oneLabel" ? -1 : host.indexOf(".", dot + 1);
    name = dot < 0 ? "" : `*${host.slice(dot)}`;
  }
}

/** Returns whether `pattern` matches `host`, which may itself be a wildcard. */
export function matchesHostPattern(pattern: string, host: string, wildcards: WildcardMode): boolean {
  if (pattern === "" || pattern === host) return true;
  if (!pattern.startsWith("*.") || !host.endsWith(pattern.slice(1))) return false;
  return wildcards === "anyLabels" || host.indexOf(".") === host.length - pattern.length + 1;
}

/** Returns the lowercase host of an authority, without port or trailing dot. */
export function hostOf(authority: string): string {
  const colon = authority.endsWith("]") ? -1 : authority.lastIndexOf(":");
  const host = (colon < 0 ? authority : authority.slice(0, colon)).toLowerCase();
  return host.endsWith(".") ? host.slice(0, -1) : host;
}
