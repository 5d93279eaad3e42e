import { deepStrictEqual as deepEqual, match, ok, strictEqual as equal, throws } from "node:assert/strict";
import fc from "fast-check";
import { getPath, type Json, numberOrZero } from "../../api/json_value.ts";
import { must } from "../../base/assert.ts";
import type { Placement, TargetCluster, Template } from "../types.ts";
import { appliesTo, DivisionError, indivisibleReason, replicasByMember } from "./counts.ts";
import { sum } from "./divide.ts";
import { builtInKinds } from "./kinds.ts";
import { kindKey } from "./names.ts";
import { decidePlacement } from "./place.ts";
import { renderWorkSpec } from "./render.ts";
import { cluster, situation } from "./testing.ts";

const seeded = { seed: 1, numRuns: 200 };
const placement: Placement = { replicaScheduling: { replicaSchedulingType: "Divided" } };
const assignments = fc.array(fc.integer({ min: 1, max: 9 }), { minLength: 1, maxLength: 4 })
  .map((counts) => counts.map((replicas, i) => ({ name: `m${i}`, replicas })));

const statefulSet = (spec: Json): Template => ({ apiVersion: "apps/v1", kind: "StatefulSet", spec });
const budget = (spec: Json): Template => ({ apiVersion: "policy/v1", kind: "PodDisruptionBudget", spec });
const autoscaler = (spec: Json): Template => ({ apiVersion: "autoscaling/v2", kind: "HorizontalPodAutoscaler", spec });

/** Returns the value of a field of the spec in each member. */
function rendered(template: Template, clusters: TargetCluster[], ...path: string[]): unknown[] {
  const kind = must(builtInKinds.get(kindKey(template)), "it is built in");
  const resource = { apiVersion: "", kind: "", name: "" };
  const input = kind.scale === undefined
    ? { binding: { resource, placement }, followedReplicas: replicasByMember([{ clusters }]) }
    : { binding: { resource, placement, clusters, replicas: sum(clusters.map(({ replicas = 0 }) => replicas)) } };
  return clusters.map(({ name }) => {
    const { workload } = renderWorkSpec({ kind, template, overrides: [], ...input }, cluster(name), undefined);
    return getPath(workload.manifests[0], "spec", ...path);
  });
}

Deno.test("a StatefulSet split across clusters gets per-cluster partitions that update the same total number of pods", () => {
  fc.assert(
    fc.property(assignments, fc.nat(40), (clusters, partition) => {
      const replicas = sum(clusters.map((each) => each.replicas));
      const set = statefulSet({ replicas, updateStrategy: { rollingUpdate: { partition } } });
      const partitions = rendered(set, clusters, "updateStrategy", "rollingUpdate", "partition");
      const updated = clusters.map((each, i) => Math.max(0, each.replicas - numberOrZero(partitions[i])));
      equal(sum(updated), Math.max(0, replicas - partition));
    }),
    seeded,
  );
});

Deno.test("a PodDisruptionBudget split across clusters has counts that sum to the original, and unchanged percentages", () => {
  fc.assert(
    fc.property(
      assignments,
      fc.nat(40),
      fc.constantFrom("minAvailable", "maxUnavailable"),
      (clusters, count, field) => {
        const shares = rendered(budget({ [field]: count }), clusters, field).map(numberOrZero);
        equal(sum(shares), count);
        const fits = count <= sum(clusters.map(({ replicas }) => replicas));
        ok(!fits || clusters.every(({ replicas }, i) => Number(shares[i]) <= replicas));
        ok(rendered(budget({ [field]: "50%" }), clusters, field).every((each) => each === "50%"));
      },
    ),
    seeded,
  );
});

Deno.test("an HPA split across clusters gets valid min and max replicas that sum to the original, or is rejected", () => {
  fc.assert(
    fc.property(assignments, fc.integer({ min: 1, max: 9 }), fc.nat(9), (clusters, minReplicas, range) => {
      const maxReplicas = minReplicas + range;
      const bounds = (field: string) =>
        rendered(autoscaler({ minReplicas, maxReplicas }), clusters, field).map(numberOrZero);
      if (maxReplicas < clusters.length) return throws(() => bounds("maxReplicas"), DivisionError);
      const mins = bounds("minReplicas");
      const maxes = bounds("maxReplicas");
      deepEqual([sum(mins), sum(maxes)], [Math.max(minReplicas, clusters.length), maxReplicas]);
      ok(mins.every((min, i) => min >= 1 && min <= Number(maxes[i])));
    }),
    seeded,
  );
});

Deno.test("appliesTo() matches a PDB to workloads by its pod selector, and an HPA by its scaleTargetRef", () => {
  const set = { ...statefulSet({ template: { metadata: { labels: { app: "db" } } } }), metadata: { name: "db" } };
  for (const name of ["db", "other"]) {
    equal(appliesTo(budget({ selector: { matchLabels: { app: name } } }), set), name === "db");
    equal(appliesTo(autoscaler({ scaleTargetRef: { kind: "StatefulSet", name } }), set), name === "db");
  }
  ok(!appliesTo(budget({}), set));
});

Deno.test("a StatefulSet with a start ordinal or a CronJob with completions cannot be split across several clusters", () => {
  const cronJob = { apiVersion: "batch/v1", kind: "CronJob", spec: { jobTemplate: { spec: { completions: 4 } } } };
  const cases = [[statefulSet({ ordinals: { start: 5 } }), 4, /ordinals/], [
    cronJob,
    undefined,
    /completions/,
  ]] as const;
  for (const [template, replicas, reason] of cases) {
    const decide = (more: Placement) =>
      decidePlacement(situation({ replicas, indivisible: indivisibleReason(template), settings: { placement: more } }));
    match(decide(placement).refusal?.message ?? "", reason);
    equal(decide({ ...placement, spreadConstraints: [{ maxGroups: 1 }] }).assignment.clusters?.length, 1);
    equal(decide({}).assignment.clusters?.length, 3);
  }
});
