import assert from "node:assert/strict";
import { app, type AppShape, budget, fixture, quorum, threeNodes } from "../testing.ts";
import { isJob, isPlaceholder, servingContainer, whyQuorum } from "./workloads.ts";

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
