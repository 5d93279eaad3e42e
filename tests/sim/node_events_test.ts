import assert from "node:assert/strict";
import type { CoreV1Event, Node } from "../../api/gen/types.ts";
import { events, nodes } from "../../api/resources.ts";
import { Cluster } from "../../mod.ts";

const pressures = ["NodeHasNoDiskPressure", "NodeHasSufficientMemory", "NodeHasSufficientPID"];

Deno.test("a kubelet records its start, readiness and cordon, and keeps its node's own boot ID when it restarts", async () => {
  await using cluster = await Cluster.sim({ seed: 1, controlPlanes: 1, workers: 2 });
  const { client, chaos, clock } = cluster;
  const bootId = async (name = "worker-1") => (await client.get<Node>(nodes, name)).status?.nodeInfo?.bootID;
  const seen = new Set<string>();
  /** Returns the reasons of the Events about the node since the last call. */
  async function newReasons(): Promise<string[]> {
    await clock.advance("10s");
    const { items } = await client.list<CoreV1Event>(events);
    const fresh = items.filter(({ metadata, source, involvedObject }) =>
      !seen.has(metadata?.resourceVersion ?? "") && source?.component === "kubelet" &&
      involvedObject.name === "worker-1"
    );
    for (const { metadata } of fresh) seen.add(metadata?.resourceVersion ?? "");
    return fresh.map(({ reason = "" }) => reason).sort();
  }
  assert.deepEqual(await newReasons(), [...pressures, "NodeReady", "Starting"]);
  const first = await bootId();
  assert.notEqual(first, await bootId("worker-2"));

  await chaos.crash("worker-1");
  assert.deepEqual(await newReasons(), [...pressures, "Starting"]);
  await chaos.pause("worker-1", "8s");
  await clock.advance("10s");
  assert.deepEqual(await newReasons(), [...pressures, "NodeReady"]);
  assert.equal(await bootId(), first);

  for (const [unschedulable, reason] of [[true, "NodeNotSchedulable"], [false, "NodeSchedulable"]] as const) {
    await client.patch(nodes, { name: "worker-1" }, "merge", { spec: { unschedulable } });
    assert.deepEqual(await newReasons(), [reason]);
  }
});
