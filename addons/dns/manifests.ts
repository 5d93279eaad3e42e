import type { KubeObject } from "../../api/meta.ts";
import {
  clusterRoleBindings,
  clusterRoles,
  configMaps,
  deployments,
  type ResourceInfo,
  roleBindings,
  roles,
  serviceAccounts,
  services,
} from "../../api/resources.ts";
import { hollowNodeLabel } from "../../api/simulated.ts";
import { quietStartupAnnotations } from "../common/manifests.ts";

/** The default Corefile. Cluster names are never cached, so responses reflect changes immediately. */
export const defaultCorefile = `.:53 {
    errors
    health {
       lameduck 1s
    }
    ready
    kubernetes cluster.local in-addr.arpa ip6.arpa {
       pods insecure
       fallthrough in-addr.arpa ip6.arpa
       ttl 5
    }
    prometheus :9153
    forward . /etc/resolv.conf {
       max_concurrent 1000
    }
    cache 30
    loop
    reload
    loadbalance
}
`;

export interface DnsOptions {
  /** The tenth address of the Service range. */
  readonly clusterIP: string;
  readonly replicas: number;
  /** The address at which pods reach their machine. */
  readonly hostAddress?: string;
  /** Forces forwarding over TCP, for clusters whose pods cannot reach other networks over UDP. */
  readonly byTcp?: boolean;
}

const namespace = "kube-system";
const labels = { "k8s-app": "kube-dns" };
/** The Service keeps its pre-CoreDNS name, because dashboards and clients look for it. */
const service = "kube-dns";
export const dnsServiceKey = `${namespace}/${service}`;

/** Returns the cluster DNS objects in creation order, with the names that kubeadm uses. */
export function dnsObjects(place: DnsOptions): readonly (readonly [ResourceInfo, KubeObject])[] {
  const forward = "forward . /etc/resolv.conf {\n";
  const Corefile = place.byTcp === true
    ? defaultCorefile.replace(forward, `${forward}       force_tcp\n`)
    : defaultCorefile;
  const coredns = { kind: "ServiceAccount", name: "coredns", namespace };
  const group = "rbac.authorization.k8s.io";
  const rule = (apiGroup: string, resources: string[], verbs = ["list", "watch"]) => {
    return { apiGroups: [apiGroup], resources, verbs };
  };
  return [
    [serviceAccounts, object("v1", "ServiceAccount", { name: "coredns", namespace })],
    [
      clusterRoles,
      object(`${group}/v1`, "ClusterRole", { name: "system:coredns" }, {
        rules: [
          rule("", ["endpoints", "services", "pods", "namespaces"]),
          rule("discovery.k8s.io", ["endpointslices"]),
        ],
      }),
    ],
    [
      clusterRoleBindings,
      object(`${group}/v1`, "ClusterRoleBinding", { name: "system:coredns" }, {
        roleRef: { apiGroup: group, kind: "ClusterRole", name: "system:coredns" },
        subjects: [coredns],
      }),
    ],
    // Unlike CoreDNS, this server watches its ConfigMap and reports an invalid Corefile in an Event.
    [
      roles,
      object(`${group}/v1`, "Role", { name: "coredns", namespace }, {
        rules: [
          rule("", ["events"], ["create", "patch", "update"]),
          { ...rule("", ["configmaps"], ["get", "list", "watch"]), resourceNames: ["coredns"] },
        ],
      }),
    ],
    [
      roleBindings,
      object(`${group}/v1`, "RoleBinding", { name: "coredns", namespace }, {
        roleRef: { apiGroup: group, kind: "Role", name: "coredns" },
        subjects: [coredns],
      }),
    ],
    [configMaps, object("v1", "ConfigMap", { name: "coredns", namespace }, { data: { Corefile } })],
    [services, serviceObject(place)],
    [deployments, deployment(place)],
  ];
}

function serviceObject({ clusterIP }: DnsOptions): KubeObject {
  const metadata = {
    name: service,
    namespace,
    labels: { ...labels, "kubernetes.io/cluster-service": "true", "kubernetes.io/name": "CoreDNS" },
    annotations: { "prometheus.io/port": "9153", "prometheus.io/scrape": "true" },
  };
  return object("v1", "Service", metadata, {
    spec: {
      selector: labels,
      clusterIP,
      ports: [
        { name: "dns", port: 53, protocol: "UDP", targetPort: 53 },
        { name: "dns-tcp", port: 53, protocol: "TCP", targetPort: 53 },
        { name: "metrics", port: 9153, protocol: "TCP", targetPort: 9153 },
      ],
    },
  });
}

function object(apiVersion: string, kind: string, metadata: Fields, more: Fields = {}): KubeObject {
  return { apiVersion, kind, metadata, ...more };
}

type Fields = Readonly<Record<string, unknown>>;

/** With up to three replicas, no pod is stopped until its successor has accepted the Corefile. */
export const rollingUpdate = { maxUnavailable: "25%" } as const;
/** A pod that waits unready with a refused Corefile must not be restarted, because it may have to take over at once. */
export const startupFailuresMax = 100_000_000;

function deployment({ replicas, hostAddress }: DnsOptions): KubeObject {
  const http = (path: string, port: number) => ({ httpGet: { path, port, scheme: "HTTP" } });
  return object("apps/v1", "Deployment", { name: "coredns", namespace, labels }, {
    spec: {
      replicas,
      strategy: { type: "RollingUpdate", rollingUpdate },
      selector: { matchLabels: labels },
      template: {
        metadata: { labels, annotations: quietStartupAnnotations },
        spec: {
          serviceAccountName: "coredns",
          priorityClassName: "system-cluster-critical",
          // Names outside the cluster are forwarded to the machine's own resolvers.
          dnsPolicy: "Default",
          tolerations: [
            { key: "CriticalAddonsOnly", operator: "Exists" },
            { key: "node-role.kubernetes.io/control-plane", effect: "NoSchedule" },
          ],
          affinity: {
            nodeAffinity: {
              requiredDuringSchedulingIgnoredDuringExecution: {
                nodeSelectorTerms: [{ matchExpressions: [{ key: hollowNodeLabel, operator: "DoesNotExist" }] }],
              },
            },
            podAntiAffinity: {
              preferredDuringSchedulingIgnoredDuringExecution: [{
                weight: 100,
                podAffinityTerm: { labelSelector: { matchLabels: labels }, topologyKey: "kubernetes.io/hostname" },
              }],
            },
          },
          containers: [{
            name: "coredns",
            image: "sauropod.dev/dns:1",
            args: ["-conf", "/etc/coredns/Corefile"],
            ...hostAddress !== undefined && { env: [{ name: "HOST_ADDRESS", value: hostAddress }] },
            resources: { limits: { memory: "256Mi" }, requests: { cpu: "100m", memory: "70Mi" } },
            ports: [
              { containerPort: 53, name: "dns", protocol: "UDP" },
              { containerPort: 53, name: "dns-tcp", protocol: "TCP" },
              { containerPort: 9153, name: "metrics", protocol: "TCP" },
            ],
            volumeMounts: [{ name: "config-volume", mountPath: "/etc/coredns", readOnly: true }],
            startupProbe: {
              ...http("/ready", 8181),
              periodSeconds: 1,
              timeoutSeconds: 30,
              failureThreshold: startupFailuresMax,
            },
            livenessProbe: { ...http("/health", 8080), periodSeconds: 10, timeoutSeconds: 30, failureThreshold: 6 },
            readinessProbe: { ...http("/ready", 8181), periodSeconds: 5, timeoutSeconds: 10, failureThreshold: 3 },
            securityContext: {
              allowPrivilegeEscalation: false,
              // DAC_OVERRIDE is needed because unbundled builds mount sources owned by the cluster's creator.
              capabilities: { add: ["NET_BIND_SERVICE", "DAC_OVERRIDE"], drop: ["ALL"] },
              readOnlyRootFilesystem: true,
            },
          }],
          volumes: [{
            name: "config-volume",
            configMap: { name: "coredns", items: [{ key: "Corefile", path: "Corefile" }] },
          }],
        },
      },
    },
  });
}
