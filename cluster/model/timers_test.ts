import { deepStrictEqual as deepEqual, match, ok } from "node:assert/strict";
import { withJitter } from "../../base/backoff.ts";
import { silentApiServerMs as clientLimitMs } from "../../client/mod.ts";
import { heartbeatHedgeMs, outageBackoffMs, timerWarnings } from "./derived_timers.ts";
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

Deno.test("in each profile a heartbeat reaches five apiservers within the grace period, and no back-off outlasts it", () => {
  for (const profile of ["fast", "network", "upstream"] as const) {
    const timers = timersOf(profile);
    const { heartbeatMs, monitorGraceMs } = timers.node;
    ok(heartbeatMs + 5 * heartbeatHedgeMs(timers) < monitorGraceMs, profile);
    ok(withJitter(outageBackoffMs(timers), 1) <= heartbeatMs, profile);
    deepEqual(timerWarnings(timers), []);
  }
});

Deno.test("timer overrides that let a failover harm something healthy get a warning, and are not refused", () => {
  const cases = [
    [
      "nodeMonitorGrace=2s,storeElection=300ms",
      /^nodeMonitorGrace \(2s\) is below the 2.35s .* healthy nodes NotReady$/,
    ],
    ["podEviction=0s", /^podEviction \(0s\) is below the 1.45s .* evicted/],
    ["renewDeadline=1.2s", /^renewDeadline \(1.2s\) is below the 1.45s .*storeElection \(0.15s\)/],
  ] as const;
  for (const [text, expected] of cases) {
    deepEqual(timerProblem(timersOf("fast"), text.split(",")), null);
    match(timerWarnings(timersOf("fast", text.split(","))).join("\n"), expected);
  }
});

Deno.test("the grace period that a warning asks for is enough to end the warning", () => {
  const others = ["storeElection=5s", "nodeHeartbeat=4s", "renewDeadline=17s", "leaseDuration=19s"];
  const warningAt = (grace: string) =>
    timerWarnings(timersOf("upstream", [...others, `nodeMonitorGrace=${grace}`])).join();
  match(warningAt("20s"), /^nodeMonitorGrace \(20s\) is below the 26\.5s/);
  deepEqual(warningAt("26500ms"), "");
});

Deno.test("a warning about renewDeadline names the leaseDuration that its advice needs", () => {
  const warningOf = (...more: string[]) => timerWarnings(timersOf("upstream", ["storeElection=5s", ...more])).join();
  match(warningOf(), /below the 17s .*needs a leaseDuration of 18\.7s$/);
  match(warningOf("leaseDuration=19s"), /controller manager$/);
  const advised = ["storeElection=5s", "renewDeadline=17s", "leaseDuration=18.7s"];
  deepEqual([timerProblem(timersOf("upstream"), advised), warningOf(...advised)], [null, ""]);
});

Deno.test("timerWarnings() names a retryPeriod that hides an outage of the API from the node monitor", () => {
  const warningsFor = (retryPeriod: string) =>
    timerWarnings(timersOf("fast", ["leaseDuration=30s", "renewDeadline=20s", `retryPeriod=${retryPeriod}`]));
  deepEqual(warningsFor("2s"), []);
  match(warningsFor("5s").join(), /nodeMonitorGrace.*retryPeriod \(5s\)/);
});
