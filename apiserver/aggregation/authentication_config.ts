import { configMaps } from "../../api/resources.ts";
import { ApiError } from "../../api/status.ts";
import { asRecord, equalJson } from "../../api/json_value.ts";
import { defaultProxyNames } from "../authn/request_headers.ts";
import { loopbackUser } from "../authn/user.ts";
import type { ServerConfig } from "../config.ts";
import { create } from "../registry/create.ts";
import { modifyWithRetry } from "../registry/write.ts";
import type { WriteDeps } from "../registry/writing.ts";

const name = "extension-apiserver-authentication";
const namespace = "kube-system";

/**
 * Publishes the ConfigMap from which extension apiservers read the client CA and front proxy settings.
 * @see kubernetes pkg/controlplane/controller/clusterauthenticationtrust
 */
export async function publishAuthConfigMap(registry: WriteDeps & { readonly config: ServerConfig }): Promise<void> {
  const { frontProxy } = registry.config;
  if (frontProxy === undefined) return;
  const data: Record<string, string> = {
    "client-ca-file": frontProxy.clientCa,
    "requestheader-allowed-names": JSON.stringify(frontProxy.allowedNames ?? defaultProxyNames),
    "requestheader-client-ca-file": frontProxy.ca,
    "requestheader-extra-headers-prefix": JSON.stringify(["X-Remote-Extra-"]),
    "requestheader-group-headers": JSON.stringify(["X-Remote-Group"]),
    "requestheader-uid-headers": JSON.stringify(["X-Remote-Uid"]),
    "requestheader-username-headers": JSON.stringify(["X-Remote-User"]),
  };
  const strategy = registry.strategy(configMaps);
  const context = { user: loopbackUser, dryRun: false, warnings: [] };
  if (strategy.cache.get(namespace, name) === undefined) {
    try {
      const object = { apiVersion: "v1", kind: "ConfigMap", metadata: { name, namespace }, data };
      await create(registry, context, strategy, namespace, object);
      return;
    } catch (error) {
      if (!(error instanceof ApiError) || error.reason !== "AlreadyExists") throw error;
    }
  }
  await modifyWithRetry(registry, context, {
    strategy,
    namespace,
    name,
    next: ({ object }) => {
      if (object === null) return { kind: "keep" };
      const existingData = asRecord((object as { data?: unknown }).data);
      const merged = { ...existingData, ...data };
      return equalJson(existingData, merged)
        ? { kind: "keep" }
        : { kind: "put", object: { ...object, data: merged } as typeof object };
    },
  });
}
