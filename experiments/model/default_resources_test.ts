import assert from "node:assert/strict";
import type { Pod, ResourceRequirements } from "../../api/gen/types.ts";
import { withLargerResources, withoutDefaultResources } from "./default_resources.ts";

function podWith(resources: ResourceRequirements): Pod {
  const annotations = { "kubernetes.io/limit-ranger": "LimitRanger plugin set: cpu request for container other" };
  return { metadata: { annotations }, spec: { containers: [{ name: "a", resources }] } };
}

Deno.test("withoutDefaultResources() removes just what LimitRanger says that it has set", () => {
  const container = (name: string) => ({
    name,
    resources: { requests: { cpu: "1", memory: "1" }, limits: { cpu: "1" } },
  });
  const spec = { containers: [container("a")], initContainers: [container("b")] };
  const text = "LimitRanger plugin set: cpu, memory request for container a; cpu limit for init container b";
  assert.deepEqual(
    withoutDefaultResources({ metadata: { annotations: { "kubernetes.io/limit-ranger": text } }, spec }).spec,
    {
      containers: [{ name: "a", resources: { requests: {}, limits: { cpu: "1" } } }],
      initContainers: [{ name: "b", resources: { requests: { cpu: "1", memory: "1" }, limits: {} } }],
    },
  );
  assert.deepEqual(withoutDefaultResources({ spec }).spec?.containers, [container("a")]);
});

Deno.test("withoutDefaultResources() also removes what the template does not state, where a limit implies a request", () => {
  const all = { cpu: "1", memory: "1", "ephemeral-storage": "1" };
  assert.deepEqual(
    withoutDefaultResources(
      podWith({ requests: { ...all }, limits: { ...all } }),
      podWith({ requests: { cpu: "1" }, limits: { memory: "1" } }),
    ),
    podWith({ requests: { cpu: "1", memory: "1" }, limits: { memory: "1" } }),
  );
});

Deno.test("withLargerResources() compares each amount by its value", () => {
  assert.deepEqual(
    withLargerResources(
      podWith({ requests: { cpu: "900m", memory: "1Gi" } }),
      podWith({ requests: { cpu: "1", memory: "900Mi" }, limits: { cpu: "2" } }),
    ),
    podWith({ requests: { cpu: "1", memory: "1Gi" }, limits: { cpu: "2" } }),
  );
});
