import assert from "node:assert/strict";
import { prng } from "../../base/prng.ts";
import { node, pod } from "../testing.ts";
import { headroomFields } from "./headroom.ts";
import { type NodeInfo, type PodInfo, podInfo } from "./node_info.ts";
import { Snapshot } from "./snapshot.ts";

function expected({ nominations }: Snapshot, asking: PodInfo, { name, allocatable, pods }: NodeInfo) {
  const nominated = nominations.before(asking, name);
  const all = [...pods.values(), ...nominated];
  const staying = all.filter(({ priority }) => priority >= asking.priority);
  const left = (among: PodInfo[], resource: "cpu" | "memory" | "ephemeral") =>
    among.reduce((sum, { request }) => sum - request[resource], allocatable[resource]);
  return {
    nominated: nominated.length,
    freeCpu: left(all, "cpu"),
    freeMemory: left(all, "memory"),
    freeEphemeral: left(all, "ephemeral"),
    freePods: allocatable.pods - all.length,
    mostCpu: left(staying, "cpu"),
    mostMemory: left(staying, "memory"),
  };
}

Deno.test("a node's cached free capacity equals a recount after random changes of nodes, pods and nominations", () => {
  for (let seed = 1; seed <= 40; seed++) {
    const random = prng(seed);
    const snapshot = new Snapshot();
    const pods = Array.from({ length: 20 }, (_, i) => {
      const requests = { cpu: `${1 + i}00m`, memory: `${1 + i}Gi`, "ephemeral-storage": `${i}Mi` };
      return podInfo(pod(`pod-${i}`, { requests, spec: { priority: random.int(4) === 0 ? 0 : 5 } }));
    });
    const anyPod = () => pods[random.int(pods.length)] ?? assert.fail();
    const anyName = () => `node-${random.int(9)}`;
    const changes = [
      () => snapshot.setNode(node(anyName(), { allocatable: { cpu: `${1 + random.int(8)}`, memory: "32Gi" } })),
      () => random.int(2) === 0 ? snapshot.removeNode(anyName()) : snapshot.sort(),
      () => snapshot.setPod(anyPod(), anyName()),
      () => snapshot.removePod(anyPod().uid),
      () => snapshot.nominations.set({ pod: anyPod(), node: anyName(), victims: [] }),
      () => snapshot.nominations.delete(anyPod().uid),
    ];
    for (let step = 0; step < 200; step++) {
      changes[random.int(changes.length)]?.();
      const asking = anyPod();
      const read = snapshot.headroomOf(asking);
      for (const each of snapshot.nodes) {
        const found = Object.entries(headroomFields).map(([name, field]) => [name, read(each.index, field)]);
        assert.deepEqual(Object.fromEntries(found), expected(snapshot, asking, each), `seed ${seed}, step ${step}`);
      }
    }
  }
});
