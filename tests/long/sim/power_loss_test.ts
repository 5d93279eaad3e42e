import assert from "node:assert/strict";
import type { Pod } from "../../../api/gen/types.ts";
import { pods } from "../../../api/resources.ts";
import { startSimCluster } from "../../../cluster/sim/mod.ts";

Deno.test("a simulated worker's loss of power ends its containers, and the kill of its kubelet does not", async () => {
  await using cluster = await startSimCluster({ seed: 1, controlPlanes: 1, workers: 2 });
  const { chaos, client, clock } = cluster;
  const workers = ["worker-1", "worker-2"];
  for (const name of workers) {
    const spec = { nodeName: name, restartPolicy: "Never", containers: [{ name: "c", image: "i" }] };
    await client.create<Pod>(pods, { metadata: { name, namespace: "default" }, spec });
    await cluster.ready(`pod/default/${name}`);
  }
  await chaos.kill("worker-1", { silent: true });
  await chaos.kill("worker-2");
  for (const name of workers) await chaos.restart(name);
  await clock.advance("2s");
  const { items } = await client.list<Pod>(pods, { namespace: "default" });
  assert.deepEqual(items.map(({ status }) => status?.phase), ["Failed", "Running"]);
});
