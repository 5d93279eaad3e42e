import { bufferBytes } from "../balancer/mod.ts";
import { clusterPaths } from "../../directory/mod.ts";
import { type ByteConnection, type Network, splice, type StreamListener } from "../../../platform/mod.ts";
import type { ClusterSpec } from "../../model/mod.ts";

export interface PortForward {
  readonly outside: string;
  readonly inside: string;
}

/** The port forwards by which the host reaches a rootless cluster's API and registry. */
export function portForwardsOf(
  { port, registryPort, listen }: Pick<ClusterSpec, "port" | "registryPort" | "listen">,
): PortForward[] {
  const forward = (port: number, socket: string, host = "127.0.0.1") => ({
    outside: `tcp:${host}:${port}`,
    inside: `unix:${socket}`,
  });
  return [
    forward(port, clusterPaths.apiSocket),
    ...(listen === undefined ? [] : [forward(port, clusterPaths.apiSocket, listen)]),
    ...(registryPort === undefined ? [] : [forward(registryPort, clusterPaths.registrySocket)]),
  ];
}

const connectionsMax = 4_096;

/** Forwards connections from one address to another. Several targets are tried round-robin until one accepts. */
export async function forwardPort(
  { from, to }: { readonly from: string; readonly to: string | (() => readonly string[]) },
  { streams }: Pick<Network, "streams">,
): Promise<StreamListener> {
  let activeConnections = 0;
  let turn = 0;
  async function dial(): Promise<ByteConnection | null> {
    const targets = typeof to === "string" ? [to] : to();
    const first = turn++;
    for (let i = 0; i < targets.length; i++) {
      const target = targets[(first + i) % targets.length] ?? "";
      const server = await streams.dial(target).catch(() => null);
      if (server !== null) return server;
    }
    return null;
  }
  async function forwardConnection(client: ByteConnection): Promise<void> {
    let server: ByteConnection | null = null;
    activeConnections++;
    try {
      if (activeConnections > connectionsMax) return;
      server = await dial();
      if (server !== null) await splice(client, server, { bufferBytes, until: "both" });
    } finally {
      activeConnections--;
      client.close();
      server?.close();
    }
  }
  return await streams.listen(from, {}, (client) => void forwardConnection(client));
}
