import { crc32c } from "../../base/crc32c.ts";
import { utf8 } from "../../base/bytes.ts";
import { prng } from "../../base/prng.ts";
import type { Random } from "../../platform/mod.ts";
import { createSimRandom } from "../../platform/sim/mod.ts";

/**
 * Returns the source of the UIDs and generated names of a cluster's objects. The n-th object of a name gets the same
 * ones whatever else has happened, so that the seed decides where pods go, and not the number of heartbeats before them.
 */
export function createObjectRandom(seed: number): (key: string) => Random {
  const counts = new Map<string, number>();
  return (key) => {
    const count = counts.get(key) ?? 0;
    counts.set(key, count + 1);
    // Two checksums make a collision of UIDs unlikely even among a million objects.
    const low = crc32c(utf8(`${seed} ${count} ${key}`)) >>> 0;
    const high = prng(low + count).next() * 2 ** 21 ^ crc32c(utf8(key)) >>> 11;
    return createSimRandom(prng(high * 2 ** 32 + low));
  };
}
