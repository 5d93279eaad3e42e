/** Derives from pods' connections which of them make up a client's database. Every object is known by its UID. */

export class DependencyGraph {
  /** The objects that each one needs although it may not connect to them, such as the other pods of its owner. */
  readonly #needs = new Map<string, Set<string>>();
  /** The ports at which each pod has connected to each other pod. */
  readonly #calls = new Map<string, Map<string, Set<number>>>();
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

  addCall(client: string, server: string, port: number | undefined): void {
    const ports = this.#calls.getOrInsert(client, new Map()).getOrInsert(server, new Set());
    if (port !== undefined) ports.add(port);
  }

  /** Describes a pod that may be a primary or a replica. */
  addServer(uid: string, repository: string, ports: ReadonlySet<number>): void {
    this.#repositories.set(uid, repository);
    this.#listeningPorts.set(uid, ports.union(this.#listeningPorts.get(uid) ?? new Set()));
  }

  /** Returns the objects, all that they need or call in turn, and the replicas of those. */
  closureOf(uids: Iterable<string>): Set<string> {
    const reached = new Set(uids);
    const usedPorts = new Map<string | undefined, Set<number>>();
    for (const uid of reached) {
      for (const needed of this.#needs.get(uid) ?? []) reached.add(needed);
      for (const [server, ports] of this.#calls.get(uid) ?? []) {
        reached.add(server);
        for (const port of ports) usedPorts.getOrInsert(this.#repositories.get(server), new Set()).add(port);
      }
    }
    // A replica is only presumed to be one, so the other pods that it calls are left out.
    const replicas = this.#replicasByPrimary(usedPorts);
    for (const uid of reached) {
      for (const other of [...replicas.get(uid) ?? [], ...this.#needs.get(uid) ?? []]) reached.add(other);
    }
    return reached;
  }

  /**
   * A replica calls a pod of its own image, as a backup job or an exporter may too. Unlike those, it could take that
   * pod's place, because it listens on a port that the clients use.
   */
  #replicasByPrimary(usedPorts: ReadonlyMap<string | undefined, ReadonlySet<number>>): Map<string, string[]> {
    const replicas = new Map<string, string[]>();
    for (const [uid, ports] of this.#listeningPorts) {
      const repository = this.#repositories.get(uid);
      if (ports.isDisjointFrom(usedPorts.get(repository) ?? new Set())) continue;
      for (const primary of this.#calls.get(uid)?.keys() ?? []) {
        if (this.#repositories.get(primary) === repository) replicas.getOrInsert(primary, []).push(uid);
      }
    }
    return replicas;
  }
}
