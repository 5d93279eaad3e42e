import assert from "node:assert/strict";
import { deployment, objectOf } from "../kit/objects.ts";
import { run, steady } from "./scripted_client.ts";
import { withManifest } from "./virtual_experiment.ts";

const database = deployment("db", { nodeSelector: { "kubernetes.io/hostname": "worker-1" } });

function reportAfter(steps: readonly object[]) {
  return withManifest([database], async (file) => {
    const cluster = { controlPlanes: 1, workers: 3, manifests: [file] };
    const traffic = [{ name: "c", pod: { image: "a" }, from: "worker-2" }];
    return (await run(steady, { cluster, traffic, steps })).report;
  });
}

Deno.test("a fault that touches neither the database nor its client is inconclusive, unless another one does", async () => {
  const missing = { kill: "worker-3", for: "1s" };
  const cases = [
    [[missing], "inconclusive"],
    [[{ partition: ["worker-3", "worker-1"], for: "1s" }], "inconclusive"],
    [[missing, { partition: ["worker-2", "worker-1"], for: "1s" }], "green"],
    [[{ sleep: "1s" }], "green"],
  ] as const;
  for (const [steps, verdict] of cases) {
    assert.equal((await reportAfter(steps)).verdict, verdict, JSON.stringify(steps));
  }
});

Deno.test("an apply step is inconclusive if an object that acts is left out", async () => {
  const custom = objectOf("example.com/v1", "Widget", "a");
  const settings = objectOf("v1", "ConfigMap", "a");
  const fault = objectOf("chaos-mesh.org/v1alpha1", "PodChaos", "a", { spec: { action: "pod-kill" } });
  async function outcomeOf(...objects: object[]): Promise<string> {
    const { verdict, caveats } = await withManifest(objects, (apply) => reportAfter([{ apply }]));
    return [verdict, ...caveats].join(" ");
  }
  assert.match(await outcomeOf(custom), /^inconclusive .*All its objects were left out/);
  assert.match(await outcomeOf(settings, fault), /^inconclusive .*step is { delete: /);
  assert.match(await outcomeOf(settings, custom), /^inconclusive widget\/a: It is left out/);
  assert.equal(await outcomeOf(settings, objectOf("monitoring.coreos.com/v1", "ServiceMonitor", "a")), "green");
});

Deno.test("an apply step does not make up for a fault that missed", async () => {
  const settings = [objectOf("v1", "ConfigMap", "a")];
  const { verdict } = await withManifest(
    settings,
    (apply) => reportAfter([{ apply }, { kill: "worker-3", for: "1s" }]),
  );
  assert.equal(verdict, "inconclusive");
});

Deno.test("scaling the database up does not make up for a fault that missed", async () => {
  const { verdict } = await reportAfter([{ scale: "deployment/db", replicas: 3 }, { kill: "worker-3", for: "1s" }]);
  assert.equal(verdict, "inconclusive");
});
