import assert from "node:assert/strict";
import { node, objectOf, podsOf, requesting, workload } from "../../tests/kit/objects.ts";
import { answerIn, benchOn } from "../bench/test_cluster.ts";
import { conflictingDefaultsTestOf } from "./uncertain_defaults.ts";

Deno.test("an update of a LimitRange does not conflict with its earlier version", () => {
  const range = (name: string, memory: string) =>
    objectOf("v1", "LimitRange", name, { spec: { limits: [{ type: "Container", defaultRequest: { memory } }] } });
  assert.equal(conflictingDefaultsTestOf([range("a", "1"), range("b", "2")])("default", { spec: requesting(1) }), true);
  assert.equal(
    conflictingDefaultsTestOf([range("a", "1"), range("a", "2")])("default", { spec: requesting(1) }),
    false,
  );
});

Deno.test("different default limits conflict only if one refuses the pod, or if a quota counts limits", () => {
  const ranges = ["2", "8"].map((cpu) =>
    objectOf("v1", "LimitRange", cpu, { spec: { limits: [{ type: "Container", default: { cpu } }] } })
  );
  const quota = objectOf("v1", "ResourceQuota", "q", { spec: { hard: { "limits.cpu": "9" } } });
  assert.equal(conflictingDefaultsTestOf(ranges)("default", { spec: requesting(1) }), false);
  assert.equal(conflictingDefaultsTestOf(ranges)("default", { spec: requesting(3) }), true);
  assert.equal(conflictingDefaultsTestOf([...ranges, quota])("default", { spec: requesting(1) }), true);
});

/** Returns the verdict on a new image for a Deployment whose pod has a sidecar with a default CPU limit of 4. */
async function verdictOnUpdate(...defaults: object[]): Promise<string> {
  const proxy = { name: "proxy", image: "proxy", resources: { requests: { cpu: "2" }, limits: { cpu: "4" } } };
  const annotations = { "kubernetes.io/limit-ranger": "LimitRanger plugin set: cpu limit for container proxy" };
  const pods = podsOf("Deployment", "web", ["n0"], { containers: [...requesting(1).containers, proxy] })
    .map((pod) => ({ ...pod, metadata: { ...pod.metadata, annotations } }));
  const ranges = defaults.map((each, i) =>
    objectOf("v1", "LimitRange", `l${i}`, { spec: { limits: [{ type: "Container", ...each }] } })
  );
  const containers = requesting(1).containers.map((each) => ({ ...each, image: "app:2" }));
  const outcome = await benchOn(
    [node("n0"), workload("Deployment", "web", 1, requesting(1)), ...pods, ...ranges],
    (directory) => ({ add: [`${directory}/app.yaml`] }),
    { "app.yaml": [workload("Deployment", "web", 1, { containers })] },
  );
  return answerIn(outcome).verdict;
}

Deno.test("an update gives an injected container the present defaults", async () => {
  assert.equal(await verdictOnUpdate({ default: { cpu: "1" } }), "does not fit");
  assert.equal(await verdictOnUpdate({ default: { cpu: "2" }, max: { cpu: "3" } }), "fits");
});

Deno.test("conflicting defaults leave even the update of an image unknown", async () => {
  assert.equal(await verdictOnUpdate({ default: { cpu: "4" } }, { default: { cpu: "1" } }), "unknown");
});
