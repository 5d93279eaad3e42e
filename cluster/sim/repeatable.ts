/**
 * Takes the races out of a simulated cluster's start. Otherwise the delay of single messages would decide who leads and
 * where pods go, and the abridged and the full simulation of one seed would be two different clusters.
 */
import type { ResourceInfo } from "../../api/resources.ts";
import { crc32c } from "../../base/crc32c.ts";
import { utf8 } from "../../base/bytes.ts";
import { prng } from "../../base/prng.ts";
import type { Random } from "../../platform/mod.ts";
import { createSimRandom } from "../../platform/sim/portable.ts";
import type { Instance } from "../model/mod.ts";

/** With Kubernetes's timers, the store has a leader and the apiservers are ready by then. */
const clientsStartAtMs = 3_000;
const candidateGapMs = 100;

/** Returns when each instance starts. The candidates of an election come one after the other, from one that the seed picks. */
export function startTimes(seed: number, controlPlanes: number): (instance: Instance) => number {
  const random = prng(seed);
  const firstManager = random.int(controlPlanes);
  const firstScheduler = random.int(controlPlanes);
  return ({ kind, number }) => {
    if (kind === "store" || kind === "apiserver") return 0;
    const first = kind === "scheduler" ? firstScheduler : firstManager;
    const place = kind === "kubelet" ? 0 : (number + controlPlanes - first) % controlPlanes;
    return clientsStartAtMs + place * candidateGapMs;
  };
}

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

/** Returns the UID of the first workload that is created as `NAMESPACE/NAME`. */
export function firstUidOf(seed: number, { resource }: ResourceInfo, key: string): string {
  const storedUnder = resource === "replicationcontrollers" ? "controllers" : resource;
  return createObjectRandom(seed)(`/registry/${storedUnder}/${key}`).uuid();
}
