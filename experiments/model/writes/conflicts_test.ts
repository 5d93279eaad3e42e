import assert from "node:assert/strict";
import { node } from "../../../tests/kit/objects.ts";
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
