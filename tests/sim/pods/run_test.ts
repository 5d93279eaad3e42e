import { deepStrictEqual as deepEqual, ok, rejects } from "node:assert/strict";
import { plantedFaults } from "./planted_faults.ts";
import { runPodsSeed } from "./run.ts";

Deno.test("the kubelet violates no pod lifecycle invariant for random pods under every kind of fault", async () => {
  const met = new Set<string>();
  for (let seed = 1; seed <= 10; seed++) {
    for (const fault of Object.keys((await runPodsSeed(seed)).faults)) met.add(fault);
  }
  deepEqual([...met].sort(), [
    ...["crash", "deletion", "eviction within a budget", "eviction without a budget", "failing probes", "full disk"],
    ...["kubelet restart", "loss of power", "refused eviction", "resize", "taint"],
  ]);
});

Deno.test("a pod that fills the disk during a postStart hook or a long termination is evicted, and no other pod", async () => {
  for (const seed of [138, 294, 271]) ok((await runPodsSeed(seed)).faults["full disk"]);
});

Deno.test("the API accepts every status of a pod that does not always restart and runs its init containers again", async () => {
  await runPodsSeed(23);
});

Deno.test("a seed of the pod world replays the same changes", async () => {
  deepEqual(await runPodsSeed(1), await runPodsSeed(1));
});

for (const { name, symptom, seed, plant } of plantedFaults) {
  Deno.test(`the pod world detects a kubelet that ${name}`, async () => {
    using _ = plant();
    await rejects(runPodsSeed(seed), symptom);
  });
}
