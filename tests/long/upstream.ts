import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { createRestClient, createTransport, type RestClient } from "../../client/mod.ts";
import { readKubeconfig } from "../../client/read_kubeconfig.ts";
import { cliPlatform } from "../../cluster/mod.ts";
import { apiServerFlags } from "../../experiments/engine/kubernetes/flags.ts";
import { writeIdentities } from "../../experiments/engine/kubernetes/identities.ts";
import { isApiServerReady } from "../../experiments/engine/kubernetes/launcher.ts";
import { KubernetesProgram } from "../../experiments/engine/kubernetes/programs.ts";
import { freePorts } from "../../platform/deno/peer_ports.ts";
import { until } from "../../platform/deno/test_wait.ts";
import { startEtcd } from "../../store/etcd/test_etcd.ts";

/** Kubernetes's own control plane on loopback, without kubelets: what our programs are tried against and compared with. */
export interface Upstream extends AsyncDisposable {
  /** Path of an administrator's. */
  readonly kubeconfig: string;
  readonly client: RestClient;
  /** The IDs of all processes that were started so far. */
  readonly pids: readonly number[];
  /** @param fields of its configuration */
  startScheduler(fields?: object, flags?: readonly string[]): Promise<void>;
  /** With the cluster's authority and its key for tokens. */
  startControllerManager(flags?: readonly string[]): void;
}

/** The versions of Kubernetes whose programs `.ci/install` brings. */
export const upstreamVersions = ["1.33", "1.34"] as const;

export type UpstreamVersion = typeof upstreamVersions[number];

/** The version whose programs are on the PATH. */
export const defaultUpstreamVersion: UpstreamVersion = "1.34";

export interface UpstreamOptions {
  readonly kubernetesVersion?: UpstreamVersion;
  /** The number of etcd members. Default 1. */
  readonly members?: number;
  readonly featureGates?: readonly string[];
  readonly apiServerFlags?: readonly string[];
}

const readyMs = 180_000;

/** Returns the programs of a real control plane, which a test that starts one declares. */
export function upstreamPrograms(version = defaultUpstreamVersion): string[] {
  const programs = ["kube-apiserver", "kube-controller-manager", "kube-scheduler"];
  return [...programs.map((name) => upstreamProgram(name, version)), "etcd"];
}

/** Returns the command of a program. Other versions than the default are installed beside a directory of the PATH. */
export function upstreamProgram(name: string, version = defaultUpstreamVersion): string {
  if (version === defaultUpstreamVersion) return name;
  const path = `kubernetes-server-${version}/bin/${name}`;
  return (Deno.env.get("PATH") ?? "").split(":").map((bin) => resolve(bin, "..", path)).find(existsSync) ?? path;
}

export async function startUpstream(options: UpstreamOptions = {}): Promise<Upstream> {
  await using stack = new AsyncDisposableStack();
  const directory = stack.adopt(
    await Deno.makeTempDir({ prefix: "upstream-" }),
    (path) => Deno.remove(path, { recursive: true }),
  );
  const etcd = stack.adopt(await startEtcd(options.members ?? 1), (started) => started.stop());
  const [port = 0] = freePorts(1);
  const kubeconfig = await writeIdentities(directory, port);
  const gates = options.featureGates?.map((name) => `--feature-gates=${name}=true`) ?? [];
  const spawn = (program: string, args: string[]) =>
    new KubernetesProgram(upstreamProgram(program, options.kubernetesVersion), [...args, ...gates], directory);
  const apiServer = spawn("kube-apiserver", [
    ...apiServerFlags(port, etcd.endpoints.map((each) => each.replace("tcp:", "http://"))),
    ...options.apiServerFlags ?? [],
  ]);
  stack.use(apiServer);
  const platform = cliPlatform();
  const transport = createTransport(
    { ...readKubeconfig(await Deno.readTextFile(kubeconfig)), remote: false },
    platform,
  );
  stack.defer(transport.close);
  await until(() => {
    if (apiServer.hasEnded) throw new Error(`kube-apiserver has ended: ${apiServer.stderrTail}`);
    return isApiServerReady(transport);
  }, { description: () => `kube-apiserver: ${apiServer.stderrTail}`, timeoutMs: readyMs, intervalMs: 200 });
  const running = stack.move();
  const pids = [...etcd.pids, apiServer.pid];
  async function startScheduler(fields = {}, flags: readonly string[] = []): Promise<void> {
    const configuration = {
      apiVersion: "kubescheduler.config.k8s.io/v1",
      kind: "KubeSchedulerConfiguration",
      // As scheduler_perf has it: by default it would send 50 requests a second.
      clientConnection: { kubeconfig, qps: 5_000, burst: 5_000 },
      leaderElection: { leaderElect: false },
      ...fields,
    };
    await Deno.writeTextFile(`${directory}/scheduler.json`, JSON.stringify(configuration));
    pids.push(running.use(spawn("kube-scheduler", ["--config=scheduler.json", "--secure-port=0", ...flags])).pid);
  }
  function startControllerManager(flags: readonly string[] = []): void {
    const manager = spawn("kube-controller-manager", [
      ...["--kubeconfig=kubeconfig", "--secure-port=0", "--leader-elect=false"],
      ...["--kube-api-qps=5000", "--kube-api-burst=5000", "--flex-volume-plugin-dir=flex-volumes"],
      ...["--root-ca-file=ca.crt", "--service-account-private-key-file=sa.key"],
      ...["--cluster-signing-cert-file=ca.crt", "--cluster-signing-key-file=ca.key"],
      ...flags,
    ]);
    pids.push(running.use(manager).pid);
  }
  const client = createRestClient(transport, { encoding: "json", userAgent: "sauropod-test" });
  const dispose = () => running.disposeAsync();
  return { kubeconfig, client, pids, startScheduler, startControllerManager, [Symbol.asyncDispose]: dispose };
}
