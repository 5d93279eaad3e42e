/** Runs etcd, kube-apiserver and kube-scheduler for a benchmark, with the same client as Sauropod gets. */
import { featuresOf, kubernetesVersions } from "../../../api/versions/mod.ts";
import { createRestClient, createTransport } from "../../../client/mod.ts";
import { readKubeconfig } from "../../../client/read_kubeconfig.ts";
import { poll } from "../../../platform/async/mod.ts";
import { freePorts } from "../../../platform/deno/peer_ports.ts";
import type { Platform } from "../../../platform/mod.ts";
import { etcdMembers } from "../../../store/etcd/test_etcd.ts";
import { cpuSeconds } from "../../engine/measurement/cpu_time.ts";
import {
  apiServerFlags,
  isApiServerReady,
  type KubernetesProgram,
  startBoundToThisProcess,
  writeIdentities,
} from "../../engine/subjects/kubernetes_programs.ts";
import { runIfKilled } from "../../engine/subjects/live.ts";
import { benchUserAgent } from "../analysis/pod_paths.ts";
import type { MeasuredCluster } from "./measure.ts";
import { WorkloadError } from "./object_factory.ts";

export interface KubernetesOptions {
  /** There is always one apiserver and one scheduler. */
  readonly etcdMembers: number;
  readonly hasControllers?: boolean;
  /** Each is `Name` or `Name=false`. */
  readonly featureGates?: readonly string[] | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface KubernetesCluster extends MeasuredCluster, AsyncDisposable {
  readonly gitVersion: string;
  /** Aborts, with the end of its log, if a program ends by itself. */
  readonly ended: AbortSignal;
}

export const kubernetesPrograms = ["etcd", "kube-apiserver", "kube-scheduler"] as const;

const startTimeoutMs = 180_000;
/** These are the limits of scheduler_perf. With its defaults, kube-scheduler binds 50 pods a second. */
const clientFlags = ["--kubeconfig=kubeconfig", "--kube-api-qps=5000", "--kube-api-burst=5000"];

/** @throws WorkloadError if it does not start */
export async function startKubernetes(options: KubernetesOptions, platform: Platform): Promise<KubernetesCluster> {
  await using stack = new AsyncDisposableStack();
  const directory = await Deno.makeTempDir({ prefix: "sauropod-kubernetes-" });
  stack.use(runIfKilled({ program: "rm", args: ["-rf", directory] }));
  stack.defer(() => Deno.remove(directory, { recursive: true }));
  const programs = new Map<string, KubernetesProgram>();
  const ended = new AbortController();
  function start(name: string, file: string, args: readonly string[]): void {
    const program = stack.use(startBoundToThisProcess(file, args, directory));
    programs.set(name, program);
    void program.ended.then(() =>
      ended.abort(new WorkloadError(`${file} has ended: ${program.stderrTail.trim().split("\n").at(-1)}`))
    );
  }

  const members = etcdMembers(options.etcdMembers, directory);
  for (const [i, { args }] of members.entries()) start(`store-${i}`, "etcd", args);
  const [port = 0] = freePorts(1);
  const access = readKubeconfig(await Deno.readTextFile(await writeIdentities(directory, port)));
  const gates = options.featureGates?.map((gate) => `--feature-gates=${gate.includes("=") ? gate : `${gate}=true`}`) ??
    [];
  start("apiserver", "kube-apiserver", [
    ...apiServerFlags(port, members.map(({ url }) => url)),
    "--disable-admission-plugins=TaintNodesByCondition",
    ...gates,
  ]);
  const transport = stack.adopt(
    createTransport({ ...access, remote: false, http2: "only" }, platform),
    ({ close }) => close(),
  );
  const isReady = await poll(
    platform,
    { timeoutMs: startTimeoutMs, intervalMs: 200 },
    async () =>
      ended.signal.aborted || options.signal?.aborted ||
      await isApiServerReady(transport),
  );
  ended.signal.throwIfAborted();
  if (!isReady || options.signal?.aborted) throw new WorkloadError("kube-apiserver did not become ready");

  const common = [...clientFlags, "--secure-port=0", "--leader-elect=false", ...gates];
  start("scheduler", "kube-scheduler", common);
  if (options.hasControllers) {
    start("controller-manager", "kube-controller-manager", [
      ...common,
      ...["--root-ca-file=ca.crt", "--service-account-private-key-file=sa.key"],
      // The nodes have no kubelets, and send no heartbeats.
      ...["--flex-volume-plugin-dir=flex-volumes", "--controllers=*,-node-lifecycle-controller"],
    ]);
  }
  const { major, minor, gitVersion } = await (await transport("/version", { method: "GET", headers: {} })).json();
  const kubernetesVersion = kubernetesVersions.find((each) => each === `${major}.${parseInt(minor)}`);
  const running = stack.move();
  return {
    platform,
    client: createRestClient(transport, { encoding: "json", unmanaged: true, userAgent: benchUserAgent }),
    features: featuresOf({ kubernetesVersion }),
    cpuSeconds: () => new Map(programs.entries().map(([name, { pid }]) => [name, cpuSeconds(pid)])),
    gitVersion,
    ended: ended.signal,
    [Symbol.asyncDispose]: () => running.disposeAsync(),
  };
}
