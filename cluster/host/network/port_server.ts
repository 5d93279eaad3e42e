/**
 * Serves the port mappings, like Docker's published ports. Root's balancer listens on the host and dials the nodes. In
 * a rootless cluster the port forwarder listens, and reaches the balancer through a Unix socket for each mapping.
 */
import { utf8 } from "../../../base/bytes.ts";
import { errorMessage } from "../../../base/errors.ts";
import { Mutex } from "../../../platform/async/mod.ts";
import type { Component, DatagramAddress, Listener, Platform } from "../../../platform/mod.ts";
import { readOwnSpec } from "../../directory/mod.ts";
import { type ClusterSpec, hostEndOf, isRootless, type PortMapping, type Worker, workersOf } from "../../model/mod.ts";
import { forwardPort } from "../rootless/mod.ts";
import { forwardDatagrams, serveFlows, udpFlowOpener, unixSocketFlowOpener } from "./udp_forward.ts";

/** Each process rereads the spec for every connection to its socket, and responds with its failures. */
export const controlSockets = { balancer: "run/ports.sock", forwarder: "run/ports-gate.sock" } as const;

type Closable = Pick<Listener, "close">;
type Deps = Pick<Platform, "network" | "disk" | "timers" | "clock" | "log">;
type Serve = (mapping: PortMapping) => Promise<Closable>;

export interface LoadBalancers {
  /** Returns where the LoadBalancer Service with the mapping's port answers, if there is one. */
  targetOf(mapping: PortMapping): DatagramAddress | undefined;
  stop(): void;
}

export interface MappedNodes {
  readonly currentSpec: () => ClusterSpec;
  /** Whether an injected fault keeps a node's address from answering. A mapping to any node avoids it. */
  readonly isBroken: (worker: Worker) => boolean;
  /** It is absent if no mapping leads to LoadBalancer Services. */
  readonly loadBalancers?: LoadBalancers | undefined;
}

export function withPortMappingServer(component: Component, nodes: MappedNodes, deps: Deps): Component {
  const server = followMappings(controlSockets.balancer, (mapping) => toNodes(mapping, nodes, deps), deps);
  return {
    ready: Promise.all([component.ready, server]).then(() => {}),
    async stop() {
      await (await server).close();
      nodes.loadBalancers?.stop();
      await component.stop();
    },
  };
}

/** Serves the host's end of a rootless cluster's mappings. */
export function forwardMappings(deps: Deps): Promise<Closable> {
  return followMappings(controlSockets.forwarder, (mapping) => {
    const { listenAddress: host, hostPort: port } = mapping;
    const to = `unix:${innerSocketOf(mapping)}`;
    if (mapping.protocol === "UDP") {
      return forwardDatagrams({ host, port }, unixSocketFlowOpener(to, deps.network), deps);
    }
    return forwardPort({ from: `tcp:${host}:${port}`, to }, deps.network);
  }, deps);
}

function targetsOf(mapping: PortMapping, { currentSpec, isBroken, loadBalancers }: MappedNodes): DatagramAddress[] {
  const { node, nodePort } = mapping;
  const workers = workersOf(currentSpec())
    .filter((each) => node === undefined ? !isBroken(each) : node === `worker-${each.number}`);
  const service = mapping.loadBalancer === true && !workers.every(isBroken) && loadBalancers?.targetOf(mapping);
  return service ? [service] : workers.map(({ address }) => ({ host: address, port: nodePort }));
}

async function toNodes(mapping: PortMapping, nodes: MappedNodes, deps: Deps): Promise<Closable> {
  const { listenAddress: host, hostPort: port, protocol } = mapping;
  const targets = () => targetsOf(mapping, nodes);
  const inner = isRootless(nodes.currentSpec()) ? innerSocketOf(mapping) : null;
  if (inner !== null) await deps.disk.remove(inner); // A killed process leaves its socket behind.
  if (protocol === "UDP") {
    // UDP always goes to the first node, because a rejected datagram cannot be detected and sent to the next.
    const open = udpFlowOpener(() => targets()[0], deps.network);
    return await (inner === null
      ? forwardDatagrams({ host, port }, open, deps)
      : serveFlows(`unix:${inner}`, open, deps.network));
  }
  const from = inner === null ? `tcp:${host}:${port}` : `unix:${inner}`;
  return await forwardPort({ from, to: () => targets().map((each) => `tcp:${each.host}:${each.port}`) }, deps.network);
}

function innerSocketOf({ listenAddress, hostPort, protocol }: PortMapping): string {
  return `run/port-${listenAddress}-${hostPort}${protocol === "UDP" ? "-udp" : ""}.sock`;
}

/** Serves the mappings of the spec, now and whenever a command asks. A failed mapping does not affect the others. */
async function followMappings(socket: string, serve: Serve, { network, disk, log }: Deps): Promise<Closable> {
  const served = new Map<string, Closable>();
  const mutex = new Mutex();
  /** Returns the error of each mapping that is not served, by its host end. */
  const reconcile = (read: () => readonly PortMapping[]) =>
    mutex.run(async () => {
      const wanted = new Map(read().map((mapping) => [JSON.stringify(mapping), mapping]));
      for (const [key, listener] of served) if (!wanted.has(key) && served.delete(key)) await listener.close();
      const failures: Record<string, string> = {};
      for (const [key, mapping] of wanted) {
        try {
          if (!served.has(key)) served.set(key, await serve(mapping));
        } catch (error) {
          failures[hostEndOf(mapping)] = errorMessage(error);
          log.error("cannot serve a mapped port", { address: hostEndOf(mapping), error: String(error) });
        }
      }
      return failures;
    });
  const stored = () => readOwnSpec().ports ?? [];
  await disk.remove(socket);
  const control = await network.frames.listen(`unix:${socket}`, {}, (connection) => {
    connection.onFrame = () =>
      void reconcile(stored).then(
        (failures) => connection.send(utf8(JSON.stringify(failures))),
        () => connection.close(),
      );
  });
  await reconcile(stored);
  return {
    async close() {
      await control.close();
      await reconcile(() => []);
    },
  };
}
