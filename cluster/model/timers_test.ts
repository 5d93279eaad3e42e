import { deepStrictEqual as deepEqual, match, ok } from "node:assert/strict";
import { silentApiServerMs as clientLimitMs } from "../../client/mod.ts";
import { readTimer, timerProblem } from "./named_timers.ts";
import { alignsPeriodicRequests, apiServerFailoverMs, timersOf } from "./timers.ts";

Deno.test("the API client's timeout for an unresponsive apiserver is no longer than the time budgeted for apiserver failover", () => {
  ok(clientLimitMs <= apiServerFailoverMs);
});

Deno.test("periodic API requests are sent at the same moments only with few workers, and never on a machine that joined", () => {
  const specs = [{ workers: 3 }, { workers: 7 }, { workers: 1, joined: {} }];
  deepEqual(specs.map(alignsPeriodicRequests), [true, false, false]);
});

Deno.test("timer overrides replace the profile's values, and changing the Raft heartbeat keeps the election timeout", () => {
  const timers = timersOf("upstream", ["nodeMonitorGrace=20s", "storeHeartbeat=50ms"]);
  deepEqual([timers.node.monitorGraceMs, timers.node.podEvictionMs], [20_000, 300_000]);
  deepEqual([timers.store.tickMs, readTimer(timers, "storeElection")], [50, 1_000]);
});

Deno.test("the built-in sets of heartbeat and lease timeouts are consistent, and a conflicting override names both timeouts", () => {
  for (const profile of ["fast", "network", "upstream"] as const) deepEqual(timerProblem(timersOf(profile), []), null);
  const problem = (...overrides: string[]) => timerProblem(timersOf("upstream"), overrides) ?? "";
  match(problem("nodeMonitorGrace=4s"), /^nodeMonitorGrace \(4s\) must be at least 2 times nodeHeartbeat \(10s\)/);
  match(problem("leaseDuration=10s"), /^leaseDuration .* renewDeadline/);
  match(problem("storeElection=200ms"), /^storeElection .* storeHeartbeat/);
  match(problem("retryPeriod=0s"), /^retryPeriod must be from/);
});
