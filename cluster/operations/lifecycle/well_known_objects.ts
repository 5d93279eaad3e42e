/** Creates the objects that tools expect to find in a local cluster. */
import type { ConfigMap, Pod } from "../../../api/gen/types.ts";
import { configMaps, pods } from "../../../api/resources.ts";
import type { RestClient } from "../../../client/types.ts";
import { createIfMissing } from "../../host/addons/mod.ts";
import type { ClusterSpec } from "../../model/mod.ts";

export async function publishWellKnownObjects(spec: ClusterSpec, client: RestClient): Promise<void> {
  if (spec.registryPort !== undefined) await createIfMissing([configMaps, registryHosting(spec.registryPort)], client);
}

/** Deletes the unscheduled pods by which earlier releases stood in for kind's system pods. Mirror pods replace them. */
export async function removePlaceholderPods(client: RestClient): Promise<void> {
  const query = { namespace: "kube-system", fieldSelector: "spec.schedulerName=none" };
  for (const { metadata = {} } of (await client.list<Pod>(pods, query)).items) {
    if (!metadata.annotations?.["sauropod.dev/note"]?.startsWith("A placeholder")) continue;
    await client.delete(pods, metadata.name ?? "", "kube-system");
  }
}

/** Returns the ConfigMap of KEP-1755. Without `hostFromContainerRuntime`, nodes pull from `host`. */
function registryHosting(port: number): ConfigMap {
  return {
    metadata: { name: "local-registry-hosting", namespace: "kube-public" },
    data: { "localRegistryHosting.v1": `host: "localhost:${port}"\n` },
  };
}
