import assert from "node:assert/strict";
import type { Pod } from "../api/gen/types.ts";
import { podGroups, pods } from "../api/resources.ts";
import { featuresOf } from "../api/versions/mod.ts";
import { setUp } from "./test_cluster.ts";

/** Three nodes that hold one pod each. */
async function threeSeats() {
  const it = setUp();
  for (const name of ["n1", "n2", "n3"]) await it.addNode(name, { allocatable: { pods: "1" } });
  const scheduler = it.start("a", { features: featuresOf({ featureGates: ["GangScheduling"] }) });
  const named = async (is: (pod: Pod) => unknown) => {
    await it.time.advance(200);
    return it.api.objects<Pod>(pods).filter(is).map(({ metadata }) => metadata?.name).sort().join(" ");
  };
  return {
    ...it,
    group: (name: string, minCount: number) =>
      it.api.client.create(podGroups, {
        metadata: { name, namespace: "default" },
        spec: { schedulingPolicy: { gang: { minCount } } },
      }),
    /** `a1` belongs to `a`. */
    async join(names: string, priority = 0) {
      for (const name of names.split(" ")) {
        await it.addPod(name, { spec: { priority, schedulingGroup: { podGroupName: name.charAt(0) } } });
      }
    },
    end: (name: string) => it.api.client.delete(pods, name, "default", { gracePeriodSeconds: 0 }),
    bound: () => named(({ spec }) => spec?.nodeName),
    ending: () => named(({ metadata }) => metadata?.deletionTimestamp),
    [Symbol.asyncDispose]: () => it.stop(scheduler),
  };
}

Deno.test("a gang waits for its PodGroup and for capacity for its minimum size, and reserves nothing meanwhile", async () => {
  await using it = await threeSeats();
  await it.join("a1 b1 a2 b2 b3");
  assert.equal(await it.bound(), "");
  await it.group("a", 2);
  assert.equal(await it.bound(), "a1 a2");
  await it.group("b", 2);
  assert.equal(await it.bound(), "a1 a2");
  await it.addPod("single");
  assert.equal(await it.bound(), "a1 a2 single");
  await it.end("a1");
  assert.equal(await it.bound(), "a2 single");
  await it.end("a2");
  assert.match(await it.bound(), /^b\d b\d single$/);
  await it.end("single");
  assert.equal(await it.bound(), "b1 b2 b3");
});

Deno.test("a gang preempts only if its minimum size then fits, and keeps the freed capacity", async () => {
  await using it = await threeSeats();
  for (const name of ["weak1", "weak2"]) await it.addPod(name);
  await it.group("a", 4);
  await it.group("b", 3);
  await it.bound();
  await it.join("a1 a2 a3 a4", 5);
  assert.equal(await it.ending(), "");
  await it.join("b1 b2 b3", 5);
  assert.equal(await it.ending(), "weak1 weak2");
  await it.addPod("late");
  await it.end("weak1");
  assert.equal(await it.bound(), "weak2");
  await it.end("weak2");
  assert.equal(await it.bound(), "b1 b2 b3");
});
