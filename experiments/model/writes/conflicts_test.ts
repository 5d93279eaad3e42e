import assert from "node:assert/strict";
import { node, objectOf, requesting } from "../../../tests/kit/objects.ts";
import { answerIn, benchOn } from "../../bench/test_cluster.ts";

Deno.test("an existing bare pod stays if its manifest is unchanged, and is otherwise taken to be deleted first", async () => {
  const spec = { nodeName: "n0", containers: [{ name: "c", image: "i" }] };
  const podOf = (app: string) => ({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "p", namespace: "default", labels: { app } },
    spec,
  });
  const cluster = [node("n0"), { ...podOf("old"), status: { phase: "Running" } }];
  for (const [app, expected] of [["old", /Pods that stay/], ["new", /Taken to be deleted first/]] as const) {
    const outcome = await benchOn(cluster, (at) => ({ add: [`${at}/app.yaml`] }), { "app.yaml": [podOf(app)] });
    assert.match(answerIn(outcome).summary, expected);
  }
});

Deno.test("an existing bare pod is doubted if a redacted dump hides whether its variables change", async () => {
  const podOf = (value: string) => ({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "p", namespace: "default" },
    spec: { nodeName: "n0", containers: [{ name: "c", image: "i", env: [{ name: "MODE", value }] }] },
  });
  const cases = [["a", /^fits.*Pods that stay/], ["b", /^does not fit/], ["redacted-1", /^unknown.*pod\/p/]] as const;
  for (const [value, expected] of cases) {
    const cluster = [node("n0"), { ...podOf(value), status: { phase: "Running" } }];
    const outcome = await benchOn(cluster, (at) => ({ add: [`${at}/app.yaml`] }), { "app.yaml": [podOf("a")] });
    const { verdict, summary } = answerIn(outcome);
    assert.match(`${verdict}: ${summary}`, expected);
  }
});

Deno.test("an update cannot change one request of a bare pod", async () => {
  const podOf = (cpu: number) =>
    objectOf("v1", "Pod", "p", { metadata: { uid: "1" }, spec: requesting(cpu, { nodeName: "n0" }) });
  const outcome = await benchOn([node("n0"), podOf(1)], (at) => ({ add: [`${at}/app.yaml`] }), {
    "app.yaml": [podOf(2)],
  });
  assert.match(answerIn(outcome).summary, /cannot change a pod's requests/);
});
