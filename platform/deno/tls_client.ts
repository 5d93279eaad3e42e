import { connect, type ConnectionOptions, type TLSSocket } from "node:tls";
import { isIP } from "node:net";
import { connectTcp } from "../node/connect.ts";
import { type FlowControl, takeFlowControl } from "./tls_server.ts";

export interface TlsDialOptions {
  readonly host: string;
  readonly port: number;
  /** The server's certificate is verified against `host` or `servername` in these options. */
  readonly tls: ConnectionOptions;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Connects and completes the handshake. Rejects with the signal's reason or the socket's error. `Deno.connectTls` is no
 * alternative: its dial cannot be aborted, and closing it during the handshake with a silent peer leaves the socket open.
 */
export async function connectTls(
  { host, port, tls, signal }: TlsDialOptions,
): Promise<{ socket: TLSSocket; flow: FlowControl }> {
  const tcp = await connectTcp(host, port, signal);
  return await new Promise((resolve, reject) => {
    let socket: TLSSocket | undefined;
    const onAbort = () => fail(signal?.reason);
    const onEarlyClose = () => fail(new Error("the connection closed"));
    function fail(error: unknown): void {
      signal?.removeEventListener("abort", onAbort);
      socket?.destroy();
      tcp.destroy();
      reject(error);
    }
    try {
      signal?.throwIfAborted();
      const name = tls.host ?? host;
      socket = connect({ host, ...isIP(name) === 0 && { servername: name }, ...tls, socket: tcp });
    } catch (error) {
      return fail(error);
    }
    const opened = { socket, flow: takeFlowControl(socket) };
    signal?.addEventListener("abort", onAbort);
    socket.on("error", fail).once("close", onEarlyClose).once("secureConnect", () => {
      opened.socket.off("close", onEarlyClose);
      signal?.removeEventListener("abort", onAbort);
      resolve(opened);
    });
  });
}
