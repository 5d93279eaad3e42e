/**
 * Detects a path that drops large packets without an ICMP error. Connections open on such a path, and hang later. The
 * probe sends a TLS server one invalid record, to which it responds only once the whole record has arrived.
 */
import { abortAfter, raceTimeout } from "../../../platform/async/mod.ts";
import type { Platform } from "../../../platform/mod.ts";

type Deps = Pick<Platform, "timers" | "network">;

export interface ProbePath {
  /** The address of a TLS server. */
  readonly target: string;
  readonly from?: string;
}

/** Every IPv4 path carries packets of this size. */
const minimumMtu = 576;
/** One large write cannot replace these sizes, because virtual links pass it on without segmenting it. */
const fullSizes = [1450, 1500, 9000];
const commonMtus = [minimumMtu, 1200, 1280, 1350, 1380, 1400, 1420, 1440, 1450, 1460, 1480, 1492, 1500, 9000];
/** The headers of IP, and of TCP with timestamps. */
const headerBytes = 52;
const responseMs = 2_000;

/** Returns the largest common MTU that passes if larger packets are lost, and null if all sizes pass or none does. */
export async function findMtuLimit(path: ProbePath, deps: Deps): Promise<number | null> {
  const send = (sizes: readonly number[]) => Promise.all(sizes.map((size) => passes(path, size, deps)));
  const [isReached, ...full] = await send([minimumMtu, ...fullSizes]);
  if (!isReached || full.every(Boolean)) return null;
  // The second round also rules out a lost packet.
  return commonMtus[(await send(commonMtus)).indexOf(false) - 1] ?? null;
}

async function passes({ target, ...source }: ProbePath, packetBytes: number, deps: Deps): Promise<boolean> {
  using expiry = abortAfter(deps.timers, responseMs);
  const connection = await deps.network.streams.dial(target, { ...source, signal: expiry.signal }).catch(() => null);
  if (connection === null) return false;
  const record = new Uint8Array(packetBytes - headerBytes);
  const handshake = 22;
  const length = record.length - 5;
  record.set([handshake, 3, 1, length >> 8, length & 0xff]);
  // An alert, the end of the stream and a reset all count as a response.
  const responded = connection.write(record).then(() => connection.read(record)).then(() => true, () => true);
  return await raceTimeout(deps.timers, responseMs, responded, () => false).finally(() => connection.close());
}

export function describeMtuLimit(peer: string, mtu: number): { readonly cause: string; readonly cure: string } {
  return {
    cause:
      `The path MTU between this machine and ${peer} is too low: packets of ${mtu} bytes pass, and larger ones are lost`,
    cure: `on both machines, run ip link set LINK mtu ${mtu} for the link that leads to the other; ` +
      `or raise the network's MTU, or let its ICMP "fragmentation needed" errors pass`,
  };
}
