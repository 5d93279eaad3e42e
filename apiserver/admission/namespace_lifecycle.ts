import type { KubeObject } from "../../api/meta.ts";
import { namespaces, type ResourceInfo } from "../../api/resources.ts";
import { forbidden, notFound } from "../../api/status.ts";
import { getPath } from "../../api/json_value.ts";
import type { ObjectDeps } from "../registry/context.ts";
import { type AdmissionPluginDefinition, displayName } from "./plugin.ts";
import { findObject } from "../registry/write.ts";

const undeletableNamespaces: ReadonlySet<string> = new Set(["default", "kube-system", "kube-public"]);

/** Rejects creation in a missing or terminating namespace, and deletion of the system namespaces. */
export const namespaceLifecycle: AdmissionPluginDefinition = {
  name: "NamespaceLifecycle",
  takesPart: "by default",
  make: (objects) => ({
    seesUnstored: true,
    mutate({ operation, info, namespace, name, object }) {
      if (operation === "DELETE" && info === namespaces && undeletableNamespaces.has(name)) {
        throw forbidden(namespaces, name, "this namespace may not be deleted");
      }
      if (operation !== "CREATE" || !info.namespaced) return;
      return requireActiveNamespace(objects, info, namespace, name || displayName(object ?? {}));
    },
  }),
};

/** Creates the namespace of a new object if it is missing. */
export const namespaceAutoProvision: AdmissionPluginDefinition = {
  name: "NamespaceAutoProvision",
  takesPart: "when enabled",
  make: ({ createNamespace }) => ({
    async mutate({ operation, info, namespace }, { dryRun }) {
      if (operation === "CREATE" && info.namespaced && !dryRun) await createNamespace(namespace);
    },
  }),
};

/** Refuses every write in a missing namespace. */
export const namespaceExists: AdmissionPluginDefinition = {
  name: "NamespaceExists",
  takesPart: "when enabled",
  make: (objects) => ({
    async mutate({ info, namespace }) {
      if (!info.namespaced) return;
      if (await findObject(objects, namespaces, "", namespace) === null) throw notFound(namespaces, namespace);
    },
  }),
};

/** Throws if the namespace does not exist (404) or is terminating (403). */
async function requireActiveNamespace(
  objects: ObjectDeps,
  info: ResourceInfo,
  namespace: string,
  name: string,
): Promise<void> {
  const object = await findObject(objects, namespaces, "", namespace);
  if (object === null) throw notFound(namespaces, namespace);
  refuseIfTerminating(object, info, name);
}

/** @param object a Namespace @param name that of the new object in it @throws ApiError 403 */
export function refuseIfTerminating(object: Readonly<KubeObject>, info: ResourceInfo, name: string): void {
  const namespace = object.metadata?.name;
  if (
    getPath(object, "status", "phase") !== "Terminating" &&
    getPath(object, "metadata", "deletionTimestamp") === undefined
  ) {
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
