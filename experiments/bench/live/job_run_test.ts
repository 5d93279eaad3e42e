import { deepStrictEqual as equal } from "node:assert/strict";
import type { Pod } from "../../../api/gen/types.ts";
import { pods } from "../../../api/resources.ts";
import { ScriptedCluster } from "../../engine/run/testing.ts";
import { nodeWith } from "../../objects/shapes.ts";
import { jobLabel } from "../job_submission.ts";
import { PodLog } from "../pod_log.ts";
import { JobRun, type JobTarget } from "./job_run.ts";
import { ObjectFactory } from "./object_factory.ts";
import { podSubmitter, type Submitter } from "./submitter.ts";

const template: Pod = { spec: { containers: [{ name: "main" }] } };

/** Starts a gang whose pods arrive at once and run for these times. The test plays the scheduler. */
async function startGang(
  { subject: { client, platform }, time, api }: ScriptedCluster,
  lifetimesMs: number[],
  options: Partial<JobTarget> = {},
  minimum = lifetimesMs.length,
) {
  await time.advance(5_000);
  const factory = new ObjectFactory(client);
  const log = new PodLog({ name: "", operations: [] });
  log.addNode(nodeWith("n", { cpu: 1_000, memory: 0, gpuMilli: 0 }));
  const list = { count: lifetimesMs.length, podAt: () => template, lifetimeAt: (i: number) => lifetimesMs[i] ?? 0 };
  const job = {
    name: "job",
    user: "",
    namespace: "default",
    group: "default/gang",
    minimum,
    pods: new Map(lifetimesMs.map((_, i) => [i, template])),
  };
  const target = {
    client,
    platform,
    factory,
    concurrency: 4,
    seed: 1,
    submitter: podSubmitter(factory, "test", false),
    stallMs: 200,
    ...options,
  };
  const running = new JobRun(target, { list, jobs: [job] }, { log, rows: new Map() }).perform();
  await time.advance(0);
  return {
    /** Binds the oldest pod without a node after a time. @returns its name */
    async bindAfter(ms: number): Promise<string> {
      await time.advance(ms);
      const name = api.objects<Pod>(pods).find(({ spec }) => !spec?.nodeName)?.metadata?.name ?? "";
      await client.bind("default", name, "", "n");
      await time.advance(0);
      return name;
    },
    finish: async () => (await Promise.all([running, time.advance(500)]))[0],
  };
}

const controller: Submitter = {
  hasController: true,
  submit: () => ({ created: Promise.resolve(), podFor: (pod) => pod }),
};

Deno.test("a live gang's pods run from its last binding on, and are removed when they have succeeded", async () => {
  using cluster = await ScriptedCluster.start();
  const run = await startGang(cluster, [50, 70]);
  await run.bindAfter(10);
  await run.bindAfter(20);
  equal(cluster.api.objects<Pod>(pods).map(({ status }) => [status?.phase, status?.containerStatuses?.[0]?.ready]), [
    ["Running", true],
    ["Running", true],
  ]);
  const { log, notes, warnings, violations } = await run.finish();
  equal([log.arrivedMs, log.boundMs, log.endedMs, log.endMs], [[0, 0], [10, 30], [80, 100], 100]);
  equal([notes, warnings, violations, cluster.api.objects(pods)], [[], [], [], []]);
});

Deno.test("a preempted pod takes its gang with it, and the gang starts again", async () => {
  using cluster = await ScriptedCluster.start();
  const run = await startGang(cluster, [50, 50]);
  const victim = await run.bindAfter(0);
  await run.bindAfter(0);
  await cluster.time.advance(30);
  await cluster.api.client.delete(pods, victim, "default");
  await run.bindAfter(10);
  await run.bindAfter(0);
  const { log } = await run.finish();
  equal([log.arrivedMs, log.endedMs, [...log.preempted]], [[0, 0, 30, 30], [30, 30, 90, 90], [0, 1]]);
  equal(log.stagesMs.admission, [0, 0, 0, 0]);
  equal(log.stagesMs.create, [0, 0, 0, 0]);
  equal(log.stagesMs.binding, [0, 0, 10, 10]);
  equal(cluster.api.objects(pods), []);
});

Deno.test("the rest of an elastic gang is submitted again when the others have finished", async () => {
  using cluster = await ScriptedCluster.start();
  const run = await startGang(cluster, [20, 20, 20], {}, 2);
  for (const ms of [0, 0, 50]) await run.bindAfter(ms);
  const { log, warnings } = await run.finish();
  equal([log.endedMs, log.preempted.size, warnings.length], [[20, 20, 70], 0, 1]);
});

Deno.test("ends that lie over a minute after the last start are computed, and not awaited", async () => {
  using cluster = await ScriptedCluster.start();
  const run = await startGang(cluster, [90_000, 60_001]);
  for (const ms of [0, 10]) await run.bindAfter(ms);
  const { log, notes } = await run.finish();
  equal([log.endedMs, log.endMs, notes.length], [[90_010, 60_011], 90_010, 1]);
});

Deno.test("the wait of a controller's pod is divided into admission, creation and binding", async () => {
  using cluster = await ScriptedCluster.start();
  const submit = () => ({ created: cluster.time.sleep(10), podFor: (pod: Pod) => pod });
  const run = await startGang(cluster, [50], { submitter: { ...controller, submit } });
  await cluster.time.advance(30);
  for (const name of ["own", "surplus"]) {
    await cluster.put(pods, name, { ...template, metadata: { labels: { [jobLabel]: "job" } } });
  }
  for (const ms of [40, 0]) await run.bindAfter(ms);
  const { log: { stagesMs, endedMs } } = await run.finish();
  equal([stagesMs.admission, stagesMs.podCreation, stagesMs.binding, endedMs], [[10], [20], [40], [120]]);
  equal(
    cluster.api.objects<Pod>(pods).map(({ status }) => status?.containerStatuses?.[0]?.state?.terminated?.exitCode),
    [0, 0],
  );
});

Deno.test("a job that never starts has a reason, and the wait for it is not part of the run", async () => {
  const cases: [Partial<JobTarget>, string][] = [
    [{}, "no room"],
    [{ submitter: controller }, "no controller created its job's pods"],
    [
      { submitter: { ...controller, admission: { resource: pods, isAdmitted: () => false } } },
      "its job was not admitted",
    ],
    [{ tooLarge: new Set([0]) }, "the job needs more than the empty cluster can give it, so it was not submitted"],
  ];
  for (const [options, reason] of cases) {
    using cluster = await ScriptedCluster.start();
    const run = await startGang(cluster, [50], options);
    const status = { conditions: [{ type: "PodScheduled", status: "False", message: "no room" }] };
    for (const { metadata } of cluster.api.objects(pods)) await cluster.put(pods, metadata?.name ?? "", { status });
    const { log } = await run.finish();
    equal([log.reasonOf(0), log.endMs], [reason, 0]);
  }
});
