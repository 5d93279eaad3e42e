import { connect, type Socket } from "node:net";

/**
 * Opens the TCP connection that a TLS socket is then put on. Every TLS client of `node:tls` and `node:https` must dial this
 * way: Deno 2.9.6 never frees a TLS socket that is destroyed before its TCP connection is made, which costs 28 kB each time.
 * Rejects with the signal's reason or the socket's error.
 */
export function connectTcp(host: string, port: number, signal?: AbortSignal): Promise<Socket> {
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const socket = connect({ host, port });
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
