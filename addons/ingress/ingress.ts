import { createWorkQueue, type LeaderElection, runLeaderElection, runWorkers } from "../../client/mod.ts";
import { tcpAddress } from "../../platform/address.ts";
import { type Component, type Listener, metricsContentType, type Platform } from "../../platform/mod.ts";
import { type Home, type ViewDeps, watchCluster } from "./cluster_view.ts";
import { endpointsOf, isSimulatedAddress } from "./core/endpoints.ts";
import * as limits from "./limits.ts";
import { HttpProxy } from "./proxy/proxy.ts";
import { type Reporter, startReporter } from "./reporter.ts";

export interface IngressConfig {
  /** Where it listens. */
  readonly host: string;
  readonly home: Home;
  /** Unique among its pods. */
  readonly identity: string;
  /** Endpoints in 100.64.0.0/10 are of simulated pods, and left out. */
  readonly skipsSimulated: boolean;
}

export type IngressDeps = ViewDeps & Pick<Platform, "random" | "network" | "metrics">;

/** The controller of Ingresses and Gateways, and their proxy. Every pod serves all of them. */
export function startIngress({ host, home, identity, skipsSimulated }: IngressConfig, deps: IngressDeps): Component {
  const { clock, network, metrics, log } = deps;
  const due = createWorkQueue<"plan">(deps);
  let restMs = limits.rebuildMs;
  let isServing = false;
  let reporter: Reporter | undefined;
  let running: { election: LeaderElection; health: Listener; planning: Promise<void> } | undefined;
  let stopping: Promise<void> | undefined;

  const mayDial = (address: string) => !skipsSimulated || !isSimulatedAddress(address);
  const proxy: HttpProxy = new HttpProxy(host, {
    ...deps,
    endpointsOf: ({ service, portName }) => endpointsOf(view.slicesOf(service), portName, mayDial),
  });
  const view = watchCluster(home, {
    changed: () => due.addAfter("plan", restMs),
    endpointsChanged: (service) => proxy.backends.changed(service),
    statusChanged: (uid) => reporter?.check(uid),
  }, deps);

  async function follow(): Promise<void> {
    const startedAt = clock.monotonic();
    const plan = view.plan();
    restMs = Math.max(limits.rebuildMs, (clock.monotonic() - startedAt) * limits.rebuildRest);
    if (await proxy.serve(plan.sites)) isServing = true;
    else due.addAfter("plan", limits.listenRetryMs);
    // After serving: whoever has seen a status may ask at once.
    reporter?.report(plan);
  }

  function handler(request: Request): Response {
    const { pathname } = new URL(request.url);
    if (pathname === "/metrics") {
      return new Response(metrics.text(), { headers: { "content-type": metricsContentType } });
    }
    if (pathname !== "/livez" && pathname !== "/readyz") return new Response("not found\n", { status: 404 });
    return isServing ? new Response("ok") : new Response("a port cannot be bound\n", { status: 503 });
  }

  async function start(): Promise<void> {
    await view.synced;
    if (stopping !== undefined) return;
    await follow();
    running = {
      health: await network.http.serve({ address: tcpAddress(host, limits.podPorts.health), handler }),
      planning: runWorkers(due, 1, follow, log),
      election: runLeaderElection({
        ...limits.election,
        namespace: home.namespace,
        name: home.service,
        identity,
        onStartedLeading(leadership) {
          reporter = startReporter(view, home.namespace, leadership, deps);
          due.add("plan");
        },
      }, deps),
    };
  }

  async function stop(): Promise<void> {
    // Routes and endpoints are followed for as long as requests are served.
    if (running !== undefined) await Promise.all([running.election.stop(), proxy.drain()]);
    view.stop();
    due.shutdown();
    await running?.planning;
    await Promise.all([proxy.close(), running?.health.close()]);
  }

  return { ready: start(), stop: () => stopping ??= stop() };
}
