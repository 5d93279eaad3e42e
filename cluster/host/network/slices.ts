import { writeText } from "../../../platform/files.ts";
import type { Disk, Platform } from "../../../platform/mod.ts";
import { failedError, hostPlatform, readTextIfPresent, withLock, writeDurableFile } from "../../system/mod.ts";
import { apiServerPort, balancerMetricsPort, storeMetricsPort, subnetReservationPort } from "../../model/mod.ts";
import { homeDirectory, readSpec } from "../../directory/mod.ts";
import { isFree } from "./taken_addresses.ts";

/**
 * Maps each cluster to its slice x: 127.x.0.0/16, plus 10.x.0.0/16 if it has a pod network. The register is updated
 * under a lock, so that concurrent `up` commands never pick the same addresses.
 */
type SliceRegistry = Record<string, number>;

/** Low slices are skipped, because 127.0.x.x is widely used and people often pick addresses such as 127.1.1.1. */
const firstSlice = 64;
const lastSlice = 250;
/** The values of x that a cluster may get for its subnets 127.x.0.0/16 and 10.x.0.0/16. */
export const clusterSubnetOctets: readonly number[] = Array.from(
  { length: lastSlice - firstSlice + 1 },
  (_, i) => firstSlice + i,
);

function registryPath(): string {
  return `${homeDirectory()}/slices.json`;
}

async function readRegistry(disk = hostPlatform.disk): Promise<SliceRegistry> {
  const text = await readTextIfPresent(registryPath(), disk);
  if (text === null) return {};
  const registry: SliceRegistry = Object.create(null);
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    return await registerBySpecs(disk);
  }
  if (typeof value === "object" && value !== null) {
    for (const [name, slice] of Object.entries(value)) if (Number.isSafeInteger(slice)) registry[name] = slice;
  }
  return registry;
}

/** Rebuilds an unreadable register from the clusters' specs, each of which has its slice. */
async function registerBySpecs(disk: Disk): Promise<SliceRegistry> {
  const register: SliceRegistry = Object.create(null);
  for (const name of await disk.directories(homeDirectory())) {
    const spec = await readSpec(name, disk).catch(() => null);
    if (spec !== null) register[name] = spec.slice;
  }
  return register;
}

/**
 * A slice registered in this home. Until disposal it is also reserved machine-wide, because clusters of other homes and
 * users see a slice as taken only once its processes are listening.
 */
export interface SubnetClaim extends Disposable {
  readonly slice: number;
}

/**
 * Claims a free slice for a new cluster.
 * @param otherUse returns a range, such as a VPN's, that conflicts with the slice's 10.x.0.0/16, or null
 */
export function claimSubnet(
  name: string,
  otherUse: (slice: number) => string | null = () => null,
): Promise<SubnetClaim> {
  return withLock(`${homeDirectory()}/slices.lock`, async () => {
    const register = await readRegistry();
    delete register[name]; // An interrupted command may have left an entry.
    const usedSlices = new Set(Object.values(register));
    const conflicts = new Set<string>();
    for (let slice = firstSlice; slice <= lastSlice; slice++) {
      if (usedSlices.has(slice)) continue;
      const other = otherUse(slice);
      if (other !== null) conflicts.add(other);
      const claim = other === null ? reserveSlice(slice) : null;
      if (claim !== null) return await record(register, name, claim);
    }
    if (conflicts.size > 0) {
      const ranges = [...conflicts].slice(0, 3).join(", ");
      throw failedError(`No range from 10.64 to 10.250 is free for pods: this machine uses ${ranges}`, {
        hint: "ip route shows for what (a VPN?); --pod-cidr takes a /16 that you need not reach",
      });
    }
    if (usedSlices.size <= lastSlice - firstSlice) {
      throw failedError(`Another program listens at port ${apiServerPort} of all addresses`, {
        hint: `ss -ltnp 'sport = :${apiServerPort}' shows which: another Kubernetes, perhaps; end it first`,
      });
    }
    throw failedError("Every address range from 127.64 to 127.250 is claimed", {
      hint: "deno task cluster list shows the clusters; deno task cluster down --name NAME frees one",
    });
  });
}

/** Claims the slice of a cluster that this machine is joining. @throws {CliError} if it is already in use here */
export function claimGivenSlice(
  name: string,
  slice: number,
  otherUse: (slice: number) => string | null,
  podCidr = `10.${slice}.0.0/16`,
): Promise<SubnetClaim> {
  return withLock(`${homeDirectory()}/slices.lock`, async () => {
    const register = await readRegistry();
    const owner = Object.keys(register).find((each) => each !== name && register[each] === slice);
    const use = owner === undefined ? otherUse(slice) : `its own cluster "${owner}"`;
    const claim = use === null ? reserveSlice(slice) : null;
    if (claim === null) {
      throw failedError(`The cluster's pods have ${podCidr}, which this machine uses already`, {
        hint: use === null ? "ip route shows for what" : `for ${use}`,
      });
    }
    return await record(register, name, claim);
  });
}

export async function registerSubnet(name: string, slice: number, platform: Platform): Promise<void> {
  await withLock(`${homeDirectory()}/slices.lock`, async () => {
    await writeText(platform.disk, registryPath(), encode({ ...await readRegistry(platform.disk), [name]: slice }));
  }, platform);
}

function encode(register: SliceRegistry): string {
  return JSON.stringify(register, null, 2) + "\n";
}

async function record(register: SliceRegistry, name: string, claim: SubnetClaim): Promise<SubnetClaim> {
  try {
    await writeDurableFile(registryPath(), encode({ ...register, [name]: claim.slice }));
    return claim;
  } catch (error) {
    claim[Symbol.dispose]();
    throw error;
  }
}

/** Unregisters a cluster's slice, and deletes the register once it is empty. Idempotent. */
export async function releaseSlice(name: string): Promise<void> {
  if (await readTextIfPresent(registryPath()) === null) return;
  await withLock(`${homeDirectory()}/slices.lock`, async () => {
    const register = await readRegistry();
    delete register[name];
    if (Object.keys(register).length > 0) {
      await writeDurableFile(registryPath(), encode(register));
    } else {
      // The lock file stays: removing it would let two processes lock two different files of one name.
      await Deno.remove(registryPath()).catch(() => {});
    }
  });
}

/**
 * Reserves a slice by listening on one of its addresses, which the kernel releases when the process exits. Returns null
 * if another command or another home's cluster is using it.
 */
export function reserveSlice(slice: number): SubnetClaim | null {
  let listener: Deno.Listener | null = null;
  try {
    listener = Deno.listen({ hostname: `127.${slice}.0.1`, port: subnetReservationPort });
  } catch (error) {
    // Other errors mean that the machine lacks the address. Its clusters are portable, and reserve ports instead.
    if (error instanceof Deno.errors.AddrInUse) return null;
  }
  // Check several ports, because a component may be restarting and a cluster may lack an apiserver or store.
  const isUnused = isFree(`127.${slice}.0.10`, apiServerPort) && isFree(`127.${slice}.0.1`, balancerMetricsPort) &&
    isFree(`127.${slice}.0.30`, storeMetricsPort);
  if (isUnused) return { slice, [Symbol.dispose]: () => listener?.close() };
  listener?.close();
  return null;
}
