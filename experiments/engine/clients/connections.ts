/** The connections over which probes reach the API. */
import { serverInstanceHeader } from "../../../api/instance.ts";
import {
  type ClosableTransport,
  createRestClient,
  createTransport,
  type RestClient,
  type Transport,
  TransportError,
} from "../../../client/mod.ts";
import { Semaphore } from "../../../platform/async/mod.ts";
import type { Platform, TlsIdentity } from "../../../platform/mod.ts";
import * as limits from "./limits.ts";

export interface Connections {
  /** The clients that keep their connections, and open a new one only when it is closed. */
  readonly kept: readonly RestClient[];
  /** Runs one operation of a series, whose operations take turns on the connections. */
  use<T>(turn: number, operation: (client: RestClient) => Promise<T>): Promise<T>;
}

/** Returns the connections of a client that has only one. */
export function singleConnection(client: RestClient): Connections {
  return { kept: [client], use: (_, operation) => operation(client) };
}

/**
 * Returns a transport with one HTTP/2 connection. Like client-go, it stays on a silent connection for 45 s, so that a
 * probe measures when the cluster moves its clients, and not when our own client would give up.
 */
export function passiveTransport(url: string, tls: Partial<TlsIdentity>, platform: Platform): ClosableTransport {
  return createTransport({ endpoints: [url], tls, http2: "only", ...passiveTimeouts }, platform);
}

export const passiveTimeouts = { requestTimeoutMs: limits.requestTimeoutMs, probeTimeoutMs: limits.silentConnectionMs };

/**
 * Returns a transport whose requests wait for a free stream of its connection. An HTTP/2 client would open a second
 * connection for them, which may reach a healthy apiserver, and so hide the rest of an outage. Those that wait share the
 * fate of the connection.
 */
export function withoutOverflow(transport: ClosableTransport, { clock }: Pick<Platform, "clock">): ClosableTransport {
  const streams = new Semaphore(limits.probeRequestsPerConnection);
  let brokeAt = -Infinity;
  async function send(...[path, init]: Parameters<Transport>): Promise<Response> {
    const sentAt = clock.monotonic();
    return await transport(path, init).catch((error) => {
      // A timer can fire a moment early.
      const hasTimedOut = clock.monotonic() - sentAt > 0.99 * limits.requestTimeoutMs;
      if (error instanceof TransportError && !hasTimedOut) brokeAt = clock.monotonic();
      throw error;
    });
  }
  const request: Transport = (path, init) => {
    if (init.stream === true) return transport(path, init);
    const queuedAt = clock.monotonic();
    return streams.run(async () => {
      if (brokeAt > queuedAt || clock.monotonic() - queuedAt >= limits.requestTimeoutMs) {
        throw new TransportError("notSent", "The connection had no free stream before it broke or timed out");
      }
      return await send(path, init);
    });
  };
  return Object.assign(request, { close: () => transport.close() });
}

export function restClientOver(transport: ClosableTransport): RestClient {
  return createRestClient(transport, { encoding: "json", userAgent: "sauropod-chaos" });
}

/**
 * Opens a connection to each apiserver behind a balancer. Operations take turns on those, and now and then one gets
 * a new connection for itself.
 */
export async function balancedConnections(
  connect: () => ClosableTransport,
  apiServers: number,
): Promise<Connections & Disposable> {
  const transports = await connectToEach(connect, apiServers);
  const kept = transports.map(restClientOver);
  return {
    kept,
    async use(turn, operation) {
      const { turnsPerNewConnection: period } = limits;
      const client = kept[(turn - Math.floor(turn / period)) % kept.length];
      if (client !== undefined && turn % period < period - 1) return await operation(client);
      const transport = connect();
      return await operation(restClientOver(transport)).finally(transport.close);
    },
    [Symbol.dispose]: () => transports.forEach((transport) => transport.close()),
  };
}

/** The balancer hands connections out in turn, but other clients take turns too, so an apiserver may come twice. */
async function connectToEach(connect: () => ClosableTransport, count: number): Promise<ClosableTransport[]> {
  const transports: ClosableTransport[] = [];
  const reached = new Set<string>();
  for (let triesLeft = limits.triesPerApiServer * count; transports.length < count; triesLeft--) {
    const transport = connect();
    // Kubernetes sends no such header, but there the probes are the balancer's only clients.
    const instance = await transport("/version", { method: "GET", headers: {} })
      .then(({ headers }) => headers.get(serverInstanceHeader), () => null);
    if (instance !== null && reached.has(instance) && triesLeft > 0) transport.close();
    else transports.push(transport);
    if (instance !== null) reached.add(instance);
  }
  return transports;
}
