import { shutdownsOf } from "./queries.ts";
import { type FaultTable, noFaults } from "./table.ts";

type Follower = (table: FaultTable) => void | Promise<void>;

/** The newest table of faults in one process, and the parts of that process which follow it. */
export class FaultFeed {
  #table: FaultTable;
  readonly #followers = new Set<Follower>();
  readonly #shutDownNodes = new Set<string>();
  /** Is called when a node has been added to {@linkcode shutDownNodes}. */
  onShutDown: () => void = () => {};

  constructor(table = noFaults) {
    this.#table = table;
  }

  get table(): FaultTable {
    return this.#table;
  }

  /** The nodes of this process that have ended their pods for a shutdown in the table. */
  get shutDownNodes(): ReadonlySet<string> {
    return this.#shutDownNodes;
  }

  reportShutDown(node: string): void {
    if (!shutdownsOf(this.#table).has(node)) return;
    this.#shutDownNodes.add(node);
    this.onShutDown();
  }

  /** Calls `follower` with the present table and with each later one. @returns a function that unsubscribes */
  follow(follower: Follower): () => void {
    this.#followers.add(follower);
    void follower(this.#table);
    return () => void this.#followers.delete(follower);
  }

  /** Resolves once every follower has applied the table. */
  async publish(table: FaultTable): Promise<void> {
    this.#table = table;
    if (this.#shutDownNodes.size > 0) {
      for (const node of this.#shutDownNodes.difference(shutdownsOf(table))) this.#shutDownNodes.delete(node);
    }
    await Promise.all([...this.#followers].map((follower) => follower(table)));
  }
}
