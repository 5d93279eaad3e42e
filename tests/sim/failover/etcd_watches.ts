/** Watches at etcd's API follow all keys, and ask for progress, as those of a kube-apiserver do. */
import { fromUtf8, prefixEnd, utf8 } from "../../../base/bytes.ts";
import type { StoreError } from "../../../store/mod.ts";
import { pick } from "../../kit/random.ts";
import type { ControlPlane } from "./control_plane.ts";
import type { EtcdClient } from "./etcd_client.ts";
import { ignoreStoreError } from "./helpers.ts";

const prefix = utf8("/");
const busyWrite = {
  compare: [],
  success: [{ kind: "put", key: utf8("/busy"), value: utf8("") }],
  failure: [],
} as const;
/** A member without a leader ends its watches after two seconds, and gives up a read after four more. */
const isolationMs = 7_500;

export class EtcdWatchers {
  readonly judged = { events: 0, "progress notifications": 0 };
  readonly #plane: ControlPlane;
  /** For each lasting watcher, the revision of its last progress notification. */
  readonly #progress = new Map<EtcdClient, number>();

  constructor(plane: ControlPlane) {
    this.#plane = plane;
  }

  /** Starts a watcher that resumes for ever. */
  follow(client: EtcdClient): void {
    this.#progress.set(client, 0);
    this.#plane.background((async () => {
      const onProgress = (revision: number) => void this.#progress.set(client, revision);
      for (let revision = 1;;) revision = await this.#watch(client, revision, Infinity, onProgress);
    })());
  }

  /** Starts short watches from old revisions, which share a stream with the client's other watches. */
  replay(client: EtcdClient): void {
    const { random, history } = this.#plane;
    this.#plane.background((async () => {
      for (;;) await this.#watch(client, pick(random, [{ revision: 1 }, ...history.changes]).revision, 1_000, () => {});
    })());
  }

  /** Keeps the watches busy, so that they get only the progress that they ask for, until all have it. @throws Violation */
  async requireProgress(): Promise<void> {
    const plane = this.#plane;
    const { revision } = plane.history;
    const isAnswered = () => this.#progress.values().every((reached) => reached > revision);
    const { timers } = plane.world.host("operator").platform;
    plane.background((async () => {
      for (; !isAnswered(); await timers.sleep(500)) {
        await plane.operatorStore.txn(busyWrite).catch(ignoreStoreError);
      }
    })());
    await plane.eventually(() => isAnswered() ? null : "an etcd watch gets no response to its requests for progress");
  }

  /** Cuts off a watcher's member, just before the watcher learns of a revision that the member lacks. @throws Violation */
  async isolateMember(): Promise<void> {
    const plane = this.#plane;
    const { memberId, store } = pick(plane.random, [...this.#progress.keys()]);
    plane.world.network.partition([memberId], plane.cluster.ids().filter((id) => id !== memberId));
    plane.background(store.txn(busyWrite).catch(ignoreStoreError));
    await plane.pass(isolationMs);
    plane.world.network.heal();
  }

  /** Runs one watch for the changes after `after`, and returns the revision from which to go on. */
  async #watch(client: EtcdClient, after: number, durationMs: number, onProgress: (revision: number) => void) {
    const { world, history, random } = this.#plane;
    const require = (holds: boolean, what: string) =>
      holds || this.#plane.violated(`an etcd watch from ${after} ${what}`);
    let reached = after;
    let index = 0;
    function next() {
      while ((history.changes[index]?.revision ?? Infinity) <= after) index++;
      return history.changes[index];
    }
    const ended: { error?: StoreError | null } = {};
    const watch = client.store.watch({ key: prefix, rangeEnd: prefixEnd(prefix), startRevision: after + 1 }, {
      onEvents: (events, revision) => {
        for (const { type, kv } of events) {
          const change = next();
          const expected = change && `${change.after ? "put" : "delete"} ${change.key}@${change.revision}`;
          const text = `${type} ${fromUtf8(kv.key)}@${kv.modRevision}`;
          require(text === expected, `got ${text} in place of ${expected}`);
          index++;
          this.judged.events++;
        }
        reached = revision;
      },
      onProgress: (revision) => {
        require(revision < (next()?.revision ?? Infinity), `got progress to ${revision} before ${next()?.revision}`);
        reached = Math.max(reached, revision);
        this.judged["progress notifications"]++;
        onProgress(revision);
      },
      onClose: (error) => void (ended.error = error),
    });
    for (const endMs = world.nowMs + durationMs; ended.error === undefined && world.nowMs < endMs;) {
      watch.requestProgress();
      await client.platform.timers.sleep(random.next() * 800);
    }
    watch.cancel();
    if (ended.error?.code !== "Compacted") return reached;
    require(reached + 1 < history.compactRevision, `was cancelled at ${reached}, which is not compacted`);
    return history.revision;
  }
}
