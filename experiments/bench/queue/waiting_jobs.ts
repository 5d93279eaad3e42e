/** Keeps the waiting jobs in the queue's order, by user, and indexed by their size. */
import { must } from "../../../base/assert.ts";
import { isBefore, type Request, RequestTree } from "../../../scheduler/core/request_tree.ts";
import type { Job } from "./job.ts";
import { OrderedSet, sortKey } from "./ordered_set.ts";
import type { Room } from "./room.ts";

/** The amounts are the number of pods of the job's first part, the job's estimate, and then the requests of one such pod. */
interface Entry extends Request {
  readonly job: Job;
  readonly key: string;
  readonly tree: RequestTree<Entry>;
}

/** Stands for an infinite estimate in a tree, which subtracts amounts from each other. */
const noEnd = Number.MAX_VALUE;

export class WaitingJobs {
  readonly #entries = new Map<Job, Entry>();
  readonly #all = new OrderedSet<Job>();
  readonly #byUser = new Map<string, OrderedSet<Job>>();
  /** There is a tree for each set of allowed nodes. */
  readonly #trees = new Map<readonly number[], RequestTree<Entry>>();
  /** Most jobs start at their arrival, so a job is indexed only when a search needs it. */
  readonly #unindexed = new Set<Entry>();

  get size(): number {
    return this.#entries.size;
  }

  has(job: Job): boolean {
    return this.#entries.has(job);
  }

  add(job: Job, order: number): void {
    const { amounts, count, nodes } = must(job.parts[0], "a job has a pod");
    const entry = {
      job,
      key: sortKey(order, job.sequence),
      tree: this.#trees.getOrInsertComputed(nodes, () => new RequestTree()),
      amounts: [count, Math.min(job.estimateMs, noEnd), ...amounts],
      priority: -order,
      order: job.sequence,
    };
    this.#entries.set(job, entry);
    this.#all.set(entry.key, job);
    this.#byUser.getOrInsertComputed(job.user, () => new OrderedSet()).set(entry.key, job);
    this.#unindexed.add(entry);
  }

  delete(job: Job): void {
    const entry = must(this.#entries.get(job), "only a waiting job leaves the queue");
    this.#entries.delete(job);
    this.#all.delete(entry.key);
    const own = this.#byUser.get(job.user);
    own?.delete(entry.key);
    if (own?.size === 0) this.#byUser.delete(job.user);
    if (!this.#unindexed.delete(entry)) entry.tree.delete(entry);
  }

  inOrder(user?: string): Iterable<Job> {
    return user === undefined ? this.#all : this.#byUser.get(user) ?? [];
  }

  users(): string[] {
    return [...this.#byUser.keys()];
  }

  /** Yields each job whose first part fits, in order. Room may shrink while it runs, but must not grow. */
  *fitting(room: Room, nowMs: number): Generator<Job> {
    for (const entry of this.#unindexed) entry.tree.add(entry);
    this.#unindexed.clear();
    const searches = [...this.#trees].flatMap(([allowed, tree]) => {
      const nodes = tree.size === 0 ? [] : room.nodesWithRoom(tree.least().slice(2), allowed);
      const fits = ([count = 0, estimateMs = 0, ...amounts]: readonly number[]) =>
        room.fits({ amounts, count, nodes }, {
          fromMs: nowMs,
          untilMs: estimateMs === noEnd ? Infinity : nowMs + estimateMs,
        });
      return nodes.length === 0 ? [] : { tree, fits };
    });
    while (true) {
      let first: Entry | null = null;
      for (const { tree, fits } of searches) {
        const found = tree.firstFitting(fits);
        if (found !== null && isBefore(found, first)) first = found;
      }
      if (first === null) return;
      // A job that is not started must not be found again by this search.
      first.tree.delete(first);
      this.#unindexed.add(first);
      yield first.job;
    }
  }
}
