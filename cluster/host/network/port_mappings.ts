import { errorMessage } from "../../../base/errors.ts";
import type { Component, Log, Network, StreamListener } from "../../../platform/mod.ts";
import { failedError, usageError } from "../../system/mod.ts";
import { forwardPort, type PortForward } from "../rootless/mod.ts";
import { type ClusterSpec, isRootless, type PortMapping, workersOf } from "../../model/mod.ts";
import { isFree } from "./taken_addresses.ts";

/** Forwards host ports to node ports, like Docker's published ports. */

/** @throws CliError if a mapping is invalid or its host port is unavailable */
export function requireMappable(
  { ports = [], workers, port, registry }: {
    readonly ports?: readonly PortMapping[];
    readonly workers: number;
    readonly port: number | undefined;
    readonly registry?: number | undefined;
  },
): void {
  for (const { listenAddress, hostPort, node } of ports) {
    if (hostPort === port || hostPort === registry) {
      const portOwner = hostPort === port ? "API" : "registry";
      throw usageError(`Port ${hostPort} cannot be forwarded to a node: it is the ${portOwner}'s`);
    }
    const number = Number(/^worker-(\d+)$/.exec(node ?? "worker-1")?.[1] ?? 0);
    if (number < 1 || number > workers) {
      throw usageError(`Port ${hostPort} cannot be forwarded to ${node ?? "a node"}: there are ${workers} workers`);
    }
    const reason = bindProblem(listenAddress, hostPort);
    if (reason !== null) {
      throw failedError(`Cannot listen on ${listenAddress}:${hostPort}: ${reason}`, {
        hint: "map another port of this machine in its place",
      });
    }
  }
}

function bindProblem(hostname: string, port: number): string | null {
  try {
    Deno.listen({ hostname, port }).close();
    return null;
  } catch (error) {
    if (error instanceof Deno.errors.AddrInUse) return "it is in use";
    if (error instanceof Deno.errors.PermissionDenied) return "ports below 1024 need root";
    return errorMessage(error);
  }
}

/** Returns a sentence for each port mapping whose port another program took while the cluster was stopped. */
export function unavailableMappings({ ports = [] }: ClusterSpec): string[] {
  return ports.filter(({ listenAddress, hostPort }) => !isFree(listenAddress, hostPort))
    .map(({ listenAddress, hostPort }) =>
      `Another program listens at ${listenAddress}:${hostPort}: that port is not forwarded to the cluster`
    );
}

/** The port forwards that a rootless cluster needs for its port mappings. */
export function mappedPortForwards({ ports = [] }: Pick<ClusterSpec, "ports">): PortForward[] {
  return ports.map((mapping) => ({ outside: hostAddressOf(mapping), inside: innerSocketOf(mapping) }));
}

function hostAddressOf({ listenAddress, hostPort }: PortMapping): string {
  return `tcp:${listenAddress}:${hostPort}`;
}

function innerSocketOf({ listenAddress, hostPort }: PortMapping): string {
  return `unix:run/port-${listenAddress}-${hostPort}.sock`;
}

/** Serves the port mappings for as long as `component` runs. A failed mapping does not affect the others. */
export function withMappings(
  component: Component,
  currentSpec: () => ClusterSpec,
  { network, log }: { readonly network: Pick<Network, "streams">; readonly log: Log },
): Component {
  const spec = currentSpec();
  const listeners = (spec.ports ?? []).map(async (mapping): Promise<StreamListener | null> => {
    const from = isRootless(spec) ? innerSocketOf(mapping) : hostAddressOf(mapping);
    try {
      return await forwardPort({ from, to: () => targetsOf(currentSpec(), mapping) }, network);
    } catch (error) {
      log.error("cannot serve a mapped port", { address: from, error: String(error) });
      return null;
    }
  });
  return {
    ready: Promise.all([component.ready, ...listeners]).then(() => {}),
    async stop() {
      for (const listener of await Promise.all(listeners)) await listener?.close();
      await component.stop();
    },
  };
}

function targetsOf(spec: ClusterSpec, { node, nodePort }: PortMapping): string[] {
  return workersOf(spec).filter((worker) => node === undefined || node === `worker-${worker.number}`)
    .map(({ address }) => `tcp:${address}:${nodePort}`);
}
