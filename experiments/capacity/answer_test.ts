import assert from "node:assert/strict";
import { node, podsOf, requesting, workload, zonalClaim, zonedNodes } from "../../tests/kit/objects.ts";
import { answerIn, benchOn } from "../bench/test_cluster.ts";
import { withMetadata } from "../model/helm/testing.ts";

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

Deno.test("pods that can never have their CPU do not fit, whatever disk the nodes have", async () => {
  const verdictFor = async (replicas: number, cpu: string, fewestNodes: boolean) => {
    const containers = [{ name: "c", image: "app", resources: { requests: { cpu, "ephemeral-storage": "50Mi" } } }];
    const files = { "app.yaml": [workload("Deployment", "web", replicas, { containers })] };
    const cluster = [{ ...node("n0"), status: { allocatable: { cpu: "4", memory: "8Gi", pods: "99" } } }];
    const search = fewestNodes && { fewestNodes, nodeShape: { cpu: 8_000 } };
    return answerIn(await benchOn(cluster, (at) => ({ add: [`${at}/app.yaml`], ...search }), files)).verdict;
  };
  assert.equal(await verdictFor(1, "5", false), "does not fit");
  assert.equal(await verdictFor(5, "1", false), "does not fit");
  assert.equal(await verdictFor(4, "1", false), "unknown");
  assert.equal(await verdictFor(1, "9", true), "does not fit");
  assert.equal(await verdictFor(5, "5", true), "unknown");
});

Deno.test("a search in which no pod gets a node does not report a number of nodes", async () => {
  const containers = [{ name: "c", image: "app", resources: { requests: { cpu: "9" } } }];
  const app = [workload("Deployment", "web", 1, { containers })];
  const { summary } = answerIn(await benchOn(app, { fewestNodes: true, nodeShape: { cpu: 4_000 } }));
  assert.equal(summary, "1 pod does not fit. Placed anew, no pod gets a node, however many nodes there are.");
});

Deno.test("removing a real cluster's node is not judged if the dump has no pods at all", async () => {
  const real = [withMetadata(node("n0"), { uid: "1" }), node("n1")];
  const verdictOf = async (nodes: object[]) => answerIn(await benchOn(nodes, { withoutNodes: ["n0"] })).verdict;
  assert.deepEqual([await verdictOf(real), await verdictOf(zonedNodes(2))], ["unknown", "fits"]);
});

Deno.test("an unstated disk leaves the answer open, unless a pod fails anyway or one node states its disk", async () => {
  const needing = (cpu: number) =>
    workload("Deployment", `cpu-${cpu}`, 1, {
      containers: [{ name: "c", image: "a", resources: { requests: { cpu: `${cpu}`, "ephemeral-storage": "2Gi" } } }],
    });
  const small = node("n1", { cpu: 4 });
  const withDisk = { ...small, status: { allocatable: { ...small.status?.allocatable, "ephemeral-storage": "1Gi" } } };
  const cases = [
    [small, [8, 4], "unknown"],
    [small, [9, 1], "does not fit"],
    [small, [8, 5], "does not fit"],
    [withDisk, [1], "does not fit"],
  ] as const;
  for (const [other, cpus, verdict] of cases) {
    const outcome = await benchOn([node("n0"), other], (at) => ({ add: [`${at}/app.yaml`] }), {
      "app.yaml": cpus.map(needing),
    });
    assert.deepEqual(answerIn(outcome).verdict, verdict, `${cpus}`);
  }
});

Deno.test("of the pods without requests, the answer counts only those that it has placed", async () => {
  const pods = podsOf("Deployment", "web", ["n0", "n1", "n1"], requesting(0));
  assert.match(
    answerIn(await benchOn([...zonedNodes(2), ...pods], { withoutNodes: ["n0"] })).summary,
    /1 of 1 placed pod requests no CPU/,
  );
  assert.match(
    answerIn(await benchOn([...zonedNodes(2), ...pods], { fewestNodes: true })).summary,
    /3 of 3 placed pods request no CPU/,
  );
});
