import { deepStrictEqual as deepEqual, match, ok } from "node:assert/strict";
import { silentApiServerMs as clientLimitMs } from "../../client/mod.ts";
import { readTimer, timerProblem } from "./named_timers.ts";
import { alignsPeriodicRequests, apiServerFailoverMs, timersOf } from "./timers.ts";

Deno.test("the client's timeout for an unresponsive apiserver fits within the failover time that the timer profiles assume", () => {
  ok(clientLimitMs <= apiServerFailoverMs);
});

Deno.test("periodic requests are aligned in time only on a machine with few workers that has not joined another cluster", () => {
  const specs = [{ workers: 3 }, { workers: 7 }, { workers: 1, joined: {} }];
  deepEqual(specs.map(alignsPeriodicRequests), [true, false, false]);
});

Deno.test("timer overrides replace the profile's values, and changing the Raft heartbeat keeps the election timeout", () => {
  const timers = timersOf("upstream", ["nodeMonitorGrace=20s", "storeHeartbeat=50ms"]);
  deepEqual([timers.node.monitorGraceMs, timers.node.podEvictionMs], [20_000, 300_000]);
  deepEqual([timers.store.tickMs, readTimer(timers, "storeElection")], [50, 1_000]);
});

Deno.test("timerProblem() accepts every built-in timer profile, and names the two timers of an inconsistent override", () => {
  for (const profile of ["fast", "network", "upstream"] as const) deepEqual(timerProblem(timersOf(profile), []), null);
  const problem = (...overrides: string[]) => timerProblem(timersOf("upstream"), overrides) ?? "";
  match(problem("nodeMonitorGrace=4s"), /^nodeMonitorGrace \(4s\) must be at least 2 times nodeHeartbeat \(10s\)/);
  match(problem("leaseDuration=10s"), /^leaseDuration .* renewDeadline/);
  match(problem("storeElection=200ms"), /^storeElection .* storeHeartbeat/);
  match(problem("retryPeriod=0s"), /^retryPeriod must be from/);
});
