import assert from "node:assert/strict";
import { node, objectOf, podsOf, requesting, workload } from "../../../tests/kit/objects.ts";
import { answerIn, benchOn } from "../../bench/test_cluster.ts";

Deno.test("no webhook is blamed for the default priority class of pods whose successors a LimitRange refuses", async () => {
  const spec = requesting(2);
  const cluster = [
    node("n"),
    objectOf("scheduling.k8s.io/v1", "PriorityClass", "usual", { value: 1, globalDefault: true }),
    objectOf("v1", "LimitRange", "small", { spec: { limits: [{ type: "Container", max: { cpu: "1" } }] } }),
    workload("StatefulSet", "db", 1, spec),
    ...podsOf("StatefulSet", "db", ["n"], { ...spec, priorityClassName: "usual", priority: 1 }),
  ];
  const containers = spec.containers.map((each) => ({ ...each, image: "newer" }));
  const files = { "app.yaml": [workload("StatefulSet", "db", 1, { ...spec, containers })] };
  const { verdict, remarks = [] } = answerIn(await benchOn(cluster, (at) => ({ add: [`${at}/app.yaml`] }), files));
  assert.equal(verdict, "does not fit");
  assert.deepEqual(remarks.filter(({ code }) => code === "injection-of-fields"), []);
});
