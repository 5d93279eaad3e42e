/** Arithmetic says whether a quota or the nodes keep a workload from its autoscaler's maximum. */
import assert from "node:assert/strict";
import fc from "fast-check";
import { app, autoscaler, defaultClass, disk, quotaOn, withOwnDisks } from "../../../../experiments/survey/testing.ts";
import { objectOf, zonedNodes } from "../../../kit/objects.ts";
import { numberVariable } from "../../../kit/seeds.ts";
import { surveyOf } from "../../../sim/survey/manifests.ts";

const scalings = fc.record({
  cpu: fc.constantFrom(2, 4, 5),
  quota: fc.integer({ min: 3, max: 10 }),
  maximum: fc.integer({ min: 3, max: 12 }),
  isRunning: fc.boolean(),
});

Deno.test("a quota below an autoscaler's maximum is an error, however soon the nodes are full", async () => {
  const property = fc.asyncProperty(scalings, async ({ cpu, quota, maximum, isRunning }) => {
    const hard = { pods: `${quota}` };
    const status = { hard, used: { pods: isRunning ? "2" : "0" } };
    const cluster = [...zonedNodes(3), objectOf("v1", "ResourceQuota", "pods", { spec: { hard }, status })];
    const own = [autoscaler(maximum), ...app({ cpu })];
    const { findings } = await surveyOf(isRunning ? [] : own.filter(({ kind }) => kind !== "Pod"), {
      dump: isRunning ? [...cluster, ...own] : cluster,
      only: ["scale"],
    });
    // Each of the three nodes has 8 CPUs.
    const room = 3 * Math.floor(8 / cpu);
    assert.deepEqual(
      findings.map(({ severity, cause }) => `${severity}: ${cause}`),
      maximum > quota ? ["error: quota blocks"] : maximum > room ? ["warning: cannot scale"] : [],
    );
  });
  await fc.assert(property, { seed: 1, numRuns: numberVariable("SURVEY_CASES", 24), endOnFailure: true });
});

const runningSets = fc.record({
  resource: fc.constantFrom(
    "pods",
    "persistentvolumeclaims",
    "requests.storage",
    "fast.storageclass.storage.k8s.io/requests.storage",
  ),
  /** The claims that remain from a scale-down, and the further replicas for which the quota has room. */
  remaining: fc.integer({ min: 0, max: 2 }),
  spare: fc.integer({ min: 0, max: 3 }),
  maximum: fc.integer({ min: 3, max: 7 }),
  wantsMaximum: fc.boolean(),
});

Deno.test("a running StatefulSet grows as far as its quota and its remaining claims allow", async () => {
  const property = fc.asyncProperty(runningSets, async ({ resource, remaining, spare, maximum, wantsMaximum }) => {
    const used = resource === "pods" ? 2 : 2 + remaining;
    // Each claim has 1Gi.
    const unit = resource.endsWith("storage") ? "Gi" : "";
    const { findings, green } = await surveyOf([], {
      dump: [
        ...zonedNodes(3),
        defaultClass(),
        quotaOn(resource, `${used + spare}${unit}`, `${used}${unit}`),
        autoscaler(maximum, "StatefulSet"),
        ...withOwnDisks(app({ kind: "StatefulSet", spec: { replicas: wantsMaximum ? maximum : 2 } })),
        ...Array.from({ length: 2 + remaining }, (_, i) => disk("ReadWriteOnce", {}, `data-web-${i}`)).flat(),
      ],
      only: ["scale"],
    });
    const isBlocked = maximum > used + spare;
    assert.deepEqual(
      findings.map(({ cause, explanation }) => `${cause} at ${/reaches (\d+)/.exec(explanation)?.[1]}`),
      isBlocked ? [`quota blocks at ${used + spare}`] : [],
    );
    // A workload that lacks pods although its quota has room gets no verdict.
    assert.equal(green, !isBlocked && !wantsMaximum);
  });
  const seed = numberVariable("SURVEY_SEED", 1);
  await fc.assert(property, { seed, numRuns: numberVariable("SURVEY_CASES", 24), endOnFailure: true });
});

const changedDeployments = fc.record({
  /** The two running pods have got a memory limit of 1Gi from the LimitRange, whose default is now this many. */
  limit: fc.integer({ min: 1, max: 3 }),
  quota: fc.integer({ min: 2, max: 12 }),
  maximum: fc.integer({ min: 3, max: 6 }),
  isInRollout: fc.boolean(),
});

Deno.test("a scale-up has a LimitRange's raised default limit, and never passes during a rollout", async () => {
  const property = fc.asyncProperty(changedDeployments, async ({ limit, quota, maximum, isInRollout }) => {
    const requests = { cpu: "1", memory: "1Gi" };
    const [deployment = {}] = app({ container: { name: "c", resources: { requests } } });
    const pods = app({
      annotations: { "kubernetes.io/limit-ranger": "LimitRanger plugin set: memory limit for container c" },
      container: { name: "c", resources: { requests, limits: { memory: "1Gi" } } },
    }).slice(1);
    // The API leaves out an updatedReplicas of 0.
    const status = { observedGeneration: 1, replicas: 2, ...!isInRollout && { updatedReplicas: 2 } };
    const limits = [{ type: "Container", default: { memory: `${limit}Gi` } }];
    const { findings, green } = await surveyOf([], {
      dump: [
        ...zonedNodes(3),
        objectOf("v1", "LimitRange", "defaults", { spec: { limits } }),
        quotaOn("limits.memory", `${quota}Gi`, "2Gi"),
        autoscaler(maximum),
        { ...deployment, status },
        ...pods,
      ],
      only: ["scale"],
    });
    const isBlocked = 2 + (maximum - 2) * limit > quota;
    assert.deepEqual(findings.map(({ cause }) => cause), isBlocked ? ["quota blocks"] : []);
    assert.equal(green, !isBlocked && !isInRollout);
  });
  const seed = numberVariable("SURVEY_SEED", 1);
  await fc.assert(property, { seed, numRuns: numberVariable("SURVEY_CASES", 24), endOnFailure: true });
});
