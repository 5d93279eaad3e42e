/** Peers that fail in each way that a connection can. They need a network namespace of their own. */
import { createServer, type Socket } from "node:net";
import { once } from "node:events";
import type { TlsIdentity } from "../../platform/mod.ts";

export interface Place {
  readonly host: string;
  readonly port: number;
}

export const faults = ["refused", "unreachable", "dropped", "silent", "garbage", "untrusted", "reset"] as const;
export type Fault = typeof faults[number];

/** With these faults an attempt ends only when its caller gives up. */
export const hangingFaults: readonly string[] = ["dropped", "silent"];

/** A documentation address (RFC 5737), which is routed into the loopback and dropped there. */
const droppedHost = "192.0.2.129";

async function listen(accept: (socket: Socket) => void): Promise<Place> {
  const server = createServer((socket) => accept(socket.on("error", () => socket.destroy()).resume()));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const address = server.address();
  return { host: "127.0.0.1", port: typeof address === "object" && address !== null ? address.port : 0 };
}

/** @param stranger a certificate of an authority that clients do not trust */
export async function startPeer(fault: Fault, stranger: TlsIdentity): Promise<Place> {
  switch (fault) {
    case "refused":
      return { host: "127.0.0.1", port: 443 };
    case "unreachable":
      return { host: "192.0.2.1", port: 443 };
    case "dropped":
      await new Deno.Command("ip", { args: ["route", "replace", droppedHost, "dev", "lo"] }).output();
      return { host: droppedHost, port: 443 };
    case "silent":
      return await listen(() => {});
    case "garbage":
      return await listen((socket) => socket.end("This is no handshake.\r\n\r\n"));
    case "reset":
      return await listen((socket) => socket.once("data", () => socket.resetAndDestroy()));
    case "untrusted": {
      const { cert, key } = stranger;
      const server = Deno.serve({ hostname: "127.0.0.1", port: 0, cert, key, onListen() {} }, () => new Response());
      return { host: "127.0.0.1", port: server.addr.port };
    }
  }
}
