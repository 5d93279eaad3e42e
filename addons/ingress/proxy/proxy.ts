import { poll } from "../../../platform/async/mod.ts";
import { tcpAddress } from "../../../platform/address.ts";
import { type ByteConnection, NetworkError, type Platform, type StreamListener } from "../../../platform/mod.ts";
import { HttpError } from "../core/message.ts";
import { certificateFor, type Site } from "../core/site.ts";
import * as limits from "../limits.ts";
import { BackendBalancer, type BackendDeps } from "./backends.ts";
import { Forwarder } from "./forwarder.ts";
import { serveHttp1Client } from "./serve_http1.ts";
import { serveHttp2Client } from "./serve_http2.ts";
import { Watchdog } from "./watchdog.ts";
import { BufferedConnection } from "./wire.ts";

export type ProxyDeps = BackendDeps & Pick<Platform, "clock" | "random" | "metrics">;

/** A listening port. Connections read `site` on each request, so they survive configuration changes. */
interface BoundPort {
  site: Site;
  isClosed: boolean;
  listener?: StreamListener;
}

/** The HTTP proxy. It serves sites and does not depend on the Kubernetes API. */
export class HttpProxy {
  readonly backends: BackendBalancer;
  readonly #host: string;
  readonly #deps: ProxyDeps;
  readonly #watchdog: Watchdog;
  readonly #forwarder: Forwarder;
  readonly #boundPorts = new Map<number, BoundPort>();
  #connections = 0;
  #isShuttingDown = false;

  constructor(host: string, deps: ProxyDeps) {
    this.#host = host;
    this.#deps = deps;
    this.#watchdog = new Watchdog(deps);
    this.backends = new BackendBalancer(this.#watchdog, deps);
    this.#forwarder = new Forwarder(this.backends, this.#watchdog, deps);
    const { metrics } = deps;
    metrics.onCollect(() => {
      metrics.gauge("ingress_connections", "Open connections of clients").set(this.#connections);
      metrics.gauge("ingress_requests_in_flight", "Requests under way").set(this.#forwarder.underWay);
    });
  }

  /** Applies sites by port. Calls must not overlap. @return false if a port failed to bind; the rest are served */
  async serve(sites: ReadonlyMap<number, Site>): Promise<boolean> {
    for (const [port, bound] of this.#boundPorts) {
      const site = sites.get(port);
      bound.isClosed = site?.isTls !== bound.site.isTls;
      bound.site = site === undefined || bound.isClosed ? { ...bound.site, listeners: new Map() } : site;
      if (bound.isClosed && this.#boundPorts.delete(port)) await bound.listener?.stopAccepting();
    }
    for (const [port, site] of sites) {
      if (this.#boundPorts.has(port)) continue;
      await this.#open(port, site).catch((error) =>
        this.#deps.log.error("cannot listen", { port, error: String(error) })
      );
    }
    return this.#boundPorts.size === sites.size;
  }

  /** Keeps serving for the lameduck period while asking clients to reconnect, then waits for in-flight requests. */
  async drain(): Promise<void> {
    this.#isShuttingDown = true;
    await this.#deps.timers.sleep(limits.lameduckMs);
    await Promise.all(this.#boundPorts.values().map(({ listener }) => listener?.stopAccepting()));
    await poll(
      this.#deps,
      { timeoutMs: limits.drainMs, intervalMs: limits.timeoutSweepMs },
      () => this.#forwarder.underWay === 0,
    );
  }

  async close(): Promise<void> {
    this.#watchdog.stop();
    for (const each of this.#watchdog.watched) each.expire();
    await Promise.all(this.#boundPorts.values().map(({ listener }) => listener?.close()));
  }

  async #open(port: number, site: Site): Promise<void> {
    const { network, tls } = this.#deps;
    const bound: BoundPort = { site, isClosed: false };
    const address = tcpAddress(this.#host, port);
    const accept = (connection: ByteConnection, serverName = "", protocol = "") =>
      void this.#serveConnection(bound, connection, serverName, protocol);
    const options = { alpn: ["h2", "http/1.1"], certificateFor: (name: string) => certificateFor(bound.site, name) };
    bound.listener =
      await (site.isTls ? tls.listen(address, options, accept) : network.streams.listen(address, {}, accept));
    this.#boundPorts.set(port, bound);
  }

  async #serveConnection(
    bound: BoundPort,
    connection: ByteConnection,
    serverName: string,
    protocol: string,
  ): Promise<void> {
    if (this.#connections >= limits.connectionsMax) return connection.close();
    this.#connections++;
    const client = { address: connection.remote.replace(/^tcp:\[?|\]?:\d+$/g, ""), serverName };
    const wire = new BufferedConnection(connection, this.#watchdog, "client");
    try {
      // A client that chose HTTP/2 cannot read the 400 that HTTP/1.1 gives to a wrong preface.
      await (protocol === "h2" ? serveHttp2Client : serveHttp1Client)(wire, {
        watchdog: this.#watchdog,
        isEnding: () => this.#isShuttingDown || bound.isClosed,
        handle: (head, body, call) => this.#forwarder.handle(bound.site, client, head, body, call),
      });
    } catch (error) {
      // Disconnects and truncated bodies are routine. Anything else is a bug, which is logged without crashing.
      const isExpected = error instanceof NetworkError || error instanceof HttpError;
      if (!isExpected) {
        this.#deps.log.error("a connection failed", { error: error instanceof Error ? error.stack : error });
      }
    } finally {
      wire.close();
      this.#connections--;
    }
  }
}
