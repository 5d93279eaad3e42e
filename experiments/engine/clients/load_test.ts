import { deepStrictEqual as equal, ok } from "node:assert/strict";
import { VirtualTime } from "../../../client/testing.ts";
import * as limits from "./limits.ts";
import { isCheckable, type LoadConfig, type LoadRecord, startLoad, timeToFirstAck } from "./load.ts";
import type { OperationResult, Registers } from "./registers.ts";

const stored = (version: number): OperationResult => ({
  kind: "done",
  known: { value: `v${version}`, version: `${version}` },
  version: `${version}`,
});
const answering = (result: OperationResult): Registers => ({ perform: async () => result });

function start(clients: readonly Registers[], fields: Partial<LoadConfig> = {}, time = new VirtualTime()) {
  const records: LoadRecord[] = [];
  const config = {
    pace: { loops: 0 },
    seed: 1,
    nextKey: () => "k",
    onRecord: (each: LoadRecord) => records.push(each),
    ...fields,
  };
  return { time, records, load: startLoad(config, clients, { clock: time, timers: time }) };
}

Deno.test("reads and writes alternate, every client gets both, and most writes are swaps", async () => {
  for (const count of [2, 3]) {
    const kinds = Array.from({ length: count }, (): string[] => []);
    const clients = kinds.map((own): Registers => ({ perform: async (_, { kind }) => (own.push(kind), stored(1)) }));
    const { time, records, load } = start(clients, { pace: { perSecond: 200 } });
    await time.advance(1_000);
    await load.stop();
    const all = records.map(({ operation }) => operation.action.kind);
    ok(all[0] === "create" && all.every((kind, i) => (kind === "get") === (i % 2 === 1)));
    ok(kinds.every((own) => own.includes("get") && own.includes("swap")));
    const [swaps = 0, puts = 0, deletes = 0] = ["swap", "put", "delete"].map((kind) =>
      all.filter((each) => each === kind).length
    );
    ok(swaps > puts && puts > deletes, `${swaps} ${puts} ${deletes}`);
  }
});

Deno.test("an operation is given the newest value that any response has shown, until the key is seen to be gone", async () => {
  const { load } = start([]);
  const results: [OperationResult, string | undefined][] = [
    [stored(10), "v10"],
    [stored(9), "v10"],
    [{ kind: "refused", missing: false }, "v10"],
    [{ kind: "unknown", error: "e" }, "v10"],
    [stored(11), "v11"],
    [{ kind: "refused", missing: true }, undefined],
    [stored(12), "v12"],
    [{ kind: "done", known: null, version: null }, undefined],
  ];
  for (const [result, value] of results) {
    await load.perform(answering(result), 0, "k", { kind: "get" });
    const checking: Registers = {
      perform: async (_key, _action, known) => (equal(known?.value, value), { kind: "untried", error: "" }),
    };
    await load.perform(checking, 0, "k", { kind: "get" });
  }
});

Deno.test("a lane whose operation may be pending is not used again, and only what may have acted is checked", async () => {
  const { load, records } = start([]);
  const unknown = { kind: "unknown", error: "lost" } as const;
  for (const result of [stored(1), { kind: "untried", error: "down" }, unknown] as const) {
    await load.perform(answering(result), 0, "k", { kind: "put", value: "a" });
  }
  for (const result of [unknown, stored(1)]) await load.perform(answering(result), 0, "k", { kind: "get" });
  equal(records.map((each) => [each.operation.client, each.error, isCheckable(each)]), [
    [0, null, true],
    [0, "down", false],
    [0, "lost", true],
    [1, "lost", false],
    [2, null, true],
  ]);
});

Deno.test("operations beyond the limit of those in flight are shed", async () => {
  const { promise, resolve } = Promise.withResolvers<OperationResult>();
  const { load } = start([{ perform: () => promise }]);
  for (let i = 0; i <= limits.maxInFlight; i++) load.writeNow();
  equal([load.underWay(() => true), load.shed], [limits.maxInFlight, 1]);
  resolve(stored(1));
  await load.stop();
});

Deno.test("timeToFirstAck() counts only writes that began at the time or later", async () => {
  const { load, records, time } = start([]);
  const startMs = time.monotonic();
  const taking = (ms: number): Registers => ({ perform: () => time.sleep(ms).then(() => stored(1)) });
  void load.perform(taking(12), 0, "k", { kind: "put", value: "a" });
  await time.advance(10);
  void load.perform(taking(1), 0, "k", { kind: "get" });
  for (const ms of [7, 5, 9]) void load.perform(taking(ms), 0, "k", { kind: "put", value: "a" });
  await time.advance(10);
  equal([10, 11].map((ms) => timeToFirstAck(startMs + ms, records.toReversed())), [5, null]);
});

Deno.test("a closed loop sends at once after a response, but pauses and takes a new client ID after an unknown outcome", async () => {
  const time = new VirtualTime();
  const answers: OperationResult[] = [stored(1), { kind: "unknown", error: "timed out" }];
  const { records, load } = start([{ perform: () => time.sleep(10).then(() => answers.shift() ?? stored(2)) }], {
    pace: { loops: 1 },
  }, time);
  await time.advance(25 + limits.retryPauseMs);
  await Promise.all([load.stop(), time.advance(100)]);
  equal(records.map(({ operation: { client, calledAt } }) => [client, calledAt]), [[0, 0], [0, 10], [
    1,
    20 + limits.retryPauseMs,
  ]]);
});
