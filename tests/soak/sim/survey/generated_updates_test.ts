/** A cluster's earlier version cannot make manifests sound, so this test needs no oracle. */
import assert from "node:assert/strict";
import fc from "fast-check";
import { CliError } from "../../../../cluster/system/portable.ts";
import { causes } from "../../../../experiments/survey/causes/mod.ts";
import { app, type AppShape, budget, service, threeNodes } from "../../../../experiments/survey/testing.ts";
import { apart, hostLabel, zonedNodes } from "../../../kit/objects.ts";
import { numberVariable } from "../../../kit/seeds.ts";
import { surveyOf } from "../../../sim/survey/manifests.ts";

const numRuns = numberVariable("SURVEY_UPDATES", 8);
const labels = { tier: "front" };
const cluster = [
  ...zonedNodes(3).map((node) => ({ ...node, spec: { taints: [{ key: "pool", effect: "NoSchedule" }] } })),
  service({ selector: labels, ports: [{ port: 80, targetPort: "http" }] }),
  budget({ minAvailable: 1 }),
];
const sound: AppShape = {
  labels,
  pod: { tolerations: [{ key: "pool", operator: "Exists" }] },
  container: { ports: [{ name: "http", containerPort: 80 }], readinessProbe: { tcpSocket: { port: 80 } } },
};
const strategies = fc.constantFrom<AppShape>(
  {},
  { spec: { strategy: { type: "Recreate" } } },
  { spec: { strategy: { rollingUpdate: { maxSurge: 0, maxUnavailable: 1 } } } },
  { kind: "StatefulSet" },
  { kind: "StatefulSet", spec: { updateStrategy: { type: "OnDelete" } } },
  { kind: "StatefulSet", spec: { updateStrategy: { rollingUpdate: { partition: 1 } } } },
  { kind: "DaemonSet", on: threeNodes, spec: { replicas: undefined } },
);
const oldChanges = fc.subarray<AppShape>([{ on: threeNodes }, { cpu: 3 }, { unready: 1 }, {
  pod: apart("web", hostLabel),
}]);
const newChanges = fc.subarray<AppShape>([
  { pod: { tolerations: [] } },
  { pod: { nodeSelector: { pool: "none" } } },
  { pod: { nodeSelector: { [hostLabel]: "n0" } } },
  { labels: {} },
  { cpu: 9 },
  { cpu: 5, on: threeNodes },
  { on: ["n0"] },
  { on: [...threeNodes, "n0"], pod: apart("web", hostLabel) },
  { container: { ports: [{ name: "web", containerPort: 80 }] } },
  { container: { readinessProbe: { tcpSocket: { port: "absent" } } } },
], { minLength: 1, maxLength: 2 });

function merged(a: AppShape, b: AppShape): AppShape {
  return { ...a, ...b, pod: { ...a.pod, ...b.pod }, container: { ...a.container, ...b.container } };
}

async function passes(manifests: readonly object[], dump: readonly object[]): Promise<boolean> {
  try {
    // An accepted finding gets no trial of its remedy, which would take most of the time.
    const accepted = causes.map(({ name }) => ({ object: undefined, cause: name, reason: "", line: 1 }));
    const { findings } = await surveyOf(manifests, { dump, accepted, only: ["installation", "drain"] });
    return findings.every(({ severity }) => severity !== "error");
  } catch (error) {
    if (error instanceof CliError && /does not start/.test(error.message)) return false;
    throw error;
  }
}

Deno.test("an update does not pass where a fresh installation of the same manifests fails", async () => {
  assert.ok(await passes(app({ ...sound, cpu: 2 }).slice(0, 1), [...cluster, ...app(sound)]));
  const property = fc.asyncProperty(strategies, oldChanges, newChanges, async (strategy, before, after) => {
    const manifests = app([strategy, ...after].reduce(merged, sound)).slice(0, 1);
    fc.pre(!await passes(manifests, cluster));
    return !await passes(manifests, [...cluster, ...app([strategy, ...before].reduce(merged, sound))]);
  });
  await fc.assert(property, { seed: 1, numRuns });
});

Deno.test("an update does not pass if a Service selects by a label that only the old pods have", async () => {
  const origins = ["exposed pod", "edit after Helm", "edit after kubectl apply"] as const;
  const stated = service({}, "extra");
  const metadataByOrigin = {
    "exposed pod": {},
    "edit after Helm": {
      managedFields: [
        { manager: "helm", operation: "Update", fieldsV1: { "f:spec": { "f:ports": {} } } },
        { manager: "kubectl-patch", operation: "Update", fieldsV1: { "f:spec": { "f:selector": {} } } },
      ],
    },
    "edit after kubectl apply": {
      annotations: { "kubectl.kubernetes.io/last-applied-configuration": JSON.stringify(stated) },
    },
  };
  for (const origin of origins) {
    const property = fc.asyncProperty(strategies, async (strategy) => {
      const [workload = {}, ...pods] = app(merged(sound, strategy));
      const revision = strategy.kind === undefined ? {} : { "controller-revision-hash": "web-1" };
      for (const { metadata } of pods) Object.assign(metadata?.labels ?? {}, revision);
      const live = service({ selector: pods[0]?.metadata?.labels ?? {} }, "extra");
      Object.assign(live.metadata ?? {}, metadataByOrigin[origin]);
      const next = app({ ...merged(sound, strategy), cpu: 2 }).slice(0, 1);
      return !await passes(origin === "exposed pod" ? next : [...next, stated], [...cluster, workload, ...pods, live]);
    });
    await fc.assert(property, { seed: 1, numRuns: Math.ceil(numRuns / origins.length) });
  }
});
