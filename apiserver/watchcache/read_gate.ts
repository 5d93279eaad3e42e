import { utf8 } from "../../base/bytes.ts";
import type { Store } from "../../store/types.ts";

/** The key of reads that only ask whether a majority answers, and at which revision. */
export const probeKey = utf8("/registry/health");

/** Batches linearizable revision reads. Calls during a read share the next one, as the current one may be stale. */
export class RevisionReadBatcher {
  readonly #readRevision: () => Promise<number>;
  #running: Promise<number> | null = null;
  #next: Promise<number> | null = null;

  constructor(store: Pick<Store, "range">) {
    this.#readRevision = async () => (await store.range({ key: probeKey, countOnly: true })).revision;
  }

  revision(): Promise<number> {
    if (this.#running === null) return this.#run();
    this.#next ??= this.#running.then(() => undefined, () => undefined).then(() => {
      this.#next = null;
      return this.#run();
    });
    return this.#next;
  }

  #run(): Promise<number> {
    const run = this.#readRevision().finally(() => {
      if (this.#running === run) this.#running = null;
    });
    this.#running = run;
    return run;
  }
}
