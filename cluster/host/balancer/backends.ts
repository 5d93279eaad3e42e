/** The balancer's health checks, and its choice of an apiserver for each new connection. */
import type { Clock, HttpClient, Log, Network, Timer, Timers } from "../../../platform/mod.ts";

/**
 * A backend gets new connections once it is `admitted`, and none once a dial has failed (`unreachable`) or its health
 * check has (`unready`). Its open connections are closed when it has been `silent`, or `isolated` from the store.
 */
export const backendChanges = ["admitted", "unreachable", "unready", "silent", "isolated"] as const;
export type BackendChange = typeof backendChanges[number];

export interface BackendPoolConfig {
  /** The apiservers and other machines' balancers, each with its TCP address and health-check URL. */
  readonly backends: readonly { readonly address: string; readonly url: string; readonly isRemote?: boolean }[];
  /** Returns the current backends after every health check. If omitted, the backends never change. */
  readonly currentBackends?: () => BackendPoolConfig["backends"];
  readonly ca: string;
  /** How long a client waits while no apiserver accepts it. */
  readonly holdMs?: number;
  readonly timers: { readonly healthPeriodMs: number; readonly healthTimeoutMs: number };
  /** The log has the same changes, in its field `change`. */
  readonly onChange?: (address: string, change: BackendChange) => void;
}

export interface Backend {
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
  /** The open connections of clients. */
  readonly sessions: Set<{ close(): void }>;
}

export interface BackendPool {
  /** Probes every backend once, and goes on doing so in the background. */
  start(): Promise<void>;
  /** Ends the probes, and closes all sessions. */
  stop(): void;
  readonly isStopped: boolean;
  readonly sessionCount: number;
  /** Notes that a client has come or gone. */
  noteClient(): void;
  /** Resolves when the backends' health is recent enough for a new client. */
  refresh(): Promise<void>;
  /** Yields the backends to dial for one client, round after round until its time is up. */
  backendsToTry(isOutside: boolean): AsyncGenerator<Backend, void>;
  noteFailedDial(backend: Backend): void;
  withHealthTimeout<T>(body: (signal: AbortSignal) => Promise<T>): Promise<T>;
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

/**
 * A slow or unready backend gets no new connections but keeps its watches. One that is silent (paused, for example) or
 * has no quorum has its connections closed, but only if another backend is healthy: on an overloaded machine,
 * disconnecting all clients would add load. While none is healthy, as during an election of the store, clients go to
 * those that respond.
 */
export function createBackendPool(
  config: BackendPoolConfig,
  { clock, timers, network, log }: { clock: Clock; timers: Timers; network: Pick<Network, "http">; log: Log },
): BackendPool {
  const newBackend = (each: BackendPoolConfig["backends"][number]): Backend => ({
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

  function setHealth(backend: Backend, healthy: boolean, whyNot: "unreachable" | "unready"): void {
    backend.isStale = false;
    if (backend.healthy === healthy) return;
    backend.healthy = healthy;
    const change: BackendChange = healthy ? "admitted" : whyNot;
    log.info(healthy ? "apiserver is healthy" : "apiserver is not healthy", { address: backend.address, change });
    config.onChange?.(backend.address, change);
  }

  function closeSessions(backend: Backend): void {
    for (const session of backend.sessions) session.close();
  }

  function cutOffSilent(backend: Backend): void {
    const silentMs = clock.monotonic() - backend.heardAt;
    if (backend.sessions.size === 0 || silentMs < cutOffTimeouts * config.timers.healthTimeoutMs) return;
    if (!backends.some((each) => each.healthy)) return;
    log.warn("apiserver is silent: its connections are cut", { address: backend.address, change: "silent", silentMs });
    config.onChange?.(backend.address, "silent");
    closeSessions(backend);
  }

  /** Closes the connections of a backend on the minority's side, where requests would hang and watches go stale. */
  function cutOffIsolated(backend: Backend, lacksQuorum: boolean): void {
    const now = clock.monotonic();
    const isIsolated = lacksQuorum && backends.some((each) => each.healthy);
    backend.isolatedSince = isIsolated ? backend.isolatedSince ?? now : undefined;
    const isolatedMs = now - (backend.isolatedSince ?? now);
    if (backend.sessions.size === 0 || isolatedMs < cutOffTimeouts * config.timers.healthTimeoutMs) return;
    log.warn("apiserver has no quorum: its connections are cut", {
      address: backend.address,
      change: "isolated",
      isolatedMs,
    });
    config.onChange?.(backend.address, "isolated");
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
    setHealth(backend, readiness?.isOk ?? false, "unready");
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
  function updateBackends(current: BackendPoolConfig["backends"]): void {
    const isAmong = (list: typeof current, { url }: typeof current[number]) => list.some((each) => each.url === url);
    const added = current.filter((each) => !isAmong(backends, each)).map(newBackend);
    for (const backend of backends) backend.isGone = !isAmong(current, backend);
    backends = [...backends.filter((each) => each.sessions.size > 0 || !each.isGone), ...added];
    for (const backend of added) void probe(backend);
  }

  return {
    start: async () => void await Promise.all(backends.map(probe)),
    stop() {
      shutdown.abort(new DOMException("The balancer is stopping", "AbortError"));
      for (const timer of probes.values()) timer.cancel();
      for (const backend of backends) closeSessions(backend);
      health.close();
    },
    get isStopped() {
      return shutdown.signal.aborted;
    },
    get sessionCount() {
      return backends.reduce((sum, each) => sum + each.sessions.size, 0);
    },
    noteClient: () => void (lastClientAt = clock.monotonic()),
    refresh() {
      if (idleBackends.size > 0) wakePromise = wake();
      return wakePromise;
    },
    backendsToTry,
    noteFailedDial(backend) {
      backend.isAlive = false;
      setHealth(backend, false, "unreachable");
    },
    withHealthTimeout,
  };
}
