import { deepStrictEqual as equal, rejects } from "node:assert/strict";
import type { Pod, PriorityClass } from "../../../api/gen/types.ts";
import { pods, priorityClasses } from "../../../api/resources.ts";
import { createFakeApi, VirtualTime } from "../../../client/testing.ts";
import { ObjectFactory } from "./object_factory.ts";

const pod = (spec: object = {}): Pod => ({ kind: "Pod", spec: { containers: [], ...spec } });

Deno.test("pods that name no PriorityClass share one for each priority and preemption policy", async () => {
  const api = createFakeApi(new VirtualTime());
  const factory = new ObjectFactory(api.client);
  const specs = [
    {},
    { priority: 5 },
    { priority: 5 },
    { priority: 5, preemptionPolicy: "Never" },
    { priority: 7, priorityClassName: "own" },
  ];
  for (const spec of specs) await factory.create(pod(spec), "a");
  const classes = api.objects<PriorityClass>(priorityClasses);
  equal(classes.map(({ value, preemptionPolicy }) => [value, preemptionPolicy]), [[5, undefined], [5, "Never"]]);
  const [plain, never] = classes.map(({ metadata }) => metadata?.name);
  equal(api.objects<Pod>(pods).map(({ spec }) => spec?.priorityClassName), [undefined, plain, plain, never, "own"]);
});

Deno.test("a run finds only its own objects, and removes its pods despite their finalizers", async () => {
  const api = createFakeApi(new VirtualTime());
  const factory = new ObjectFactory(api.client);
  const template = { ...pod(), metadata: { name: "p", finalizers: ["a"] } };
  equal(await factory.create(template, "a"), await factory.find(template, "a"));
  await rejects(new ObjectFactory(api.client).find(template, "a"), /has created no Pod p/);
  await factory.removeAll(1);
  equal(api.objects(pods), []);
});
