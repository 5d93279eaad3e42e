/** One live run: a new cluster without kubelets, a scheduler, a warm-up, and the workload. */
import { podGroups } from "../../../api/resources.ts";
import { servedResource } from "../../../api/versions/apis.ts";
import { featuresOf } from "../../../api/versions/mod.ts";
import { errorMessage } from "../../../base/errors.ts";
import { ApiError, createRestClient, createTransport, TransportError } from "../../../client/mod.ts";
import { clusterPaths, dataDirectory } from "../../../cluster/directory/mod.ts";
import { adminTls, cliPlatform } from "../../../cluster/host/access/mod.ts";
import { apiServerUrls, type ClusterSpec, pausesEnvVar } from "../../../cluster/model/mod.ts";
import { queryStatus } from "../../../cluster/operations/control/mod.ts";
import { resolveVersionSettings } from "../../../cluster/options/mod.ts";
import { recordPauses } from "../../../platform/deno/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import type { Pause } from "../../../platform/pauses.ts";
import { cpuSeconds } from "../../engine/common/cpu_time.ts";
import { temporaryCluster } from "../../engine/subjects/live.ts";
import { attributeSlowPods } from "../analysis/slow_pods.ts";
import { type Contender, profilesFor, schedulerNameOf } from "../contenders.ts";
import { benchmarkPod, copiesOf, defaultNode, featureGatesFor, type Workload } from "../input/workload.ts";
import * as limits from "../limits.ts";
import { PodLog, type RunRecording } from "../pod_log.ts";
import type { LiveFigures } from "../report/types.ts";
import { type FileScheduler, startFileScheduler } from "./file_scheduler.ts";
import { measureWorkload, totalOf } from "./measure.ts";
import { ObjectFactory, WorkloadError } from "./object_factory.ts";
import { lastLinesOf, type OwnScheduler, startOwnScheduler } from "./own_scheduler.ts";
import { readPauses } from "./pause_reader.ts";
import { type LiveTarget, WorkloadRun } from "./workload_run.ts";

export interface LiveOptions {
  readonly controlPlanes?: number | undefined;
  readonly allInOne?: boolean | undefined;
  readonly kubernetesVersion?: string | undefined;
  /** The number of pods to warm up with. By default the warm-up lasts until a pod's cost is level. */
  readonly warmUp?: number | undefined;
  /** Whether the job is the unit of the run, and not the single pod. */
  readonly followsJobs: boolean;
  readonly signal: AbortSignal;
  readonly onStatus: (text: string) => void;
}

/** These would act on pods whose owners and Services exist only for the scheduler. */
const podControllers = [
  "garbagecollector",
  "replicaset",
  "replicationcontroller",
  "statefulset",
  "endpoints",
  "endpointslice",
];
const upWaitMs = 120_000;

export async function runLive(
  workload: Workload,
  contender: Contender,
  seed: number,
  options: LiveOptions,
): Promise<RunRecording> {
  const { controlPlanes = 1, allInOne, followsJobs, onStatus } = options;
  const { command, definition } = contender;
  const kubernetesVersion = options.kubernetesVersion ?? definition?.kubernetesVersion;
  const hasBuiltIn = definition?.builtInScheduler ?? command === undefined;
  await using stack = new AsyncDisposableStack();
  const ownPauses: Pause[] = [];
  const platform = stack.use(await recordPauses(cliPlatform(), (pause) => ownPauses.push(pause)));
  Deno.env.set(pausesEnvVar, "1");
  const version = resolveVersionSettings({ kubernetesVersion });
  const withGangs = featuresOf({ ...version, featureGates: ["GenericWorkload", "GangScheduling"] });
  const omitsPodGroups = definition !== undefined || followsJobs && !servedResource(withGangs, podGroups);
  const featureGates = [
    ...featureGatesFor(omitsPodGroups ? { ...workload, hasGangs: false } : workload, featuresOf(version)),
    ...definition?.featureGates ?? [],
  ];
  onStatus("starting a cluster");
  const { spec } = stack.use(
    await temporaryCluster(
      {
        name: `bench-${platform.random.uuid().slice(0, 8)}`,
        controlPlanes,
        kubernetesVersion,
        workers: 0,
        hollowNodes: 0,
        runtime: "hollow",
        bareNodes: true,
        port: undefined,
        // With the default timers, a scheduler that is merely busy could lose its Lease.
        timers: "network",
        // A queue that waits for Jobs to end would look better here than on Kubernetes without that delay.
        ...definition !== undefined && { timerOverrides: ["jobBatch=1s"] },
        ...allInOne && { allInOne },
        ...workload.context !== undefined && { controllers: ["*", ...podControllers.map((name) => `-${name}`)] },
        ...featureGates.length > 0 && { featureGates },
        ...hasBuiltIn ? { schedulerProfiles: profilesFor(contender, workload) } : { scheduler: "none" },
      },
      { waitMs: upWaitMs },
      platform,
    ).finally(() => Deno.env.delete(pausesEnvVar)),
  );
  const access = { endpoints: apiServerUrls(spec), tls: adminTls(spec), http2: "only" } as const;
  const transport = stack.adopt(createTransport(access, platform), ({ close }) => close());
  const client = createRestClient(transport, { encoding: "json", unmanaged: true, userAgent: "sauropod-bench" });
  const kubeconfig = `${dataDirectory(spec.name)}/${clusterPaths.kubeconfig}`;
  const processes = await processesOf(spec, platform);
  let scheduler: FileScheduler | undefined;
  let own: OwnScheduler | undefined;
  const cpu = () => {
    const byProcess = new Map(processes.entries().map(([pid, name]) => [name, cpuSeconds(pid)]));
    return own === undefined ? byProcess : byProcess.set("scheduler", own.cpuSeconds());
  };
  try {
    if (definition !== undefined) {
      onStatus("starting the scheduler");
      own = scheduler = stack.use(
        await startFileScheduler(definition, workload, { client, platform, signal: options.signal, kubeconfig }),
      );
    } else if (command !== undefined) {
      own = stack.use(
        startOwnScheduler({ name: "", script: command, variables: { KUBECONFIG: kubeconfig } }, platform),
      );
    }
    const signal = AbortSignal.any([options.signal, ...own ? [own.ended] : []]);
    const target = {
      client,
      platform,
      seed,
      signal,
      concurrency: limits.concurrency,
      schedulerName: schedulerNameOf(contender),
    };
    // The scheduler of a file need not place plain pods, so it is warmed up with jobs.
    const warmUp = scheduler === undefined
      ? await warmUpCluster(target, () => totalOf(cpu()), options)
      : { pods: options.warmUp ?? 0, isLevel: false };
    const timedBy = own === undefined ? spec : undefined;
    const cluster = { client, platform, features: featuresOf(spec), timedBy, cpuSeconds: cpu };
    const onProgress = (bound: number) => onStatus(`${bound} pods are bound`);
    const { log, jobs, notes = [], warnings = [], originMs, violations, spentSeconds } = await measureWorkload(
      cluster,
      workload,
      {
        ...target,
        onProgress,
        asJobs: followsJobs ? { scheduler, warmUp: options.warmUp } : undefined,
      },
    );
    const pauses = (await readPauses(spec.name, processes.values(), platform)).set("bench", ownPauses);
    // The jobs of a file's scheduler wait for its queues and its period, which no pause of the cluster explains.
    if (scheduler === undefined) log.slowPods = attributeSlowPods(log, performance.timeOrigin + originMs, pauses);
    const measured = log.isMeasured.filter(Boolean).length;
    const perPod = (seconds: number) => Number.isFinite(seconds / measured) ? 1_000 * seconds / measured : null;
    return {
      log,
      jobs,
      notes,
      warnings,
      isExternal: own !== undefined,
      logs: scheduler?.logs(),
      problems: [...own?.ended.aborted ? [errorMessage(own.ended.reason)] : [], ...violations.slice(0, 3)],
      live: {
        schedulerCpuMs: allInOne && hasBuiltIn ? null : perPod(totalOf(spentSeconds, "scheduler")),
        clusterCpuMs: perPod(totalOf(spentSeconds)),
        warmUp,
      },
    };
  } catch (error) {
    if (![ApiError, TransportError, WorkloadError].some((kind) => error instanceof kind)) throw error;
    const logEnds = [...own?.logs() ?? []].filter(([, log]) => log.trim() !== "")
      .map(([name, log]) => `the log of ${name || "the scheduler"} ends: ${lastLinesOf(log)}`);
    const problems = own?.ended.aborted ? [errorMessage(own.ended.reason)] : [errorMessage(error), ...logEnds];
    return { log: new PodLog(workload), problems, logs: scheduler?.logs() };
  }
}

/** Returns the name of each process of the cluster, by its ID. All in one, there is a single one. */
async function processesOf({ name }: ClusterSpec, platform: Platform): Promise<Map<number, string>> {
  const components = (await queryStatus(name, platform))?.components ?? [];
  return new Map(components.flatMap(({ name, pid }) => pid === null ? [] : [[pid, name]]));
}

/** Schedules and removes batches of plain pods, so that V8 has compiled the paths that the measured ones take. */
async function warmUpCluster(
  target: Omit<LiveTarget, "factory">,
  cpuSeconds: () => number,
  { warmUp: wanted, onStatus }: LiveOptions,
): Promise<LiveFigures["warmUp"]> {
  const { batchPods, gain, maxPods, maxMs } = limits.warmUp;
  const { client, platform: { clock }, signal, concurrency } = target;
  const startedAtMs = clock.monotonic();
  const cost = () => cpuSeconds() || clock.monotonic() / 1_000;
  const nodes = new ObjectFactory(client);
  const createNodes = { opcode: "createNodes", count: batchPods / 20, template: () => defaultNode } as const;
  await new WorkloadRun({ ...target, factory: nodes }, { name: "", operations: [createNodes] }).perform();
  let pods = 0;
  let cheapest = Infinity;
  let levelBatches = 0;
  const isOver = () =>
    wanted === undefined
      ? levelBatches >= 2 || pods >= maxPods || clock.monotonic() - startedAtMs > maxMs
      : pods >= wanted;
  // A first pod shows that the scheduler has started, also where no warm-up is wanted.
  for (let count = 1; !signal?.aborted && (count === 1 || !isOver()); count = batchPods) {
    onStatus(`warming up: ${pods} pods`);
    const factory = new ObjectFactory(client);
    const before = cost();
    const batch = copiesOf(benchmarkPod(), count === 1 ? 1 : Math.min(count, (wanted ?? Infinity) - pods));
    const operations = [{ opcode: "createPods", namespace: "default", pods: batch }] as const;
    const { log } = await new WorkloadRun({ ...target, factory }, { name: "", operations }).perform();
    const waiting = log.nodes.indexOf("");
    if (waiting >= 0 && !signal?.aborted) {
      const hint = `does it use $KUBECONFIG, and answer to the name ${target.schedulerName}?`;
      throw new WorkloadError(`the scheduler does not place a plain pod: ${log.reasonOf(waiting) ?? hint}`);
    }
    const each = (cost() - before) / batch.count;
    await factory.removeAll(concurrency);
    if (count === 1) continue;
    levelBatches = each > cheapest * (1 - gain) ? levelBatches + 1 : 0;
    pods += batch.count;
    cheapest = Math.min(cheapest, each);
  }
  await nodes.removeAll(concurrency);
  return { pods, isLevel: levelBatches >= 2 };
}
