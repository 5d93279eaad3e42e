/** These objects must exist before the hub's controllers start: Karmada's CRDs, and the roles that may read them. */
import { aggregatedRole, type Manifest, manifest, rule } from "../../addons/common/manifests.ts";
import { namespaces } from "../../api/resources.ts";
import { credentialsNamespace, executionNamespace } from "../core/names.ts";
import * as resources from "../resources.ts";
import { multiclusterDefinitions } from "./multicluster.ts";
import { overrideSpec, propagationSpec } from "./policies.ts";
import {
  anyObject,
  boolean,
  conditionColumn,
  conditions,
  count,
  crdBuilder,
  list,
  listOf,
  object,
  oneOf,
  string,
  stringMap,
  strings,
  taintEffect,
  text,
  time,
  withDescription,
  withUnsupportedFields,
} from "./schema.ts";

const definition = crdBuilder();

/** The length limit leaves room for the prefix of the member's execution namespace. */
const memberName = text(63 - executionNamespace("").length, "[a-z0-9]([-a-z0-9]*[a-z0-9])?");

const cluster = object({
  metadata: object({ name: memberName }),
  "spec!": withUnsupportedFields(
    { impersonatorSecretRef: anyObject, proxyHeader: stringMap, resourceModels: listOf(anyObject) },
    object({
      id: string,
      "syncMode!": oneOf("Push"),
      "apiEndpoint!": text(2_048, "https://.+"),
      "secretRef!": object({ "namespace!": oneOf(credentialsNamespace), "name!": string }),
      insecureSkipTLSVerification: boolean,
      proxyURL: string,
      provider: string,
      region: string,
      zone: string,
      zones: strings,
      taints: listOf(object({ "key!": string, value: string, "effect!": taintEffect, timeAdded: time })),
    }),
  ),
  status: object({
    kubernetesVersion: string,
    conditions,
    nodeSummary: object({ totalNum: count, readyNum: count }),
    resourceSummary: object({ allocatable: stringMap, allocated: stringMap }),
  }),
});

const propagationPolicy = withDescription(
  "Selects objects of the hub, and says which members get them.",
  object({ "spec!": propagationSpec, status: object({ conditions }) }),
);
const overridePolicy = withDescription("Changes objects on their way to a member.", object({ "spec!": overrideSpec }));

/** Slashes are forbidden, because they could make the template key collide with another object's. */
const keyPart = text(1_024, "[^/]+");
const reference = object({ "apiVersion!": string, "kind!": keyPart, namespace: string, "name!": keyPart, uid: string });

// Only the hub writes bindings and Works, and often, so these schemas cover only fields that are read unchecked.
const binding = withDescription(
  "The hub's decision on where one object goes.",
  object({ "spec!": { ...object({ "resource!": reference }), ...anyObject }, status: anyObject }),
);
const work = withDescription(
  "One object as one member gets it.",
  object({
    "spec!": object({
      "workload!": object({ "manifests!": { ...list(anyObject, 1), minItems: 1 } }),
      suspendDispatching: boolean,
      preserveResourcesOnDeletion: boolean,
      "resource!": string,
      replicas: count,
      removing: withDescription("The object is being deleted from the member.", boolean),
    }),
    status: anyObject,
  }),
);

const rebalancer = withDescription(
  "Places workloads anew, without regard to where they are.",
  object({
    "spec!": object({ "workloads!": { ...listOf(reference), minItems: 1 }, ttlSecondsAfterFinished: count }),
    status: anyObject,
  }),
);

const bindingColumns = { Scheduled: conditionColumn("Scheduled"), FullyApplied: conditionColumn("FullyApplied") };
const policyColumns = {
  "Conflict-Resolution": ".spec.conflictResolution",
  Priority: ".spec.priority",
  Scheduled: conditionColumn("Scheduled"),
};

export function hubManifests(): Manifest[] {
  const { propagationPolicies: policies, resourceBindings: bindings } = resources;
  return [
    manifest(namespaces, { name: credentialsNamespace }),
    definition(resources.clusters, withDescription("A member of the federation.", cluster), {
      Version: ".status.kubernetesVersion",
      Mode: ".spec.syncMode",
      Ready: conditionColumn("Ready"),
    }),
    definition(policies, propagationPolicy, policyColumns),
    definition(resources.clusterPropagationPolicies, propagationPolicy, policyColumns),
    definition(resources.overridePolicies, overridePolicy, {}),
    definition(resources.clusterOverridePolicies, overridePolicy, {}),
    definition(bindings, binding, bindingColumns),
    definition(resources.clusterResourceBindings, binding, bindingColumns),
    definition(resources.works, work, {
      "Workload-Kind": ".spec.workload.manifests[*].kind",
      Applied: conditionColumn("Applied"),
    }),
    definition(resources.workloadRebalancers, rebalancer, {}),
    ...multiclusterDefinitions,
    // The default roles exclude Works, which hold copies of Secrets, and overrides, whose results bypass hub admission.
    aggregatedRole("view", "system:federation-reader", [
      rule("get list watch", policies.group, policies.resource),
      rule("get list watch", bindings.group, bindings.resource),
    ]),
    aggregatedRole("edit", "system:federation-writer", [
      rule("create delete deletecollection patch update", policies.group, policies.resource),
    ]),
  ];
}
