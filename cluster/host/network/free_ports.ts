/** Chooses the ports of 127.0.0.1 that a cluster saves in its spec, and at which its processes listen later. */
import { errorMessage } from "../../../base/errors.ts";
import { failedError } from "../../system/mod.ts";
import { createRandom } from "../../../platform/deno/local/mod.ts";
import type { HostResourceClaims } from "../../directory/mod.ts";
import { isFree, tryListen } from "./taken_addresses.ts";

/**
 * The range lies below the node ports and the kernel's ephemeral ports. Any socket may be given an ephemeral port
 * before a process listens at it, or while that process restarts.
 */
const firstPort = 25_000;
const pairCount = 2_500;

/**
 * Checks `wanted`, or else chooses a free even port. The search starts at random, so that a new cluster is unlikely to
 * take the port of a stopped one.
 * @param claims holds a listener at the odd port after it, which keeps other commands from choosing the same
 * @throws CliError if `wanted` is unavailable
 */
export function pickPort(wanted?: number, claims?: Pick<HostResourceClaims, "hold">): number {
  if (wanted !== undefined && wanted !== 0) {
    const listener = listenOrExplain(wanted);
    if (listener === null) throw cannotListen(wanted, "it is in use");
    listener.close();
    return wanted;
  }
  const start = createRandom().int(pairCount);
  for (let i = 0; i < pairCount; i++) {
    const port = firstPort + 2 * ((start + i) % pairCount);
    const reservation = listenOrExplain(port + 1);
    if (reservation === null) continue;
    const isUsable = isFree("127.0.0.1", port);
    if (isUsable && claims !== undefined) claims.hold(reservation);
    else reservation.close();
    if (isUsable) return port;
  }
  throw failedError(`No port from ${firstPort} to ${firstPort + 2 * pairCount - 1} is free on 127.0.0.1`, {
    hint: "choose another with --port",
  });
}

/** Returns null if the port is in use. */
function listenOrExplain(port: number): Deno.Listener | null {
  try {
    return tryListen("127.0.0.1", port);
  } catch (cause) {
    if (cause instanceof Deno.errors.AddrNotAvailable) {
      throw failedError("This machine does not answer at 127.0.0.1", { hint: "ip link set lo up", cause });
    }
    throw cannotListen(port, errorMessage(cause), cause);
  }
}

function cannotListen(port: number, reason: string, cause?: unknown): Error {
  return failedError(`Cannot listen on 127.0.0.1:${port}: ${reason}`, {
    hint: "choose another with --port or --registry, whichever names it; without --port, the API takes a free one",
    cause,
  });
}
