import { fromUtf8 } from "../base/bytes.ts";
import type { KubeObject } from "../api/meta.ts";
import type { ConfigMap, Container, Pod, Secret } from "../api/gen/types.ts";
import { configMaps, secrets } from "../api/resources.ts";
import { errorMessage } from "../base/errors.ts";
import { buildEnv, envReferences } from "./core/env.ts";
import { resourceFieldText } from "./core/resources.ts";
import type { NodeContext } from "./node_context.ts";
import { getOrNull } from "./volumes/sources.ts";

export type EnvironmentResult =
  | { readonly ok: true; readonly env: Readonly<Record<string, string>> }
  | { readonly ok: false; readonly message: string };

/** Resolves a container's environment variables. Failures are returned as a message, never thrown. */
export async function resolveEnvironment(
  node: NodeContext,
  pod: Readonly<Pod>,
  container: Readonly<Container>,
  podIP: string,
): Promise<EnvironmentResult> {
  const namespace = pod.metadata?.namespace;
  const references = envReferences(container);
  const configData = new Map<string, Record<string, string>>();
  const secretData = new Map<string, Record<string, string>>();
  try {
    for (const name of references.configMaps) {
      const object = await getOrNull(() => node.client.get<ConfigMap & KubeObject>(configMaps, name, namespace));
      if (object !== null) configData.set(name, object.data ?? {});
    }
    for (const name of references.secrets) {
      const object = await getOrNull(() => node.client.get<Secret & KubeObject>(secrets, name, namespace));
      if (object === null) continue;
      const texts = Object.entries(object.data ?? {}).map((
        [key, text],
      ) => [key, fromUtf8(Uint8Array.fromBase64(text))]);
      secretData.set(name, Object.fromEntries(texts));
    }
  } catch (error) {
    return { ok: false, message: errorMessage(error) };
  }
  const result = buildEnv(pod, container, {
    configMaps: configData,
    secrets: secretData,
    services: node.services(pod),
    podIP,
    hostIP: node.hostIP,
    nodeName: node.nodeName,
    resource: (of, resource, divisor) => resourceFieldText(of, resource, divisor, node.allocatable),
  });
  if (!result.ok || node.runtime.isolates) return result;
  // A plain process has no network namespace or hostname of its own, so these variables tell it where to listen.
  const identityEnv = {
    POD_IP: podIP,
    POD_NAME: pod.metadata?.name ?? "",
    POD_NAMESPACE: namespace ?? "",
    NODE_NAME: node.nodeName,
    HOSTNAME: hostnameOf(pod, node),
  };
  return { ok: true, env: { ...identityEnv, ...result.env } };
}

export function hostnameOf(pod: Readonly<Pod>, node: Pick<NodeContext, "nodeName">): string {
  if (pod.spec?.hostNetwork === true) return node.nodeName;
  return (pod.spec?.hostname ?? pod.metadata?.name ?? "").slice(0, 63);
}
