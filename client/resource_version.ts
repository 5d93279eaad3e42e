/**
 * Returns whether resourceVersion `a` is at least `b`, comparing them as decimal numbers of any length. "" and "0" sort
 * first. Outside the store and the watch cache, only this function interprets resourceVersions.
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

function digits(version: string): string {
  return /^[0-9]+$/.test(version) ? version.replace(/^0+/, "") : "";
}
