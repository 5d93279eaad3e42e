/**
 * On a federation hub, reading member credentials requires permission to update Clusters. That permission already
 * exposes them, since its holder can redirect a member's token to another address.
 */
import { credentialsNamespace } from "../../api/federation.ts";
import { type Attributes, type Decision, resourceAttributes } from "./attributes.ts";

/** The accounts and tokens of `kube-system` are guarded too, because some controllers' roles read every Secret. */
const guardedNamespaces = [credentialsNamespace, "kube-system"];

export const credentialsAccess: Attributes = resourceAttributes(
  "update",
  { group: "cluster.karmada.io", resource: "clusters" },
  "",
  "",
);

export const credentialsDenial: Decision = {
  allowed: false,
  reason: "on a federation's hub this also needs the right to update clusters.cluster.karmada.io",
};

export function accessesCredentials(it: Attributes): boolean {
  if (it.kind !== "resource" || it.group !== "" || !guardedNamespaces.includes(it.namespace)) return false;
  return it.resource === "secrets" ||
    (it.resource === "serviceaccounts" && (it.verb === "impersonate" || it.subresource === "token"));
}

export function isForAllSecrets(it: Attributes): boolean {
  return it.kind === "resource" && it.group === "" && it.resource === "secrets" && it.namespace === "";
}

/**
 * Excludes the guarded namespaces from an all-namespaces request for Secrets. The client's selector goes last so that a
 * trailing backslash cannot escape a separator.
 */
export function excludeCredentialSecrets(query: URLSearchParams): void {
  const terms = [...guardedNamespaces.map((name) => `metadata.namespace!=${name}`), query.get("fieldSelector") ?? ""];
  query.set("fieldSelector", terms.filter((term) => term !== "").join(","));
}
