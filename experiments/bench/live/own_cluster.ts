/** Starts the temporary cluster of a live run. Its nodes will have no kubelets. */
import { featuresOf } from "../../../api/versions/mod.ts";
import { createTransport } from "../../../client/mod.ts";
import { clusterPaths, dataDirectory } from "../../../cluster/directory/mod.ts";
import { adminTls } from "../../../cluster/host/access/mod.ts";
import { processNamesOf } from "../../../cluster/host/supervisor/mod.ts";
import { apiServerUrls, type ClusterSpec, pausesEnvVar } from "../../../cluster/model/mod.ts";
import { queryStatus } from "../../../cluster/operations/control/mod.ts";
import { resolveVersionSettings } from "../../../cluster/options/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { cpuSeconds } from "../../engine/measurement/cpu_time.ts";
import { temporaryCluster } from "../../engine/subjects/live.ts";
import { type Contender, hasBuiltInScheduler, profilesFor } from "../contenders.ts";
import { type BenchWorkload, canServePodGroups, featureGatesFor } from "../input/workload.ts";
import { benchClient, type MeasuredCluster } from "./measure.ts";

export interface ClusterOptions {
  readonly controlPlanes?: number | undefined;
  readonly allInOne?: boolean | undefined;
  readonly kubernetesVersion?: string | undefined;
  /** Whether the job is the unit of the run, and not the single pod. */
  readonly followsJobs: boolean;
}

export interface OwnCluster extends MeasuredCluster, AsyncDisposable {
  readonly spec: ClusterSpec;
  /** The path of an administrator's kubeconfig. */
  readonly kubeconfig: string;
  /** All in one, there is a single process. */
  readonly processNames: readonly string[];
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

export async function startOwnCluster(
  workload: BenchWorkload,
  contender: Contender,
  options: ClusterOptions,
  platform: Platform,
): Promise<OwnCluster> {
  const { controlPlanes = 1, allInOne, followsJobs } = options;
  const { definition } = contender;
  const kubernetesVersion = options.kubernetesVersion ?? definition?.kubernetesVersion;
  const version = resolveVersionSettings({ kubernetesVersion });
  const omitsPodGroups = definition !== undefined || followsJobs && !canServePodGroups(version);
  const featureGates = [
    ...featureGatesFor(omitsPodGroups ? { ...workload, hasGangs: false } : workload, featuresOf(version)),
    ...definition?.featureGates ?? [],
  ];
  await using stack = new AsyncDisposableStack();
  Deno.env.set(pausesEnvVar, "1");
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
        ...hasBuiltInScheduler(contender)
          ? { schedulerProfiles: profilesFor(contender, workload) }
          : { scheduler: "none" },
      },
      { waitMs: upWaitMs },
      platform,
    ).finally(() => Deno.env.delete(pausesEnvVar)),
  );
  const connect = (endpoints: readonly string[]) =>
    stack.adopt(createTransport({ endpoints, tls: adminTls(spec), http2: "only" }, platform), ({ close }) => close());
  const urls = apiServerUrls(spec);
  const client = benchClient(connect(urls));
  const apiServers = urls.map((url) => connect([url]));
  const components = (await queryStatus(spec.name, platform))?.components ?? [];
  const names = processNamesOf(components);
  const running = stack.move();
  return {
    spec,
    client,
    platform,
    features: featuresOf(spec),
    pathTiming: { apiServers, monotonicOriginMs: performance.timeOrigin },
    kubeconfig: `${dataDirectory(spec.name)}/${clusterPaths.kubeconfig}`,
    processNames: [...names.values()],
    cpuSeconds: () => new Map(names.entries().map(([pid, name]) => [name, cpuSeconds(pid)])),
    [Symbol.asyncDispose]: () => running.disposeAsync(),
  };
}
