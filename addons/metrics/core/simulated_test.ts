import assert from "node:assert/strict";
import { guardUsageFunction, simulatedAmountAt, simulateMeters, usageAnnotationError } from "./simulated.ts";

Deno.test("a simulated pod's usage annotation such as '2 for 1m, 100m for 1m30s' repeats its steps, and bad text is rejected", () => {
  assert.deepEqual(
    [0, 59, 60, 149, 150].map((seconds) => simulatedAmountAt("2 for 1m, 100m for 1m30s", seconds * 1000)),
    [
      2,
      2,
      0.1,
      0.1,
      2,
    ],
  );
  assert.equal(simulatedAmountAt("64Gi", 12_345), 2 ** 36);
  for (const text of ["", "much", "-1", "1, 2", "1 for 0s", "1 for ever", "1e400", "9Ei"]) {
    assert.equal(simulatedAmountAt(text, 0), undefined, text);
  }
});

Deno.test("simulated metrics divide an annotated shared CPU load among one owner's pods, and sum usage per node", () => {
  const pod = (name: string, owner: string, cpu = "1") => ({
    metadata: {
      name,
      namespace: "a",
      ownerReferences: [{ apiVersion: "", kind: "", name: "", uid: owner }],
      annotations: { "sauropod.dev/shared-usage-cpu": "4", "sauropod.dev/usage-cpu": cpu },
    },
    spec: { nodeName: "n", containers: [{ name: "x" }, { name: "y" }] },
  });
  const wrong = pod("wrong", "3", "much");
  const meters = simulateMeters(["n"], [pod("one", "1"), pod("two", "1"), pod("alone", "2"), wrong], 0).get("n");
  assert.deepEqual(["one", "alone", "wrong"].map((name) => meters?.pods.get(`a/${name}`)?.get("x")?.usage?.cores), [
    1.5,
    2.5,
    undefined,
  ]);
  assert.equal(meters?.node.usage?.cores, 11);
  assert.match(usageAnnotationError(wrong) ?? "", /^sauropod.dev\/usage-cpu must be/);
  assert.equal(usageAnnotationError(pod("one", "1")), undefined);
});

Deno.test("a custom pod usage function overrides usage annotations, and if it fails only that pod loses its metrics", () => {
  const pods = ["said", "left", "negative", "thrown"].map((name) => ({
    metadata: { name, namespace: "a", annotations: { "sauropod.dev/usage-cpu": "1" } },
    spec: { nodeName: "n", containers: [{ name: "c" }] },
  }));
  const reported: unknown[] = [];
  const usageOf = guardUsageFunction(({ pod: { metadata }, nowMs }) => {
    if (metadata?.name === "thrown") throw new Error("no");
    return metadata?.name === "left" ? undefined : { cores: metadata?.name === "said" ? nowMs : -1, memoryBytes: 0 };
  }, ({ metadata }) => reported.push(metadata?.name));
  assert.equal(simulateMeters(["n"], pods, 7, usageOf).get("n")?.node.usage?.cores, 7 + 1);
  assert.deepEqual(reported, ["negative", "thrown"]);
});
