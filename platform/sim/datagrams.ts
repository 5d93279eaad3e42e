import { crc32c } from "../../base/crc32c.ts";
import { maxDatagramBytes } from "../limits.ts";
import { type DatagramAddress, type Datagrams, NetworkError } from "../mod.ts";
import type { ProcessLifetime } from "./life.ts";
import type { Links } from "./links.ts";
import type { Scheduler } from "./scheduler.ts";

interface Bound {
  readonly life: ProcessLifetime;
  readonly receive: (datagram: Uint8Array, from: DatagramAddress) => void;
}

/** All simulated UDP sockets by `host:port`. As with listeners, addresses are global rather than per machine. */
export interface SimDatagramSockets {
  readonly bound: Map<string, Bound>;
  nextPort: number;
}

export interface SimDatagramWorld {
  readonly sockets: SimDatagramSockets;
  readonly links: Links;
  readonly scheduler: Scheduler;
}

function keyOf({ host, port }: DatagramAddress): string {
  return `${host}:${port}`;
}

/** Datagrams take the link's delay plus jitter, and are lost at its loss rate or if unreachable on arrival. */
export function createSimDatagrams(life: ProcessLifetime, world: SimDatagramWorld): Datagrams {
  const { sockets, links, scheduler } = world;

  function deliver(datagram: Uint8Array, from: DatagramAddress, to: string): void {
    const target = sockets.bound.get(to);
    if (target === undefined || !target.life.alive) return;
    if (links.blocked(life.machine.name, target.life.machine.name)) return;
    target.life.schedule(0, "datagram received", () => {
      if (sockets.bound.get(to) === target) target.receive(datagram, from);
    });
  }

  return {
    async bind(address, receive) {
      const at = { host: address.host, port: address.port === 0 ? sockets.nextPort++ : address.port };
      const key = keyOf(at);
      if (sockets.bound.get(key)?.life.alive === true) {
        throw new NetworkError(`Cannot bind UDP ${key}: address in use`, { addressInUse: true });
      }
      const bound: Bound = { life, receive };
      sockets.bound.set(key, bound);
      function unbind(): void {
        if (sockets.bound.get(key) === bound) sockets.bound.delete(key);
      }
      life.onEnd(unbind);
      return {
        address: at,
        send(datagram, to) {
          if (sockets.bound.get(key) !== bound || datagram.length > maxDatagramBytes) return;
          const target = sockets.bound.get(keyOf(to));
          if (target === undefined) return;
          const mine = life.machine.name;
          const theirs = target.life.machine.name;
          const delayMs = links.datagramDelay(mine, theirs);
          if (delayMs === null) return;
          const copy = datagram.slice();
          scheduler.trace.addNumber(crc32c(copy));
          const clogMs = links.cloggedUntil(mine, theirs) - scheduler.nowMs;
          scheduler.schedule(Math.max(delayMs, clogMs), "datagram", () => deliver(copy, at, keyOf(to)), copy.length);
        },
        async close() {
          unbind();
        },
      };
    },
  };
}
