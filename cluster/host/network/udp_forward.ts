/** Forwards UDP. Each client gets a flow with its own socket, so that responses find their way back. */
import type { DatagramAddress, FrameConnection, Listener, Network, Platform, Timer } from "../../../platform/mod.ts";

/** A flow is closed after this long without a datagram in either direction. It is conntrack's timeout for streams. */
const flowIdleMs = 120_000;
/** The maximum number of flows. At the limit, a new client replaces the one that has been idle longest. */
const flowsMax = 1_024;
const maxBufferedBytes = 256 * 1024;

export interface Flow {
  send(datagram: Uint8Array): void;
  close(): void;
}

/** @param onClose called if the flow ends by itself */
export type FlowOpener = (receive: (datagram: Uint8Array) => void, onClose: () => void) => Promise<Flow>;

export async function forwardDatagrams(
  address: DatagramAddress,
  open: FlowOpener,
  { network, timers, clock }: Pick<Platform, "timers" | "clock"> & { readonly network: Pick<Network, "datagrams"> },
): Promise<Pick<Listener, "close">> {
  interface Client {
    readonly flow: Promise<Flow | null>;
    usedAtMs: number;
  }
  /** The least recently used client comes first. */
  const clients = new Map<string, Client>();
  let timer: Timer | null = null;

  function touch(key: string, client: Client): void {
    client.usedAtMs = clock.monotonic();
    clients.delete(key);
    clients.set(key, client);
  }

  function drop(key: string, client: Client): Promise<void> {
    if (clients.get(key) === client) clients.delete(key);
    return client.flow.then((flow) => flow?.close());
  }

  function expire(): void {
    for (const [key, client] of clients) {
      if (clients.size <= flowsMax && clock.monotonic() - client.usedAtMs < flowIdleMs) break;
      void drop(key, client);
    }
    if (timer !== null || clients.size === 0) return;
    timer = timers.schedule(flowIdleMs, () => {
      timer = null;
      expire();
    });
  }

  function admit(key: string, from: DatagramAddress): Client {
    const forget = () => void drop(key, client);
    function respond(datagram: Uint8Array): void {
      if (clients.get(key) === client) touch(key, client);
      socket.send(datagram, from);
    }
    // After a failure, the client's next datagram tries again.
    const client: Client = { flow: open(respond, forget).catch(() => forget() ?? null), usedAtMs: 0 };
    return client;
  }

  const socket = await network.datagrams.bind(address, (datagram, from) => {
    const key = `${from.host}:${from.port}`;
    const client = clients.get(key) ?? admit(key, from);
    touch(key, client);
    expire();
    void client.flow.then((flow) => flow?.send(datagram));
  });
  return {
    async close() {
      await socket.close();
      timer?.cancel();
      await Promise.all([...clients].map(([key, client]) => drop(key, client)));
    },
  };
}

/** Opens flows to an address of this machine. @param target returns undefined while there is none */
export function udpFlowOpener(
  target: () => DatagramAddress | undefined,
  { datagrams }: Pick<Network, "datagrams">,
): FlowOpener {
  return async (receive) => {
    const to = target();
    if (to === undefined) throw new Error("The port mapping has no node");
    const socket = await datagrams.bind({ host: to.host, port: 0 }, (datagram, from) => {
      if (from.host === to.host && from.port === to.port) receive(datagram);
    });
    return { send: (datagram) => socket.send(datagram, to), close: () => void socket.close() };
  };
}

/** Opens flows through a Unix socket, with one connection for each flow and one frame for each datagram. */
export function unixSocketFlowOpener(socket: string, { frames }: Pick<Network, "frames">): FlowOpener {
  return async (receive, onClose) => {
    const connection = await frames.dial(socket, {});
    connection.onFrame = receive;
    connection.onClose = onClose;
    return { send: (datagram) => sendUnlessCongested(connection, datagram), close: () => connection.close() };
  };
}

/** Serves the other end of {@linkcode unixSocketFlowOpener}. */
export function serveFlows(socket: string, open: FlowOpener, { frames }: Pick<Network, "frames">): Promise<Listener> {
  return frames.listen(socket, {}, (connection) => {
    const close = () => connection.close();
    const opened = open((datagram) => sendUnlessCongested(connection, datagram), close).catch(() => close() ?? null);
    connection.onFrame = (frame) => {
      const datagram = frame.slice(); // The frame's bytes are valid only during this call.
      void opened.then((flow) => flow?.send(datagram));
    };
    connection.onClose = () => void opened.then((flow) => flow?.close());
  });
}

/** Drops the datagram if the peer is slow, which UDP permits, so that the send buffer stays bounded. */
function sendUnlessCongested(connection: FrameConnection, datagram: Uint8Array): void {
  if (connection.bufferedBytes < maxBufferedBytes) connection.send(datagram);
}
