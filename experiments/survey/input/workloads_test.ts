import assert from "node:assert/strict";
import { app, type AppShape, budget, fixture, quorum, threeNodes } from "../testing.ts";
import {
  cutContainerOf,
  hasProbe,
  isJob,
  isPlaceholder,
  keptBy,
  majorityOf,
  servingContainer,
  whyQuorum,
} from "./workloads.ts";

Deno.test("a quorum is declared, or is a StatefulSet of an odd size whose budget keeps a majority", async () => {
  const cases: [AppShape, maxUnavailable: number, boolean][] = [
    [{ kind: "StatefulSet", on: threeNodes }, 1, true],
    [{ kind: "StatefulSet", on: threeNodes }, 2, false],
    [{ kind: "StatefulSet", on: [...threeNodes, "n0"] }, 1, false],
    [{ on: threeNodes }, 1, false],
    [{ ...quorum, on: ["n0", "n1"] }, 1, true],
    [{ ...quorum, on: ["n0"] }, 1, false],
  ];
  for (const [shape, maxUnavailable, expected] of cases) {
    const { workload } = await fixture([app(shape), budget({ maxUnavailable })]);
    assert.equal(whyQuorum(workload) !== undefined, expected, JSON.stringify(shape));
  }
});

Deno.test("a pod that never restarts counts as a Job only if it has an owner", async () => {
  for (const [kind, expected] of [["Workflow", true], ["Pod", false]] as const) {
    assert.equal(isJob((await fixture([app({ kind, pod: { restartPolicy: "Never" } })])).workload), expected);
  }
});

Deno.test("a placeholder has a negative priority and only pause containers", async () => {
  for (
    const [priority, images, expected] of [[-1, ["pause"], true], [0, ["pause"], false], [
      -1,
      ["pause", "app"],
      false,
    ]] as const
  ) {
    const containers = images.map((image) => ({ name: image, image }));
    assert.equal(isPlaceholder((await fixture([app({ pod: { priority, containers } })])).workload), expected);
  }
});

Deno.test("requests reach the container of the Service's targetPort", async () => {
  const containers = [80, 8080].map((containerPort) => ({
    name: `c${containerPort}`,
    image: "app",
    ports: [{ containerPort }],
  }));
  const { workload } = await fixture([app({ pod: { containers } })]);
  assert.equal(servingContainer(workload, { port: 80, targetPort: 8080 })?.name, "c8080");
});

Deno.test("keptBy() rounds percentages up, and keeps no fewer than none", async () => {
  const { budgets: [given = assert.fail()] } = (await fixture([app(), budget()])).workload;
  const specs = [{ minAvailable: "50%" }, { maxUnavailable: "50%" }, { maxUnavailable: 9 }, {}];
  assert.deepEqual(specs.map((spec) => keptBy({ ...given, object: { spec } }, 5)), [3, 2, 0, 0]);
  assert.deepEqual([2, 3, 4, 5].map(majorityOf), [2, 2, 3, 3]);
});

Deno.test("cutContainerOf() lets a container use up its grace period, which is at least a second", async () => {
  const { workload } = await fixture();
  function isCut(terminationGracePeriodSeconds: number, stopTime: string): boolean {
    const metadata = { annotations: { "sauropod.dev/stop-time": stopTime } };
    const spec = { containers: [{ name: "c" }], terminationGracePeriodSeconds };
    return cutContainerOf({ ...workload, template: { metadata, spec } }) !== undefined;
  }
  assert.deepEqual([isCut(5, "5s"), isCut(5, "5001ms"), isCut(0, "1s"), isCut(0, "1001ms")], [
    false,
    true,
    false,
    true,
  ]);
});

Deno.test("hasProbe() accepts a readiness or startup probe of any container", async () => {
  const { workload } = await fixture();
  const has = (field: string) =>
    hasProbe({ ...workload, template: { spec: { containers: [{ name: "a" }, { name: "b", [field]: {} }] } } });
  assert.deepEqual(["readinessProbe", "startupProbe", "livenessProbe"].map(has), [true, true, false]);
});
