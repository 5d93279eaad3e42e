import assert from "node:assert/strict";
import type { IntervalFigures } from "../../bench/cluster/drift.ts";
import type { ClusterResult } from "../../bench/cluster/run.ts";
import type { DecisionRow } from "../../bench/decisions/live.ts";
import { namespaces } from "../../api/resources.ts";
import { testWith } from "../../platform/deno/test_tools.ts";
import { run } from "../e2e/harness.ts";
import { startUpstream, upstreamPrograms } from "../long/upstream.ts";

/** The benchmarks of whole clusters, tiny: that they run and count what they did. Not how fast. */

async function bench<T>(line: string): Promise<T> {
  const args = `task --quiet bench ${line} --control-planes=1 --output=json`.split(" ");
  const { stdout, stderr } = await run(Deno.execPath(), args);
  assert.notEqual(stdout, "", stderr);
  return JSON.parse(stdout);
}

const name = "bench cluster measures an external cluster beside ours, and deletes what it created there";

testWith(upstreamPrograms(), name, async () => {
  await using upstream = await startUpstream();
  const { figures } = await bench<ClusterResult>(
    `cluster --only=create,fanout,hollow --percent=1 --runs=1 --kubeconfig=${upstream.kubeconfig}`,
  );
  const measured = (row: string) => figures[row]?.map((runs) => runs.filter((value) => value > 0).length);
  assert.deepEqual(["create: pods/s", "create: CPU a pod, us", "hollow: pods Running/s"].map(measured), [
    [1, 1],
    [1, 0],
    [1, 0],
  ]);
  assert.deepEqual(measured("watch: deliveries/s"), [1, 1]);
  const made = (await upstream.client.list(namespaces)).items.filter((each) =>
    each.metadata?.name?.startsWith("sauropod")
  );
  assert.deepEqual(made.map(({ metadata }) => typeof metadata?.deletionTimestamp), ["string", "string"]);
});

Deno.test("the scalability benchmark reports every metric at a small and a large cluster size", async () => {
  const { sizes } = await bench<{ sizes: Record<string, number>[] }>("scale --nodes=200 --pods=200");
  assert.deepEqual(sizes.map((size) => size["pods"]), [20, 200]);
  for (const size of sizes) assert.deepEqual(Object.keys(size).filter((row) => !size[row]), ["elections so far"]);
});

Deno.test("the endurance benchmark runs pods through their lifecycle repeatedly without a failure", async () => {
  const { pods, stretches } = await bench<{ pods: number; stretches: IntervalFigures[] }>(
    "endurance --seconds=9 --nodes=1 --concurrency=32",
  );
  assert.ok(pods > 64, `${pods}`);
  assert.deepEqual(stretches.map(({ failures }) => failures), [0, 0, 0]);
});

testWith(["kube-scheduler"], "bench decisions times each kind of pod in every scheduler, at each size", async () => {
  const args = "task --quiet bench decisions --nodes=40,20 --pods=12 --seconds=600 --warm-up=0 --output=json";
  const { code, stdout, stderr } = await run(Deno.execPath(), args.split(" "));
  assert.equal(code, 0, stderr);
  const { decisions }: { decisions: DecisionRow[] } = JSON.parse(stdout);
  assert.deepEqual(
    decisions.map((
      { nodes, kind, pods, meanUs },
    ) => [nodes, kind, pods, Object.values(meanUs).filter((us) => us > 0).length]),
    [20, 40].flatMap((nodes) => ["plain", "spread", "anti-affinity"].map((kind) => [nodes, kind, 12, 3])),
  );
});
