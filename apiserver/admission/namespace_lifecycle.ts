import { fromUtf8 } from "../../base/bytes.ts";
import { namespaces, type ResourceInfo } from "../../api/resources.ts";
import { forbidden, notFound } from "../../api/status.ts";
import { dig } from "../../api/json_value.ts";
import type { ObjectDeps } from "../registry/context.ts";
import type { AdmissionPluginDefinition } from "./plugin.ts";
import { namespaceKey } from "../registry/write.ts";

const undeletableNamespaces: ReadonlySet<string> = new Set(["default", "kube-system", "kube-public"]);

/** Rejects creation in a missing or terminating namespace, and deletion of the system namespaces. */
export const namespaceLifecycle: AdmissionPluginDefinition = {
  name: "NamespaceLifecycle",
  takesPart: "always",
  make: (objects) => ({
    mutate({ operation, info, namespace, name }) {
      if (operation === "DELETE" && info === namespaces && undeletableNamespaces.has(name)) {
        throw forbidden(namespaces, name, "this namespace may not be deleted");
      }
      if (operation !== "CREATE" || !info.namespaced) return;
      return admitToNamespace(objects, info, namespace, name);
    },
  }),
};

/** Throws if the namespace does not exist (404) or is terminating (403). */
export async function admitToNamespace(
  objects: ObjectDeps,
  info: ResourceInfo,
  namespace: string,
  name: string,
): Promise<void> {
  const cached = objects.strategy(namespaces).cache.get("", namespace);
  // On a cache miss, read the store: the namespace may have just been created.
  const object = cached === undefined ? await readNamespace(objects, namespace) : cached.parsed;
  if (object === null) throw notFound(namespaces, namespace);
  if (dig(object, "status", "phase") !== "Terminating" && dig(object, "metadata", "deletionTimestamp") === undefined) {
    return;
  }
  const message = `namespace ${namespace} is being terminated`;
  throw forbidden(
    info,
    name,
    `unable to create new content in namespace ${namespace} because it is being terminated`,
    [{ reason: "NamespaceTerminating", message, field: "metadata.namespace" }],
  );
}

async function readNamespace({ store }: ObjectDeps, namespace: string): Promise<unknown> {
  const kv = await store.get(namespaceKey(namespace));
  return kv === null ? null : JSON.parse(fromUtf8(kv.value));
}
