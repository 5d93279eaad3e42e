import { deepStrictEqual as equal, match } from "node:assert/strict";
import type { ExperimentReport, TrafficSummary } from "../analysis/report.ts";
import type { RunResult } from "../analysis/run_result.ts";
import { setup } from "../analysis/testing.ts";
import { answerOf } from "./answer.ts";
import { availabilityWith, outageOf, reportWith, runDownFor, runOf, spread, variantOf } from "./testing.ts";

const answer = (fields: Partial<ExperimentReport>) => answerOf(reportWith(fields));

Deno.test("the answer is the first failure, which is cut after 320 characters", () => {
  const failed = (...problems: string[]) => answer({ runs: [runOf({ problems })] });
  const opening = "It failed: run 1 (seed 7): ";
  equal(failed("a."), `${opening}a.`);
  equal(failed("a", "b"), `${opening}a (and 1 more failure).`);
  const longest = "x".repeat(320 - opening.length);
  equal([failed(longest), failed(`${longest}y`)], [`${opening}${longest}.`, `${opening}${longest}...`]);
});

Deno.test("the answer names the traffic with the longest outage, then most failures, then the longest gap", () => {
  const items: Partial<TrafficSummary>[] = [
    { name: "gap", gapMs: spread(90) },
    { name: "quiet", gapMs: spread(10) },
    { name: "failures", failed: 5 },
    { name: "outage", failed: 1, outageSumMs: spread(10) },
  ];
  for (const [count, name] of [[2, "gap"], [3, "failures"], [4, "outage"]] as const) {
    for (const order of [items.slice(0, count), items.slice(0, count).reverse()]) {
      match(answer({ variants: [variantOf("", ...order)] }), new RegExp(`of ${name}[.:]`));
    }
  }
});

Deno.test("the answer marks an outage as a maximum or a lower bound, and adds lost writes", () => {
  const down = { failed: 5, failedShare: 0.05, outageSumMs: spread(500), outageCount: spread(1) };
  const of = (fields: Partial<TrafficSummary>, repeat = 1) =>
    answer({ repeat, variants: [variantOf("v", { ...down, ...fields })] });
  equal(of({}), "The longest downtime was that of a with v: 500 ms in 1 outage, with 5 % of its requests failed.");
  match(of({}, 2), /: up to 500 ms in 1 outage,/);
  match(of({ outageCount: spread(2), hasRecovered: false }, 2), /: over 500 ms in up to 2 outages,/);
  match(of({ failed: 0 }), /^The longest downtime/);
  equal(
    answer({ verdict: "inconclusive", variants: [variantOf("", { gapMs: spread(30), lost: 1 }, { lost: 2 })] }),
    "The result is inconclusive: no request failed, and the longest wait for a success was 30 ms, of a, " +
      "and 3 acknowledged writes got lost.",
  );
});

const ofCase = (target: string, downMs: number, fields: Partial<RunResult> = {}) =>
  runDownFor(downMs, { variant: target, case: { target, fault: "kill" }, ...fields });

Deno.test("the answer of a grid is Sauropod's costliest case that leaves a quorum", () => {
  const peer = ofCase("a", 900, { variant: "peer", setup: { ...setup, system: "kubernetes" } });
  const bystanders = { nodesNotReady: 1, podsUnready: 0, podsEvicted: 0 };
  const majority = ofCase("majority", 800, { lostQuorum: true, bystanders });
  const partial = availabilityWith({ read: [outageOf(300, { share: 0.5 })] }, "read");
  const cases: [RunResult[], RegExp][] = [
    [[ofCase("a", 0)], /^No probe had an outage in any case; no write was lost, and no bystander was seen/],
    [[ofCase("a", 100), peer], /^The probe write was down for 100 ms on Sauropod;/],
    [[ofCase("a", 100), ofCase("b", 200)], /^The costliest case is b kill, in which the probe write was down for 200/],
    [[ofCase("a", 100), majority], /^The costliest case that leaves a quorum is a kill, .* left 1 node NotReady\.$/],
    [[majority], /^The probe write was down for 800 ms;/],
    [[ofCase("a", 100), ofCase("a", 100), ofCase("a", 700)], /^The probe write was down for up to 700 ms;/],
    [[runOf({ availability: partial })], /^The probe read was partly down for over 300 ms;/],
  ];
  for (const [runs, text] of cases) match(answer({ runs }), text);
});

Deno.test("the answer warns of a second or more of unexplained outages, in live runs only", () => {
  const noisy = (unexplainedMs: number, system: "live" | "virtual" = "live") =>
    runOf({
      setup: { ...setup, system },
      availability: availabilityWith({ read: [outageOf(2_000, { unexplainedMs })] }),
    });
  match(answer({ runs: [noisy(999), noisy(1_000), noisy(1_000, "virtual")] }), /^The figures of 1 of 2 runs include/);
  match(answer({ runs: [noisy(999)] }), /^The probe read/);
});
