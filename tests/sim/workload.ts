import { invariant } from "../../base/assert.ts";
import { fromUtf8, utf8 } from "../../base/bytes.ts";
import type { Prng } from "../../base/prng.ts";
import type { World } from "../../platform/sim/mod.ts";
import { connectStore, type Store, StoreError, type TxnRequest } from "../../store/mod.ts";
import type {
  RegisterAction,
  RegisterOperation,
  RegisterOutcome,
} from "../../experiments/engine/checkers/linearizability/check.ts";
import type { WatchedStream } from "./checkers/watch_order.ts";
import { everyId } from "./cluster.ts";
import type { Swarm } from "./swarm.ts";

/** The clients' requests and the responses that they got. */
export class History {
  readonly registers: RegisterOperation[] = [];
  /** Keys of their own that clients created and were told so. */
  readonly acknowledged = new Set<string>();
  /** The acknowledged keys whose deletion was acknowledged too. */
  readonly deleted = new Set<string>();
  unknown = 0;
  refused = 0;

  get operations(): number {
    return this.acknowledged.size + this.registers.length;
  }
}

/** A client: one operation after the other until told to stop. Its machine never fails. */
export class SimClient {
  readonly #world: World;
  readonly #history: History;
  readonly #random: Prng;
  readonly #number: number;
  readonly #name: string;
  readonly #thinkMs: number;
  readonly #keys: readonly string[];
  readonly #swarm: Swarm;
  /** The newest that an answer named. */
  #revision = 1;
  readonly store: Store;
  /** The value last seen of each key: what a compare-and-swap expects. */
  readonly #seen = new Map<string, string | null>();
  #counter = 0;
  #stopping = false;

  constructor(world: World, swarm: Swarm, history: History, number: number) {
    const name = `c${number}`;
    this.#world = world;
    this.#history = history;
    this.#random = world.random.fork();
    this.#number = number;
    this.#name = name;
    this.#thinkMs = swarm.thinkMs;
    this.#swarm = swarm;
    this.#keys = Array.from({ length: swarm.keys }, (_, i) => `k${i}`);
    this.store = connectStore(
      {
        endpoints: everyId.map((id) => `tcp:${id}:2379`),
        requestTimeoutMs: 2000,
        watchAt: this.#random.int(2) === 0 ? "leader" : "first", // followers with and without watches
      },
      world.host(name).platform,
    );
  }

  stop(): void {
    this.#stopping = true;
  }

  async run(): Promise<void> {
    const { timers } = this.#world.host(this.#name).platform;
    while (!this.#stopping) {
      await this.#step();
      await timers.sleep(this.#random.next() * this.#thinkMs);
    }
  }

  async #step(): Promise<void> {
    if (this.#random.next() < this.#swarm.compactShare) return await this.#compact();
    const draw = this.#random.int(100);
    const key = this.#keys[this.#random.int(this.#keys.length)] ?? "k0";
    if (draw < 35) return await this.read(key);
    if (draw < 60) return await this.#write(key);
    if (draw < 85) return await this.#compareAndSwap(key);
    return draw < 95 ? await this.#create() : await this.#deleteOwn();
  }

  async #compact(): Promise<void> {
    const revision = this.#revision - this.#random.int(1 + this.#swarm.compactKeep);
    try {
      if (revision > 1) await this.store.compact(revision);
    } catch (error) {
      if (!(error instanceof StoreError && error.code === "Compacted")) this.#failed(error);
    }
  }

  async #deleteOwn(): Promise<void> {
    const mine = [...this.#history.acknowledged].filter((key) => key.startsWith(`own/${this.#name}.`));
    const key = mine[this.#random.int(Math.max(1, mine.length))];
    if (key === undefined) return;
    this.#history.acknowledged.delete(key); // from here on it may be gone
    try {
      const { revision } = await this.store.txn(remove(key));
      this.#revision = Math.max(this.#revision, revision);
      this.#history.deleted.add(key);
    } catch (error) {
      this.#failed(error);
    }
  }

  #unique(): string {
    return `${this.#name}.${++this.#counter}`;
  }

  async read(key: string): Promise<void> {
    const calledMs = this.#world.nowMs;
    try {
      const { kvs, revision } = await this.store.range({ key: utf8(key) });
      this.#revision = Math.max(this.#revision, revision);
      const value = kvs[0] === undefined ? null : fromUtf8(kvs[0].value);
      this.#seen.set(key, value);
      this.#note(key, calledMs, { kind: "get" }, { kind: "read", value });
    } catch (error) {
      this.#failed(error);
    }
  }

  async #write(key: string): Promise<void> {
    const value = this.#unique();
    await this.#attempt(key, { kind: "write", value }, async () => {
      const { succeeded } = await this.store.txn(put(key, value));
      invariant(succeeded, "a transaction without a condition succeeds");
      this.#seen.set(key, value);
      return null;
    });
  }

  async #compareAndSwap(key: string): Promise<void> {
    const value = this.#unique();
    const expect = this.#seen.get(key) ?? null;
    const action = expect === null
      ? { kind: "create", value } as const
      : { kind: "swap", expected: expect, value } as const;
    await this.#attempt(key, action, async () => {
      const { succeeded, responses } = await this.store.txn(swap(key, expect, value));
      const [read] = responses;
      const found = read?.kind === "range" ? read.response.kvs[0] : undefined;
      const seen = found === undefined ? null : fromUtf8(found.value);
      this.#seen.set(key, succeeded ? value : seen);
      invariant(succeeded || seen !== expect, `the swap of ${key} was refused for the value that it expects`);
      return succeeded ? null : { value: seen };
    });
  }

  async #create(): Promise<void> {
    const key = `own/${this.#unique()}`;
    try {
      await this.store.txn(put(key, "x".repeat(this.#random.int(200))));
      this.#history.acknowledged.add(key);
    } catch (error) {
      this.#failed(error);
    }
  }

  /** @param call returns null when the write took effect, else what it found in its place: that was a read */
  async #attempt(
    key: string,
    action: RegisterAction,
    call: () => Promise<{ readonly value: string | null } | null>,
  ): Promise<void> {
    const calledMs = this.#world.nowMs;
    try {
      const found = await call();
      if (found === null) this.#note(key, calledMs, action, { kind: "done" });
      else this.#note(key, calledMs, { kind: "get" }, { kind: "read", value: found.value });
    } catch (error) {
      if (this.#failed(error) === "unknown") this.#note(key, calledMs, action, { kind: "unknown" });
    }
  }

  #note(key: string, calledAt: number, action: RegisterAction, outcome: RegisterOutcome): void {
    this.#history.registers.push({
      client: this.#number,
      key,
      action,
      outcome,
      calledAt,
      returnedAt: this.#world.nowMs,
    });
  }

  /** Unavailable: it may have happened. NoLeader, NotLeader, NoSpace: it has not. Anything else is a bug. */
  #failed(error: unknown): "unknown" | "refused" {
    if (!(error instanceof StoreError)) throw error;
    switch (error.code) {
      case "Unavailable":
        this.#history.unknown++;
        return "unknown";
      case "NoLeader":
      case "NotLeader":
      case "NoSpace":
        this.#history.refused++;
        return "refused";
      default:
        throw error;
    }
  }
}

function put(key: string, value: string): TxnRequest {
  return { compare: [], success: [{ kind: "put", key: utf8(key), value: utf8(value) }], failure: [] };
}

function remove(key: string): TxnRequest {
  return { compare: [], success: [{ kind: "delete", key: utf8(key) }], failure: [] };
}

function swap(key: string, expect: string | null, value: string): TxnRequest {
  return {
    compare: [
      expect === null
        ? { key: utf8(key), target: "version", op: "=", value: 0 }
        : { key: utf8(key), target: "value", op: "=", value: utf8(expect) },
    ],
    success: [{ kind: "put", key: utf8(key), value: utf8(value) }],
    failure: [{ kind: "range", request: { key: utf8(key) } }],
  };
}

/** Watches the whole key space, starting again behind what it has whenever its connection breaks. */
export class SimWatcher {
  readonly seen: WatchedStream = { changes: [], restarts: [] };
  readonly #store: Store;
  readonly #retry: (fn: () => void) => void;
  #revision = 0;
  #ended = false;
  resumed = -1;

  constructor(store: Store, retry: (fn: () => void) => void) {
    this.#store = store;
    this.#retry = retry;
    this.#watch();
  }

  get revision(): number {
    return this.#revision;
  }

  end(): void {
    this.#ended = true;
  }

  #watch(): void {
    if (this.#ended) return;
    this.resumed++;
    const zero = new Uint8Array([0]);
    this.#store.watch({ key: zero, rangeEnd: zero, startRevision: this.#revision + 1 }, {
      onEvents: (events, revision) => {
        for (const { type, kv } of events) {
          const value = type === "put" ? fromUtf8(kv.value) : null;
          this.seen.changes.push({ revision: kv.modRevision, key: fromUtf8(kv.key), value });
        }
        this.#revision = revision;
      },
      onClose: (error) => {
        // The changes in between are gone, and the watch was told so. The compact revision itself can still be watched.
        const from = error?.code === "Compacted" ? error.compactRevision ?? 0 : 0;
        if (from > this.#revision + 1) {
          this.#revision = from - 1;
          this.seen.restarts.push({ at: this.seen.changes.length, from });
        }
        this.#retry(() => this.#watch());
      },
    });
  }
}
