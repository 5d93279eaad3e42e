import { deepStrictEqual as deepEqual, match, ok, strictEqual as equal } from "node:assert/strict";
import fc from "fast-check";
import type { Job } from "../../api/gen/types.ts";
import { asRecord, clone, type Json, numberOrZero } from "../../api/json_value.ts";
import { validateJobStatus } from "../../api/rules/job_status.ts";
import { must } from "../../base/assert.ts";
import type { BindingSpec, Placement, Template, Work } from "../types.ts";
import { aggregateStatus } from "./aggregate.ts";
import { recoverBindingSpec } from "./binding.ts";
import { isDivided } from "./choose.ts";
import { indivisibleReason } from "./counts.ts";
import { sum } from "./divide.ts";
import { isConditionTrue } from "./health.ts";
import { decideJobPlacement } from "./job_shares.ts";
import { builtInKinds } from "./kinds.ts";
import { executionNamespace } from "./names.ts";
import { destinationsOf, manifestOf, renderWorkSpec } from "./render.ts";
import { cluster, member, situation } from "./testing.ts";

const kind = must(builtInKinds.get("batch/Job"), "it is built in");
const names = ["a", "b", "c", "d"];

function placementOn(clusterNames: string[], replicaSchedulingType: "Divided" | "Duplicated" = "Divided"): Placement {
  return { clusterAffinity: { clusterNames }, replicaScheduling: { replicaSchedulingType } };
}

/** A Job on a hub, with members whose Job controllers are modelled. */
class FederatedJob {
  readonly template: Template;
  readonly spec: Json;
  placement: Placement;
  present = new Set(names);
  binding: BindingSpec | undefined;
  refusal = "";
  readonly works = new Map<string, Work>();
  readonly pods = new Map<string, { succeeded: number; failed: number }>();
  /** The index of every pod that has succeeded in any member. */
  readonly successes: number[] = [];
  #reported = new Map<string, Json>();

  constructor(spec: Json, placement: Placement) {
    this.spec = { backoffLimit: 6, ...spec };
    this.template = { apiVersion: "batch/v1", kind: "Job", metadata: { name: "job" }, spec: this.spec, status: {} };
    this.placement = placement;
    this.reconcile();
  }

  has(type: string): boolean {
    return isConditionTrue(this.template["status"], type);
  }

  specIn(name: string): Json {
    return asRecord(manifestOf(must(this.works.get(name), `${name} has a Work`))["spec"]);
  }

  statusIn(name: string): Json {
    const { completions, parallelism, backoffLimit, suspend } = this.specIn(name);
    const { succeeded, failed } = this.pods.getOrInsert(name, { succeeded: 0, failed: 0 });
    const rest = numberOrZero(completions) - succeeded;
    const type = failed > numberOrZero(backoffLimit) ? "Failed" : rest <= 0 ? "Complete" : suspend ? "Suspended" : "";
    const active = type === "" ? Math.min(rest, numberOrZero(parallelism)) : 0;
    return { startTime: "1970-01-01T00:00:00Z", succeeded, failed, active, conditions: [{ type, status: "True" }] };
  }

  endPod(name: string, outcome: "succeeded" | "failed"): void {
    if (!this.works.has(name) || this.statusIn(name)["active"] === 0) return;
    const index = must(this.pods.get(name), "the status has counted them")[outcome]++;
    if (outcome === "succeeded") this.successes.push(index);
    this.reconcile();
  }

  /** Lets pods succeed until none is left running. */
  drain(): void {
    for (let before = -1; before < this.successes.length;) {
      before = this.successes.length;
      for (const name of names) this.endPod(name, "succeeded");
    }
  }

  /** Makes two passes, as the hub does when its first one has written something. */
  reconcile(): void {
    for (const name of this.works.keys()) if (!this.present.has(name)) this.works.delete(name);
    for (let pass = 0; pass < 2; pass++) {
      this.#place();
      this.#aggregate();
    }
  }

  #place(): void {
    const { template, works } = this;
    const settings = { placement: this.placement };
    for (const name of works.keys()) this.#reported.set(name, this.statusIn(name));
    const { assignment, refusal } = decideJobPlacement({
      ...situation({ settings, mobility: "fixed", replicas: numberOrZero(this.spec["parallelism"]) }),
      indivisible: indivisibleReason(template),
      previous: recoverBindingSpec(this.binding, [...works.values()], settings),
      members: names.filter((name) => this.present.has(name)).map((name) => member(name, { healthyAt: Infinity })),
      template,
      manifests: new Map([...works].map(([name, work]) => [name, manifestOf(work)])),
      statuses: this.#reported,
    });
    this.refusal = refusal?.message ?? "";
    const binding = this.binding = { ...assignment, resource: { apiVersion: "batch/v1", kind: "Job", name: "job" } };
    const destinations = destinationsOf(binding);
    for (const name of works.keys()) if (!destinations.includes(name)) works.delete(name), this.pods.delete(name);
    for (const name of destinations) {
      const before = works.has(name) ? this.specIn(name)["completions"] : undefined;
      const spec = renderWorkSpec({ kind, template, binding, overrides: [] }, cluster(name), works.get(name));
      works.set(name, { metadata: { namespace: executionNamespace(name) }, spec });
      if (before !== undefined) equal(this.specIn(name)["completions"], before, "completions are immutable");
    }
  }

  #aggregate(): void {
    const { template, binding: { clusters = [], placement = {}, replicas, jobShares } = {} } = this;
    this.#reported = new Map([...this.works.keys()].map((name) => [name, this.statusIn(name)]));
    const reports = [...this.#reported].map(([clusterName, status]) => {
      const isTarget = clusters.some(({ name }) => name === clusterName);
      return { clusterName, status, applied: true, health: "Healthy" as const, isTarget, share: 0 };
    });
    const divides = isDivided(placement, replicas);
    const old = clone(template);
    const input = { kind, template, reports, jobShares, isDivided: divides, isScheduled: true, now: 0 };
    template["status"] = aggregateStatus(input) ?? template["status"];
    deepEqual(validateJobStatus(template as Job, old as Job), []);
  }
}

const anyName = fc.constantFrom(...names);
const someNames = fc.subarray(names, { minLength: 1 });
type Step = (job: FederatedJob) => unknown;
const steps = fc.array(
  fc.oneof(
    { weight: 6, arbitrary: anyName.map((name): Step => (job) => job.endPod(name, "succeeded")) },
    anyName.map((name): Step => (job) => job.endPod(name, "failed")),
    fc.nat(6).map((parallelism): Step => (job) => job.spec["parallelism"] = parallelism),
    fc.boolean().map((suspend): Step => (job) => job.spec["suspend"] = suspend),
    someNames.map((some): Step => (job) => job.placement = placementOn(some)),
    anyName.map((name): Step => (job) => job.present.delete(name) || job.present.add(name)),
  ),
  { maxLength: 30, size: "max" },
);
const specs = fc.record({
  completions: fc.integer({ min: 1, max: 9 }),
  parallelism: fc.nat(6),
  backoffLimit: fc.nat(3),
  completionMode: fc.constantFrom("NonIndexed", "NonIndexed", "Indexed"),
});

Deno.test("a Job split across clusters keeps its total completions and reports a correct final status under random changes", () => {
  const ends = { Complete: 0, Failed: 0, refused: 0 };
  fc.assert(
    fc.property(specs, someNames, steps, (spec, initial, changes) => {
      const job = new FederatedJob(spec, placementOn(initial));
      const finish: Step[] = [(job) => Object.assign(job.spec, { parallelism: 1, suspend: false }), () => job.drain()];
      for (const change of [...changes, ...finish]) {
        change(job);
        job.reconcile();
        const active = sum([...job.works.keys()].map((name) => numberOrZero(job.statusIn(name)["active"])));
        ok(active <= numberOrZero(job.spec["parallelism"]));
        ok(job.successes.length <= spec.completions);
        if (spec.completionMode === "Indexed") equal(new Set(job.successes).size, job.successes.length);
        equal(numberOrZero(asRecord(job.template["status"])["succeeded"]), job.successes.length);
        equal(job.has("Complete"), job.successes.length === spec.completions);
        const failed = numberOrZero(asRecord(job.template["status"])["failed"]);
        equal(job.has("Failed"), failed > spec.backoffLimit);
        const shares = job.binding?.jobShares?.map(({ completions }) => completions);
        if (job.has("Failed")) equal(active, 0);
        else if (shares !== undefined) equal(sum(shares), spec.completions);
      }
      ok(job.has("Complete") || job.has("Failed") || job.refusal !== "", "a Job that cannot finish says why");
      ends[job.has("Complete") ? "Complete" : job.has("Failed") ? "Failed" : "refused"]++;
    }),
    { seed: 1, numRuns: 400 },
  );
  ok(Object.values(ends).every((count) => count > 10), JSON.stringify(ends));
});

Deno.test("a Job's remaining completions move from a departed cluster to an unused one, or the reason why not is reported", () => {
  const job = new FederatedJob({ completions: 6, parallelism: 2 }, placementOn(["a", "b"]));
  job.endPod("a", "succeeded");
  job.present.delete("a");
  job.drain();
  match(job.refusal, /^2 completions remain with a, which has left/);
  ok(!job.has("Complete"));
  job.placement = placementOn(["b", "c"]);
  job.reconcile();
  job.drain();
  deepEqual([job.specIn("c")["completions"], job.has("Complete")], [2, true]);
});

Deno.test("a Job split across clusters still completes exactly if its record of per-cluster completions is lost", () => {
  const job = new FederatedJob({ completions: 6, parallelism: 2 }, placementOn(["a", "b"]));
  job.binding = undefined;
  job.spec["parallelism"] = 1;
  job.reconcile();
  job.drain();
  deepEqual([job.successes.length, job.has("Complete")], [6, true]);
});

Deno.test("a running multi-cluster Job may switch between being split and being copied per cluster only while in one cluster", () => {
  for (const [from, to] of [["Divided", "Duplicated"], ["Duplicated", "Divided"]] as const) {
    for (const members of [["a"], ["a", "b"]]) {
      const job = new FederatedJob({ completions: 4, parallelism: 2 }, placementOn(members, from));
      job.placement = placementOn(members, to);
      job.reconcile();
      deepEqual(job.binding?.placement, placementOn(members, members.length === 1 ? to : from));
      equal(/cannot be/.test(job.refusal), members.length > 1);
    }
  }
});

Deno.test("an Indexed Job is not split across clusters, and a duplicated Job is not Complete after its cluster has left", () => {
  const indexed = new FederatedJob({ completions: 4, parallelism: 4, completionMode: "Indexed" }, placementOn(names));
  deepEqual([indexed.works.size, /Indexed/.test(indexed.refusal)], [0, true]);
  const duplicated = new FederatedJob({ completions: 1, parallelism: 1 }, placementOn(["a"], "Duplicated"));
  duplicated.present.delete("a");
  duplicated.reconcile();
  ok(!duplicated.has("Complete"));
});
