import assert from "node:assert/strict";
import { TestHome } from "../e2e/harness.ts";

const patienceMs = 180_000;

Deno.test("a cluster in a cloud, driven by kubectl", async (t) => {
  await using home = await TestHome.make();
  const kubectl = (line: string, ...more: string[]) => home.ok(...line.split(" "), ...more);
  const shows = (line: string, wanted: RegExp) =>
    home.until(
      `kubectl ${line}: ${wanted}`,
      async () => wanted.test((await home.kubectl(line.split(" "))).stdout),
      patienceMs,
    );
  await home.clusterOk(
    ..."up --control-planes 1 --cloud sky --max-workers 2 --allocate-node-cidrs --wait 170s".split(" "),
  );

  await t.step(
    "a Pending pod gets a worker in the zone that it asks for, and the next one is told of the limit",
    async () => {
      for (const zone of ["c", "b"]) {
        const overrides = JSON.stringify({ spec: { nodeSelector: { "topology.kubernetes.io/zone": `sky-${zone}` } } });
        await kubectl(`run in-${zone} --image=sauropod.dev/echo:1 --overrides`, overrides);
        await kubectl("wait pod/in-c --for=condition=Ready --timeout=55s");
      }
      assert.equal(
        await kubectl("get nodes -o jsonpath={..providerID}"),
        "sky://default/worker-1 sky://default/worker-3",
      );
      await shows("events --for pod/in-c", /TriggeredScaleUp.*workers 1->2 \(max: 2\)/);
      await shows("events --for pod/in-b", /NotTriggerScaleUp.*max node group size reached/);
      await kubectl("delete pod in-b in-c");
    },
  );

  await t.step("the idle worker goes with its processes", async () => {
    await shows("get configmap -n kube-system cluster-autoscaler-status -o yaml", /size: 1 /);
    const kubelets = (await home.status()).components.filter(({ kind }) => kind === "kubelet");
    assert.equal(kubelets.length, 1);
    assert.equal(await kubectl("get nodes -o name"), `node/${kubelets[0]?.node}\n`);
  });

  await t.step("a Node of the user's gets a range", async () => {
    await home.apply(JSON.stringify({ apiVersion: "v1", kind: "Node", metadata: { name: "bare" } }));
    await shows("get node bare -o jsonpath={.spec.podCIDR}", /^100\.96\.0\.0\/24$/);
  });
});
