import { createWorkQueue, type LeaderElection, runLeaderElection, runWorkers } from "../../client/mod.ts";
import { tcpAddress } from "../../platform/address.ts";
import { type Component, type Listener, metricsContentType, type Platform } from "../../platform/mod.ts";
import { type ControllerLocation, type ViewDeps, watchCluster } from "./cluster_view.ts";
import { endpointsOf, isSimulatedAddress } from "./core/endpoints.ts";
import * as limits from "./limits.ts";
import { HttpProxy } from "./proxy/proxy.ts";
import { startReporter, type StatusReporter } from "./reporter.ts";

export interface IngressConfig {
  readonly host: string;
  readonly home: ControllerLocation;
  /** The leader election identity, unique per controller pod. */
  readonly identity: string;
  /** Ignores endpoints in 100.64.0.0/10, which belong to simulated pods. */
  readonly skipsSimulated: boolean;
}

export type IngressDeps = ViewDeps & Pick<Platform, "random" | "network" | "metrics">;

/** Starts the Ingress and Gateway controller and its proxy. Every pod serves all routes. */
export function startIngress({ host, home, identity, skipsSimulated }: IngressConfig, deps: IngressDeps): Component {
  const { clock, network, metrics, log } = deps;
  const replanQueue = createWorkQueue<"plan">(deps);
  let replanDelayMs = limits.rebuildDelayMs;
  let isServing = false;
  let reporter: StatusReporter | undefined;
  let running: { election: LeaderElection; health: Listener; planning: Promise<void> } | undefined;
  let stopping: Promise<void> | undefined;

  const mayDial = (address: string) => !skipsSimulated || !isSimulatedAddress(address);
  const proxy: HttpProxy = new HttpProxy(host, {
    ...deps,
    endpointsOf: ({ service, portName }) => endpointsOf(view.slicesOf(service), portName, mayDial),
  });
  const view = watchCluster(home, {
    changed: () => replanQueue.addAfter("plan", replanDelayMs),
    endpointsChanged: (service) => proxy.backends.changed(service),
    statusChanged: (uid) => reporter?.check(uid),
  }, deps);

  async function replan(): Promise<void> {
    const startedAt = clock.monotonic();
    const plan = view.plan();
    replanDelayMs = Math.max(limits.rebuildDelayMs, (clock.monotonic() - startedAt) * limits.rebuildDelayFactor);
    if (await proxy.serve(plan.sites)) isServing = true;
    else replanQueue.addAfter("plan", limits.listenRetryMs);
    // Report only after the routes are live, because a client may connect as soon as it sees the status.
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
    await replan();
    running = {
      health: await network.http.serve({ address: tcpAddress(host, limits.podPorts.health), handler }),
      planning: runWorkers(replanQueue, 1, replan, log),
      election: runLeaderElection({
        ...limits.leaderElectionTimings,
        namespace: home.namespace,
        name: home.service,
        identity,
        onStartedLeading(leadership) {
          reporter = startReporter(view, home.namespace, leadership, deps);
          replanQueue.add("plan");
        },
      }, deps),
    };
  }

  async function stop(): Promise<void> {
    // Keep watching routes and endpoints until draining has finished.
    if (running !== undefined) await Promise.all([running.election.stop(), proxy.drain()]);
    view.stop();
    replanQueue.shutdown();
    await running?.planning;
    await Promise.all([proxy.close(), running?.health.close()]);
  }

  return { ready: start(), stop: () => stopping ??= stop() };
}
