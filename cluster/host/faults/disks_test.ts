import assert from "node:assert/strict";
import type { Pod } from "../../../api/gen/types.ts";
import { type ClusterSpec, instancesOf } from "../../model/mod.ts";
import { specText } from "../../testing.ts";
import { volumeConditionOf } from "./disks.ts";
import { planFaults } from "./kinds.ts";
import { asFaultTable, type Fault, noFaults, withFaults } from "./table.ts";

const pods = ["db", "reader", "web"].map((name): Pod => ({
  metadata: { name, namespace: "default", uid: name },
  spec: { containers: [], nodeName: "worker-1" },
  status: { phase: "Running", podIP: "10.64.1.7" },
}));
const volume = { node: "worker-1", podUids: ["db", "reader"] };

function slowDisk(target: string, fields: Partial<ClusterSpec> = {}): Promise<Fault[]> {
  const spec = { ...JSON.parse(specText("demo", { workers: 2 })), slice: 64, runtime: "container", ...fields };
  return planFaults({ verb: "slow-disk", targets: [target], options: { by: 100, stall: false } }, "user", {
    spec,
    instances: instancesOf(spec),
    states: async () => [],
    nodes: async () => [],
    pods: async (_, { labelSelector, fieldSelector }) =>
      labelSelector ? pods.slice(0, 2) : pods.filter(({ metadata }) => fieldSelector?.endsWith(`=${metadata?.name}`)),
    crashTestVolumes: async () => [volume],
  });
}

function delayOf(faults: readonly Fault[], mounted = volume): number | undefined {
  const table = asFaultTable(JSON.parse(JSON.stringify(withFaults(noFaults, faults))));
  return volumeConditionOf(table ?? noFaults, mounted)?.delayMs;
}

Deno.test("a fault of a pod's disk reaches its crash-test volumes and no others, and is refused if it has none", async () => {
  const faults = await slowDisk("pod/db");
  assert.equal(delayOf(faults), 100);
  assert.equal(delayOf(faults, { node: "worker-1", podUids: ["other"] }), undefined);
  await assert.rejects(slowDisk("pod/web"), /has no disk of its own/);
});

Deno.test("a fault of a node's disk reaches the volumes that it mounts later too, and says if it has none now", async () => {
  assert.deepEqual((await slowDisk("worker-1"))[0]?.unaffected, []);
  const faults = await slowDisk("worker-2");
  assert.deepEqual(faults[0]?.unaffected, ["The disks of the pods on worker-2 are not affected"]);
  assert.equal(delayOf(faults), undefined);
  assert.equal(delayOf(faults, { node: "worker-2", podUids: ["new"] }), 100);
  assert.equal(delayOf(await slowDisk("worker-1", { allInOne: true })), 100);
});

Deno.test("volumeConditionOf() adds the delays of two commands, but counts a selector once for a shared volume", async () => {
  assert.equal(delayOf(await slowDisk("app=db")), 100);
  assert.equal(delayOf([...await slowDisk("pod/db"), ...await slowDisk("worker-1")]), 200);
});

Deno.test("a volume syncs nothing once its node has lost power, unless the node has shut down", () => {
  function isStalled(name: string, hasSynced: boolean): boolean {
    const outages = [{ scope: "node", name, state: "off", hasSynced } as const];
    const fault: Fault = { verb: "kill", owner: "user", targets: [name], lines: [], outages };
    return volumeConditionOf(withFaults(noFaults, [fault]), volume)?.stalled === true;
  }
  assert.deepEqual([isStalled("worker-1", false), isStalled("worker-1", true), isStalled("worker-2", false)], [
    true,
    false,
    false,
  ]);
});
