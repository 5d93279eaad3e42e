import assert from "node:assert/strict";
import { node, objectOf } from "../../../tests/kit/objects.ts";
import { uncheckedInput } from "../../input/testing.ts";
import type { Loss } from "../../survey/losses.ts";
import { app, type AppShape, fixture, lossOf, type Objects } from "../../survey/testing.ts";
import { contentsOf } from "../contents.ts";
import { hasAutoscaler } from "./new_nodes.ts";

const status = objectOf("v1", "ConfigMap", "cluster-autoscaler-status");

Deno.test("hasAutoscaler() needs an autoscaler's pod, status or mark", async () => {
  const has = async (...objects: Objects) => hasAutoscaler((await fixture(objects)).model.contents);
  assert.ok(await has(app(), status));
  assert.ok(await has(app({ container: { image: "k8s/cluster-autoscaler:v1" } })));
  assert.ok(
    await has(app(), node("n0", { spec: { taints: [{ key: "karpenter.sh/disrupted", effect: "NoSchedule" }] } })),
  );
  assert.ok(!await has(app({ container: { image: "k8s/cluster-proportional-autoscaler:v1" } })));
});

Deno.test("NewNodes prefers the lost pool, adds none to a lost zone, and leaves room for DaemonSets", async () => {
  const needed = async (kind: Loss["kind"], shape: AppShape = {}, ...more: Objects) => {
    const nodes = [node("n1", { zone: "b", pool: "small" }), node("n0", { pool: "large", cpu: 20 })];
    const cluster = await fixture([
      nodes,
      status,
      app({ on: ["n0", "n0", "n0", "n0", "n1"], cpu: 4, ...shape }),
      ...more,
    ]);
    const { web } = await cluster.place(lossOf(kind));
    return Object.fromEntries(web?.obstacle?.newNodes ?? []);
  };
  assert.deepEqual(await needed("node"), { large: 1 });
  assert.deepEqual(await needed("zone"), { small: 2 });
  assert.deepEqual(await needed("zone", {}, app({ name: "agent", kind: "DaemonSet" })), { small: 4 });
  assert.deepEqual(await needed("zone", { on: ["n0"], cpu: 9 }), {});
});

Deno.test("one marked node or one container among others shows an autoscaler, and another ConfigMap does not", () => {
  const has = (...objects: Objects) =>
    hasAutoscaler(contentsOf(uncheckedInput([node("n0"), ...app(), ...objects.flat()])));
  assert.ok(has(objectOf("v1", "Node", "n1", { metadata: { labels: { "karpenter.sh/nodepool": "a" } } })));
  assert.ok(
    has(
      app({
        name: "scaler",
        pod: { containers: ["proxy", "karpenter"].map((name) => ({ name, image: `${name}:1` })) },
      }),
    ),
  );
  assert.ok(!has(objectOf("v1", "ConfigMap", "other")));
});
