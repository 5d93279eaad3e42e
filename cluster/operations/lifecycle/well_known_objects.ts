/** Creates the objects that tools expect to find in a local cluster. */
import type { ConfigMap, Pod } from "../../../api/gen/types.ts";
import { configMaps, pods, serviceAccounts } from "../../../api/resources.ts";
import type { RestClient } from "../../../client/types.ts";
import { createIfMissing } from "../../host/addons/mod.ts";
import type { ClusterSpec } from "../../model/mod.ts";

/** e2e-framework waits until it can list a pod with each of these labels, and `k8s-app=kube-dns`. */
const componentLabels = {
  "etcd": "component",
  "kube-apiserver": "component",
  "kube-controller-manager": "component",
  "kube-scheduler": "component",
  "kindnet": "k8s-app",
  "kube-proxy": "k8s-app",
} as const;

const image = "sauropod.dev/pause:1";

/** Creates any of these objects that a new cluster lacks. */
export async function publishWellKnownObjects(spec: ClusterSpec, client: RestClient): Promise<void> {
  if (spec.registryPort !== undefined) await createIfMissing([configMaps, registryHosting(spec.registryPort)], client);
  if (spec.kindName === undefined) return;
  // Pods of kube-system are admitted only once its ServiceAccount is there.
  await createIfMissing([serviceAccounts, { metadata: { name: "default", namespace: "kube-system" } }], client);
  await Promise.all(
    Object.entries(componentLabels).map(async ([name, label]) => {
      await createIfMissing([pods, placeholder(name, label)], client);
      // Scripts wait for all pods of kube-system to be Ready.
      const status = {
        phase: "Running",
        conditions: [{ type: "Ready", status: "True" }],
        containerStatuses: [{ name, image, imageID: "", ready: true, restartCount: 0, state: { running: {} } }],
      };
      await client.patch(pods, { name, namespace: "kube-system", subresource: "status" }, "merge", { status });
    }),
  );
}

/** Returns the ConfigMap of KEP-1755. Without `hostFromContainerRuntime`, nodes pull from `host`. */
function registryHosting(port: number): ConfigMap {
  return {
    metadata: { name: "local-registry-hosting", namespace: "kube-public" },
    data: { "localRegistryHosting.v1": `host: "localhost:${port}"\n` },
  };
}

/** Returns a pod that is never scheduled, and so runs no container. */
function placeholder(name: string, label: string): Pod {
  const note = "A placeholder for tools that look for kind's system pods. It runs nothing: see sauropod status.";
  return {
    metadata: { name, namespace: "kube-system", labels: { [label]: name }, annotations: { "sauropod.dev/note": note } },
    spec: {
      schedulerName: "none",
      automountServiceAccountToken: false,
      containers: [{ name, image }],
    },
  };
}
