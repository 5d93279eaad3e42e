import { serviceAccounts } from "../../api/resources.ts";
import { createRestClient, createTransport } from "../../client/mod.ts";
import { readKubeconfig } from "../../client/read_kubeconfig.ts";
import { toolPlatform } from "../../cluster/mod.ts";
import { startUpstream } from "../../tests/long/upstream.ts";
import type { LiveCluster } from "../live_cluster.ts";
import { cpuSeconds } from "../machine.ts";
import type { Target } from "./pod_load.ts";

/** Starts one etcd, kube-apiserver and kube-scheduler, accessed with the same client as Sauropod. */
export async function startKubernetes(): Promise<Target & Pick<LiveCluster, "cpu"> & AsyncDisposable> {
  await using stack = new AsyncDisposableStack();
  const upstream = stack.use(
    await startUpstream({ apiServerFlags: ["--disable-admission-plugins=TaintNodesByCondition"] }),
  );
  await upstream.startScheduler();
  // There is no controller manager to create the default service account.
  await upstream.client.create(serviceAccounts, { metadata: { name: "default", namespace: "default" } });
  const platform = toolPlatform();
  const options = readKubeconfig(await Deno.readTextFile(upstream.kubeconfig));
  const transport = createTransport({ ...options, http2: "only" }, platform);
  stack.defer(transport.close);
  const running = stack.move();
  const kinds = ["store", "apiserver", "scheduler"];
  return {
    platform,
    transports: [transport],
    direct: createRestClient(transport, { encoding: "json", unmanaged: true, userAgent: "sauropod-bench" }),
    cpu: () => Promise.resolve(new Map(upstream.pids.map((pid, i) => [kinds[i] ?? "other", cpuSeconds(pid)]))),
    [Symbol.asyncDispose]: () => running.disposeAsync(),
  };
}
