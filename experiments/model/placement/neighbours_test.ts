/** A workload that waits for its pending pod creates the rest when that pod starts. */
import assert from "node:assert/strict";
import type { PodSpec } from "../../../api/gen/types.ts";
import { node, podsOf, requesting, workload } from "../../../tests/kit/objects.ts";
import { chooser } from "../../../tests/kit/random.ts";
import { seedsOfVariable } from "../../../tests/kit/seeds.ts";
import { answerIn, benchOn } from "../../bench/test_cluster.ts";
import type { CapacityAnswer } from "../answer_types.ts";

/** Returns a StatefulSet whose only pod is on that node, or pending if the node's name is empty. */
function withFirstPod(namespace: string, name: string, replicas: number, nodeName: string, spec: PodSpec): object[] {
  const status = { observedGeneration: 1, replicas: 1, updatedReplicas: 1 };
  return [
    { ...workload("StatefulSet", `${namespace}/${name}`, replicas, spec), status },
    ...podsOf("StatefulSet", name, [nodeName], spec)
      .map((pod) => ({ ...pod, metadata: { ...pod.metadata, namespace } })),
  ];
}

async function answerOnAdding(cluster: readonly object[], manifests: readonly object[]): Promise<CapacityAnswer> {
  return answerIn(await benchOn(cluster, (at) => ({ add: [`${at}/app.yaml`] }), { "app.yaml": manifests }));
}

for (const namespace of ["default", "team"]) {
  Deno.test(`an update that frees room for a StatefulSet in ${namespace} is unknown if that lacks further pods`, async () => {
    const wrong: number[] = [];
    const verdicts = new Set<string>();
    for (const seed of seedsOfVariable("ROLLOUT_SEEDS", 40)) {
      const choose = chooser(seed);
      const waiting = { replicas: choose(1, 2, 3), cpu: choose(1, 2, 3) };
      const added = { replicas: choose(2, 3), cpu: choose(1, 2) };
      const cacheCpu = choose(0, 0, 1, 3);
      // The added pods always fit beside the pending ones.
      const room = waiting.cpu + cacheCpu + added.replicas * added.cpu + choose(0, 1, 2, 4, 6);
      const cluster = [
        node("n0", { cpu: room }),
        ...withFirstPod("default", "big", 1, "n0", requesting(room)),
        ...withFirstPod(namespace, "db", waiting.replicas, "", requesting(waiting.cpu)),
        ...cacheCpu > 0 ? withFirstPod(namespace, "cache", 1, "", requesting(cacheCpu)) : [],
      ];
      const manifests = [
        workload("StatefulSet", "big", 0, requesting(room)),
        workload("StatefulSet", "web", added.replicas, requesting(added.cpu)),
      ];
      const { verdict } = await answerOnAdding(cluster, manifests);
      if (verdict !== (waiting.replicas === 1 ? "fits" : "unknown")) wrong.push(seed);
      verdicts.add(verdict);
    }
    assert.deepEqual(wrong, []);
    assert.equal(verdicts.size, 2);
  });
}

for (const namespace of ["default", "team"]) {
  Deno.test(`a StatefulSet in ${namespace} whose pod stays pending takes no room`, async () => {
    const cluster = [
      node("n0", { cpu: 4 }),
      node("n1", { cpu: 4 }),
      ...withFirstPod(namespace, "db", 2, "", requesting(9)),
    ];
    const { verdict } = await answerOnAdding(cluster, [workload("Deployment", "web", 2, requesting(1))]);
    assert.equal(verdict, "fits");
  });
}

Deno.test("another workload's pending pod may leave too little room beside the missing pods of a neighbour", async () => {
  const cluster = [
    node("n0", { cpu: 6 }),
    ...withFirstPod("default", "big", 1, "n0", requesting(5)),
    ...withFirstPod("default", "db", 2, "n0", requesting(1)),
    ...withFirstPod("team", "cache", 1, "", requesting(3)),
  ];
  const manifests = [
    workload("StatefulSet", "big", 0, requesting(5)),
    workload("StatefulSet", "web", 2, requesting(1)),
  ];
  assert.equal((await answerOnAdding(cluster, manifests)).verdict, "unknown");
});

Deno.test("the loss of a node is unknown if it lets a StatefulSet create more pods", async () => {
  // The evicted pod preempts a larger one, which moves to the tainted node and leaves room for the pending pod too.
  const answerWith = async (replicas: number) => {
    const cluster = [
      node("n0", { cpu: 2 }),
      node("n1", { cpu: 5 }),
      { ...node("n2", { cpu: 5 }), spec: { taints: [{ key: "batch", effect: "NoSchedule" }] } },
      ...withFirstPod("default", "web", 1, "n0", requesting(2, { priority: 10 })),
      ...withFirstPod(
        "default",
        "batch",
        1,
        "n1",
        requesting(5, { tolerations: [{ key: "batch", operator: "Exists" }] }),
      ),
      ...withFirstPod("team", "db", replicas, "", requesting(3)),
    ];
    return answerIn(await benchOn(cluster, () => ({ withoutNodes: ["n0"] })));
  };
  const complete = await answerWith(1);
  const lacking = await answerWith(2);
  assert.deepEqual([complete.verdict, lacking.verdict], ["fits", "unknown"]);
  assert.match(lacking.summary, /lack pods.*statefulset\/team\/db/);
});
