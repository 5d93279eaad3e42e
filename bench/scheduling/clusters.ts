/** The clusters that `deno task bench scheduling` gives to the live run of `sauropod bench`. */
import { nodes } from "../../api/resources.ts";
import { featuresOf } from "../../api/versions/mod.ts";
import { errorMessage } from "../../base/errors.ts";
import { createRestClient, createTransport } from "../../client/mod.ts";
import { readKubeconfig } from "../../client/read_kubeconfig.ts";
import { cliPlatform } from "../../cluster/mod.ts";
import { CliError, exitCode } from "../../cluster/system/errors.ts";
import { readUserFile } from "../../cluster/system/user_file.ts";
import { kubernetesPrograms } from "../../experiments/bench/live/kubernetes.ts";
import type { MeasuredCluster } from "../../experiments/bench/live/measure.ts";
import { requirePrograms } from "../../experiments/engine/kubernetes/programs.ts";
import type { LiveCluster } from "../live_cluster.ts";
import { cpuSeconds } from "../machine.ts";

function cpuReader(pids: ReadonlyMap<string, number>): () => Map<string, number> {
  return () => new Map(pids.entries().map(([name, pid]) => [name, cpuSeconds(pid)]));
}

/** The load goes straight to an apiserver, and not through the balancer. */
export async function measuredSauropod({ spec, platform, direct, pids }: LiveCluster): Promise<MeasuredCluster> {
  return { client: direct, platform, features: featuresOf(spec), timedBy: spec, cpuSeconds: cpuReader(await pids()) };
}

/** @throws CliError if a program of Kubernetes is not on the PATH */
export function requireKubernetes(...others: readonly string[]): Promise<void> {
  return requirePrograms([...kubernetesPrograms, ...others]).catch((cause) => {
    throw cause instanceof CliError ? new CliError(exitCode.usage, cause.message, { cause, hint: cause.hint }) : cause;
  });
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
