import { getPath, text } from "../../../api/json_value.ts";
import { leases, nodes } from "../../../api/resources.ts";
import { isNotFound } from "../../../client/mod.ts";
import type { Cluster } from "./cluster.ts";

const periodMs = 1_000;

/**
 * Renews the Lease of every node, but for those that the ConfigMap `silent` of their scenario names. One object silences
 * several nodes in the same round.
 */
export function sendHeartbeats({ client, observer }: Cluster): AsyncDisposable {
  let isStopped = false;
  async function renew(name: string): Promise<void> {
    const [namespace = "", own = ""] = name.split("-");
    const silent = text(getPath(observer.scope(namespace).objects.get("ConfigMap/silent"), "data", "nodes"));
    if (silent.split(" ").includes(own)) return;
    const metadata = { name, namespace: "kube-node-lease" };
    const lease = { metadata, spec: { renewTime: new Date().toISOString().replace("Z", "000Z") } };
    await client.patch(leases, metadata, "merge", lease).catch((error) => {
      if (!isNotFound(error)) throw error;
      return client.create(leases, lease);
    });
  }
  async function run(): Promise<void> {
    while (!isStopped) {
      // A round that fails is a missed heartbeat, which the scenarios show if it matters.
      await client.list(nodes)
        .then(({ items }) => Promise.all(items.map(({ metadata }) => renew(metadata?.name ?? ""))))
        .catch((error) => console.error(`A round of heartbeats has failed: ${error}`));
      await new Promise((resolve) => setTimeout(resolve, periodMs));
    }
  }
  const running = run();
  return {
    [Symbol.asyncDispose]() {
      isStopped = true;
      return running;
    },
  };
}
