import { maxDatagramBytes, maxQueuedDatagrams } from "../limits.ts";
import { type DatagramAddress, type Datagrams, type DatagramSocket, NetworkError } from "../mod.ts";

/** The part of `Deno.listenDatagram` that is used here. It has no stable types. */
type Listen = (at: Deno.NetAddr) => {
  readonly addr: Deno.NetAddr;
  receive(into: Uint8Array): Promise<[Uint8Array, Deno.NetAddr]>;
  send(datagram: Uint8Array, to: Deno.NetAddr): Promise<number>;
  close(): void;
};

/** Yield after this many datagrams, so that a busy socket cannot starve timers and other sockets. */
const datagramsPerTurn = 64;

/** Uses Deno's UDP sockets, which cost half as much as node:dgram's. Returns null without --unstable-net. */
export function nativeDatagrams(): Datagrams | null {
  const listen: Listen | undefined = Reflect.get(Deno, "listenDatagram") as Listen | undefined;
  if (listen === undefined) return null;
  return {
    async bind(address, receive) {
      try {
        return socketOf(listen(netAddress(address)), receive);
      } catch (error) {
        const addressInUse = error instanceof Deno.errors.AddrInUse;
        throw new NetworkError(`Cannot bind UDP ${address.host}:${address.port}: ${String(error)}`, {
          cause: error,
          addressInUse,
        });
      }
    },
  };
}

function netAddress({ host, port }: DatagramAddress): Deno.NetAddr {
  return { transport: "udp", hostname: host, port };
}

function socketOf(socket: ReturnType<Listen>, receive: Parameters<Datagrams["bind"]>[1]): DatagramSocket {
  let isOpen = true;
  let queued = 0;
  const sent = () => void queued--;
  async function receiveAll(): Promise<void> {
    const buffer = new Uint8Array(maxDatagramBytes);
    for (let count = 1; isOpen; count++) {
      // ICMP errors for earlier datagrams surface as socket errors. The socket remains usable.
      const received = await socket.receive(buffer).catch(() => null);
      if (received !== null && isOpen) {
        receive(received[0].slice(), { host: received[1].hostname, port: received[1].port });
      }
      if (count % datagramsPerTurn === 0) await nextTurn();
    }
  }
  // Start receiving only after the caller has the socket.
  const receiving = nextTurn().then(receiveAll);
  return {
    address: { host: socket.addr.hostname, port: socket.addr.port },
    send(datagram, to) {
      if (!isOpen || queued >= maxQueuedDatagrams || datagram.length > maxDatagramBytes) return;
      queued++;
      // A failed send counts as a lost datagram, which UDP allows.
      socket.send(datagram.slice(), netAddress(to)).then(sent, sent);
    },
    close() {
      if (isOpen) socket.close();
      isOpen = false;
      return receiving;
    },
  };
}

function nextTurn(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
