import { setTimeout as sleep } from "node:timers/promises";
import { namespaces, serviceAccounts } from "../../api/resources.ts";
import { isAlreadyExists } from "../../client/mod.ts";
import { residentBytes } from "../../cluster/system/processes.ts";
import { percentile } from "../../experiments/report/statistics.ts";
import { type ApiTarget, createPods, measureWatchFanout } from "../apiserver/steps.ts";
import { cpuSeconds } from "../machine.ts";
import type { ClusterStep } from "../step_names.ts";
import { inParallel } from "../workers.ts";
import { PodWaiter } from "./arrivals.ts";
import { smallPod } from "./objects.ts";
import type { RunningCluster, Subject } from "./subject.ts";

/** The figures by the names of their rows. NaN means that the subject has no such figure. */
export type Figures = Readonly<Record<string, number>>;

interface Step {
  readonly needsSauropod: boolean;
  /** @param sized scales a default count or duration by `--percent` */
  measure(subject: Subject, sized: (usual: number) => number): Promise<Figures>;
}

const clients = 32;
/** Flags that every release accepts. */
const controlPlaneAlone = ["--workers=0", "--hollow-nodes=1"];
const smallestCluster = ["--all-in-one", "--control-planes=1", "--workers=1"];

export const steps: Readonly<Record<ClusterStep, Step>> = {
  up: { needsSauropod: true, measure: up },
  idle: idleStep("idle", []),
  "idle-upstream": idleStep("idle-upstream", ["--timers=upstream"]),
  "idle-all-in-one": idleStep("idle-all-in-one", smallestCluster),
  create: { needsSauropod: false, measure: create },
  fanout: { needsSauropod: false, measure: fanout },
  hollow: { needsSauropod: true, measure: hollow },
};

async function up(subject: Subject): Promise<Figures> {
  const figures: Record<string, number> = {};
  for (const flags of [[], ["--all-in-one"], smallestCluster]) {
    await using cluster = await subject.start(flags);
    figures[`${["up", ...flags].join(" ")}, s`] = cluster.upMs / 1_000;
    figures[`${["up and status", ...flags].join(" ")}, s`] = cluster.allReadyMs / 1_000;
    figures[`${["components' CPU during up", ...flags].join(" ")}, s`] = sum(cluster, cpuSeconds);
    // Wait until the processes are idle and have freed their start-up memory.
    await sleep(8_000);
    figures[`${["memory after up", ...flags].join(" ")}, MB`] = sum(cluster, residentBytes) / 1e6;
  }
  return figures;
}

function idleStep(name: ClusterStep, flags: readonly string[]): Step {
  return {
    needsSauropod: true,
    async measure(subject, sized) {
      await using cluster = await subject.start(flags);
      // The full garbage collections that follow a start are not part of the rest.
      await sleep(sized(45_000));
      // The span is a multiple of the components' periods of 4 and 10 s.
      const before = sum(cluster, cpuSeconds);
      const spanMs = sized(20_000);
      await sleep(spanMs);
      return {
        [`${name}: % of a core`]: (sum(cluster, cpuSeconds) - before) * 1e5 / spanMs,
        [`${name}: memory, MB`]: sum(cluster, residentBytes) / 1e6,
      };
    },
  };
}

async function create(subject: Subject, sized: (usual: number) => number): Promise<Figures> {
  await using cluster = await subject.start(controlPlaneAlone);
  await using target = await temporaryNamespace(cluster);
  await createPods(target, { count: sized(3_000), clients, prefix: "warm" });
  const { figures, samplesMs } = await createPods(target, { count: sized(7_000), clients, prefix: "pod" });
  return {
    "create: pods/s": figures["perSecond"] ?? NaN,
    "create: p99, ms": percentile(samplesMs, 99) ?? NaN,
    "create: CPU a pod, us": figures["cpuUsPerCall"] ?? NaN,
  };
}

async function fanout(subject: Subject, sized: (usual: number) => number): Promise<Figures> {
  await using cluster = await subject.start(controlPlaneAlone);
  await using target = await temporaryNamespace(cluster);
  await measureWatchFanout(target, { watchers: sized(50), events: sized(500), clients });
  const { figures } = await measureWatchFanout(target, { watchers: sized(1_000), events: sized(500), clients });
  return {
    "watch: deliveries/s": figures["perSecond"] ?? NaN,
    "watch: CPU a delivery, us": figures["cpuUsPerDelivery"] ?? NaN,
  };
}

async function hollow(subject: Subject, sized: (usual: number) => number): Promise<Figures> {
  const nodes = sized(5_000);
  const count = sized(10_000);
  await using cluster = await subject.start(["--workers=0", `--hollow-nodes=${nodes}`]);
  using running = await PodWaiter.of(cluster.client, "status.phase=Running");
  const startedAt = performance.now();
  const before = sum(cluster, cpuSeconds);
  await inParallel(count, 512, (i) => running.create(smallPod(i)));
  return {
    [`hollow: up with ${nodes} nodes, s`]: cluster.upMs / 1_000,
    "hollow: pods Running/s": count / (performance.now() - startedAt) * 1_000,
    "hollow: CPU a pod, us": (sum(cluster, cpuSeconds) - before) / count * 1e6,
  };
}

function sum({ pids }: RunningCluster, of: (pid: number) => number): number {
  return pids.length === 0 ? NaN : pids.reduce((all, pid) => all + of(pid), 0);
}

/** Creates a temporary namespace, so that an external cluster is left as it was found. */
async function temporaryNamespace(cluster: RunningCluster): Promise<ApiTarget & AsyncDisposable> {
  const { client, transport, openWatch } = cluster;
  const namespace = `sauropod-bench-${crypto.randomUUID().slice(0, 8)}`;
  await client.create(namespaces, { metadata: { name: namespace } });
  // The cluster may have no controller that creates the default service account.
  await client.create(serviceAccounts, { metadata: { name: "default", namespace } }).catch((error) => {
    if (!isAlreadyExists(error)) throw error;
  });
  return {
    namespace,
    openWatch,
    transports: [transport],
    cpu: async () => ({ all: sum(cluster, cpuSeconds), first: sum(cluster, cpuSeconds) }),
    [Symbol.asyncDispose]: async () => void (cluster.pids.length === 0 && await client.delete(namespaces, namespace)),
  };
}
