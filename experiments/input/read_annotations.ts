/** Lists the annotations that Sauropod reads. A published object keeps these, because they can change an answer. */

/** Each entry is a name, in which `*` stands for any text. */
const readAnnotations: readonly string[] = [
  "sauropod.dev/*",
  // Workloads and their pods.
  "autoscaling.alpha.kubernetes.io/*",
  "batch.kubernetes.io/*",
  "cluster-autoscaler.kubernetes.io/*",
  "controller.kubernetes.io/*",
  "deployment.kubernetes.io/*",
  "deprecated.daemonset.template.generation",
  "helm.sh/hook",
  "helm.sh/hook-delete-policy",
  "helm.sh/hook-weight",
  "helm.sh/resource-policy",
  "kubectl.kubernetes.io/default-container",
  "kubectl.kubernetes.io/restartedAt",
  "kubernetes.io/config.*",
  "meta.helm.sh/release-name",
  "meta.helm.sh/release-namespace",
  "resource.kubernetes.io/extended-resource-claim",
  "resource.kubernetes.io/pod-claim-name",
  // Gangs.
  "kueue.x-k8s.io/pod-group-name",
  "kueue.x-k8s.io/pod-group-total-count",
  "kueue.x-k8s.io/workload",
  "scheduling.k8s.io/group-name",
  "scheduling.volcano.sh/group-min-member",
  "scheduling.volcano.sh/group-name",
  // Admission.
  "container.apparmor.security.beta.kubernetes.io/*",
  "container.seccomp.security.alpha.kubernetes.io/*",
  "kubernetes.io/enforce-mountable-secrets",
  "kubernetes.io/limit-ranger",
  "kubernetes.io/service-account.*",
  "openshift.io/node-selector",
  "rbac.authorization.kubernetes.io/autoupdate",
  "scheduler.alpha.kubernetes.io/*",
  "seccomp.security.alpha.kubernetes.io/pod",
  "vpaUpdates",
  // Webhooks that inject containers.
  "*inject",
  "*injection",
  "config.linkerd.io/proxy-cpu-*",
  "config.linkerd.io/proxy-memory-*",
  "sidecar.istio.io/proxyCPU*",
  "sidecar.istio.io/proxyMemory*",
  // Nodes and storage.
  "csi.alpha.kubernetes.io/node-id",
  "csi.volume.kubernetes.io/nodeid",
  "node.alpha.kubernetes.io/ttl",
  "pv.kubernetes.io/*",
  "snapshot.storage.kubernetes.io/*",
  "storage.alpha.kubernetes.io/migrated-plugins",
  "storageclass.beta.kubernetes.io/is-default-class",
  "storageclass.kubernetes.io/is-default-class",
  "volume.beta.kubernetes.io/storage-*",
  "volume.kubernetes.io/*",
  "volumes.kubernetes.io/controller-managed-attach-detach",
  // Services and Ingresses.
  "control-plane.alpha.kubernetes.io/leader",
  "endpoints.kubernetes.io/*",
  "ingressclass.kubernetes.io/is-default-class",
  "kubernetes.io/ingress.class",
  "service.beta.kubernetes.io/load-balancer-source-ranges",
  "service.kubernetes.io/topology*",
  // The add-ons.
  "api-approved.kubernetes.io",
  "fluentbit.io/exclude",
  "prometheus.io/port",
  "prometheus.io/scheme",
  "prometheus.io/scrape",
  ...[
    "app-root",
    "backend-protocol",
    "canary",
    "force-ssl-redirect",
    "permanent-redirect",
    "proxy-body-size",
    "proxy-read-timeout",
    "proxy-send-timeout",
    "rewrite-target",
    "ssl-redirect",
    "temporal-redirect",
    "upstream-vhost",
    "use-regex",
  ].map((name) => `nginx.ingress.kubernetes.io/${name}`),
];

const pattern = new RegExp(
  `^(${readAnnotations.map((name) => name.split("*").map(RegExp.escape).join(".*")).join("|")})$`,
);

export function isReadAnnotation(name: string): boolean {
  return pattern.test(name);
}

/** The ingress add-on refuses an Ingress that has an access rule which it does not know, whatever its value. */
export function isReadByName(name: string): boolean {
  return name.startsWith("nginx.ingress.kubernetes.io/");
}
