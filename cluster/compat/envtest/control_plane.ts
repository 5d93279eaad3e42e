import { createInitialObjects } from "./initial_objects.ts";
import { simulatedBalancerCidr } from "../../../api/simulated.ts";
import type { Features } from "../../../api/versions/mod.ts";
import { createRestClient, createTransport, type RestClient } from "../../../client/mod.ts";
import { simulatedVolumes, startControllerManager } from "../../../controllers/mod.ts";
import type {
  Component,
  HttpClient,
  HttpHandler,
  HttpServeOptions,
  Platform,
  TlsIdentity,
} from "../../../platform/mod.ts";
import { controllersOfMode, hollowPodCidr, kubeletPort, timersOf } from "../../model/mod.ts";

export interface ControlPlaneOptions {
  readonly mode: keyof typeof controllersOfMode;
  readonly tls: TlsIdentity;
  readonly features: Features;
  readonly isDualStack: boolean;
  readonly clientOf: (user: string) => HttpClient;
  /** Receives the simulated kubelets' HTTP handler, which is called in-process. */
  readonly serveKubelet: (handler: HttpHandler) => void;
}

const simulatedNodes = 3;

/** Starts the mode's controllers and, in `full` mode, the scheduler and simulated nodes. */
export async function startControlPlane(options: ControlPlaneOptions, platform: Platform): Promise<Component> {
  const { mode, tls, features, isDualStack } = options;
  // There is no failover here, and slow timers tolerate a busy machine or a debugger.
  const { leaderElection, node } = timersOf("upstream");
  const components: Component[] = [];
  const stopping = new AbortController();
  const transports: { close(): void }[] = [];
  function restClient(user: string): RestClient {
    const network = { http: { client: () => options.clientOf(`system:${user}`) } };
    const transport = createTransport({ endpoints: ["https://in-process"] }, { ...platform, network });
    transports.push(transport);
    return createRestClient(transport, { encoding: "json", unmanaged: true, userAgent: user });
  }
  components.push(startControllerManager({
    identity: "envtest",
    controllers: controllersOfMode[mode],
    timers: {
      ...leaderElection,
      nodeMonitorPeriodMs: node.monitorPeriodMs,
      nodeMonitorGraceMs: node.monitorGraceMs,
      podEvictionMs: node.podEvictionMs,
    },
    clusterCaPem: tls.cert,
    features,
    ...mode === "full" && { localVolumes: simulatedVolumes, loadBalancerCidr: simulatedBalancerCidr },
  }, { client: restClient("kube-controller-manager"), platform }));
  if (mode === "full") {
    const [{ startScheduler }, { startHollowNodes }] = await Promise.all([
      import("../../../scheduler/mod.ts"),
      import("../../../kubelet/mod.ts"),
    ]);
    const serve = async ({ address, handler }: HttpServeOptions) => {
      options.serveKubelet(handler);
      return { address, url: `https://127.0.0.1:${kubeletPort}`, close: async () => {} };
    };
    const network = { ...platform.network, http: { ...platform.network.http, serve } };
    const nodes = { count: simulatedNodes, prefix: "node", address: "127.0.0.1", port: kubeletPort };
    components.push(
      startScheduler(
        { identity: "envtest", schedulerName: "default-scheduler", features, seed: 1, timers: leaderElection },
        { ...platform, client: restClient("kube-scheduler") },
      ),
      startHollowNodes(
        { ...nodes, features, tls, isDualStack, podCidrOf: hollowPodCidr, timers: node },
        { ...platform, network, client: restClient("hollow-nodes") },
      ),
    );
  }
  return {
    ready: Promise.all(components.map(({ ready }) => ready)).then(async () => {
      if (mode === "full") await createInitialObjects(restClient("envtest"), platform, stopping.signal);
    }),
    async stop() {
      stopping.abort();
      await Promise.all(components.map((each) => each.stop()));
      for (const transport of transports) transport.close();
    },
  };
}
