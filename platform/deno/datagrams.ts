import type { Socket } from "node:dgram";
import { maxDatagramBytes, maxQueuedDatagrams } from "../limits.ts";
import { type DatagramAddress, type Datagrams, type DatagramSocket, NetworkError } from "../mod.ts";
import { nativeDatagrams } from "./own_datagrams.ts";

function codeOf(error: unknown): string {
  return error instanceof Error && "code" in error ? String(error.code) : "";
}

function socketOf(socket: Socket): DatagramSocket {
  const { address, port } = socket.address();
  let queued = 0;
  let closed: Promise<void> | null = null;
  return {
    address: { host: address, port },
    send(datagram, to) {
      if (closed !== null || queued >= maxQueuedDatagrams || datagram.length > maxDatagramBytes) return;
      queued++;
      // A failed send counts as a lost datagram, which UDP allows.
      socket.send(datagram.slice(), to.port, to.host, () => void queued--);
    },
    close() {
      closed ??= new Promise((resolve) => socket.close(() => resolve()));
      return closed;
    },
  };
}

/** Uses Deno's UDP sockets if available, and otherwise node:dgram, which is loaded lazily. */
export function createDatagrams(): Datagrams {
  return nativeDatagrams() ?? {
    async bind(address: DatagramAddress, receive): Promise<DatagramSocket> {
      const { createSocket } = await import("node:dgram");
      const socket = createSocket(address.host.includes(":") ? "udp6" : "udp4");
      await new Promise<void>((resolve, reject) => {
        socket.once("error", (error: Error) => {
          const addressInUse = codeOf(error) === "EADDRINUSE";
          const where = `${address.host}:${address.port}`;
          reject(new NetworkError(`Cannot bind UDP ${where}: ${error.message}`, { cause: error, addressInUse }));
          socket.close();
        });
        socket.bind(address.port, address.host, resolve);
      });
      socket.removeAllListeners("error");
      // ICMP errors for earlier datagrams surface as socket errors. The socket remains usable.
      socket.on("error", () => {});
      socket.on("message", (datagram, from) => receive(datagram, { host: from.address, port: from.port }));
      return socketOf(socket);
    },
  };
}
