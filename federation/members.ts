/** The registry of members: a connection to each, and probes that decide whether it is Ready. */
import { findCondition } from "../api/conditions.ts";
import type { Secret } from "../api/gen/types.ts";
import { equalJson } from "../api/json_value.ts";
import { isBeingDeleted } from "../api/meta.ts";
import { secrets } from "../api/resources.ts";
import { errorMessage } from "../base/errors.ts";
import {
  type ClosableTransport,
  createRestClient,
  type Informer,
  type RestClient,
  type Transport,
  TransportError,
} from "../client/mod.ts";
import { type FederationDeps, LifecycleScope, onChange } from "./context.ts";
import { Liveness } from "./core/liveness.ts";
import { credentialsNamespace, managerName } from "./core/names.ts";
import { credentialsOf } from "./core/registration.ts";
import { notReadyMs, probePeriodMs } from "./limits.ts";
import { probe, type ProbeFailure } from "./probe.ts";
import { clusters } from "./resources.ts";
import type { Cluster, MemberCredentials } from "./types.ts";

/** A member cluster. It lives as long as its Cluster object; `rest` and `transport` pick up new credentials. */
export interface Member {
  readonly name: string;
  readonly cluster: Readonly<Cluster>;
  readonly rest: RestClient;
  readonly transport: Transport;
  readonly isReady: boolean;
  /** Why the last probe failed; undefined if it succeeded, or none has ended yet. */
  readonly failure: ProbeFailure | undefined;
  /** Whether any of this leader's probes has succeeded. Until then, `isReady` comes from the Cluster's status. */
  readonly wasHeard: boolean;
  /** Calls `listener` whenever `isReady`, `failure` or `wasHeard` changes. */
  subscribeReadiness(listener: (isReady: boolean) => void): void;
}

export interface MemberHandlers {
  added?(member: Member): void;
  removed?(member: Member): void;
}

export interface Members {
  /** Resolves when every Cluster of the hub is known. */
  readonly synced: Promise<void>;
  readonly clusters: Informer<Cluster>;
  readonly liveness: Pick<Liveness, "hasQuorum" | "readyMs" | "silentMs">;
  list(): Member[];
  get(name: string): Member | undefined;
  /** Existing members are replayed through `added`. `removed` is called when a member leaves, not on shutdown. */
  subscribe(handlers: MemberHandlers): void;
}

export function watchMembers(hub: RestClient, scope: LifecycleScope, deps: FederationDeps): Members {
  const informer = scope.inform<Cluster>(hub, clusters);
  const credentials = scope.inform<Secret>(hub, secrets, { namespace: credentialsNamespace });
  const liveness = new Liveness();
  const connections = new Map<string, Connection>();
  const handlers: MemberHandlers[] = [];

  function follow(name: string): void {
    if (scope.signal.aborted) return;
    const found = informer.get(name);
    const cluster = found === undefined || isBeingDeleted(found) ? undefined : found;
    const known = connections.get(name);
    if (known !== undefined && known.cluster.metadata?.uid !== cluster?.metadata?.uid) {
      connections.delete(name);
      liveness.remove(name);
      known.close();
      for (const each of handlers) each.removed?.(known);
    }
    if (cluster === undefined) return;
    const secret = credentials.get(`${cluster.spec.secretRef.namespace}/${cluster.spec.secretRef.name}`);
    const connection = connections.get(name) ?? new Connection(cluster, liveness, deps);
    connection.update(cluster, secret && credentialsOf(cluster, secret));
    if (connections.has(name)) return;
    connections.set(name, connection);
    void connection.keepProbing();
    for (const each of handlers) each.added?.(connection);
  }

  scope.signal.addEventListener("abort", () => connections.forEach((each) => each.close()));
  return {
    synced: Promise.all([informer.synced, credentials.synced]).then(() => {
      onChange(informer, ({ metadata }) => follow(metadata?.name ?? ""));
      onChange(credentials, () => [...connections.keys()].forEach(follow));
    }),
    clusters: informer,
    liveness,
    list: () => [...connections.values()],
    get: (name) => connections.get(name),
    subscribe(added) {
      handlers.push(added);
      for (const member of connections.values()) added.added?.(member);
    },
  };
}

/**
 * Calls `start` whenever a member becomes Ready, with a scope that stops when it becomes not Ready. New informers
 * reconnect to a recovered member immediately, whereas old ones would still be backing off.
 */
export function runWhileMemberReady(
  { members, scope, deps }: {
    readonly members: Pick<Members, "subscribe">;
    readonly scope: LifecycleScope;
    readonly deps: FederationDeps;
  },
  start: (member: Member, scope: LifecycleScope) => void,
): void {
  const running = new Map<Member, LifecycleScope>();
  function follow(member: Member, isReady: boolean): void {
    if (isReady === running.has(member) || scope.signal.aborted) return;
    void running.get(member)?.stop();
    running.delete(member);
    if (isReady) start(member, running.getOrInsert(member, new LifecycleScope(deps)));
  }
  members.subscribe({
    added(member) {
      follow(member, member.isReady);
      member.subscribeReadiness((isReady) => follow(member, isReady));
    },
    removed: (member) => follow(member, false),
  });
  scope.signal.addEventListener("abort", () => running.forEach((each) => void each.stop()));
}

class Connection implements Member {
  readonly name: string;
  readonly rest: RestClient;
  cluster: Readonly<Cluster>;
  isReady: boolean;
  failure: ProbeFailure | undefined;
  wasHeard = false;
  readonly #liveness: Liveness;
  readonly #deps: FederationDeps;
  readonly #listeners: ((isReady: boolean) => void)[] = [];
  readonly #closed = new AbortController();
  #credentials: MemberCredentials | undefined;
  #requests: ClosableTransport | undefined;
  /** Probes use a separate connection, so that they never queue behind requests. It is replaced after each failure. */
  #probes: ClosableTransport | undefined;
  #expiry: { cancel(): void } | undefined;

  constructor(cluster: Readonly<Cluster>, liveness: Liveness, deps: FederationDeps) {
    this.name = cluster.metadata?.name ?? "";
    this.cluster = cluster;
    this.isReady = findCondition(cluster, "Ready")?.status === "True";
    this.rest = createRestClient(this.transport, { encoding: "json", unmanaged: true, userAgent: managerName });
    this.#liveness = liveness;
    this.#deps = deps;
    liveness.add(this.name, this.isReady, deps.clock.monotonic());
  }

  readonly transport: Transport = async (path, init) => await (this.#requests ??= this.#connect())(path, init);

  subscribeReadiness(listener: (isReady: boolean) => void): void {
    this.#listeners.push(listener);
  }

  update(cluster: Readonly<Cluster>, credentials: MemberCredentials | undefined): void {
    this.cluster = cluster;
    if (equalJson(credentials, this.#credentials)) return;
    this.#credentials = credentials;
    this.#disconnect();
  }

  close(): void {
    this.#closed.abort();
    this.#expiry?.cancel();
    this.#disconnect();
  }

  async keepProbing(): Promise<void> {
    const { clock, timers } = this.#deps;
    const { signal } = this.#closed;
    this.#expireLater();
    while (!signal.aborted) {
      const sentAt = clock.monotonic();
      const failure = await this.#probe();
      if (signal.aborted) return;
      if (failure === undefined) {
        this.#liveness.heard(this.name, sentAt, clock.monotonic());
        this.#expireLater();
      } else {
        this.#probes?.close();
        this.#probes = undefined;
      }
      this.#publish(failure === undefined || this.isReady, failure, this.wasHeard || failure === undefined);
      await timers.sleep(probePeriodMs, signal).catch(() => {});
    }
  }

  async #probe(): Promise<ProbeFailure | undefined> {
    try {
      return await probe(this.#probes ??= this.#connect(), this.#deps.timers);
    } catch (error) {
      return { reason: "InvalidCredentials", message: errorMessage(error) };
    }
  }

  #expireLater(): void {
    this.#expiry?.cancel();
    this.#expiry = this.#deps.timers.schedule(notReadyMs, () => {
      // Close the connection, or its requests and watches would hang until their own, longer timeouts.
      this.#requests?.close();
      this.#requests = undefined;
      this.#publish(false, this.failure, this.wasHeard);
    });
  }

  #publish(isReady: boolean, failure: ProbeFailure | undefined, wasHeard: boolean): void {
    if (isReady === this.isReady && wasHeard === this.wasHeard && failure?.reason === this.failure?.reason) return;
    Object.assign(this, { isReady, failure, wasHeard });
    for (const listener of this.#listeners) listener(isReady);
  }

  #connect(): ClosableTransport {
    if (this.#closed.signal.aborted) throw new TransportError("notSent", `The connection to ${this.name} is closed`);
    if (this.#credentials !== undefined) return this.#deps.connect(this.#credentials);
    const { namespace, name } = this.cluster.spec.secretRef;
    throw new TransportError("notSent", `The Secret ${namespace}/${name} does not exist`);
  }

  #disconnect(): void {
    this.#requests?.close();
    this.#probes?.close();
    this.#requests = this.#probes = undefined;
  }
}
