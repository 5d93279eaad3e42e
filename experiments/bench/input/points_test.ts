import assert from "node:assert/strict";
import { bench } from "../test_run.ts";
import { parseRates } from "./flag_values.ts";
import { readCurveInput } from "./points.ts";
import { nodesOfWorkload, podListsOf } from "./workload.ts";

Deno.test("each rate and number of nodes is a workload, with enough pods for a p99 that still fit on the nodes", async () => {
  const { cases } = await readCurveInput({ rates: parseRates("400,50,5"), nodeCounts: [10, 500] }, "--rates");
  const points = cases.map(({ workloadFor }) => workloadFor(1))
    .map((each) => [nodesOfWorkload(each).length, each.rate, podListsOf(each)[0]?.count]);
  assert.deepEqual(points, [[10, 5, 200], [10, 50, 320], [10, 400, 320], [500, 5, 200], [500, 50, 1_000], [
    500,
    400,
    4_000,
  ]]);
  assert.equal(new Set(cases.map(({ name }) => name)).size, 6);
});

Deno.test("the search's rates count pods, also where a trace's jobs have several", async () => {
  await using stack = new AsyncDisposableStack();
  const input = stack.adopt(await Deno.makeTempFile({ suffix: ".csv" }), Deno.remove);
  await Deno.writeTextFile(input, "name,cpu\na,16\nb,16\n");
  const { searches: [search] = [] } = await readCurveInput({ input, splitJobs: true, nodes: 9, slo: 100 }, "--slo");
  assert.deepEqual([search?.firstRate, (await search?.caseAt(200))?.workloadFor(1).rate], [400, 200]);
});

Deno.test("a curve is refused in virtual time, and beside the flag that it replaces", async () => {
  await assert.rejects(bench({}, { rates: [1] }), /--rates needs a live cluster/);
  await assert.rejects(bench({}, { against: "kubernetes" }), /--against needs a live cluster/);
  await assert.rejects(readCurveInput({ rates: [1], rate: 2 }, "--rates"), /without --rate/);
  await assert.rejects(readCurveInput({ nodeCounts: [1], nodes: 2 }, "--node-counts"), /without --nodes/);
  assert.throws(() => parseRates("10,max"), /max goes with --rate/);
});
