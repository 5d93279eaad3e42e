import assert from "node:assert/strict";
import { must } from "../../base/assert.ts";
import { prng } from "../../base/prng.ts";
import type { BenchOptions } from "../../experiments/bench/setup.ts";
import { runBench } from "../../experiments/bench_command.ts";
import { Scratch } from "../../experiments/input/dumps/test_layouts.ts";
import type { CapacityAnswer } from "../../experiments/model/answer_types.ts";
import { testWith } from "../../platform/deno/test_tools.ts";
import * as generated from "../long/capacity/random_cluster.ts";
import { RealCluster } from "../long/capacity/real_cluster.ts";
import { diskDriver } from "../long/capacity/real_storage.ts";
import { upstreamPrograms } from "../long/upstream.ts";

async function answersOf(source: BenchOptions, questions: readonly BenchOptions[]): Promise<CapacityAnswer[]> {
  const hooks = { signal: new AbortController().signal, onStatus() {}, onFinished() {} };
  const answers: CapacityAnswer[] = [];
  for (const question of questions) {
    const { capacity } = await runBench({ virtual: true, accept: ["dump-incomplete"], ...source, ...question }, hooks);
    const { workload: _source, ...answer } = must(capacity[0], "there is an answer");
    // Only the output of cluster-info dump says which kinds it lacks.
    const isPartial = answer.remarks.some(({ code }) => code === "dump-lacks-pods");
    answers.push(isPartial ? answer : { ...answer, summary: "", sentences: [], remarks: [] });
  }
  return answers;
}

testWith([...upstreamPrograms(), "kubectl"], "kubectl's dumps of a real cluster give the same answers", async () => {
  using scratch = new Scratch();
  await using cluster = await RealCluster.start();
  const random = prng(12);
  const storageClass = {
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: { name: "disk", annotations: { "storageclass.kubernetes.io/is-default-class": "true" } },
    provisioner: diskDriver,
    volumeBindingMode: "WaitForFirstConsumer",
  };
  await cluster.create([
    ...generated.namespaces.map((name) => ({ apiVersion: "v1", kind: "Namespace", metadata: { name } })),
    ...Object.entries(generated.priorities).map(([name, value]) => (
      { apiVersion: "scheduling.k8s.io/v1", kind: "PriorityClass", metadata: { name }, value }
    )),
    storageClass,
    ...generated.randomNodes(random, 4),
  ]);
  await cluster.create(generated.randomWorkloads(random));
  await cluster.settle();
  const application = { apiVersion: "v1", kind: "List", items: generated.randomApplication(random) };
  const questions = [{}, { withoutNodes: ["general-0"] }, { add: [scratch.write(JSON.stringify(application))] }];
  const answersTo = (output: string) => answersOf({ input: scratch.write(output) }, questions);

  const whole = await answersTo(await cluster.dump());
  assert.deepEqual(await answersOf({ kubeconfig: cluster.kubeconfig }, questions), whole);
  const expected = await answersTo(await cluster.kubectl("get", "nodes,rc,svc,ds,deploy,rs,pods", "-A", "-o", "yaml"));
  assert.ok(expected.some(({ verdict }) => verdict === "fits"), "a dump that counts as partial would differ");
  // kubectl asks for each pod's log at a limited rate, so the two forms are made at once, each in one format.
  const directory = `${scratch.root}/directory`;
  const [stream, partial] = await Promise.all(
    [["-A"], [], ["-A", "-o", "yaml", `--output-directory=${directory}`]]
      .map((flags) => cluster.kubectl("cluster-info", "dump", ...flags)),
  );
  assert.deepEqual(await answersTo(stream ?? ""), expected);
  assert.deepEqual(await answersOf({ input: directory }, questions), expected);
  const [ofTwo] = await answersOf({ input: scratch.write(partial ?? "") }, [{ withoutNodes: ["general-0"] }]);
  assert.match(`${ofTwo?.verdict}: ${ofTwo?.summary}`, /^unknown: .*only some namespaces/);
});
