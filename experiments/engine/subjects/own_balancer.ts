/**
 * A balancer inside the run's own process, for the simulator, whose connections carry no bytes to pass on. It has the
 * live balancer's health checks, and chooses the apiserver of a connection by the same code.
 */
import { must } from "../../../base/assert.ts";
import { wasNotSent } from "../../../client/mod.ts";
import { type Backend, type BackendPoolConfig, createBackendPool } from "../../../cluster/host/balancer/mod.ts";
import { type HttpClient, NetworkError, type Platform, type TlsIdentity } from "../../../platform/mod.ts";
import { passiveTransport } from "../clients/connections.ts";
import type { Balancer, BalancerChange } from "./subject.ts";

export interface OwnBalancerConfig extends Pick<BackendPoolConfig, "timers"> {
  readonly backends: readonly { readonly name: string; readonly url: string }[];
  readonly tls: Partial<TlsIdentity>;
}

/** No request goes to this URL, because each is sent to the apiserver of its connection instead. */
const balancerUrl = "https://balancer.invalid";

type BackendPool = ReturnType<typeof createBackendPool>;

export async function startOwnBalancer(
  { backends, tls, timers }: OwnBalancerConfig,
  platform: Platform,
): Promise<Balancer> {
  const changes: BalancerChange[] = [];
  const quiet = () => {};
  const log = { debug: quiet, info: quiet, warn: quiet, error: quiet, with: () => log };
  const pool = createBackendPool({
    backends: backends.map(({ name, url }) => ({ address: name, url })),
    ca: must(tls.ca, "the apiservers have a CA"),
    timers,
    onChange: (apiServer, change) => changes.push({ wallMs: platform.clock.now(), apiServer, change }),
  }, { ...platform, log });
  await pool.start();
  const { http } = platform.network;
  const client: typeof http.client = (options) => new BalancedClient(pool, () => http.client(options));
  const behindBalancer = { ...platform, network: { ...platform.network, http: { ...http, client } } };
  return {
    connect: () => passiveTransport(balancerUrl, tls, behindBalancer),
    history: async () => ({ changes, caveats: [] }),
    [Symbol.dispose]: pool.stop,
  };
}

interface Session {
  readonly backend: Backend;
  readonly client: HttpClient;
  readonly closed: AbortSignal;
  close(): void;
}

/** An HTTP client with one connection at a time, which the pool assigns to an apiserver and may close. */
class BalancedClient implements HttpClient {
  readonly #pool: BackendPool;
  readonly #createClient: () => HttpClient;
  #session: Session | undefined;
  #isClosed = false;

  constructor(pool: BackendPool, createClient: () => HttpClient) {
    this.#pool = pool;
    this.#createClient = createClient;
  }

  async fetch(url: string, init: RequestInit = {}): Promise<Response> {
    const untried = this.#pool.backendsToTry(false);
    while (true) {
      const session = this.#session ?? await this.#open(untried);
      const signal = AbortSignal.any([session.closed, ...init.signal ? [init.signal] : []]);
      try {
        return await session.client.fetch(session.backend.url + url.slice(balancerUrl.length), { ...init, signal });
      } catch (error) {
        if (signal.aborted) throw error;
        session.close();
        if (!wasNotSent(error)) throw error;
        this.#pool.noteFailedDial(session.backend);
      }
    }
  }

  async #open(untried: AsyncIterator<Backend, void>): Promise<Session> {
    this.#pool.noteClient();
    const { value: backend } = await untried.next();
    if (backend === undefined || this.#isClosed) throw new NetworkError("No apiserver accepts", { notSent: true });
    // Another request may have opened a connection meanwhile.
    if (this.#session !== undefined) return this.#session;
    const closing = new AbortController();
    const session: Session = {
      backend,
      client: this.#createClient(),
      closed: closing.signal,
      close: () => {
        if (!backend.sessions.delete(session)) return;
        this.#session = undefined;
        closing.abort(new NetworkError("The connection was closed", { dropped: true }));
        session.client.close();
      },
    };
    backend.sessions.add(session);
    return this.#session = session;
  }

  webSocket(): never {
    throw new TypeError("Probes open no WebSockets");
  }

  close(): void {
    this.#isClosed = true;
    this.#session?.close();
  }
}
