import { getPath, text } from "../../../api/json_value.ts";
import { leases } from "../../../api/resources.ts";
import { formatMicroTime } from "../../../api/time.ts";
import { isNotFound, keyOf } from "../../../client/mod.ts";
import type { Cluster } from "./cluster.ts";

/**
 * Renews the Lease of every node, but for the silent ones and those that the ConfigMap `silent` of their scenario names.
 * One object silences several nodes in the same round.
 */
export function sendHeartbeats({ client, observer, kubelet, platform }: Cluster, periodMs = 1_000): AsyncDisposable {
  const { clock, timers } = platform;
  const stopped = new AbortController();
  async function renew(name: string): Promise<void> {
    const [namespace = "", own = ""] = name.split("-");
    const silent = text(getPath(observer.scope(namespace).objects.get("ConfigMap/silent"), "data", "nodes"));
    if (silent.split(" ").includes(own) || kubelet.stateOf(name) === "silent") return;
    const metadata = { name, namespace: "kube-node-lease" };
    const lease = { metadata, spec: { renewTime: formatMicroTime(clock.now()) } };
    await client.patch(leases, metadata, "merge", lease).catch((error) => {
      if (!isNotFound(error)) throw error;
      return client.create(leases, lease);
    });
  }
  async function run(): Promise<void> {
    while (!stopped.signal.aborted) {
      // The sleep rejects only when the heartbeats are stopped.
      const due = timers.sleep(periodMs, stopped.signal).catch(() => {});
      // A round that fails is a missed heartbeat, which the scenarios show if it matters.
      await Promise.all(observer.nodes.list().map(keyOf).map(renew))
        .catch((error) => console.error(`A round of heartbeats has failed: ${error}`));
      await due;
    }
  }
  const running = run();
  return {
    [Symbol.asyncDispose]() {
      stopped.abort();
      return running;
    },
  };
}
