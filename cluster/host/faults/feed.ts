import { type FaultTable, noFaults } from "./table.ts";

type Follower = (table: FaultTable) => void | Promise<void>;

/** The newest table of faults in one process, and the parts of that process which follow it. */
export class FaultFeed {
  #table: FaultTable;
  readonly #followers = new Set<Follower>();

  constructor(table = noFaults) {
    this.#table = table;
  }

  get table(): FaultTable {
    return this.#table;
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
    await Promise.all([...this.#followers].map((follower) => follower(table)));
  }
}
