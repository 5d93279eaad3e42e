import {
  aggregatedClusterRole,
  clusterRole,
  type DefaultRole,
  nonResourceRule,
  readVerbs,
  readWriteVerbs,
  rule,
  writeVerbs,
} from "./role_terms.ts";

export const userRoles: readonly DefaultRole[] = [
  clusterRole("cluster-admin", [rule("*", "*", "*"), nonResourceRule("*", "*")]),
  aggregatedClusterRole("admin", ""),
  aggregatedClusterRole("edit", "admin"),
  aggregatedClusterRole("view", "edit"),
  clusterRole("system:aggregate-to-admin", [
    rule("create", "authorization.k8s.io", "localsubjectaccessreviews"),
    rule(readWriteVerbs, "rbac.authorization.k8s.io", "rolebindings roles"),
  ], "admin"),
  clusterRole("system:aggregate-to-edit", [
    rule(readVerbs, "core", "pods/attach pods/exec pods/portforward pods/proxy secrets services/proxy"),
    rule("impersonate", "core", "serviceaccounts"),
    rule(writeVerbs, "core", "pods pods/attach pods/exec pods/portforward pods/proxy"),
    rule("create", "core", "pods/eviction"),
    rule(
      writeVerbs,
      "core",
      "configmaps events persistentvolumeclaims replicationcontrollers replicationcontrollers/scale secrets " +
        "serviceaccounts services services/proxy",
    ),
    rule("create", "core", "serviceaccounts/token"),
    rule(
      writeVerbs,
      "apps",
      "daemonsets deployments deployments/rollback deployments/scale replicasets replicasets/scale statefulsets " +
        "statefulsets/scale",
    ),
    rule(writeVerbs, "autoscaling", "horizontalpodautoscalers"),
    rule(writeVerbs, "batch", "cronjobs jobs"),
    rule(
      writeVerbs,
      "extensions",
      "daemonsets deployments deployments/rollback deployments/scale ingresses networkpolicies replicasets " +
        "replicasets/scale replicationcontrollers/scale",
    ),
    rule(writeVerbs, "policy", "poddisruptionbudgets"),
    rule(writeVerbs, "networking.k8s.io", "ingresses networkpolicies"),
    rule(readWriteVerbs, "coordination.k8s.io", "leases"),
  ], "edit"),
  clusterRole("system:aggregate-to-view", [
    rule(
      readVerbs,
      "core",
      "configmaps endpoints persistentvolumeclaims persistentvolumeclaims/status pods replicationcontrollers " +
        "replicationcontrollers/scale serviceaccounts services services/status",
    ),
    rule(
      readVerbs,
      "core",
      "bindings events limitranges namespaces/status pods/log pods/status replicationcontrollers/status " +
        "resourcequotas resourcequotas/status",
    ),
    rule(readVerbs, "core", "namespaces"),
    rule(readVerbs, "discovery.k8s.io", "endpointslices"),
    rule(
      readVerbs,
      "apps",
      "controllerrevisions daemonsets daemonsets/status deployments deployments/scale deployments/status replicasets " +
        "replicasets/scale replicasets/status statefulsets statefulsets/scale statefulsets/status",
    ),
    rule(readVerbs, "autoscaling", "horizontalpodautoscalers horizontalpodautoscalers/status"),
    rule(readVerbs, "batch", "cronjobs cronjobs/status jobs jobs/status"),
    rule(
      readVerbs,
      "extensions",
      "daemonsets daemonsets/status deployments deployments/scale deployments/status ingresses ingresses/status " +
        "networkpolicies replicasets replicasets/scale replicasets/status replicationcontrollers/scale",
    ),
    rule(readVerbs, "policy", "poddisruptionbudgets poddisruptionbudgets/status"),
    rule(readVerbs, "networking.k8s.io", "ingresses ingresses/status networkpolicies"),
  ], "view"),
  clusterRole("system:basic-user", [
    rule("create", "authorization.k8s.io", "selfsubjectaccessreviews selfsubjectrulesreviews"),
    rule("create", "authentication.k8s.io", "selfsubjectreviews"),
  ]),
  clusterRole("system:discovery", [
    nonResourceRule(
      "get",
      "/api /api/* /apis /apis/* /healthz /livez /openapi /openapi/* /readyz /version /version/",
    ),
  ]),
  clusterRole("system:public-info-viewer", [nonResourceRule("get", "/healthz /livez /readyz /version /version/")]),
  clusterRole("system:monitoring", [
    nonResourceRule("get", "/healthz /healthz/* /livez /livez/* /metrics /metrics/slis /readyz /readyz/*"),
  ]),
];
