import {
  adminClient,
  cliPlatform,
  type ClusterSpec,
  createCluster,
  queryStatus,
  removeCluster,
  type UpRequest,
} from "../cluster/mod.ts";
import { processNamesOf } from "../cluster/host/supervisor/mod.ts";
import {
  type ClosableTransport,
  createRestClient,
  createTransport,
  type RestClient,
  type Transport,
} from "../client/mod.ts";
import { dataDirectory } from "../cluster/directory/home.ts";
import { clusterPaths } from "../cluster/directory/paths.ts";
import { exitCode } from "../cluster/system/errors.ts";
import { apiServerUrls } from "../cluster/model/topology.ts";
import type { Platform, TlsIdentity } from "../platform/mod.ts";
import { cpuSeconds } from "./machine.ts";

/** A cluster for one run. Disposing it also removes its temporary home directory. */
export interface LiveCluster extends AsyncDisposable {
  readonly spec: ClusterSpec;
  readonly platform: Platform;
  /** An admin client that connects through the load balancer. */
  readonly client: RestClient;
  /** A client that connects to any available apiserver, bypassing the load balancer as the components do. */
  readonly direct: RestClient;
  readonly directTransport: Transport;
  readonly tls: Required<TlsIdentity>;
  readonly transports: readonly ClosableTransport[];
  /** A transport to the load balancer, which is what a user's client connects to. */
  readonly balanced: ClosableTransport;
  pids(): Promise<ReadonlyMap<string, number>>;
  isReady(component: string): Promise<boolean>;
  cpu(): Promise<ReadonlyMap<string, number>>;
}

export interface LiveClusterOptions {
  readonly controlPlanes: number;
  readonly allInOne?: boolean;
  /** The number of nodes with a simulated kubelet. With 0, the caller creates bare Node objects. */
  readonly hollowNodes: number;
  /** Real nodes, if any. This process must then run in its own network namespace: see `containers/run.ts`. */
  readonly workers?: WorkerOptions;
  readonly eventTtlMs?: number;
  readonly settings?: Pick<UpRequest, "controllers" | "featureGates" | "kubernetesVersion" | "schedulerProfiles">;
  /** The directory for CPU profiles. SIGUSR2 starts and stops profiling in a process. */
  readonly profile?: string;
  readonly log: (line: string) => void;
}

export interface WorkerOptions {
  readonly count: number;
  readonly runtime: "container" | "cri";
  readonly criSocket?: string;
}

const name = "bench";

/** Starts a cluster. Ctrl-C and SIGTERM, even during start-up, remove it and exit with code 130. */
export async function startLiveCluster(options: LiveClusterOptions): Promise<LiveCluster> {
  const home = await Deno.makeTempDir({ prefix: "sauropod-bench-" });
  Deno.env.set("SAUROPOD_HOME", home);
  Deno.env.set("KUBECONFIG", `${home}/kubeconfig`);
  if (options.profile !== undefined) {
    await Deno.mkdir(options.profile, { recursive: true });
    Deno.env.set("SAUROPOD_PROFILE", await Deno.realPath(options.profile));
  }
  const platform = cliPlatform();
  let removing: Promise<void> | null = null;
  const remove = () =>
    removing ??= (async () => {
      await removeCluster(name, platform);
      await Deno.remove(home, { recursive: true }).catch(() => {});
    })();
  const interrupt = () => {
    if (removing !== null) return;
    options.log("Interrupted: taking the cluster away again");
    remove().catch((error) => options.log(String(error))).finally(() => Deno.exit(exitCode.interrupted));
  };
  Deno.addSignalListener("SIGINT", interrupt);
  Deno.addSignalListener("SIGTERM", interrupt);
  const removeSignalListeners = () => {
    Deno.removeSignalListener("SIGINT", interrupt);
    Deno.removeSignalListener("SIGTERM", interrupt);
  };
  try {
    const spec = await createCluster(
      {
        name,
        controlPlanes: options.controlPlanes,
        ...options.allInOne && { allInOne: true },
        workers: options.workers?.count ?? 0,
        runtime: options.workers?.runtime ?? "hollow",
        criSocket: options.workers?.criSocket,
        hollowNodes: options.hollowNodes,
        bareNodes: options.hollowNodes === 0 && options.workers === undefined,
        eventTtl: options.eventTtlMs,
        ...options.settings,
        timers: "fast",
        port: undefined,
      },
      { waitMs: 120_000, retain: false, mergeKubeconfig: false, onProgress: () => {} },
      platform,
    );
    const read = (file: string) => Deno.readTextFileSync(`${dataDirectory(name)}/${clusterPaths.pki}/${file}`);
    const tls = { ca: read("ca.crt"), cert: read("admin.crt"), key: read("admin.key") };
    const transports = apiServerUrls(spec).map((url) =>
      createTransport({ endpoints: [url], tls, http2: "only" }, platform)
    );
    const balancerTransport = createTransport({ endpoints: [`https://127.0.0.1:${spec.port}`], tls }, platform);
    const failoverTransport = createTransport({ endpoints: apiServerUrls(spec), tls, http2: "only" }, platform);
    const pids = async () => {
      const status = await queryStatus(name, platform);
      const found = new Map<string, number>();
      for (const [pid, name] of processNamesOf(status?.components ?? [])) found.set(name, pid);
      if (status !== null) found.set("supervisor", status.supervisorPid);
      return found;
    };
    return {
      spec,
      platform,
      client: adminClient(spec, platform),
      directTransport: failoverTransport,
      direct: createRestClient(failoverTransport, { encoding: "json", userAgent: "sauropod-bench" }),
      tls,
      transports,
      balanced: balancerTransport,
      pids,
      isReady: async (component) =>
        (await queryStatus(name, platform))?.components.find((each) => each.name === component)?.ready === true,
      cpu: async () => new Map([...await pids()].map(([component, pid]) => [component, cpuSeconds(pid)])),
      async [Symbol.asyncDispose]() {
        for (const transport of [...transports, failoverTransport, balancerTransport]) transport.close();
        try {
          await remove();
        } finally {
          removeSignalListeners();
        }
      },
    };
  } catch (error) {
    if (removing === null) await remove();
    else await new Promise(() => {}); // The interrupt handler exits the process.
    removeSignalListeners();
    throw error;
  }
}
