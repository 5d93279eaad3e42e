/** Whole runs of jobs, on a fake API in virtual time. The test plays the scheduler and its controller. */
import { deepStrictEqual as equal, match, rejects } from "node:assert/strict";
import type { Pod } from "../../../api/gen/types.ts";
import { pods } from "../../../api/resources.ts";
import { requesting } from "../../../tests/kit/objects.ts";
import { ScriptedCluster } from "../../engine/run/testing.ts";
import { nodeWith } from "../../objects/shapes.ts";
import type { BenchWorkload } from "../input/workload.ts";
import { jobLabel } from "../job_submission.ts";
import { Scopes } from "../scheduler_file/scopes.ts";
import type { SchedulerFile } from "../scheduler_file/types.ts";
import type { FileScheduler } from "./file_scheduler.ts";
import { measureWorkload } from "./measure.ts";

const node = nodeWith("n", { cpu: 8_000, memory: 2 ** 30, gpuMilli: 0 });

/** Returns a gang of pods with these CPUs, and then a single pod of one CPU. */
function gangOf(cpus: readonly number[], minCount = cpus.length): BenchWorkload {
  const group = { kind: "PodGroup", metadata: { name: "gang" }, spec: { schedulingPolicy: { gang: { minCount } } } };
  const all = [...cpus.map((cpu) => requesting(cpu, { schedulingGroup: { podGroupName: "gang" } })), requesting(1)];
  const list = {
    count: all.length,
    podAt: (i: number): Pod => ({ kind: "Pod", spec: all[i] ?? requesting(1) }),
    lifetimeAt: () => 100,
  };
  return {
    name: "w",
    hasGangs: true,
    mayLeavePods: true,
    operations: [
      { opcode: "createNodes", count: 1, template: () => node },
      { opcode: "createAny", count: 1, namespace: "default", template: () => group },
      { opcode: "createPods", namespace: "default", collectMetrics: true, pods: list },
    ],
  };
}

function schedulerWith(fields: Partial<SchedulerFile> = {}): FileScheduler {
  // The casts are safe, because a run reads nothing of the scheduler's programs.
  const lists = { setup: [], queue: [], job: [], pod: {} };
  const file = {
    name: "own",
    schedulerName: "own",
    startTimeoutMs: 1_000,
    stallTimeoutMs: 1_000,
    ...lists,
    ...fields,
  } as SchedulerFile;
  const scopes = new Scopes(file, {}, { nodes: [node], residents: [], users: [""] });
  return { file, scopes, webhookPorts: new Map() } as unknown as FileScheduler;
}

async function run(workload: BenchWorkload, scheduler?: FileScheduler, { warmUp = 0, binds = true } = {}) {
  using cluster = await ScriptedCluster.start();
  const { subject, api, time } = cluster;
  const bound: Pod[] = [];
  const options = { concurrency: 4, seed: 1, schedulerName: "own", asJobs: { scheduler, warmUp } };
  const running = measureWorkload(subject, workload, options);
  let isOver = false;
  void running.catch(() => {}).finally(() => isOver = true);
  for (let tick = 0; !isOver; tick++) {
    if (tick > 100_000) throw new Error("The run does not end");
    // The controller serves only the trial job, and the run gives the others up.
    if (scheduler?.file.podTemplate !== undefined && tick === 10) {
      const metadata = { name: "trial", namespace: "default", labels: { [jobLabel]: "trial-1" } };
      await api.client.create<Pod>(pods, { metadata, spec: requesting(1) });
    }
    for (const pod of api.objects<Pod>(pods).filter(({ spec }) => binds && !spec?.nodeName)) {
      bound.push(pod);
      await api.client.bind(pod.metadata?.namespace ?? "", pod.metadata?.name ?? "", "", "n");
    }
    await time.advance(50);
  }
  return { ...await running, bound };
}

Deno.test("without a file, jobs are plain pods, and a note says that the scheduler cannot know of gangs", async () => {
  const { bound, notes, warnings, violations, steps } = await run(gangOf([1, 2]));
  equal(bound.map(({ spec }) => [spec?.schedulerName, spec?.schedulingGroup]), Array(3).fill(["own", undefined]));
  match(`${notes}`, /^Kubernetes \S+ has no PodGroups here[^,]*,[^,]*$/);
  equal([warnings, violations, steps], [[], [], null]);
});

Deno.test("a file's scheduler is tried and warmed up with the smallest pod, and never gets a job that is too large", async () => {
  const { bound, notes, warnings } = await run(gangOf([2, 2]), schedulerWith(), { warmUp: 1 });
  const cpusOf = (some: Pod[]) => some.map(({ spec }) => spec?.containers[0]?.resources?.requests?.cpu).sort();
  equal([cpusOf(bound.slice(0, 2)), cpusOf(bound.slice(2)), notes, warnings], [["1", "1"], ["1", "2", "2"], [], []]);
  const tooLarge = await run(gangOf([0.5, 8]), schedulerWith());
  equal([cpusOf(tooLarge.bound), [...tooLarge.jobs?.tooLarge ?? []]], [["1", "1"], [0]]);
});

Deno.test("a scheduler that does not start the trial job fails the run", async () => {
  await rejects(
    run(gangOf([1]), schedulerWith(), { binds: false }),
    /did not start a job of one pod within 1\.0 s: does it use/,
  );
});

Deno.test("a run warns if the file cannot tell its scheduler of an elastic gang", async () => {
  const told = schedulerWith({
    pod: { metadata: { annotations: { size: "of $(job.size)", least: "of $(job.minimum)" } } },
  });
  const cases = [[gangOf([1, 1], 1), schedulerWith(), true], [gangOf([1, 1], 1), told, false], [
    gangOf([1, 1], 1),
    undefined,
    false,
  ]] as const;
  for (const [workload, scheduler, warns] of cases) {
    equal(JSON.stringify((await run(workload, scheduler)).warnings).includes("can start with fewer pods"), warns);
  }
});

Deno.test("a run warns of unequal pods in a gang only if the file has one template for them", async () => {
  const cases = [[[1, 2], "job.template", true], [[1, 1], "job.template", false], [[1, 2], undefined, false]] as const;
  for (const [cpus, podTemplate, warns] of cases) {
    const { warnings } = await run(gangOf(cpus), schedulerWith({ podTemplate }));
    equal(JSON.stringify(warnings).includes("unequal pods"), warns);
  }
});
