import { bufferBytes } from "../components/balancer.ts";
import { layout } from "../home.ts";
import { type ByteConnection, type Network, splice, type StreamListener } from "../../platform/mod.ts";
import type { ClusterSpec } from "../model/spec.ts";

/** A port of the machine, and the unix socket in the cluster's directory at which the same is served inside. */
export interface PortForward {
  readonly outside: string;
  readonly inside: string;
}

/** Where a rootless cluster is reached from the machine: the API, and its registry. */
export function portForwardsOf(
  { port, registryPort, listen }: Pick<ClusterSpec, "port" | "registryPort" | "listen">,
): PortForward[] {
  const door = (port: number, socket: string, host = "127.0.0.1") => {
    return { outside: `tcp:${host}:${port}`, inside: `unix:${socket}` };
  };
  return [
    door(port, layout.apiSocket),
    ...(listen === undefined ? [] : [door(port, layout.apiSocket, listen)]),
    ...(registryPort === undefined ? [] : [door(registryPort, layout.registrySocket)]),
  ];
}

/** More than these are turned away. */
const connectionsMax = 4_096;

/** Whoever dials one address speaks to the other; of several, by turns, to the first that answers. */
export async function forwardPort(
  { from, to }: { readonly from: string; readonly to: string | (() => readonly string[]) },
  { streams }: Pick<Network, "streams">,
): Promise<StreamListener> {
  let [passing, turn] = [0, 0];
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
  async function pass(client: ByteConnection): Promise<void> {
    let server: ByteConnection | null = null;
    passing++;
    try {
      if (passing > connectionsMax) return;
      server = await dial();
      if (server !== null) await splice(client, server, { bufferBytes, until: "both" });
    } finally {
      passing--;
      client.close();
      server?.close();
    }
  }
  return await streams.listen(from, {}, (client) => void pass(client));
}
