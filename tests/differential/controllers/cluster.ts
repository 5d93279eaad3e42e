import { dirname } from "node:path";
import { silentLog, start } from "../../../apiserver/testing.ts";
import { prng } from "../../../base/prng.ts";
import { createRestClient, createTransport, type RestClient, type Transport } from "../../../client/mod.ts";
import { readKubeconfig } from "../../../client/read_kubeconfig.ts";
import { cliPlatform } from "../../../cluster/mod.ts";
import { type ControllerManagerConfig, simulatedVolumes, startControllerManager } from "../../../controllers/mod.ts";
import { certificates } from "../../../platform/deno/mod.ts";
import { createMetrics } from "../../../platform/metrics.ts";
import type { Platform } from "../../../platform/mod.ts";
import { testRandom, type VirtualTime } from "../../../platform/testing.ts";
import { startScheduler } from "../../../scheduler/mod.ts";
import { inProcess } from "../../integration/in_process.ts";
import { type ApiRequest, readResponse, type Server, serviceCidr, startKubernetes } from "../servers.ts";
import { Kubelet } from "./kubelet.ts";
import { withLaggingWatches } from "./lagging_watches.ts";
import { Observer } from "./observer.ts";
import { WriteAudit } from "./write_audit.ts";
import type { Target } from "../target.ts";
import { type Features, featuresOf } from "../../../api/versions/mod.ts";

type ClusterPlatform = Pick<Platform, "clock" | "timers" | "random" | "log" | "metrics">;

/** One side of the comparison: a control plane, the simulated kubelet, and a copy of its objects. */
export interface Cluster {
  readonly server: Pick<Server, "send">;
  readonly client: RestClient;
  readonly observer: Observer;
  readonly kubelet: Kubelet;
  readonly platform: ClusterPlatform;
}

/** The timers that differ between suites. Both sides get the same. */
export interface ClusterTimers {
  readonly nodeGraceMs?: number;
  readonly quotaResyncMs?: number;
  /** Kubernetes has no flags for these, so only our side gets them. */
  readonly podGc?: { readonly periodMs: number; readonly quarantineMs: number };
}

const platform = cliPlatform();
/** The leader has no rival, and by default nodes need no heartbeats, so that neither is lost on a busy machine. */
const hourMs = 3_600_000;

export async function startTheirCluster(
  target: Target,
  stack: AsyncDisposableStack,
  { nodeGraceMs = hourMs, quotaResyncMs = 300_000 }: ClusterTimers = {},
): Promise<Cluster> {
  // With the gate of device taints, kube-scheduler waits for a list of their rules.
  const flags = target.featureGates.includes("DRADeviceTaints")
    ? ["--runtime-config=resource.k8s.io/v1alpha3=true"]
    : [];
  const server = stack.use(await startKubernetes(target, flags));
  server.upstream.startControllerManager([
    ...[`--node-monitor-grace-period=${nodeGraceMs}ms`, "--node-startup-grace-period=1h", "--node-monitor-period=1s"],
    ...["--node-eviction-rate=100", "--pvclaimbinder-sync-period=2s", "--horizontal-pod-autoscaler-sync-period=2s"],
    `--resource-quota-sync-period=${quotaResyncMs}ms`,
  ]);
  await server.upstream.startScheduler({ podMaxBackoffSeconds: 1 });
  return await observe({ server, platform }, connect(server, stack), featuresOf(target), stack);
}

/** Our controller manager and scheduler run in this process. */
export async function startOurCluster(
  server: Server,
  features: Features,
  stack: AsyncDisposableStack,
  timers: ClusterTimers = {},
): Promise<Cluster & { audit: WriteAudit }> {
  const audit = new WriteAudit();
  const read = (file: string) => Deno.readTextFileSync(`${dirname(server.kubeconfig)}/${file}`);
  await startOurComponents({ transport: audit.wrap(connect(server, stack)), platform, timers }, stack, {
    features,
    clusterCaPem: read("ca.crt"),
    signing: { certificates, authority: { cert: read("ca.crt"), key: read("ca.key") } },
  });
  return { ...await observe({ server, platform }, connect(server, stack), features, stack), audit };
}

/**
 * Starts our apiserver too in this process, without sockets. The caller keeps advancing `time`, also while it starts.
 * @param lagSeed makes the watches of the controllers and the scheduler lag behind each other
 */
export async function startVirtualCluster(
  time: VirtualTime,
  features: Features,
  stack: AsyncDisposableStack,
  timers: ClusterTimers,
  lagSeed?: number,
): Promise<Cluster> {
  const config = { features, serviceCidr, timers: { podTolerationSeconds: 300 } };
  const api = stack.use(await start({ time, config }));
  const platform = { clock: time, timers: time, random: testRandom(1), log: silentLog, metrics: createMetrics() };
  const transport = inProcess(api);
  await startOurComponents({ transport, platform, timers, lagSeed }, stack, {
    features,
    clusterCaPem: "CA",
    localVolumes: simulatedVolumes,
  });
  const send = async (request: ApiRequest) =>
    await readResponse(
      await api.raw(request.method, request.path, {
        headers: { "content-type": request.method === "PATCH" ? "application/merge-patch+json" : "application/json" },
        body: JSON.stringify(request.body),
      }),
    );
  return await observe({ server: { send }, platform }, transport, features, stack);
}

async function startOurComponents(
  { transport, platform, timers, lagSeed }: {
    transport: Transport;
    platform: ClusterPlatform;
    timers: ClusterTimers;
    lagSeed?: number | undefined;
  },
  stack: AsyncDisposableStack,
  config: Pick<ControllerManagerConfig, "clusterCaPem" | "signing" | "localVolumes"> & { readonly features: Features },
): Promise<void> {
  const prompt = createRestClient(transport, { encoding: "json", unmanaged: true, userAgent: "sauropod" });
  const random = lagSeed === undefined ? undefined : prng(lagSeed);
  const newClient = () => random === undefined ? prompt : withLaggingWatches(prompt, random, platform);
  const election = { leaseDurationMs: hourMs, renewDeadlineMs: hourMs / 2, retryPeriodMs: 10_000 };
  const { nodeGraceMs = hourMs, ...others } = timers;
  const manager = startControllerManager({
    ...config,
    identity: "controller-manager",
    timers: {
      ...election,
      ...others,
      nodeMonitorPeriodMs: 1_000,
      nodeMonitorGraceMs: nodeGraceMs,
      nodeEvictionIntervalMs: 10,
      podEvictionMs: 300_000,
      autoscalerPeriodMs: 2_000,
    },
  }, { client: newClient(), platform });
  stack.defer(() => manager.stop());
  const scheduler = startScheduler(
    { identity: "scheduler", schedulerName: "default-scheduler", features: config.features, seed: 1, timers: election },
    { client: newClient(), ...platform, metrics: createMetrics() },
  );
  stack.defer(() => scheduler.stop());
  await Promise.all([manager.ready, scheduler.ready]);
}

function connect(server: Server, stack: AsyncDisposableStack): Transport {
  const transport = createTransport(
    { ...readKubeconfig(Deno.readTextFileSync(server.kubeconfig)), remote: false },
    platform,
  );
  stack.defer(transport.close);
  return transport;
}

async function observe(
  { server, platform }: Pick<Cluster, "server" | "platform">,
  transport: Transport,
  features: Features,
  stack: AsyncDisposableStack,
): Promise<Cluster> {
  const client = createRestClient(transport, { encoding: "json", userAgent: "differential" });
  const observer = stack.use(new Observer(client, features, platform));
  const kubelet = stack.use(new Kubelet(client, observer.pods, platform));
  await observer.synced;
  return { server, client, observer, kubelet, platform };
}
