import { toLatin1 } from "../../base/bytes.ts";

/** Longer keys use `toLatin1`, which limits the number of arguments on the stack. */
const directKeyBytes = 256;

/**
 * Like {@linkcode toLatin1}, optimized for keys, which every operation converts two or three times. For a typical key
 * `apply` takes 0.35 us, whereas spreading takes 2 us.
 */
export function keyText(key: Uint8Array): string {
  // `apply` accepts any array-like, including a Uint8Array.
  return key.length > directKeyBytes ? toLatin1(key) : Reflect.apply(String.fromCharCode, null, key) as string;
}

/** Keys in [from, to) as latin1 texts; `to` null: no upper bound. One key k is [k, k + "\0"). */
export interface Interval {
  readonly from: string;
  readonly to: string | null;
  /** The range was given as one key. */
  readonly single: boolean;
}

/** Interprets (key, rangeEnd) as etcd does: no `rangeEnd` means one key, and `[0]` means all keys from `key` on. */
export function intervalOf(key: Uint8Array, rangeEnd: Uint8Array | undefined): Interval {
  const from = keyText(key);
  if (rangeEnd === undefined || rangeEnd.length === 0) return { from, to: from + "\0", single: true };
  if (rangeEnd.length === 1 && rangeEnd[0] === 0) return { from, to: null, single: false };
  return { from, to: keyText(rangeEnd), single: false };
}

export function contains(interval: Interval, key: string): boolean {
  return key >= interval.from && (interval.to === null || key < interval.to);
}
