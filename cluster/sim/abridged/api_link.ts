import type { ObjectAccess, ObjectChange } from "../../../apiserver/abridged/mod.ts";
import type { ApiServer } from "../../../apiserver/mod.ts";
import { copyIfShared } from "../../../base/bytes.ts";
import type { Transport } from "../../../client/mod.ts";
import { BytesRequest } from "../../../platform/sim/portable.ts";
import type { PeerIdentity, Timers } from "../../../platform/mod.ts";

interface SharedApi {
  readonly server: ApiServer;
  readonly objects: ObjectAccess;
  readonly election: { readonly vacancy: Promise<void> | null };
}

/** The typical times of the full simulation, from a call to its response and from a write to its watch event. */
const readMs = 0.8;
const writeMs = 1.6;
const watchMs = 1.4;

/** One process's way to the API. Its calls are direct until a fault reaches one of its links. */
export class ApiLink {
  readonly #api: SharedApi;
  readonly #timers: Timers;
  readonly #connections: DirectConnection[] = [];
  #isDirect = true;
  #isDoubted = false;

  /** @param timers those of the process, so that it gets no response while it is paused or after it has ended */
  constructor(api: SharedApi, timers: Timers) {
    this.#api = api;
    this.#timers = timers;
  }

  /** @param probe sends a request through the network, to the apiserver that the client would be using */
  connect(probe: () => Promise<unknown>): DirectConnection {
    const connection = new DirectConnection(this.#api, this.#timers, probe);
    this.#connections.push(connection);
    if (!this.#isDirect) connection.close();
    else if (this.#isDoubted) connection.doubtServer();
    return connection;
  }

  /** Sends all further calls of the process through the simulated network, where faults apply. */
  useNetwork(): void {
    this.#isDirect = false;
    for (const connection of this.#connections) connection.close();
  }

  doubtServer(): void {
    this.#isDoubted = true;
    for (const connection of this.#connections) connection.doubtServer();
  }
}

/** The direct calls that stand for one transport. */
export class DirectConnection {
  readonly #api: SharedApi;
  readonly #timers: Timers;
  readonly #probe: () => Promise<unknown>;
  readonly #watches = new Set<{ end(): void }>();
  #isOpen = true;
  /** Resolves when the transport has found an apiserver that answers. It is null while there is no doubt. */
  #failover: Promise<void> | null = null;

  constructor(api: SharedApi, timers: Timers, probe: () => Promise<unknown>) {
    this.#api = api;
    this.#timers = timers;
    this.#probe = probe;
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }

  get objects(): ObjectAccess {
    return this.#api.objects;
  }

  close(): void {
    this.#isOpen = false;
    for (const watch of [...this.#watches]) watch.end();
  }

  /** Holds calls and watch events until the real transport has had an answer, which takes long if its server is lost. */
  doubtServer(): void {
    if (!this.#isOpen) return;
    const end = () => {
      if (this.#failover === failover) this.#failover = null;
    };
    const failover: Promise<void> = Promise.resolve().then(this.#probe).then(end, end);
    this.#failover = failover;
  }

  /** Runs `work` on the server, and settles with its result when a response would have arrived. */
  call<T>(isWrite: boolean, work: () => T | Promise<T>): Promise<T> {
    const obstacle = this.#failover ?? this.#api.election.vacancy;
    if (obstacle !== null) return obstacle.then(() => this.call(isWrite, work));
    return new Promise((resolve, reject) => {
      const respond = (settle: () => void) => void this.#timers.schedule(isWrite ? writeMs : readMs, settle);
      const succeed = (result: T) => respond(() => resolve(result));
      const fail = (error: unknown) => respond(() => reject(error));
      try {
        const result = work();
        if (result instanceof Promise) result.then(succeed, fail);
        else succeed(result);
      } catch (error) {
        fail(error);
      }
    });
  }

  /** Returns a transport that hands its requests to the server's handler. It cannot carry a watch. */
  transport(peer: PeerIdentity, overNetwork: Transport): Transport {
    const context = { peer, remoteAddress: "127.0.0.1", upgradeWebSocket: refuseUpgrade };
    return (path, init) => {
      if (!this.#isOpen || init.stream) return overNetwork(path, init);
      const { method, headers, body } = init;
      const url = `https://apiserver${path}`;
      const request = body === undefined
        ? new Request(url, { method, headers })
        : new BytesRequest(url, copyIfShared(body).slice(), { method, headers });
      return this.call(method !== "GET", () => this.#api.server.handle(request, context));
    };
  }

  /**
   * Yields the changes of a watch until it ends or is aborted.
   * @param open starts the watch on the server, or returns null if its resourceVersion has expired
   */
  async *watch(
    open: (sink: { onChanges(changes: readonly ObjectChange[]): void; onEnd(): void }) => { end(): void } | null,
    signal: AbortSignal | undefined,
  ): AsyncGenerator<ObjectChange | { readonly type: "ERROR"; readonly object: { code: number; reason: string } }> {
    const arrived: ObjectChange[] = [];
    let hasEnded = false;
    let wake = () => {};
    const watch = open({
      onChanges: (changes) =>
        void this.#timers.schedule(watchMs, () => {
          for (const change of changes) arrived.push(change);
          wake();
        }),
      onEnd: () =>
        void this.#timers.schedule(watchMs, () => {
          hasEnded = true;
          wake();
        }),
    });
    if (watch === null) return yield { type: "ERROR", object: { code: 410, reason: "Expired" } };
    const onAbort = () => wake();
    signal?.addEventListener("abort", onAbort);
    this.#watches.add(watch);
    try {
      while (!signal?.aborted) {
        if (this.#failover !== null) await this.#failover;
        else if (arrived.length > 0) { for (const change of arrived.splice(0)) yield change; }
        else if (hasEnded) return;
        else await new Promise<void>((resolve) => wake = resolve);
      }
    } finally {
      signal?.removeEventListener("abort", onAbort);
      this.#watches.delete(watch);
      watch.end();
    }
  }
}

function refuseUpgrade(): never {
  throw new TypeError("A direct call cannot be upgraded");
}
