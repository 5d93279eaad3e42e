import assert from "node:assert/strict";
import { utf8 } from "../base/bytes.ts";
import { until } from "../platform/deno/test_wait.ts";
import type { FrameConnection, FrameTransport, Log, Timers } from "../platform/mod.ts";
import type { StoreFront } from "./front.ts";
import { methods } from "./protocol.ts";
import { connectStore } from "./remote.ts";
import { ClientServer } from "./serve.ts";
import {
  type ClusterMember,
  type KeyValue,
  type Revision,
  type Store,
  StoreError,
  type StoreStatus,
  type TxnRequest,
  type TxnResponse,
  type WatchSink,
} from "./types.ts";

/**
 * Members and apiservers of two versions talk to each other while a cluster is upgraded. testdata/protocol_1.txt holds the
 * frames of version 1 (`>` asked, `<` answered) for a session that uses every method: they may only be added to.
 */
const recording = new URL("testdata/protocol_1.txt", import.meta.url);

const key = utf8("/registry/pods/default/a");
const lease = -9_007_199_254_740_993n;
const kv: KeyValue = {
  key,
  value: utf8("{}"),
  createRevision: 3 as Revision,
  modRevision: 70_000 as Revision,
  version: 2,
  lease,
};
const status: StoreStatus = {
  memberId: "store-0",
  leaderId: "store-0",
  term: 7,
  revision: 70_000 as Revision,
  compactRevision: 5,
  appliedIndex: 80_000,
  commitIndex: 80_001,
  databaseBytes: 5_000_000_000,
  allocatedBytes: 5_000_000_001,
  quotaBytes: 8_000_000_000,
  isLearner: false,
};
const member: ClusterMember = {
  id: "store-3",
  peerAddress: "tcp:a:2380",
  clientAddress: "tcp:a:2379",
  isLearner: true,
};
const range = { revision: 70_000 as Revision, kvs: [kv], more: true, count: 9 };
const request: TxnRequest = {
  compare: [
    { key, target: "mod", op: "=", value: 70_000 },
    { key, rangeEnd: utf8("/registry/q"), target: "value", op: "!=", value: utf8("x") },
    { key, target: "lease", op: "<", value: lease },
  ],
  success: [
    { kind: "put", key: utf8("/registry/z"), value: utf8("{}"), lease, prevKv: true },
    { kind: "delete", key, rangeEnd: utf8("/registry/q"), prevKv: true },
    { kind: "txn", request: { compare: [], success: [], failure: [] } },
  ],
  failure: [{ kind: "range", request: { key, limit: 1, keysOnly: true } }],
};
const response: TxnResponse = {
  revision: 70_001 as Revision,
  succeeded: true,
  responses: [
    { kind: "put", prevKv: kv },
    { kind: "delete", deleted: 1, prevKvs: [kv] },
    { kind: "txn", response: { revision: 70_001 as Revision, succeeded: true, responses: [] } },
    { kind: "range", response: range },
  ],
};
const trace = { traceId: "0af7651916cd43dd8448eb211c80319c", spanId: "b7ad6b7169203331", sampled: true };

/** Every method, and what the server's end answers. */
const session: readonly (readonly [name: string, ask: (store: Store) => Promise<unknown>, answer: unknown])[] = [
  ["range", (store) => store.range({ key }), range],
  [
    "range of everything",
    (store) =>
      store.range({
        key,
        rangeEnd: new Uint8Array([0]),
        limit: 500,
        revision: 69_000,
        serializable: true,
        countOnly: true,
        sort: { by: "mod", order: "descend" },
        minModRevision: 4,
      }),
    range,
  ],
  ["txn", (store) => store.txn(request), response],
  ["txn with a trace", (store) => store.txn(request, trace), response],
  ["leaseGrant", (store) => store.leaseGrant(60), { id: lease, ttlSeconds: 60 }],
  ["leaseGrant by id", (store) => store.leaseGrant(60, lease), { id: lease, ttlSeconds: 60 }],
  ["leaseRevoke", (store) => store.leaseRevoke(lease), undefined],
  ["leaseKeepAlive", (store) => store.leaseKeepAlive(lease), 60],
  ["leaseTimeToLive", (store) => store.leaseTimeToLive(lease, { keys: true }), {
    id: lease,
    ttlSeconds: 30,
    grantedTtlSeconds: 60,
    keys: [key],
  }],
  ["leases", (store) => store.leases(), [lease, 1n]],
  ["compact", (store) => store.compact(69_000), undefined],
  ["status", (store) => store.status(), status],
  ["defragment", (store) => store.defragment(), undefined],
  ["hashKv", (store) => store.hashKv(69_000), {
    hash: 4_000_000_000,
    hashRevision: 69_000,
    compactRevision: 5,
    revision: 70_000,
  }],
  ["alarm list", (store) => store.alarm({ action: "list" }), [{ memberId: "store-0", kind: "NoSpace" }]],
  ["alarm disarm", (store) => store.alarm({ action: "disarm", memberId: "store-0", kind: "Corrupt" }), [
    { memberId: "store-0", kind: "NoSpace" },
  ]],
  ["membership list", (store) => store.membership.list(), [member]],
  ["membership add", (store) => store.membership.add({ peerAddress: "tcp:a:2380", isLearner: true }), member],
  ["membership remove", (store) => store.membership.remove("store-3"), undefined],
  ["membership promote", (store) => store.membership.promote("store-3"), undefined],
  ["membership update", (store) => store.membership.update("store-3", { peerAddress: "tcp:b:1" }), undefined],
  ["membership moveLeader", (store) => store.membership.moveLeader("store-1"), undefined],
  [
    "an error",
    (store) => store.range({ key, revision: 2 }).catch((error) => [error.code, error.message, error.compactRevision]),
    ["Compacted", "Cannot read revision 2: compacted up to 5", 5],
  ],
  ["watch", watched, ["created 70000", "put 70000 at 70000", "progress 70001", "closed Compacted"]],
];

/** The server's end of the session: its answers, whatever it is asked. */
function answering(): StoreFront {
  const { id: _id, ...left } = { id: lease, ttlSeconds: 30, grantedTtlSeconds: 60, keys: [key] };
  const front = {
    statusNow: () => status,
    status: async () => status,
    range: async ({ revision }: { revision?: number }) => {
      if (revision !== 2) return range;
      throw new StoreError("Compacted", "Cannot read revision 2: compacted up to 5", { compactRevision: 5 });
    },
    txnEncoded: async (decoded: TxnRequest) => {
      assert.deepEqual(decoded, request);
      return response;
    },
    leaseGrant: async () => ({ id: lease, ttlSeconds: 60 }),
    leaseRevoke: async () => {},
    leaseKeepAlive: async () => 60,
    leaseTimeToLive: async () => ({ id: lease, ...left }),
    leases: async () => [lease, 1n],
    compact: async () => {},
    defragment: async () => {},
    hashKv: async () => ({ hash: 4_000_000_000, hashRevision: 69_000, compactRevision: 5, revision: 70_000 }),
    alarm: async () => [{ memberId: "store-0", kind: "NoSpace" }],
    membership: {
      list: async () => [member],
      add: async () => member,
      remove: async () => {},
      promote: async () => {},
      update: async () => {},
      moveLeader: async () => {},
    },
    watch(_request: unknown, sink: WatchSink) {
      sink.onCreated?.(70_000 as Revision);
      return {
        requestProgress() {
          sink.onEvents([{ type: "put", kv, prevKv: kv }], 70_000 as Revision);
          sink.onProgress?.(70_001 as Revision);
          sink.onClose(new StoreError("Compacted", "too far behind", { compactRevision: 5 }));
        },
        cancel() {},
      };
    },
  };
  return front as unknown as StoreFront; // what the server's end of a connection asks of it
}

function watched(store: Store): Promise<readonly string[]> {
  return new Promise((resolve) => {
    const seen: string[] = [];
    const watch = store.watch({ key, rangeEnd: utf8("/registry/q"), startRevision: 9, prevKv: true, noDelete: true }, {
      onCreated: (revision) => {
        seen.push(`created ${revision}`);
        watch.requestProgress();
      },
      onEvents: (events, revision) => {
        for (const { type, kv } of events) seen.push(`${type} ${kv.modRevision} at ${revision}`);
      },
      onProgress: (revision) => seen.push(`progress ${revision}`),
      onClose: (error) => {
        seen.push(`closed ${error?.code}`);
        resolve(seen);
      },
    });
  });
}

/** Two ends of a connection, with every frame noted. */
function wire(note: (line: string) => void): [client: FrameConnection, server: FrameConnection] {
  const end = (arrow: string, other: () => FrameConnection): FrameConnection => ({
    peer: null,
    remote: "tcp:test:1",
    bufferedBytes: 0,
    onFrame: () => {},
    onClose: () => {},
    send(frame) {
      note(`${arrow} ${frame.toHex()}`);
      queueMicrotask(() => other().onFrame(frame));
    },
    close() {},
  });
  const client: FrameConnection = end(">", () => server);
  const server: FrameConnection = end("<", () => client);
  return [client, server];
}

Deno.test("the store's client protocol matches the recorded bytes of its first version, for every method", async () => {
  const lines: string[] = [];
  const [client, server] = wire((line) => lines.push(line));
  // Nothing of the session waits: a timer would be a beat, or the end of patience.
  const timers: Timers = { schedule: () => ({ cancel: () => {} }), sleep: () => new Promise(() => {}) };
  const log: Log = { debug() {}, info() {}, warn: assert.fail, error: assert.fail, with: () => log };
  const members = new ClientServer({ front: answering(), clock: { now: () => 0, monotonic: () => 0 }, timers, log });
  const frames: FrameTransport = {
    dial: () => {
      setTimeout(() => members.accept(server));
      return Promise.resolve(client);
    },
    listen: assert.fail,
  };
  const store = connectStore({ endpoints: ["tcp:test:1"], only: true }, {
    clock: { now: () => 0, monotonic: () => 0 },
    timers,
    random: { next: () => 0.5, int: () => 0, uuid: () => "", bytes: (length) => new Uint8Array(length) },
    network: { frames },
    log,
  });
  await until(() => lines.length > 0);
  for (const [name, ask, answer] of session) {
    lines.push("", `# ${name}`);
    assert.deepEqual(await ask(store), answer, name);
  }
  store.close();
  members.close();
  const text = `${lines.join("\n")}\n`;
  if (Deno.env.get("GOLDEN") === "rewrite") await Deno.writeTextFile(recording, text);
  assert.equal(text, await Deno.readTextFile(recording));
});

Deno.test("the store client reads a status with fewer or more fields than it knows", () => {
  const { encode, decode } = methods.status.answers;
  const fields = encode(status) as unknown[]; // a list, as the recording shows
  const earlier = { ...status, allocatedBytes: status.databaseBytes, quotaBytes: null };
  assert.deepEqual(decode(fields.slice(0, 9), false), earlier);
  assert.deepEqual(decode([...fields, "later"], false), status);
});
