import { connect, type Socket } from "node:net";

/** The wait for each address of a name but the last. Node gives up after 250 ms, which a slow link exceeds. */
const addressTimeoutMs = 3_000;

/**
 * Opens a TCP connection to wrap in TLS. All `node:tls` and `node:https` clients must dial this way, because Deno 2.9.6
 * leaks 28 kB for each TLS socket that is destroyed before it connects. Rejects with the signal's reason or the
 * socket's error.
 */
export function connectTcp(host: string, port: number, signal?: AbortSignal, localAddress?: string): Promise<Socket> {
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const socket = connect({
      host,
      port,
      autoSelectFamilyAttemptTimeout: addressTimeoutMs,
      ...localAddress !== undefined && { localAddress },
    });
    const onAbort = () => fail(signal?.reason);
    function fail(error: unknown): void {
      signal?.removeEventListener("abort", onAbort);
      socket.destroy();
      reject(error);
    }
    signal?.addEventListener("abort", onAbort);
    socket.on("error", fail);
    socket.once("connect", () => {
      signal?.removeEventListener("abort", onAbort);
      resolve(socket.setNoDelay(true));
    });
  });
}
