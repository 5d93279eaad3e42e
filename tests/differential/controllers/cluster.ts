import { dirname } from "node:path";
import { createRestClient, createTransport, type RestClient, type Transport } from "../../../client/mod.ts";
import { readKubeconfig } from "../../../client/read_kubeconfig.ts";
import { cliPlatform } from "../../../cluster/mod.ts";
import { startControllerManager } from "../../../controllers/mod.ts";
import { certificates } from "../../../platform/deno/mod.ts";
import { startScheduler } from "../../../scheduler/mod.ts";
import { type Server, startKubernetes } from "../servers.ts";
import { Kubelet } from "./kubelet.ts";
import { Observer } from "./observer.ts";
import { WriteAudit } from "./write_audit.ts";
import type { Target } from "../target.ts";
import { type Features, featuresOf } from "../../../api/versions/mod.ts";

/** One side of the comparison: a control plane, the simulated kubelet, and a copy of its objects. */
export interface Cluster {
  readonly server: Server;
  readonly client: RestClient;
  readonly observer: Observer;
  readonly kubelet: Kubelet;
}

const platform = cliPlatform();
/** The leader has no rival, and by default nodes need no heartbeats, so that neither is lost on a busy machine. */
const hourMs = 3_600_000;

export async function startTheirCluster(
  target: Target,
  stack: AsyncDisposableStack,
  nodeGraceMs = hourMs,
): Promise<Cluster> {
  // With the gate of device taints, kube-scheduler waits for a list of their rules.
  const flags = target.featureGates.includes("DRADeviceTaints")
    ? ["--runtime-config=resource.k8s.io/v1alpha3=true"]
    : [];
  const server = stack.use(await startKubernetes(target, flags));
  server.upstream.startControllerManager([
    ...[`--node-monitor-grace-period=${nodeGraceMs}ms`, "--node-startup-grace-period=1h", "--node-monitor-period=1s"],
    ...["--node-eviction-rate=100", "--pvclaimbinder-sync-period=2s", "--horizontal-pod-autoscaler-sync-period=2s"],
  ]);
  await server.upstream.startScheduler({ podMaxBackoffSeconds: 1 });
  return await observe(server, featuresOf(target), stack);
}

/** Our controller manager and scheduler run in this process. */
export async function startOurCluster(
  server: Server,
  features: Features,
  stack: AsyncDisposableStack,
  nodeGraceMs = hourMs,
): Promise<Cluster & { audit: WriteAudit }> {
  const audit = new WriteAudit();
  const transport = audit.wrap(connect(server, stack));
  const client = createRestClient(transport, { encoding: "json", unmanaged: true, userAgent: "sauropod" });
  const read = (file: string) => Deno.readTextFileSync(`${dirname(server.kubeconfig)}/${file}`);
  const election = { leaseDurationMs: hourMs, renewDeadlineMs: hourMs / 2, retryPeriodMs: 10_000 };
  const manager = startControllerManager({
    features,
    identity: "controller-manager",
    timers: {
      ...election,
      nodeMonitorPeriodMs: 1_000,
      nodeMonitorGraceMs: nodeGraceMs,
      nodeEvictionIntervalMs: 10,
      podEvictionMs: 300_000,
      autoscalerPeriodMs: 2_000,
    },
    clusterCaPem: read("ca.crt"),
    signing: { certificates, authority: { cert: read("ca.crt"), key: read("ca.key") } },
  }, { client, platform });
  stack.defer(() => manager.stop());
  const scheduler = startScheduler(
    { identity: "scheduler", schedulerName: "default-scheduler", features, seed: 1, timers: election },
    { client, ...cliPlatform() },
  );
  stack.defer(() => scheduler.stop());
  await Promise.all([manager.ready, scheduler.ready]);
  return { ...await observe(server, features, stack), audit };
}

function connect(server: Server, stack: AsyncDisposableStack): Transport {
  const transport = createTransport(
    { ...readKubeconfig(Deno.readTextFileSync(server.kubeconfig)), remote: false },
    platform,
  );
  stack.defer(transport.close);
  return transport;
}

async function observe(server: Server, features: Features, stack: AsyncDisposableStack): Promise<Cluster> {
  const client = createRestClient(connect(server, stack), { encoding: "json", userAgent: "differential" });
  const observer = stack.use(new Observer(client, features, platform));
  const kubelet = stack.use(new Kubelet(client, observer.pods, platform));
  await observer.synced;
  return { server, client, observer, kubelet };
}
