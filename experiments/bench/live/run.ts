/** One live run: a new cluster without kubelets, a scheduler, a warm-up, and the workload. */
import { errorMessage } from "../../../base/errors.ts";
import { ApiError, TransportError } from "../../../client/mod.ts";
import { cliPlatform } from "../../../cluster/host/access/mod.ts";
import { recordPauses } from "../../../platform/deno/mod.ts";
import type { Pause } from "../../../platform/pauses.ts";
import { doubtsOnEtcd } from "../../engine/kubernetes/etcd_version.ts";
import { attributeSlowPods } from "../analysis/slow_pods.ts";
import { type Contender, hasBuiltInScheduler, schedulerNameOf } from "../contenders.ts";
import type { BenchWorkload } from "../input/workload.ts";
import * as limits from "../limits.ts";
import { type BenchRecording, PodLog } from "../pod_log.ts";
import { type ContextCluster, openContextCluster } from "./context_cluster.ts";
import { type FileScheduler, startFileScheduler } from "./file_scheduler.ts";
import { type KubernetesCluster, startKubernetes } from "./kubernetes.ts";
import { type MeasuredCluster, measureWorkload, totalOf } from "./measure.ts";
import { WorkloadError } from "./object_factory.ts";
import { type ClusterOptions, type OwnCluster, startOwnCluster } from "./own_cluster.ts";
import { lastLinesOf, type OwnScheduler, startOwnScheduler } from "./own_scheduler.ts";
import { readPauses } from "./pause_reader.ts";
import { warmUpCluster, type WarmUpOptions } from "./warm_up.ts";

export interface LiveOptions extends ClusterOptions, WarmUpOptions {
  /** The number of calls in flight where the workload has no rate. */
  readonly concurrency?: number | undefined;
  /** Whether an existing cluster gets simulated Nodes. */
  readonly createsNodes?: boolean | undefined;
  readonly signal: AbortSignal;
}

export async function runLive(
  workload: BenchWorkload,
  contender: Contender,
  seed: number,
  options: LiveOptions,
): Promise<BenchRecording> {
  const { controlPlanes = 1, allInOne, followsJobs, concurrency = limits.concurrency, onStatus } = options;
  const { command, definition, context } = contender;
  await using stack = new AsyncDisposableStack();
  const ownPauses: Pause[] = [];
  const platform = stack.use(await recordPauses(cliPlatform(), (pause) => ownPauses.push(pause)));
  let sauropod: OwnCluster | undefined;
  let kubernetes: KubernetesCluster | undefined;
  let existing: ContextCluster | undefined;
  let scheduler: FileScheduler | undefined;
  let own: OwnScheduler | undefined;
  let isWarm = false;
  const failure = () => [own?.ended, kubernetes?.ended].find((each) => each?.aborted)?.reason;
  try {
    onStatus("starting a cluster");
    const { featureGates } = workload;
    const started: MeasuredCluster = context !== undefined
      ? existing = stack.use(
        await openContextCluster({ context, createsNodes: !!options.createsNodes }, workload, platform),
      )
      : contender.isKubernetes
      ? kubernetes = stack.use(
        await startKubernetes({ etcdMembers: controlPlanes, featureGates, signal: options.signal }, platform),
      )
      : sauropod = stack.use(await startOwnCluster(workload, contender, options, platform));
    const { client } = started;
    const kubeconfig = sauropod?.kubeconfig ?? "";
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
    const cpuSeconds = () => {
      const byProcess = new Map(started.cpuSeconds?.());
      return own === undefined ? byProcess : byProcess.set("scheduler", own.cpuSeconds());
    };
    const signal = AbortSignal.any([options.signal, ...[own, kubernetes].flatMap((each) => each?.ended ?? [])]);
    const target = { client, platform, seed, signal, concurrency, schedulerName: schedulerNameOf(contender) };
    // The scheduler of a file need not place plain pods, so a run of jobs warms it up with jobs.
    const runsFileJobs = scheduler !== undefined && followsJobs;
    // An existing cluster is warm, and a warm-up would need Nodes.
    const warmUp = runsFileJobs || existing !== undefined
      ? { pods: options.warmUp ?? 0, isLevel: false }
      : await warmUpCluster(target, () => totalOf(cpuSeconds()), {
        ...options,
        // Manifests may bring their namespaces, with labels that one made here would lack.
        namespace: workload.context === undefined ? options.namespace : undefined,
      });
    isWarm = true;
    const timedBy = own === undefined ? sauropod?.spec : undefined;
    const measurement = await measureWorkload(
      { ...started, timedBy, schedulerMetrics: scheduler?.metrics, cpuSeconds },
      existing?.workload ?? workload,
      {
        ...target,
        onProgress: (bound) => onStatus(`${bound} pods are bound`),
        asJobs: followsJobs ? { scheduler, warmUp: options.warmUp } : undefined,
      },
    );
    const { log, jobs, notes = [], warnings = [], originMs, violations, spentSeconds, steps, cpuUse } = measurement;
    // The jobs of a file's scheduler wait for its queues and its period, which no pause of the cluster explains.
    if (sauropod !== undefined && !runsFileJobs) {
      const pauses = (await readPauses(sauropod.spec.name, sauropod.processNames, platform)).set("bench", ownPauses);
      log.slowPods = attributeSlowPods(log, performance.timeOrigin + originMs, pauses);
    }
    const measured = log.isMeasured.filter(Boolean).length;
    // The processes of an existing cluster cannot be seen.
    const perPod = (seconds: number) =>
      existing === undefined && Number.isFinite(seconds / measured) ? 1_000 * seconds / measured : null;
    const sharesProcess = allInOne && hasBuiltInScheduler(contender);
    return {
      log,
      jobs,
      notes: [
        ...notes,
        ...existing ? [existing.note] : [],
        ...kubernetes ? [kubernetesNote(contender, kubernetes, controlPlanes)] : [],
      ],
      warnings: [...warnings, ...kubernetes ? doubtsOnEtcd(kubernetes.etcdVersion) : []],
      steps,
      spentSeconds,
      isExternal: !hasBuiltInScheduler(contender) || own !== undefined,
      logs: scheduler?.logs(),
      problems: [...failure() ? [errorMessage(failure())] : [], ...violations.slice(0, 3)],
      live: {
        schedulerCpuMs: sharesProcess ? null : perPod(totalOf(spentSeconds, "scheduler")),
        clusterCpuMs: perPod(totalOf(spentSeconds)),
        cpuUse: sharesProcess ? { ...cpuUse, scheduler: null } : cpuUse,
        warmUp,
      },
    };
  } catch (error) {
    const isExpected = [ApiError, TransportError, WorkloadError].some((kind) => error instanceof kind);
    if (!isExpected || !contender.isKubernetes && sauropod === undefined) throw error;
    const logEnds = [...own?.logs() ?? []].filter(([, log]) => log.trim() !== "")
      .map(([name, log]) => `the log of ${name || "the scheduler"} ends: ${lastLinesOf(log)}`);
    const problems = failure() ? [errorMessage(failure())] : [errorMessage(error), ...logEnds];
    return {
      log: new PodLog(workload),
      problems,
      isUnanswered: isWarm && !failure() && error instanceof TransportError,
      logs: scheduler?.logs(),
    };
  }
}

function kubernetesNote(
  { name }: Contender,
  { gitVersion, etcdVersion }: KubernetesCluster,
  etcdMembers: number,
): string {
  const etcd = `${etcdMembers === 1 ? "" : `${etcdMembers} members of `}etcd ${etcdVersion}`;
  return `${name} is ${gitVersion}: ${etcd}, one kube-apiserver and one kube-scheduler with its default profile. Its apiserver does not time the path.`;
}
