import assert from "node:assert/strict";
import { objectOf } from "../../../tests/kit/objects.ts";
import { restoredCluster } from "../../input/completion/restored_cluster.ts";
import { nameOf } from "../../objects/objects.ts";
import { app, budget, disk, fixture, type Objects, service, withDisk } from "../testing.ts";
import { SavedState } from "./saved_state.ts";

/** Returns the part of a cluster that the run of its first workload gets. */
async function partOf(hasRealNodes: boolean, ...objects: Objects) {
  const web = await fixture(objects);
  const dump = { objects: [...web.input.given], assumptions: [] };
  const { nodes, workerNames } = restoredCluster(dump);
  const cluster = hasRealNodes ? web.input.cluster : web.input.plain;
  const { restored, request } = new SavedState(
    { ...cluster, request: { ...cluster.request, nodes, workerNames } },
    dump,
  ).partFor([web.workload]);
  return { names: restored.map(({ object }) => nameOf(object)), nodes: request.nodes };
}

Deno.test("partFor() keeps a workload with what belongs to it, and no other", async () => {
  const { names } = await partOf(
    false,
    app(withDisk),
    disk(),
    service(),
    budget(),
    app({ name: "other" }),
    objectOf("v1", "Namespace", "default"),
  );
  for (
    const name of ["pod/web-1", "service/web", "poddisruptionbudget/web", "persistentvolume/data", "namespace/default"]
  ) assert.ok(names.includes(name), name);
  assert.doesNotMatch(names.join(), /other|node\//);
});

Deno.test("partFor() on real nodes keeps the pods that may be preempted, and the room of the others", async () => {
  const low = { pod: { priority: -1 } };
  const { names, nodes } = await partOf(
    true,
    app(),
    app({ name: "low", ...low }),
    app({ name: "peer", on: ["n0"], cpu: 3 }),
    app({ name: "pg", kind: "Database", ...low }),
  );
  assert.deepEqual(names.filter((name) => name.startsWith("pod/")).sort(), [
    "pod/low-0",
    "pod/low-1",
    "pod/web-0",
    "pod/web-1",
  ]);
  assert.partialDeepStrictEqual(nodes, ["4000m", "7000m", "8000m"].map((cpu) => ({ options: { resources: { cpu } } })));
});

Deno.test("partFor() keeps a free volume, and none of another workload", async () => {
  const hasVolume = async (...objects: Objects) =>
    (await partOf(false, app(), ...objects)).names.includes("persistentvolume/data");
  assert.ok(await hasVolume(disk("ReadWriteOnce", { claimRef: undefined }).slice(1)));
  assert.ok(!await hasVolume(app({ name: "worker", ...withDisk }), disk()));
});
