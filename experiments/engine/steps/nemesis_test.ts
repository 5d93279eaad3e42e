import { deepStrictEqual as equal, match, ok } from "node:assert/strict";
import { errorMessage } from "../../../base/errors.ts";
import { prng } from "../../../base/prng.ts";
import { VirtualTime } from "../../../client/testing.ts";
import type { FaultRequest } from "../../../cluster/host/faults/mod.ts";
import { notReadyError, NotRunningError } from "../../../cluster/system/portable.ts";
import { type NemesisContext, nemesisKinds, runNemesis } from "./nemesis.ts";

/** The member store-0 leads, and store-2 has no process. */
const instances = [
  { name: "store-0", kind: "store", pid: 1, role: "leader", state: "ready" },
  { name: "store-1", kind: "store", pid: 2, role: "", state: "ready" },
  { name: "store-2", kind: "store", pid: null, role: "", state: "ready" },
  { name: "apiserver-0", kind: "apiserver", pid: 3, role: "", state: "ready" },
];

async function strikeFor(ms: number, refusal?: Error) {
  const time = new VirtualTime();
  const faults: { kind: string; requests: FaultRequest[]; atMs: number; lastedMs?: number; isHealWritten?: boolean }[] =
    [];
  const injected: FaultRequest[] = [];
  const context = {
    subject: {
      cluster: { instances, states: async () => instances },
      platform: { clock: time, timers: time },
      connectStore: () => ({ free: [], close() {} }),
    },
    random: prng(1),
    signal: new AbortController().signal,
    journal: {
      record(steps: object[], act: () => Promise<void>) {
        if (steps.some((step) => "heal" in step)) Object.assign(faults.at(-1) ?? {}, { isHealWritten: true });
        return act();
      },
    },
    inject: async (request: FaultRequest) => refusal ? Promise.reject(refusal) : void injected.push(request),
    onFault: (kind: string) => faults.push({ kind, requests: injected.splice(0), atMs: time.monotonic() }),
    async heal() {
      const last = faults.at(-1);
      if (last !== undefined) last.lastedMs = time.monotonic() - last.atMs;
    },
  } as unknown as NemesisContext;
  const startMs = time.monotonic();
  const ended = runNemesis(ms, context).then(() => `ended after ${time.monotonic() - startMs} ms`, errorMessage);
  await time.advance(ms + 10_000);
  return { outcome: await ended, faults };
}

Deno.test("the nemesis strikes running members with every kind of fault, heals the lasting ones, and ends on time", async () => {
  const { outcome, faults } = await strikeFor(300_000);
  equal([outcome, new Set(faults.map(({ kind }) => kind))], ["ended after 300000 ms", new Set(nemesisKinds)]);
  for (const { kind, requests, lastedMs = NaN, isHealWritten = false } of faults.slice(0, -1)) {
    const targets = requests[0]?.targets.filter((each) => each !== "store").join() ?? "";
    const hitsAll = kind === "kill-all" || kind === "slow-links";
    match(targets, hitsAll ? /^store-0,store-1,store-2$/ : kind.endsWith("leader") ? /^store-0$/ : /^store-[01]$/);
    const isKill = kind.startsWith("kill");
    ok(isKill ? lastedMs === 0 : lastedMs >= 300 && lastedMs < 4_000, `${kind} lasted ${lastedMs} ms`);
    equal(isHealWritten, !isKill);
    if (kind === "slow-links") ok(Number(requests[1]?.options.share) <= 0.3);
  }
});

Deno.test("the nemesis goes on after a refusal only if its target is not running", async () => {
  equal((await strikeFor(10_000, new NotRunningError("store-1"))).outcome, "ended after 10000 ms");
  for (const error of [notReadyError("the cluster is not running"), new Error("a bug is not running")]) {
    equal((await strikeFor(10_000, error)).outcome, error.message);
  }
});
