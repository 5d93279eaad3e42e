import { freePorts } from "../../../platform/deno/peer_ports.ts";
import type { Command } from "../../../cluster/system/mod.ts";

/** The ports that kubeadm gives to the programs. */
export const standardPorts = { api: 6443, client: 2379, peer: 2380 } as const;

export type PortRole = keyof typeof standardPorts;

export interface HostPort {
  readonly host: string;
  readonly port: number;
}

/** The places in which the programs run. Each is known by the name of its instance, such as `store-0`. */
export interface ProgramHosts {
  /** Returns the address at which a program listens, and at which the others reach it. */
  addressOf(name: string, role: PortRole): HostPort;
  /** Returns the port of 127.0.0.1 at which this process reaches it. */
  localPortOf(name: string, role: PortRole): number;
  /** Returns the command that runs a program in its place. */
  commandOn(name: string, command: Command): Command;
}

/** On the loopback, nothing slows the programs down, and no fault can come between them. */
export function loopbackHosts(): ProgramHosts {
  const ports = new Map<string, number>();
  const localPortOf = (name: string, role: PortRole) =>
    ports.getOrInsertComputed(`${name} ${role}`, () => freePorts(1)[0] ?? 0);
  return {
    addressOf: (name, role) => ({ host: "127.0.0.1", port: localPortOf(name, role) }),
    localPortOf,
    commandOn: (_, command) => command,
  };
}
