import {
  type ByteConnection,
  type Clock,
  type Component,
  type HttpClient,
  type Listener,
  type Log,
  type Network,
  splice,
  type Timer,
  type Timers,
} from "../../../platform/mod.ts";
import { FailoverConnection } from "./first_to_answer.ts";
import { listenWhenPossible } from "./outside_listener.ts";

export interface BalancerConfig {
  /** The addresses to accept clients on, such as `tcp:127.0.0.1:6443` or `unix:run/api.sock`. */
  readonly listen: readonly string[];
  /** Listen addresses for other machines. They use only local backends, so that two balancers cannot form a loop. */
  readonly listenOutside?: readonly string[];
  /** The apiservers and other machines' balancers, each with its TCP address and health-check URL. */
  readonly backends: readonly { readonly address: string; readonly url: string; readonly isRemote?: boolean }[];
  /** Returns the current backends after every health check. If omitted, the backends never change. */
  readonly currentBackends?: () => BalancerConfig["backends"];
  readonly ca: string;
  /** How long a client waits while no apiserver accepts it. */
  readonly holdMs?: number;
  readonly timers: { readonly healthPeriodMs: number; readonly healthTimeoutMs: number };
}

interface Backend {
  readonly address: string;
  readonly url: string;
  readonly isRemote?: boolean;
  /** Set if the backend was removed from the configuration but still has open connections. */
  isGone?: boolean;
  healthy: boolean;
  /** Whether the backend responded when it was last asked, even if only to say that it is not ready. */
  isAlive: boolean;
  /** Since when the backend has reported that it lacks a quorum of the store while another one was healthy. */
  isolatedSince?: number | undefined;
  /** Set while the first probe after an idle period is running, because `healthy` may be outdated. */
  isStale?: boolean;
  /** The monotonic time of the backend's last activity: any probe response, or any byte sent to a client. */
  heardAt: number;
  readonly sessions: Set<Session>;
}

interface Session {
  readonly client: ByteConnection;
  readonly server: ByteConnection;
}

/** A backend's connections are closed after it has been silent, or alone without a quorum, for this many timeouts. */
const cutOffTimeouts = 2;
/** The line with which /readyz reports that the apiserver does not reach a majority of the store. */
const noQuorumLine = "[-]etcd failed";
/** After this many health periods without clients, healthy backends are probed this many times less often. */
export const idleProbeSlowdown = 10;
/** How long the first clients after an idle period wait for the slower probes, so that load is spread evenly. */
const wakeMs = 50;
/** The default of `holdMs` covers an apiserver's restart, and is below the 10 s that Go allows a TLS handshake. */
const defaultHoldMs = 5_000;
/** The pause before all backends are dialled again for a client that is held. */
const redialMs = 200;
/** Connections beyond this limit are closed or wait in the kernel's accept queue. */
const sessionsMax = 4_096;
/** A userspace splice moves 1.8 GB/s with a buffer of this size (docs/adr). Allocated per direction while in use. */
export const bufferBytes = 64 * 1024;

/**
 * Balances TCP connections over the healthy apiservers without terminating TLS. A slow or unready backend gets no new
 * connections but keeps its watches. One that is silent (paused, for example) or has no quorum has its connections
 * closed, but only if another backend is healthy: on an overloaded machine, disconnecting all clients would add load.
 * While none is healthy, as during an election of the store, clients go to those that respond.
 */
export function startBalancer(
  config: BalancerConfig,
  deps: { clock: Clock; timers: Timers; network: Network; log: Log },
): Component {
  const { clock, timers, network, log } = deps;
  const newBackend = (each: BalancerConfig["backends"][number]): Backend => ({
    ...each,
    healthy: false,
    isAlive: false,
    heardAt: clock.monotonic(),
    sessions: new Set(),
  });
  let backends = config.backends.map(newBackend);
  const health: HttpClient = network.http.client({ tls: { ca: config.ca }, http2: false, direct: true });
  const shutdown = new AbortController();
  const probes = new Map<Backend, Timer>();
  const idleBackends = new Set<Backend>();
  let wakePromise = Promise.resolve();
  let lastClientAt = clock.monotonic();
  let next = 0;
  /** The clients that have no backend yet. */
  let waiting = 0;

  async function withHealthTimeout<T>(body: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const controller = new AbortController();
    const abort = () => controller.abort(new DOMException("Gave up waiting for an apiserver", "TimeoutError"));
    const timer = timers.schedule(config.timers.healthTimeoutMs, abort);
    shutdown.signal.addEventListener("abort", abort);
    try {
      return await body(controller.signal);
    } finally {
      timer.cancel();
      shutdown.signal.removeEventListener("abort", abort);
    }
  }

  /** Healthy backends come first, round-robin. Local ones are preferred, as they survive another machine's loss. */
  function candidates(isOutside: boolean): Backend[] {
    const roundRobinIndex = next++;
    const rank = ({ healthy, isAlive, isStale, isGone, isRemote }: Backend) =>
      (healthy && !isStale ? 0 : 8) + (isAlive ? 0 : 4) + (isGone ? 2 : 0) + (isRemote ? 1 : 0);
    const ranks = Map.groupBy(backends.filter(({ isRemote }) => !(isOutside && isRemote)), rank);
    return [...ranks].sort(([a], [b]) => a - b)
      .flatMap(([, equal]) => equal.map((_, i) => equal[(roundRobinIndex + i) % equal.length] as Backend));
  }

  /** Yields the backends to dial for one client, round after round until its time is up. */
  async function* backendsToTry(isOutside: boolean): AsyncGenerator<Backend, void> {
    // Another machine's balancer has somewhere else to go if there are several control-plane machines.
    const isHeld = !isOutside || !backends.some(({ isRemote }) => isRemote);
    const deadline = clock.monotonic() + (isHeld ? config.holdMs ?? defaultHoldMs : 0);
    while (!shutdown.signal.aborted) {
      // The last round begins after the deadline, because a stall of this process makes a dial time out too.
      const isLast = clock.monotonic() >= deadline;
      yield* candidates(isOutside);
      if (isLast) return;
      await timers.sleep(redialMs, shutdown.signal).catch(() => {});
    }
  }

  async function accept(client: ByteConnection, isOutside: boolean): Promise<void> {
    lastClientAt = clock.monotonic();
    if (idleBackends.size > 0) wakePromise = wake();
    await wakePromise;
    if (shutdown.signal.aborted) return client.close();
    const open = backends.reduce((sum, each) => sum + each.sessions.size, waiting);
    if (open >= sessionsMax) return client.close();
    const untried = backendsToTry(isOutside);
    waiting++;
    const first = await dialFirst(untried);
    waiting--;
    if (first === null) return client.close();
    let { backend } = first;
    const session: Session = { client, server: new FailoverConnection(first.server, dialNext) };
    async function dialNext(): Promise<ByteConnection | null> {
      const next = await dialFirst(untried);
      // `delete` returns false if the session ended during the dial.
      if (next !== null && backend.sessions.delete(session)) {
        backend = next.backend;
        backend.sessions.add(session);
      }
      return next?.server ?? null;
    }
    backend.sessions.add(session);
    const onData = () => void (backend.heardAt = clock.monotonic());
    await splice(session.client, session.server, { bufferBytes, until: "both", onHeard: onData });
    backend.sessions.delete(session);
    lastClientAt = clock.monotonic();
  }

  /** Probes the idle backends now. Resolves when all have finished, or when one has and `wakeMs` has passed. */
  async function wake(): Promise<void> {
    const results = [...idleBackends].map((backend) => {
      probes.get(backend)?.cancel();
      backend.isStale = true;
      backend.heardAt = clock.monotonic(); // Idle time without probes does not count as silence.
      return probe(backend);
    });
    const timeout = Promise.withResolvers<void>();
    const timer = timers.schedule(wakeMs, timeout.resolve);
    await Promise.race([Promise.all(results), Promise.all([Promise.race(results), timeout.promise])]);
    timer.cancel();
  }

  /** Returns whether probing may slow down. It never does with remote backends, whose probes would delay a client. */
  function isUnused(): boolean {
    return clock.monotonic() - lastClientAt > idleProbeSlowdown * config.timers.healthPeriodMs &&
      backends.every(({ sessions, isRemote }) => sessions.size === 0 && !isRemote);
  }

  /** Dials the next backends until one accepts the connection. */
  async function dialFirst(
    untried: AsyncIterator<Backend, void>,
  ): Promise<{ backend: Backend; server: ByteConnection } | null> {
    for (let turn = await untried.next(); !turn.done; turn = await untried.next()) {
      const backend = turn.value;
      const { address } = backend;
      try {
        return { backend, server: await withHealthTimeout((signal) => network.streams.dial(address, { signal })) };
      } catch {
        backend.isAlive = false;
        setHealth(backend, false);
      }
    }
    return null;
  }

  function setHealth(backend: Backend, healthy: boolean): void {
    backend.isStale = false;
    if (backend.healthy === healthy) return;
    backend.healthy = healthy;
    log.info(healthy ? "apiserver is healthy" : "apiserver is not healthy", { address: backend.address });
  }

  function closeSessions(backend: Backend): void {
    for (const session of backend.sessions) {
      session.client.close();
      session.server.close();
    }
  }

  function cutOffSilent(backend: Backend): void {
    const silentMs = clock.monotonic() - backend.heardAt;
    if (backend.sessions.size === 0 || silentMs < cutOffTimeouts * config.timers.healthTimeoutMs) return;
    if (!backends.some((each) => each.healthy)) return;
    log.warn("apiserver is silent: its connections are cut", { address: backend.address, silentMs });
    closeSessions(backend);
  }

  /** Closes the connections of a backend on the minority's side, where requests would hang and watches go stale. */
  function cutOffIsolated(backend: Backend, lacksQuorum: boolean): void {
    const now = clock.monotonic();
    const isIsolated = lacksQuorum && backends.some((each) => each.healthy);
    backend.isolatedSince = isIsolated ? backend.isolatedSince ?? now : undefined;
    const isolatedMs = now - (backend.isolatedSince ?? now);
    if (backend.sessions.size === 0 || isolatedMs < cutOffTimeouts * config.timers.healthTimeoutMs) return;
    log.warn("apiserver has no quorum: its connections are cut", { address: backend.address, isolatedMs });
    closeSessions(backend);
  }

  /** Requests a health endpoint. Resolves to null if the backend does not respond in time. */
  function ask(backend: Backend, path: string): Promise<{ isOk: boolean; body: string } | null> {
    return withHealthTimeout(async (signal) => {
      const response = await health.fetch(backend.url + path, { signal });
      // The body is always read, because cancelling it would close the connection and cost the next probe a handshake.
      const body = await response.text();
      backend.heardAt = clock.monotonic();
      return { isOk: response.ok, body };
    }).catch(() => null);
  }

  async function probe(backend: Backend): Promise<void> {
    idleBackends.delete(backend);
    const readiness = await ask(backend, "/readyz");
    if (readiness !== null) backend.isAlive = true;
    setHealth(backend, readiness?.isOk ?? false);
    cutOffIsolated(backend, readiness?.body.includes(noQuorumLine) ?? false);
    if (readiness === null && !shutdown.signal.aborted) {
      // /readyz also hangs while the apiserver waits for the store, which must not count as the apiserver's silence.
      backend.isAlive = await ask(backend, "/livez?exclude=etcd") !== null;
      if (!backend.isAlive) cutOffSilent(backend);
    }
    if (shutdown.signal.aborted) return;
    updateBackends(config.currentBackends?.() ?? backends);
    if (!backends.includes(backend)) return void probes.delete(backend);
    if (backend.healthy && isUnused()) idleBackends.add(backend);
    const periodMs = config.timers.healthPeriodMs * (idleBackends.has(backend) ? idleProbeSlowdown : 1);
    probes.set(backend, timers.schedule(periodMs, () => void probe(backend)));
  }

  /** Updates the backend list. A removed backend is dropped once its last connection has closed. */
  function updateBackends(current: BalancerConfig["backends"]): void {
    const isAmong = (list: typeof current, { url }: typeof current[number]) => list.some((each) => each.url === url);
    const added = current.filter((each) => !isAmong(backends, each)).map(newBackend);
    for (const backend of backends) backend.isGone = !isAmong(current, backend);
    backends = [...backends.filter((each) => each.sessions.size > 0 || !each.isGone), ...added];
    for (const backend of added) void probe(backend);
  }

  const listeners: Pick<Listener, "close">[] = [];
  async function start(): Promise<void> {
    const { listen, listenOutside = [] } = config;
    const listenAt = (address: string, isOutside: boolean) =>
      network.streams.listen(address, {}, (client) => void accept(client, isOutside));
    for (const address of listen) listeners.push(await listenAt(address, false));
    for (const address of listenOutside) listeners.push(await listenWhenPossible(() => listenAt(address, true), deps));
    await Promise.all(backends.map(probe));
  }

  return {
    ready: start(),
    async stop() {
      shutdown.abort(new DOMException("The balancer is stopping", "AbortError"));
      for (const timer of probes.values()) timer.cancel();
      await Promise.all(listeners.map((listener) => listener.close()));
      for (const backend of backends) closeSessions(backend);
      health.close();
    },
  };
}
