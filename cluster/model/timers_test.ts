import { deepStrictEqual as deepEqual, ok } from "node:assert/strict";
import { silentApiServerMs as clientLimitMs } from "../../client/mod.ts";
import { alignsPeriodicRequests, apiServerFailoverMs } from "./timers.ts";

Deno.test("clients leave a silent apiserver within the time that the timer profiles allow for it", () => {
  ok(clientLimitMs <= apiServerFailoverMs);
});

Deno.test("only a machine with few workers that has joined no cluster aligns its requests", () => {
  const specs = [{ workers: 3 }, { workers: 7 }, { workers: 1, joined: {} }];
  deepEqual(specs.map(alignsPeriodicRequests), [true, false, false]);
});
