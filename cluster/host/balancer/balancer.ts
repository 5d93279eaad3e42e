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
import { FirstToAnswer } from "./first_to_answer.ts";
import { listenWhenPossible } from "./outside_listener.ts";

export interface BalancerConfig {
  /** `tcp:127.0.0.1:6443`, `unix:run/api.sock`: clients come by any of them. */
  readonly listen: readonly string[];
  /** Addresses for other machines. They lead only to local backends, so that two balancers cannot form a loop. */
  readonly listenOutside?: readonly string[];
  /** Each apiserver, or another machine's balancer: where it takes TCP and the URL that its health is asked at. */
  readonly backends: readonly { readonly address: string; readonly url: string; readonly isRemote?: boolean }[];
  /**
   * Returns the current backends, and is called for every round of health checks. If it is absent they never change.
   */
  readonly currentBackends?: () => BalancerConfig["backends"];
  /** PEM of the authority that signed the apiservers' certificates. */
  readonly ca: string;
  readonly timers: { readonly healthPeriodMs: number; readonly healthTimeoutMs: number };
}

interface Backend {
  readonly address: string;
  readonly url: string;
  readonly isRemote?: boolean;
  /** It is no longer among the current backends, and only keeps its connections. */
  isGone?: boolean;
  healthy: boolean;
  /**
   * Whether the backend's health dates from a time without clients, and a probe for the first new client is under way.
   */
  isStale?: boolean;
  /** Monotonic milliseconds of its last life sign: an answer to a probe, whatever it says, or a byte to any client. */
  heardAt: number;
  /** Open connections that go through it. */
  readonly sessions: Set<Session>;
}

interface Session {
  readonly client: ByteConnection;
  readonly server: ByteConnection;
}

/** A backend that is silent for so many health timeouts loses its connections; a busy one is slow but not silent. */
const silentTimeouts = 2;
/** After so many health periods without a client, a healthy backend is probed only once in as many. */
export const restPeriods = 10;
/** How long the first clients after a rest wait for the slower backends' probes, so that they are spread over all. */
const wakeMs = 50;
/** More clients than this wait in the kernel's accept queue or are turned away. */
const sessionsMax = 4_096;
/** A userspace splice moves 1.8 GB/s with a buffer of this size (docs/adr). Allocated per direction while in use. */
export const bufferBytes = 64 * 1024;

/**
 * Spreads connections over the healthy apiservers and passes TLS through untouched, so that one address survives the
 * death of any apiserver. A dead one's connections end by themselves. One that answers late or says that it is not ready
 * gets no new ones but keeps its watches; one that says nothing at all any more (paused, say) loses them, provided that
 * there is another to go to: on a machine too busy to answer any probe, cutting everyone off would only add to the work.
 */
export function startBalancer(
  config: BalancerConfig,
  deps: { clock: Clock; timers: Timers; network: Network; log: Log },
): Component {
  const { clock, timers, network, log } = deps;
  const newBackend = (each: BalancerConfig["backends"][number]): Backend => ({
    ...each,
    healthy: false,
    heardAt: clock.monotonic(),
    sessions: new Set(),
  });
  let backends = config.backends.map(newBackend);
  const health: HttpClient = network.http.client({ tls: { ca: config.ca }, http2: false, direct: true });
  const stopping = new AbortController();
  const probes = new Map<Backend, Timer>();
  /** The backends whose next probe is far off. */
  const resting = new Set<Backend>();
  let waking = Promise.resolve();
  let lastClientAt = clock.monotonic();
  let next = 0;

  /** Runs `body` with a signal that aborts when the balancer stops or the health timeout has passed. */
  async function bounded<T>(body: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const controller = new AbortController();
    const abort = () => controller.abort(new DOMException("Gave up waiting for an apiserver", "TimeoutError"));
    const timer = timers.schedule(config.timers.healthTimeoutMs, abort);
    stopping.signal.addEventListener("abort", abort);
    try {
      return await body(controller.signal);
    } finally {
      timer.cancel();
      stopping.signal.removeEventListener("abort", abort);
    }
  }

  /**
   * Healthy ones first, by turns; then the rest: an unknown backend is better than none. Local ones are preferred, since
   * their connections outlive the loss of another machine.
   */
  function candidates(isOutside: boolean): Backend[] {
    const turn = next++;
    const rank = ({ healthy, isStale, isGone, isRemote }: Backend) =>
      (healthy && !isStale ? 0 : 4) + (isGone ? 2 : 0) + (isRemote ? 1 : 0);
    const ranks = Map.groupBy(backends.filter(({ isRemote }) => !(isOutside && isRemote)), rank);
    return [...ranks].sort(([a], [b]) => a - b)
      .flatMap(([, equal]) => equal.map((_, i) => equal[(turn + i) % equal.length] as Backend));
  }

  async function accept(client: ByteConnection, isOutside: boolean): Promise<void> {
    lastClientAt = clock.monotonic();
    if (resting.size > 0) waking = wake();
    await waking;
    if (stopping.signal.aborted) return client.close();
    const open = backends.reduce((sum, each) => sum + each.sessions.size, 0);
    if (open >= sessionsMax) return client.close();
    const untried = candidates(isOutside);
    const first = await dialFirst(untried);
    if (first === null) return client.close();
    let { backend } = first;
    const session: Session = { client, server: new FirstToAnswer(first.server, dialNext) };
    async function dialNext(): Promise<ByteConnection | null> {
      const next = await dialFirst(untried);
      // No longer there: it has ended meanwhile.
      if (next !== null && backend.sessions.delete(session)) {
        backend = next.backend;
        backend.sessions.add(session);
      }
      return next?.server ?? null;
    }
    backend.sessions.add(session);
    const onHeard = () => void (backend.heardAt = clock.monotonic());
    await splice(session.client, session.server, { bufferBytes, until: "both", onHeard });
    backend.sessions.delete(session);
    lastClientAt = clock.monotonic();
  }

  /** Probes the resting backends now. Resolves when all have a result, or one has and the others are late. */
  async function wake(): Promise<void> {
    const results = [...resting].map((backend) => {
      probes.get(backend)?.cancel();
      backend.isStale = true;
      backend.heardAt = clock.monotonic(); // It was not asked, so it has not been silent.
      return probe(backend);
    });
    const late = Promise.withResolvers<void>();
    const timer = timers.schedule(wakeMs, late.resolve);
    await Promise.race([Promise.all(results), Promise.all([Promise.race(results), late.promise])]);
    timer.cancel();
  }

  /** Never among several machines: a probe over a network is too slow for a client to wait for. */
  function isUnused(): boolean {
    return clock.monotonic() - lastClientAt > restPeriods * config.timers.healthPeriodMs &&
      backends.every(({ sessions, isRemote }) => sessions.size === 0 && !isRemote);
  }

  /** Takes backends from the list until one takes a connection. */
  async function dialFirst(untried: Backend[]): Promise<{ backend: Backend; server: ByteConnection } | null> {
    for (let backend = untried.shift(); backend !== undefined; backend = untried.shift()) {
      const { address } = backend;
      try {
        return { backend, server: await bounded((signal) => network.streams.dial(address, { signal })) };
      } catch {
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

  function cutOff(backend: Backend): void {
    for (const session of backend.sessions) {
      session.client.close();
      session.server.close();
    }
  }

  function cutOffSilent(backend: Backend): void {
    const silentMs = clock.monotonic() - backend.heardAt;
    if (backend.sessions.size === 0 || silentMs < silentTimeouts * config.timers.healthTimeoutMs) return;
    if (!backends.some((each) => each.healthy)) return;
    log.warn("apiserver is silent: its connections are cut", { address: backend.address, silentMs });
    cutOff(backend);
  }

  async function probe(backend: Backend): Promise<void> {
    resting.delete(backend);
    try {
      const healthy = await bounded(async (signal) => {
        const response = await health.fetch(`${backend.url}/readyz`, { signal });
        // Read, not cancelled: that would end the connection, and the next probe would begin with a handshake.
        await response.arrayBuffer();
        backend.heardAt = clock.monotonic();
        return response.ok;
      });
      setHealth(backend, healthy);
    } catch {
      setHealth(backend, false);
      cutOffSilent(backend);
    }
    if (stopping.signal.aborted) return;
    follow(config.currentBackends?.() ?? backends);
    if (!backends.includes(backend)) return void probes.delete(backend);
    if (backend.healthy && isUnused()) resting.add(backend);
    const periodMs = config.timers.healthPeriodMs * (resting.has(backend) ? restPeriods : 1);
    probes.set(backend, timers.schedule(periodMs, () => void probe(backend)));
  }

  /** One that has gone is forgotten once its last connection has ended. */
  function follow(current: BalancerConfig["backends"]): void {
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
      stopping.abort(new DOMException("The balancer is stopping", "AbortError"));
      for (const timer of probes.values()) timer.cancel();
      await Promise.all(listeners.map((listener) => listener.close()));
      for (const backend of backends) cutOff(backend);
      health.close();
    },
  };
}
