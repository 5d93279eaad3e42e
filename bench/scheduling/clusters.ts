/** The clusters that `deno task bench scheduling` gives to the live run of `sauropod bench`. */
import { nodes } from "../../api/resources.ts";
import { featuresOf } from "../../api/versions/mod.ts";
import { errorMessage } from "../../base/errors.ts";
import { createRestClient, createTransport } from "../../client/mod.ts";
import { readKubeconfig } from "../../client/read_kubeconfig.ts";
import { cliPlatform } from "../../cluster/mod.ts";
import { CliError, exitCode } from "../../cluster/system/errors.ts";
import { readUserFile } from "../../cluster/system/user_file.ts";
import type { MeasuredCluster } from "../../experiments/bench/live/measure.ts";
import { startUpstream, upstreamPrograms } from "../../tests/long/upstream.ts";
import type { LiveCluster } from "../live_cluster.ts";
import { cpuSeconds } from "../machine.ts";
import { requires } from "../../platform/deno/test_tools.ts";

function cpuReader(pids: ReadonlyMap<string, number>): () => Map<string, number> {
  return () => new Map(pids.entries().map(([name, pid]) => [name, cpuSeconds(pid)]));
}

/** The load goes straight to an apiserver, and not through the balancer. */
export async function measuredSauropod({ spec, platform, direct, pids }: LiveCluster): Promise<MeasuredCluster> {
  return { client: direct, platform, features: featuresOf(spec), timedBy: spec, cpuSeconds: cpuReader(await pids()) };
}

/** @throws CliError if a program of Kubernetes is not on the PATH */
export function requireKubernetes(): void {
  const missing = requires(...upstreamPrograms());
  if (missing !== null) throw new CliError(exitCode.usage, `Cannot measure against Kubernetes: ${missing}`);
}

/** Starts etcd, one kube-apiserver and one kube-scheduler, with the same client as Sauropod gets. */
export async function startKubernetes(
  etcdMembers: number,
  { hasControllers = false } = {},
): Promise<MeasuredCluster & AsyncDisposable> {
  await using stack = new AsyncDisposableStack();
  const apiServerFlags = ["--disable-admission-plugins=TaintNodesByCondition"];
  const upstream = stack.use(await startUpstream({ members: etcdMembers, apiServerFlags }));
  await upstream.startScheduler();
  // The nodes have no kubelets, and send no heartbeats.
  if (hasControllers) upstream.startControllerManager(["--controllers=*,-node-lifecycle-controller"]);
  const platform = cliPlatform();
  const access = readKubeconfig(await Deno.readTextFile(upstream.kubeconfig));
  const transport = stack.adopt(
    createTransport({ ...access, remote: false, http2: "only" }, platform),
    ({ close }) => close(),
  );
  const names = [
    ...Array.from({ length: etcdMembers }, (_, i) => `store-${i}`),
    "apiserver",
    "scheduler",
    "controller-manager",
  ];
  const running = stack.move();
  return {
    platform,
    client: createRestClient(transport, { encoding: "json", unmanaged: true, userAgent: "sauropod-bench" }),
    cpuSeconds: cpuReader(new Map(upstream.pids.map((pid, i) => [names[i] ?? "other", pid]))),
    [Symbol.asyncDispose]: () => running.disposeAsync(),
  };
}

/** @throws CliError if the file cannot be read, or its cluster does not respond */
export async function openKubeconfig(kubeconfig: string): Promise<MeasuredCluster & Disposable> {
  const platform = cliPlatform();
  using stack = new DisposableStack();
  try {
    const access = readKubeconfig(await readUserFile(kubeconfig));
    const transport = stack.adopt(createTransport({ ...access, remote: false }, platform), ({ close }) => close());
    const client = createRestClient(transport, { encoding: "json", userAgent: "sauropod-bench" });
    await client.list(nodes, { limit: 1 });
    const open = stack.move();
    return { client, platform, [Symbol.dispose]: () => open.dispose() };
  } catch (cause) {
    if (cause instanceof CliError) throw cause;
    throw new CliError(exitCode.usage, `Cannot use ${kubeconfig}: ${errorMessage(cause)}`, { cause });
  }
}
