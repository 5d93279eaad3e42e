import type { ResourceInfo } from "../../api/resources.ts";
import type { PolicyRule } from "../authz/policy_rule.ts";
import {
  accessReviewRule,
  clusterRole,
  type DefaultRole,
  emptyRule,
  eventRule,
  readVerbs,
  readWriteVerbs,
  rule,
  tokenReviewRule,
} from "./role_terms.ts";

/** Subresources that the controllers' role must not grant: they run commands, read output or issue tokens. */
const notForControllers: ReadonlySet<string> = new Set(["attach", "exec", "log", "portforward", "proxy", "token"]);

/** Returns one rule per group that lists every resource. A `*` would include the excluded subresources. */
function everyResource(stored: readonly ResourceInfo[]): PolicyRule[] {
  const byGroup = new Map<string, string[]>();
  for (const info of stored) {
    const names = byGroup.get(info.group) ?? [];
    names.push(info.resource);
    for (const sub of info.subresources) if (!notForControllers.has(sub)) names.push(`${info.resource}/${sub}`);
    byGroup.set(info.group, names);
  }
  return [...byGroup].map(([group, names]) => ({
    ...emptyRule,
    verbs: readWriteVerbs.split(" "),
    apiGroups: [group],
    resources: [...new Set(names)].sort(),
  }));
}

/** Roles that upstream does not have. */
export function sauropodRoles(stored: readonly ResourceInfo[]): DefaultRole[] {
  return [
    // Upstream has one role per controller; here all are authorized as the controller manager.
    clusterRole("system:sauropod:controllers", [
      ...everyResource(stored),
      // Lets garbage collection and namespace deletion handle any kind, including future CRDs. Unlike upstream, this
      // omits `get`, which on some subresources runs commands or reads output.
      rule("delete deletecollection list patch update watch", "*", "*"),
      // The disruption controller reads the expected replica count from the scale subresource.
      rule("get", "*", "*/scale"),
      rule("get", "custom.metrics.k8s.io", "*"),
      rule("create", "snapshot.storage.k8s.io", "volumesnapshotcontents"),
      rule("escalate", "rbac.authorization.k8s.io", "clusterroles"),
      rule("approve attest sign", "certificates.k8s.io", "signers"),
    ]),
    // One process simulates many kubelets, so it has a kubelet's permissions for all nodes.
    clusterRole("system:sauropod:hollow-nodes", [
      rule(readVerbs, "core", "nodes pods services"),
      rule("get", "core", "configmaps persistentvolumeclaims persistentvolumes secrets"),
      rule("create patch update", "core", "nodes"),
      rule("create get patch update", "coordination.k8s.io", "leases"),
      rule("patch update", "core", "nodes/status pods/status"),
      rule("delete", "core", "pods"),
      eventRule,
      tokenReviewRule,
      accessReviewRule,
    ]),
    // Our proxy also enforces NetworkPolicies, which upstream leaves to a network plug-in.
    clusterRole("system:sauropod:proxy", [
      rule(readVerbs, "core", "namespaces pods services"),
      rule(readVerbs, "networking.k8s.io", "networkpolicies"),
    ]),
  ];
}
