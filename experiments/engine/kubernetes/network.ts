/**
 * Gives each program a network namespace and a host name of its own, as if it had a machine. A router connects them, and
 * drops or delays their packets. All of it lies in one user namespace, so it needs no root (docs/adr/0068).
 */
import { closeSync, openSync } from "node:fs";
import { must } from "../../../base/assert.ts";
import type { FaultTable } from "../../../cluster/host/faults/mod.ts";
import { forwardPort, inOwnNetwork, wrapInNamespacesOf } from "../../../cluster/host/rootless/mod.ts";
import { findNamespaceObstacle } from "../../../cluster/host/runtime/mod.ts";
import type { Instance } from "../../../cluster/model/mod.ts";
import { type Command, failedError } from "../../../cluster/system/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { type HostPort, loopbackHosts, type PortRole, type ProgramHosts, standardPorts } from "./hosts.ts";
import { type PacketRules, packetRulesOf } from "./packet_rules.ts";
import { ownCommand, Subprocess } from "./subprocess.ts";

/** The programs that the namespaces need besides Kubernetes's own. */
export const networkPrograms = ["unshare", "nsenter", "ip", "hostname"];

/** The range is reserved for documentation (RFC 5737), and exists only inside the namespaces. */
export const routerAddress = "192.0.2.1";
const addressAt = (index: number) => `192.0.2.${10 + index}`;

/** The ports that this process reaches, for its own clients and for the user's commands. */
const reachedPorts: Readonly<Record<string, PortRole>> = { store: "client", apiserver: "api", balancer: "api" };

export type RouterRequest =
  | {
    readonly op: "connect";
    readonly hosts: readonly { readonly name: string; readonly address: string }[];
    /** Each socket leads to a program's port from the router, whose own packets no partition hits. */
    readonly forwards: readonly { readonly socket: string; readonly to: HostPort }[];
  }
  | { readonly op: "break" } & PacketRules
  /** Fails if some packets were not delayed as they should have been. */
  | { readonly op: "check" };

export interface ProgramNetwork extends ProgramHosts, AsyncDisposable {
  /** Returns the command that runs a process of our own, which sees the programs' mounts. */
  commandInside(command: Command): Command;
  /** Replaces the faults of the packets. */
  enforce(table: FaultTable): Promise<void>;
  /** Says how the present delays have failed for a time, if they have. */
  delayLapse(): Promise<string | undefined>;
}

/** The files that keep a program's namespaces alive. */
export function namespaceFlags(name: string): string[] {
  return [`--net=run/${name}.net`, `--uts=run/${name}.uts`];
}

/** @throws CliError if this user may not create namespaces */
export async function requireNamespaces(): Promise<void> {
  const obstacle = await findNamespaceObstacle();
  if (obstacle !== null) throw failedError("A run on Kubernetes needs a user namespace", { hint: obstacle });
}

export async function startProgramNetwork(
  instances: readonly Pick<Instance, "name" | "kind" | "number">[],
  directory: string,
  platform: Platform,
): Promise<ProgramNetwork> {
  await using stack = new AsyncDisposableStack();
  const programs = new Map(
    instances.map(({ name, kind, number }, i) => [name, { name, kind, number, address: addressAt(i) }]),
  );
  const addressOf = (name: string, role: PortRole) => ({
    host: must(programs.get(name), "the program has a namespace").address,
    port: standardPorts[role],
  });
  const router = stack.use(
    new Subprocess<RouterRequest>(inOwnNetwork(ownCommand("router_main.ts"), null), directory, "Kubernetes's network"),
  );
  const forwards = instances.flatMap(({ name, kind }) => {
    const role = reachedPorts[kind];
    return role === undefined ? [] : [{ name, role, socket: `run/${name}.sock`, to: addressOf(name, role) }];
  });
  await router.request({ op: "connect", hosts: [...programs.values()], forwards });
  // The path of a Unix socket holds 107 bytes, so the directory is named by a link in /proc.
  const descriptor = stack.adopt(openSync(directory, "r"), closeSync);
  const { localPortOf } = loopbackHosts();
  for (const { name, role, socket } of forwards) {
    const ends = { from: `tcp:127.0.0.1:${localPortOf(name, role)}`, to: `unix:/proc/self/fd/${descriptor}/${socket}` };
    stack.adopt(await forwardPort(ends, platform.network), (listener) => listener.close());
  }
  // Entering a mount namespace loses the working directory.
  const commandInside = ({ program, args }: Command) =>
    wrapInNamespacesOf({ program: "nsenter", args: [`--wd=${directory}`, program, ...args] }, router.pid);
  let enforced = JSON.stringify({ losses: [], delays: [] });
  const cleanUp = stack.move();
  return {
    addressOf,
    localPortOf,
    commandInside,
    commandOn: (name, { program, args }) =>
      commandInside({ program: "nsenter", args: [...namespaceFlags(name), program, ...args] }),
    async enforce(table) {
      const rules = packetRulesOf(table, [...programs.values()]);
      if (JSON.stringify(rules) === enforced) return;
      await router.request({ op: "break", ...rules });
      enforced = JSON.stringify(rules);
    },
    delayLapse: () => router.request({ op: "check" }).then(() => undefined, ({ message }: Error) => message),
    [Symbol.asyncDispose]: () => cleanUp.disposeAsync(),
  };
}
