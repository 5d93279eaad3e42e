/**
 * Returns whether resourceVersion `a` is at least `b`, comparing them as decimal numbers of any length. "" and "0" sort
 * first. A restore raises the resourceVersion of lists and informers, but sets that of an object back, so two versions of
 * one object do not tell which is current.
 * @example
 * ```ts
 * atLeast("10", "9"); // true
 * ```
 */
export function atLeast(a: string, b: string): boolean {
  const x = digits(a);
  const y = digits(b);
  if (x.length !== y.length) return x.length > y.length;
  return x >= y;
}

/**
 * Returns the later of two resourceVersions.
 * @example
 * ```ts
 * latest("9", "10"); // "10"
 * ```
 */
export function latest(a: string, b: string): string {
  return atLeast(a, b) ? a : b;
}

/** Returns the resourceVersion from which a watch begins with the events of `version` itself. */
export function preceding(version: string): string {
  return atLeast(version, "2") ? String(BigInt(version) - 1n) : version;
}

function digits(version: string): string {
  return /^[0-9]+$/.test(version) ? version.replace(/^0+/, "") : "";
}
