import { once } from "node:events";
import { connect } from "node:net";
import { parseAddress } from "../address.ts";
import { type Address, type ByteConnection, NetworkError } from "../mod.ts";
import { socketByteConnection } from "./upgraded.ts";

/** Connects from a chosen local address, which node:net can do and Deno's own sockets cannot. */
export async function dialFrom(localAddress: string, address: Address, signal?: AbortSignal): Promise<ByteConnection> {
  const at = parseAddress(address);
  if (at.kind !== "tcp") throw new NetworkError(`Cannot dial ${address} from an IP address`, { notSent: true });
  const socket = connect({ host: at.host, port: at.port, localAddress, allowHalfOpen: true, noDelay: true });
  socket.on("error", () => socket.destroy());
  try {
    await once(socket, "connect", signal === undefined ? {} : { signal });
  } catch (error) {
    socket.destroy();
    if (signal?.aborted) throw signal.reason;
    throw new NetworkError(`Cannot dial ${address}: ${String(error)}`, { cause: error, notSent: true });
  }
  const flow = { stop: () => void socket.pause(), start: () => void socket.resume() };
  return socketByteConnection(socket, flow);
}
