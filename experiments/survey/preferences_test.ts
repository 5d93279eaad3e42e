import assert from "node:assert/strict";
import type { PodSpec } from "../../api/gen/types.ts";
import { zoneLabel } from "../../cluster/model/mod.ts";
import { hostLabel } from "../objects/shapes.ts";
import { mayBunchInRollout, prefersSpread } from "./preferences.ts";
import { app, fixture, threeNodes } from "./testing.ts";

const rule = { topologyKey: zoneLabel, labelSelector: { matchLabels: { app: "web" } } };

function spread(...changes: object[]): Partial<PodSpec> {
  return {
    topologySpreadConstraints: changes.map((each) => ({
      ...rule,
      maxSkew: 1,
      whenUnsatisfiable: "ScheduleAnyway",
      ...each,
    })),
  };
}

function apart(changes: object): Partial<PodSpec> {
  const terms = [{ weight: 1, podAffinityTerm: { ...rule, ...changes } }];
  return { affinity: { podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: terms } } };
}

Deno.test("a preference counts only where it selects the workload's own pods and its key separates them", async () => {
  const honoring = { whenUnsatisfiable: "DoNotSchedule", nodeTaintsPolicy: "Honor" };
  const cases: [Partial<PodSpec>, domains: string][] = [
    [spread({}), "node,zone"],
    [spread({ topologyKey: hostLabel }), "node"],
    [spread({ topologyKey: "example.com/pool" }), ""],
    [spread({}, { topologyKey: "unknown" }), ""],
    [spread(honoring), "node,zone"],
    [spread({ ...honoring, maxSkew: 2 }), ""],
    [apart({}), "node,zone"],
    [apart({ namespaces: ["other"] }), ""],
    [apart({ namespaces: ["other"], namespaceSelector: {} }), "node,zone"],
    [apart({ labelSelector: { matchLabels: { app: "other" } } }), ""],
  ];
  for (const [pod, expected] of cases) {
    const { workload, scene } = await fixture([app({ pod })]);
    const domains = (["node", "zone"] as const).filter((each) => prefersSpread(workload, each, scene.nodes));
    assert.equal(domains.join(), expected, JSON.stringify(pod));
  }
});

Deno.test("a rollout may bunch its pods only if old ones count and are in each of several domains", async () => {
  async function mayBunch(changes: object, on = threeNodes): Promise<boolean> {
    const { workload, scene } = await fixture([app({ pod: spread(changes), on })]);
    return mayBunchInRollout(workload, scene.nodes);
  }
  assert.ok(await mayBunch({}));
  assert.ok(!await mayBunch({}, ["n0", "n1"]));
  assert.ok(!await mayBunch({ matchLabelKeys: ["pod-template-hash"] }));
  assert.ok(!await mayBunch({ topologyKey: "example.com/pool" }));
});

Deno.test("a required rule is no preference, two zones separate pods beside a node without one, and one rule can bunch them", async () => {
  const required = await fixture([app({ pod: spread({ whenUnsatisfiable: "DoNotSchedule" }) })]);
  assert.ok(!prefersSpread(required.workload, "zone", required.scene.nodes));
  const pod = spread({}, { topologyKey: hostLabel, matchLabelKeys: ["pod-template-hash"] });
  const { workload, scene } = await fixture([app({ pod })]);
  const nodes = [...scene.nodes.slice(0, 2), { name: "unlabelled", zone: "", object: {}, isOpen: true }];
  assert.ok(prefersSpread(workload, "zone", nodes));
  assert.ok(mayBunchInRollout(workload, nodes));
});
