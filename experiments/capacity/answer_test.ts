import assert from "node:assert/strict";
import { podsOf, requesting, workload, zonalClaim, zonedNodes } from "../../tests/kit/objects.ts";
import { answerIn, benchOn } from "../bench/test_cluster.ts";

Deno.test("the JSON and the page have every object of a remark, although its sentence names three", async () => {
  const names = ["a", "b", "c", "d", "e"];
  const app = names.map((name) => workload("Deployment", name, 1, requesting(0)));
  const outcome = await benchOn(zonedNodes(1), (directory) => ({ add: [`${directory}/app.yaml`] }), {
    "app.yaml": app,
  });
  const objects = names.map((name) => `deployment/${name}`);
  assert.match(answerIn(outcome).summary, /deployment\/c and 2 more/);
  assert.deepEqual(answerIn(outcome).remarks, [{ code: "no-requests", verdict: "fits", objects }]);
  assert.ok(outcome.html.includes(objects.join(", ")));
});

Deno.test("the answer is unknown if a StatefulSet would make an evicted pod's terminating claim again", async () => {
  const answerFor = async (kind: string) => {
    const spec = requesting(1, { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data-db-0" } }] });
    const [claim = {}, volume = {}] = zonalClaim("data-db-0", "a");
    const leaving = { ...claim, metadata: { name: "data-db-0", deletionTimestamp: "2026-01-01T00:00:00Z" } };
    const cluster = [...zonedNodes(4), ...podsOf(kind, "db", ["n0"], spec), leaving, volume];
    return answerIn(await benchOn(cluster, { withoutNodes: ["n0"] }));
  };
  const { verdict, summary } = await answerFor("StatefulSet");
  assert.equal(verdict, "unknown");
  assert.match(summary, /^These claims are being deleted, so their data is lost .*persistentvolumeclaim\/data-db-0/);
  assert.equal((await answerFor("Deployment")).verdict, "does not fit");
});

Deno.test("the answer is unknown if pods request ephemeral storage, and no node states any", async () => {
  const containers = [{ name: "c", image: "app", resources: { requests: { cpu: "1", "ephemeral-storage": "50Mi" } } }];
  const app = [workload("Deployment", "web", 1, { containers })];
  const answerFor = async (others: Record<string, string>) =>
    answerIn(await benchOn(app, { fewestNodes: true, nodeShape: { cpu: 4_000, others } }));
  const { verdict, summary } = await answerFor({});
  assert.equal(verdict, "unknown");
  assert.match(summary, /^No node states its ephemeral-storage, .*deployment\/web.*--node-shape/);
  assert.equal((await answerFor({ "ephemeral-storage": "1Gi" })).verdict, "fits");
  assert.equal((await answerFor({ "ephemeral-storage": "1Mi" })).verdict, "does not fit");
});
