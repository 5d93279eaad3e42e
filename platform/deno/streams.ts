import { parseAddress, tcpAddress } from "../address.ts";
import { type Address, type ByteConnection, NetworkError, type StreamListener, type Streams } from "../mod.ts";
import { connectDeno } from "./connect.ts";
import { replacingStaleSocket } from "./stale_socket.ts";

function remoteOf(address: Deno.Addr): Address {
  return address.transport === "tcp" ? tcpAddress(address.hostname, address.port) : "unix:";
}

export async function writeAll(conn: Deno.Conn, bytes: Uint8Array): Promise<void> {
  for (let at = 0; at < bytes.length;) at += await conn.write(at === 0 ? bytes : bytes.subarray(at));
}

export function byteConnection(conn: Deno.Conn, onClose?: () => void): ByteConnection {
  let closed = false;
  return {
    remote: remoteOf(conn.remoteAddr),
    async read(into) {
      try {
        return await conn.read(into);
      } catch (error) {
        if (closed) return null;
        throw new NetworkError(`Cannot read: ${String(error)}`, { cause: error });
      }
    },
    async write(bytes) {
      try {
        await writeAll(conn, bytes);
      } catch (error) {
        throw new NetworkError(`Cannot write: ${String(error)}`, { cause: error });
      }
    },
    async closeWrite() {
      try {
        await conn.closeWrite();
      } catch (error) {
        throw new NetworkError(`Cannot close for writing: ${String(error)}`, { cause: error });
      }
    },
    close() {
      if (closed) return;
      closed = true;
      conn.close();
      onClose?.();
    },
  };
}

/** Detects `--unstable-net`. Without that flag, using `reusePort` exits the process instead of throwing. */
function reusePortAvailable(): boolean {
  return typeof Reflect.get(Deno, "listenDatagram") === "function";
}

async function openListener(address: Address, reusePort: boolean): Promise<Deno.Listener> {
  const at = parseAddress(address);
  if (reusePort && !reusePortAvailable()) throw new NetworkError("reusePort needs deno run --unstable-net");
  try {
    if (at.kind === "unix") {
      return await replacingStaleSocket(at.path, () => Deno.listen({ transport: "unix", path: at.path }));
    }
    const options = { hostname: at.host, port: at.port };
    const shared: Deno.TcpListenOptions & { reusePort: boolean } = { ...options, reusePort: true };
    return Deno.listen(reusePort ? shared : options);
  } catch (error) {
    const addressInUse = error instanceof Deno.errors.AddrInUse;
    throw new NetworkError(`Cannot listen on ${address}: ${String(error)}`, { cause: error, addressInUse });
  }
}

async function dial(address: Address, signal?: AbortSignal): Promise<Deno.Conn> {
  const at = parseAddress(address);
  try {
    if (at.kind === "unix") return await Deno.connect({ transport: "unix", path: at.path });
    return await connectDeno(at.host, at.port, signal);
  } catch (error) {
    if (signal?.aborted) throw signal.reason;
    throw new NetworkError(`Cannot dial ${address}: ${String(error)}`, { cause: error, notSent: true });
  }
}

function disableNagle(conn: Deno.Conn): void {
  try {
    if ("setNoDelay" in conn) (conn as Deno.TcpConn).setNoDelay(true);
  } catch {
    // Darwin's setsockopt(2) fails once the peer has reset the connection. The first read reports that.
  }
}

/** Creates byte streams on Deno's sockets. With node:net, throughput and connection rate are a third lower. */
export function createStreams(): Streams {
  return {
    async dial(address, options) {
      if (options?.signal?.aborted) throw options.signal.reason;
      if (options?.from !== undefined) {
        return await (await import("./bound_streams.ts")).dialFrom(options.from, address, options.signal);
      }
      const conn = await dial(address, options?.signal);
      if (!options?.signal?.aborted) return byteConnection(conn);
      conn.close();
      throw options.signal.reason;
    },
    async listen(address, options, accept): Promise<StreamListener> {
      const listener = await openListener(address, options.reusePort ?? false);
      const open = new Set<ByteConnection>();
      let closing = false;
      async function acceptAll(): Promise<void> {
        while (!closing) {
          let conn: Deno.Conn;
          try {
            conn = await listener.accept();
          } catch {
            // ECONNABORTED and EMFILE are transient. The pause avoids a busy loop on EMFILE.
            if (!closing) await new Promise((resolve) => setTimeout(resolve, 5));
            continue;
          }
          disableNagle(conn);
          const connection = byteConnection(conn, () => open.delete(connection));
          open.add(connection);
          accept(connection);
        }
      }
      const accepting = acceptAll();
      async function stopAccepting(): Promise<void> {
        if (closing) return;
        closing = true;
        listener.close();
        await accepting;
      }
      return {
        address: remoteOf(listener.addr) === "unix:" ? address : remoteOf(listener.addr),
        stopAccepting,
        async close() {
          const stopped = stopAccepting();
          for (const connection of [...open]) connection.close();
          await stopped;
        },
      };
    },
  };
}
