import { errorMessage } from "../../../base/errors.ts";
import { failedError, readTextIfPresent, withLock, writeTextAtomic } from "../../system/mod.ts";
import { apiServerPort, balancerMetricsPort, reservationPort, storeMetricsPort } from "../../model/mod.ts";
import { homeDirectory, readSpec } from "../../directory/mod.ts";
import { isFree } from "./taken_addresses.ts";

/**
 * The register says which cluster owns which 127.x.0.0/16, and 10.x.0.0/16 if it has a pod network. It is kept beside
 * the clusters under a lock, so that concurrent `up`s and neighbouring clusters never share an address.
 */
type Register = Record<string, number>;

/** 127.0 is everyone's; low numbers are popular by hand (127.1.1.1); systemd-resolved sits at 127.0.0.53. */
const firstSlice = 64;
const lastSlice = 250;
export const allSlices: readonly number[] = Array.from(
  { length: lastSlice - firstSlice + 1 },
  (_, i) => firstSlice + i,
);

function registerPath(): string {
  return `${homeDirectory()}/slices.json`;
}

async function readRegister(): Promise<Register> {
  const text = await readTextIfPresent(registerPath());
  if (text === null) return {};
  const register: Register = Object.create(null);
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    return await registerBySpecs();
  }
  if (typeof value === "object" && value !== null) {
    for (const [name, slice] of Object.entries(value)) if (Number.isSafeInteger(slice)) register[name] = slice;
  }
  return register;
}

/** Rebuilds an unreadable register from the clusters' specs, each of which has its slice. */
async function registerBySpecs(): Promise<Register> {
  const register: Register = Object.create(null);
  for await (const { name, isDirectory } of Deno.readDir(homeDirectory())) {
    const spec = isDirectory ? await readSpec(name).catch(() => null) : null;
    if (spec !== null) register[name] = spec.slice;
  }
  return register;
}

/**
 * A slice that is registered in this home. Until it is disposed of, it is also reserved for the whole machine: clusters of
 * other homes and users share no file with this one, and see a slice as taken only once its processes listen.
 */
export interface SliceClaim extends Disposable {
  readonly slice: number;
}

/**
 * Claims a free slice for a new cluster.
 * @param otherUse of the slice's 10.x.0.0/16, for a cluster that needs it: the range of a company's network, a VPN's
 */
export function claimSlice(name: string, otherUse: (slice: number) => string | null = () => null): Promise<SliceClaim> {
  return withLock(`${homeDirectory()}/slices.lock`, async () => {
    const register = await readRegister();
    delete register[name]; // left by an interrupted command
    const taken = new Set(Object.values(register));
    const inTheWay = new Set<string>();
    for (let slice = firstSlice; slice <= lastSlice; slice++) {
      if (taken.has(slice)) continue;
      const other = otherUse(slice);
      if (other !== null) inTheWay.add(other);
      const claim = other === null ? reserveSlice(slice) : null;
      if (claim !== null) return await record(register, name, claim);
    }
    if (inTheWay.size > 0) {
      const ranges = [...inTheWay].slice(0, 3).join(", ");
      throw failedError(`No range from 10.64 to 10.250 is free for pods: this machine uses ${ranges}`, {
        hint: "ip route shows for what (a VPN?); --pod-cidr takes a /16 that you need not reach",
      });
    }
    if (taken.size <= lastSlice - firstSlice) {
      throw failedError(`Another program listens at port ${apiServerPort} of all addresses`, {
        hint: `ss -ltnp 'sport = :${apiServerPort}' shows which: another Kubernetes, perhaps; end it first`,
      });
    }
    throw failedError("Every address range from 127.64 to 127.250 is claimed", {
      hint: "deno task cluster list shows the clusters; deno task cluster down --name NAME frees one",
    });
  });
}

/** Claims the slice that a cluster on another machine has. @throws {CliError} when this machine uses it for something else */
export function claimGivenSlice(
  name: string,
  slice: number,
  otherUse: (slice: number) => string | null,
  podCidr = `10.${slice}.0.0/16`,
): Promise<SliceClaim> {
  return withLock(`${homeDirectory()}/slices.lock`, async () => {
    const register = await readRegister();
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

/** Registers the slice that a restored cluster has brought with it. */
export async function recordSlice(name: string, slice: number): Promise<void> {
  await withLock(`${homeDirectory()}/slices.lock`, async () => {
    await record(await readRegister(), name, { slice, [Symbol.dispose]: () => {} });
  });
}

async function record(register: Register, name: string, claim: SliceClaim): Promise<SliceClaim> {
  try {
    await writeTextAtomic(registerPath(), JSON.stringify({ ...register, [name]: claim.slice }, null, 2) + "\n");
    return claim;
  } catch (error) {
    claim[Symbol.dispose]();
    throw error;
  }
}

/** Idempotent. Removes the register with its last entry. */
export async function releaseSlice(name: string): Promise<void> {
  if (await readTextIfPresent(registerPath()) === null) return;
  await withLock(`${homeDirectory()}/slices.lock`, async () => {
    const register = await readRegister();
    delete register[name];
    if (Object.keys(register).length > 0) {
      await writeTextAtomic(registerPath(), JSON.stringify(register, null, 2) + "\n");
    } else {
      // The lock file stays: removing it would let two processes lock two different files of one name.
      await Deno.remove(registerPath()).catch(() => {});
    }
  });
}

/**
 * Reserves a slice by listening at one of its addresses, which the kernel grants to one process and takes back when that
 * ends. Null: another command has reserved it, or a cluster of another home runs there.
 */
export function reserveSlice(slice: number): SliceClaim | null {
  let listener: Deno.Listener | null = null;
  try {
    listener = Deno.listen({ hostname: `127.${slice}.0.1`, port: reservationPort });
  } catch (error) {
    // Other errors mean that the machine lacks the address, which `requireLoopback` explains.
    if (error instanceof Deno.errors.AddrInUse) return null;
  }
  // Several, since one component may be restarting, and a cluster may have no apiserver or no store.
  const isUnused = isFree(`127.${slice}.0.10`, apiServerPort) && isFree(`127.${slice}.0.1`, balancerMetricsPort) &&
    isFree(`127.${slice}.0.30`, storeMetricsPort);
  if (isUnused) return { slice, [Symbol.dispose]: () => listener?.close() };
  listener?.close();
  return null;
}

/** A port on 127.0.0.1 that is free now; or `wanted`, or the reason why not. */
export function pickPort(wanted?: number): number {
  try {
    const listener = Deno.listen({ hostname: "127.0.0.1", port: wanted ?? 0 });
    const port = (listener.addr as Deno.NetAddr).port; // a TCP listener's address is a NetAddr
    listener.close();
    return port;
  } catch (cause) {
    const reason = cause instanceof Deno.errors.AddrInUse ? "it is in use" : errorMessage(cause);
    throw failedError(`Cannot listen on 127.0.0.1:${wanted}: ${reason}`, {
      hint: "choose another with --port, or leave it out to take a free one",
      cause,
    });
  }
}
