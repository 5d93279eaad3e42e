import assert from "node:assert/strict";
import { zonedNodes } from "../../../tests/kit/objects.ts";
import { app, type AppShape, disk, fixture, service, withDisk } from "../testing.ts";
import { unsafeRolloutsOf } from "./patch_rollouts.ts";
import { podPatch } from "./remedies.ts";

Deno.test("a patch's rollout is unsafe if it stops all of several pods, or drops a label of a selector", async () => {
  const rolling = { rollingUpdate: { maxUnavailable: 2 } };
  const cases: [AppShape, labels: object, RegExp][] = [
    [{ kind: "StatefulSet", on: ["n0"] }, {}, /^$/],
    [{ kind: "StatefulSet" }, {}, /^$/],
    [{ kind: "DaemonSet", spec: { updateStrategy: rolling } }, {}, /stops all pods/],
    [{}, { "pod-template-hash": "abc" }, /lack a label/],
  ];
  for (const [shape, labels, expected] of cases) {
    const { model, workload } = await fixture([app(shape), service({ selector: { app: "web", ...labels } })]);
    const reasons = await unsafeRolloutsOf(model, [podPatch(workload, { terminationGracePeriodSeconds: 9 })]);
    assert.match([...reasons.values()].join(), expected, JSON.stringify(shape));
  }
});

Deno.test("a Deployment's rollout is unsafe without room for its surge, or with all pods unavailable", async () => {
  const cases: [AppShape, RegExp][] = [[{ cpu: 5 }, /no free node/], [{
    spec: { strategy: { rollingUpdate: { maxUnavailable: 2 } } },
  }, /stops all pods/]];
  for (const [shape, expected] of cases) {
    const { model, workload } = await fixture([zonedNodes(2), app(shape)]);
    const reasons = await unsafeRolloutsOf(model, [podPatch(workload, { terminationGracePeriodSeconds: 9 })]);
    assert.match([...reasons.values()].join(), expected);
  }
});

Deno.test("a patch's rollout is unsafe if one pod has an edited image, or if the pods have ephemeral claims", async () => {
  const edited = app({ container: { image: "hotfix" } }).slice(2).map((pod) => ({
    ...pod,
    metadata: { ...pod.metadata, generation: 2 },
  }));
  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const claiming = app({ pod: { volumes: [{ name: "v", ephemeral: { volumeClaimTemplate: { spec } } }] } });
  const cases = [
    [[...app().slice(0, 2), ...edited], /undo the change/],
    [claiming, /ephemeral claims/],
  ] as const;
  for (const [objects, expected] of cases) {
    const { model, workload } = await fixture(objects);
    const reasons = await unsafeRolloutsOf(model, [podPatch(workload, { terminationGracePeriodSeconds: 9 })]);
    assert.match([...reasons.values()].join(), expected);
  }
});

Deno.test("a Deployment's rollout is unsafe if only one node can mount its disk", async () => {
  for (const [mode, expected] of [["ReadWriteOnce", /wait for a disk/], ["ReadWriteMany", /^$/]] as const) {
    const { model, workload } = await fixture([app({ ...withDisk, on: ["n0", "n0"] }), disk(mode)]);
    const reasons = await unsafeRolloutsOf(model, [podPatch(workload, { terminationGracePeriodSeconds: 9 })]);
    assert.match([...reasons.values()].join(), expected);
  }
});
