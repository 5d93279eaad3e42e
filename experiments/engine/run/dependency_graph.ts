/** Derives from pods' connections which of them make up a client's database. Every object is known by its UID. */

export class DependencyGraph {
  /** The objects that each one needs although it may not connect to them, such as the other pods of its owner. */
  readonly #needs = new Map<string, Set<string>>();
  /** The ports at which each pod has connected to each other pod. */
  readonly #calls = new Map<string, Map<string, Set<number>>>();
  readonly #callers = new Map<string, Set<string>>();
  readonly #repositories = new Map<string, string>();
  readonly #listeningPorts = new Map<string, ReadonlySet<number>>();

  addNeed(uid: string, needed: string): void {
    this.#needs.getOrInsert(uid, new Set()).add(needed);
  }

  /** Makes the objects need each other. */
  join([first = "", ...others]: readonly string[]): void {
    for (const other of others) {
      this.addNeed(first, other);
      this.addNeed(other, first);
    }
  }

  addCall(client: string, server: string, port: number): void {
    this.#calls.getOrInsert(client, new Map()).getOrInsert(server, new Set()).add(port);
    this.#callers.getOrInsert(server, new Set()).add(client);
  }

  /** Describes a pod that may be a primary or a replica. */
  addServer(uid: string, repository: string, ports: ReadonlySet<number>): void {
    this.#repositories.set(uid, repository);
    this.#listeningPorts.set(uid, ports.union(this.#listeningPorts.get(uid) ?? new Set()));
  }

  /** Returns the objects and the pods that they call, with their replicas and all that those need. */
  nearestOf(uids: readonly string[]): Set<string> {
    const called = uids.flatMap((uid) => this.#callsOf(uid)).flatMap(([server, ports]) => [
      server,
      ...[...this.#callers.get(server) ?? []].filter((uid) => this.#couldReplace(uid, server, ports)),
    ]);
    return this.#withNeeds([...uids, ...called]);
  }

  /** Returns the objects, all that they need or call in turn, and the replicas of those. */
  closureOf(uids: Iterable<string>): Set<string> {
    const reached = new Set(uids);
    const usedPorts = new Map<string, ReadonlySet<number>>();
    for (const uid of reached) {
      for (const needed of this.#needs.get(uid) ?? []) reached.add(needed);
      for (const [server, ports] of this.#callsOf(uid)) {
        reached.add(server);
        usedPorts.set(server, ports.union(usedPorts.get(server) ?? new Set()));
      }
    }
    // A replica is only presumed to be one, so the other pods that it calls are left out.
    for (const [primary, ports] of usedPorts) {
      for (const uid of this.#callers.get(primary) ?? []) {
        if (!this.#couldReplace(uid, primary, ports)) continue;
        reached.add(uid);
        usedPorts.getOrInsert(uid, ports);
      }
    }
    return this.#withNeeds(reached);
  }

  #withNeeds(uids: Iterable<string>): Set<string> {
    const reached = new Set(uids);
    for (const uid of reached) for (const needed of this.#needs.get(uid) ?? []) reached.add(needed);
    return reached;
  }

  /** A call of a Service is recorded for all its pods, but cannot have reached one that never listened on the port. */
  #callsOf(uid: string): (readonly [server: string, ports: ReadonlySet<number>])[] {
    return [...this.#calls.get(uid) ?? []].filter(([server, ports]) =>
      !this.#listeningPorts.get(server)?.isDisjointFrom(ports)
    );
  }

  /** A backup job or an exporter may have its database's image too, but does not listen on the clients' port. */
  #couldReplace(uid: string, primary: string, usedPorts: ReadonlySet<number>): boolean {
    return this.#repositories.get(uid) === this.#repositories.get(primary) &&
      !usedPorts.isDisjointFrom(this.#listeningPorts.get(uid) ?? new Set());
  }
}
