/**
 * A federation hub acts as an administrator in its member clusters. To prevent privilege escalation, the author of a
 * policy, binding or Work needs the permissions that it makes the hub use.
 * @see docs/federation.md
 */
import { dependenciesAnnotation, limitedPreemptionAnnotation } from "../../api/federation.ts";
import { equalJson, getPath, items, text } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { forbidden } from "../../api/status.ts";
import { deniedText, resourceAttributes } from "../authz/attributes.ts";
import type { ResourceCatalog } from "../catalog.ts";
import type { WriteContext } from "../registry/context.ts";
import { type AdmissionAttributes, type AdmissionDeps, type AdmissionPluginDefinition, displayName } from "./plugin.ts";

/** The set of objects that a federation object affects. An empty namespace or name matches all. */
interface AffectedObjects {
  readonly group: string;
  readonly resource: string;
  readonly namespace: string;
  readonly name: string;
}

const groups = ["policy.karmada.io", "work.karmada.io", "apps.karmada.io"];
const dependencies = ["configmaps", "secrets", "persistentvolumeclaims", "serviceaccounts"];
const writeVerbs = ["get", "create", "update", "delete"];
const clusterPolicies = { group: "policy.karmada.io", resource: "clusterpropagationpolicies" };

export const federationEscalation: AdmissionPluginDefinition = {
  name: "FederationEscalation",
  takesPart: "always",
  make(needs) {
    if (needs.config.isHub !== true) return {};
    const appliesTo = ({ info, subresource }: AdmissionAttributes) => groups.includes(info.group) && subresource === "";
    return {
      mutate(write, context) {
        if (appliesTo(write)) limitPreemption(needs, write, context);
      },
      validate(write, context) {
        if (appliesTo(write)) check(needs, write, context);
      },
    };
  },
};

function check({ authorizer, catalog }: AdmissionDeps, write: AdmissionAttributes, { user }: WriteContext): void {
  const { info, object, old } = write;
  // Any other change requires `delete`, because an owner reference can get the object garbage collected.
  const changesEffect = object !== null && (old === null || !equalJson(effectOf(object), effectOf(old)));
  for (const each of [old, object].filter((each) => each !== null)) {
    for (const affected of affectedObjectsOf(info.kind, each, write.namespace, catalog)) {
      for (const verb of changesEffect ? verbsFor(info.kind, affected) : ["delete"]) {
        const requiredAccess = resourceAttributes(verb, affected, affected.namespace, affected.name);
        if (authorizer.decide(user, requiredAccess).allowed) continue;
        const why = `it would act in the members with rights that its author lacks: ${
          deniedText(user.name, requiredAccess)
        }`;
        throw forbidden(info, displayName(each), why);
      }
    }
  }
}

function effectOf(object: KubeObject): unknown {
  return [getPath(object, "spec"), object.metadata?.annotations?.[dependenciesAnnotation] ?? ""];
}

/** Adds `escalate` and `bind` for overrides and Works on RBAC objects, which they can rewrite unchecked. */
function verbsFor(kind: string, { group }: AffectedObjects): string[] {
  const rewrites = kind === "Work" || kind.endsWith("OverridePolicy");
  return rewrites && ["rbac.authorization.k8s.io", "*"].includes(group)
    ? [...writeVerbs, "escalate", "bind"]
    : writeVerbs;
}

function affectedObjectsOf(
  kind: string,
  object: KubeObject,
  ownNamespace: string,
  catalog: ResourceCatalog,
): AffectedObjects[] {
  const allResources = (namespace: string) => [{ group: "*", resource: "*", namespace, name: "" }];
  if (kind === "Work") return allResources("");
  const spec = getPath(object, "spec");
  const selectors = kind.endsWith("Binding")
    ? [getPath(spec, "resource")]
    : items(getPath(spec, kind === "WorkloadRebalancer" ? "workloads" : "resourceSelectors"));
  if (selectors.length === 0) return allResources(ownNamespace);
  const propagatesDeps = getPath(spec, "propagateDeps") === true ||
    object.metadata?.annotations?.[dependenciesAnnotation] !== undefined;
  return selectors.flatMap((selector) => {
    // The group ends at the first slash, as it does for the hub's controllers.
    const group = /^([^/]*)\//.exec(text(getPath(selector, "apiVersion")))?.[1] ?? "";
    const info = catalog.resources.find((each) => each.group === group && each.kind === getPath(selector, "kind"));
    const isClusterScoped = info?.namespaced === false;
    // A namespaced policy never selects a cluster-scoped object.
    if (isClusterScoped && ownNamespace !== "") return [];
    const namespace = isClusterScoped ? "" : ownNamespace || text(getPath(selector, "namespace"));
    return [
      // A kind that is not served yet may later be any resource of its group.
      { group, resource: info?.resource ?? "*", namespace, name: text(getPath(selector, "name")) },
      ...(propagatesDeps && !isClusterScoped ? dependencies : []).map((resource) => (
        { group: "", resource, namespace, name: "" }
      )),
    ];
  });
}

/** Lets a PropagationPolicy preempt a ClusterPropagationPolicy only if its last author may update those. */
function limitPreemption(
  { authorizer }: AdmissionDeps,
  { info, object, old }: AdmissionAttributes,
  context: WriteContext,
): void {
  if (info.kind !== "PropagationPolicy" || object === null) return;
  const metadata = object.metadata ??= {};
  const { [limitedPreemptionAnnotation]: _, ...annotations } = metadata.annotations ?? {};
  const isEdited = old === null || !equalJson(getPath(object, "spec"), getPath(old, "spec"));
  const isLimited = isEdited
    ? getPath(object, "spec", "preemption") === "Always" &&
      !authorizer.decide(context.user, resourceAttributes("update", clusterPolicies, "", "")).allowed
    : old.metadata?.annotations?.[limitedPreemptionAnnotation] !== undefined;
  if (isLimited) metadata.annotations = { ...annotations, [limitedPreemptionAnnotation]: "true" };
  else if (metadata.annotations !== undefined) metadata.annotations = annotations;
  if (isLimited && isEdited) {
    context.warnings.push("this policy preempts no ClusterPropagationPolicy, because you may not update those");
  }
}
