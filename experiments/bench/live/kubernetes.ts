/** Runs etcd, kube-apiserver and kube-scheduler for a benchmark, with the same client as Sauropod gets. */
import { featuresOf, kubernetesVersions } from "../../../api/versions/mod.ts";
import { createTransport } from "../../../client/mod.ts";
import type { Instance } from "../../../cluster/model/mod.ts";
import { CliError } from "../../../cluster/system/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { loopbackHosts } from "../../engine/kubernetes/hosts.ts";
import { launchKubernetes, makeProgramDirectory } from "../../engine/kubernetes/launcher.ts";
import type { ProgramKind } from "../../engine/kubernetes/programs.ts";
import { cpuSeconds } from "../../engine/measurement/cpu_time.ts";
import { benchClient, type MeasuredCluster } from "./measure.ts";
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
  readonly etcdVersion: string;
  /** Aborts, with the end of its log, if a program ends by itself. */
  readonly ended: AbortSignal;
}

export const kubernetesPrograms = ["etcd", "kube-apiserver", "kube-scheduler"] as const;

/** These are the identity and the limits of scheduler_perf. With its defaults, kube-scheduler binds 50 pods a second. */
const clientFlags = ["--kubeconfig=kubeconfig", "--kube-api-qps=5000", "--kube-api-burst=5000", "--leader-elect=false"];

function instanceOf(kind: ProgramKind, number = 0): Instance {
  const name = kind === "store" ? `${kind}-${number}` : kind;
  return { name, kind, number, worker: null, address: "", peerAddress: null, metricsUrl: null };
}

/** @throws WorkloadError if it does not start */
export async function startKubernetes(options: KubernetesOptions, platform: Platform): Promise<KubernetesCluster> {
  await using stack = new AsyncDisposableStack();
  const ended = new AbortController();
  const gates = (options.featureGates ?? []).map((gate) =>
    `--feature-gates=${gate.includes("=") ? gate : `${gate}=true`}`
  );
  const launching = launchKubernetes({
    instances: [
      ...Array.from({ length: options.etcdMembers }, (_, number) => instanceOf("store", number)),
      instanceOf("apiserver"),
      instanceOf("scheduler"),
      ...options.hasControllers ? [instanceOf("controller-manager")] : [],
    ],
    directory: stack.use(await makeProgramDirectory()).path,
    hosts: loopbackHosts(),
    flags: {
      "kube-apiserver": ["--disable-admission-plugins=TaintNodesByCondition", ...gates],
      "kube-scheduler": [...clientFlags, ...gates],
      "kube-controller-manager": [
        ...clientFlags,
        ...gates,
        "--use-service-account-credentials=false",
        // The nodes have no kubelets, and send no heartbeats.
        "--controllers=*,-node-lifecycle-controller",
      ],
    },
    signal: options.signal,
    onEnded: (why) => ended.abort(new WorkloadError(why)),
  }, platform);
  const { access: { url, tls }, pool, etcdVersion } = stack.use(
    await launching.catch((error) => {
      throw error instanceof CliError ? new WorkloadError(error.message) : error;
    }),
  );
  const transport = stack.adopt(
    createTransport({ endpoints: [url], tls, http2: "only" }, platform),
    ({ close }) => close(),
  );
  const { major, minor, gitVersion } = await (await transport("/version", { method: "GET", headers: {} })).json();
  const kubernetesVersion = kubernetesVersions.find((each) => each === `${major}.${parseInt(minor)}`);
  const pids = pool.statuses().flatMap(({ name, pid }) => pid === null ? [] : [[name, pid] as const]);
  const running = stack.move();
  return {
    platform,
    client: benchClient(transport),
    features: featuresOf({ kubernetesVersion }),
    cpuSeconds: () => new Map(pids.map(([name, pid]) => [name, cpuSeconds(pid)])),
    gitVersion,
    etcdVersion,
    ended: ended.signal,
    [Symbol.asyncDispose]: () => running.disposeAsync(),
  };
}
