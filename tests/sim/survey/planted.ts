/** Applications with one weakness each, and for each a twin that differs only in not having it. */
import { hostLabel, zoneLabel } from "../../kit/objects.ts";
import { budget, type Changes, labelSelector, node, service, spreadOver, web } from "./manifests.ts";

export interface Planted {
  /** The name is also that of its namespace. */
  readonly name: string;
  readonly weak: readonly object[];
  readonly twin: readonly object[];
  /** Every finding of the weak application, as `severity: cause`. */
  readonly findings: readonly string[];
  /** The cluster that it needs in the place of stand-in nodes. */
  readonly dump?: readonly object[];
}

function application(changes?: Changes, ...others: object[]): object[] {
  return [web(changes), service(), budget(), ...others];
}

const sound = application();
const noSurge = { strategy: { rollingUpdate: { maxSurge: 0, maxUnavailable: 1 } } };
const apartBy = (topologyKey: string) => ({
  podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey, labelSelector }] },
});
const apart = apartBy(zoneLabel);
const hostPort = (port: number) => ({ ports: [{ name: "http", containerPort: 8080, hostPort: port }] });
const members = (pod?: object) => web({ kind: "StatefulSet", spec: { replicas: 3 }, ...pod && { pod } });
const liveness = { livenessProbe: { httpGet: { port: "http" }, periodSeconds: 5 } };
const slow = { "sauropod.dev/start-time": "40s" };
const sleeping = (seconds: number) => ({ lifecycle: { preStop: { exec: { command: ["sleep", `${seconds}`] } } } });
const requesting = (cpu: string) => ({
  spec: { replicas: 3, ...noSurge },
  container: { resources: { requests: { cpu } } },
});
const mounting = { pod: { volumes: [{ name: "files", persistentVolumeClaim: { claimName: "files" } }] } };

function quota(pods: number): object {
  return { apiVersion: "v1", kind: "ResourceQuota", metadata: { name: "pods" }, spec: { hard: { pods } } };
}

function claim(mode: string): object {
  const spec = {
    storageClassName: mode.toLowerCase(),
    accessModes: [mode],
    resources: { requests: { storage: "1Gi" } },
  };
  return { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "files" }, spec };
}

function autoscaler(minReplicas: number, maxReplicas: number): object {
  const spec = { minReplicas, maxReplicas, scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "web" } };
  return { apiVersion: "autoscaling/v2", kind: "HorizontalPodAutoscaler", metadata: { name: "web" }, spec };
}

function webhook(fields: object = {}): object {
  const hook = {
    name: "pods.example.com",
    admissionReviewVersions: ["v1"],
    sideEffects: "None",
    clientConfig: { service: { namespace: "NAMESPACE", name: "web", port: 8080 } },
    rules: [{ operations: ["CREATE"], apiGroups: [""], apiVersions: ["v1"], resources: ["pods"] }],
    ...fields,
  };
  const kind = "ValidatingWebhookConfiguration";
  return { apiVersion: "admissionregistration.k8s.io/v1", kind, metadata: { name: "NAMESPACE" }, webhooks: [hook] };
}

function ingress(number: number): object {
  const spec = { defaultBackend: { service: { name: "web", port: { number } } } };
  return { apiVersion: "networking.k8s.io/v1", kind: "Ingress", metadata: { name: "web" }, spec };
}

function httpRoute(port: number): object {
  const spec = { rules: [{ backendRefs: [{ name: "web", port }] }] };
  return { apiVersion: "gateway.networking.k8s.io/v1", kind: "HTTPRoute", metadata: { name: "web" }, spec };
}

const udp = {
  ports: [{ name: "dns", containerPort: 53, protocol: "UDP" }],
  readinessProbe: { exec: { command: ["true"] } },
};
const udpService = service({ ports: [{ port: 53, protocol: "UDP" }] });
const balanced = service({ type: "LoadBalancer", externalTrafficPolicy: "Local" });
const twoZones = {
  affinity: {
    nodeAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: {
        nodeSelectorTerms: [{ matchExpressions: [{ key: zoneLabel, operator: "In", values: ["zone-b", "zone-c"] }] }],
      },
    },
  },
};

function strictSpread(fields: object): Changes {
  const constraint = spreadOver(zoneLabel, { whenUnsatisfiable: "DoNotSchedule", ...fields });
  return { spec: { replicas: 3 }, pod: { topologySpreadConstraints: [constraint] } };
}

/** Returns a Deployment of one pod that has the labels of `web` besides one of its own. */
function single(name: string, topologySpreadConstraints: readonly object[] | undefined): object {
  const labels = { ...labelSelector.matchLabels, name };
  const spec = { replicas: 1, selector: { matchLabels: labels } };
  return { ...web({ spec, labels, pod: { topologySpreadConstraints } }), metadata: { name } };
}

function avoiding(fields: object): Changes {
  const preferred = [{ weight: 100, podAffinityTerm: { topologyKey: zoneLabel, labelSelector, ...fields } }];
  const affinity = { podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: preferred } };
  return { pod: { topologySpreadConstraints: undefined, affinity } };
}

const server = { name: "server", image: "a", ports: [{ containerPort: 8080 }], ...sleeping(5) };
const exporter = { name: "exporter", image: "b", readinessProbe: { tcpSocket: { port: 9100 } } };

export const planted: readonly Planted[] = [
  {
    name: "budget-of-zero",
    weak: [web(), service(), budget({ maxUnavailable: 0 })],
    twin: sound,
    findings: ["error: budget blocks"],
  },
  {
    name: "anti-affinity-blocks-surge",
    weak: application({ spec: { replicas: 3 }, pod: { affinity: apart } }),
    twin: application({ spec: { replicas: 2 }, pod: { affinity: apart } }),
    findings: ["error: step fails", "warning: spread blocks"],
  },
  {
    name: "host-port-blocks-surge",
    weak: application({
      spec: { replicas: 6, strategy: { rollingUpdate: { maxUnavailable: 0 } } },
      container: hostPort(9001),
    }),
    twin: application({ container: hostPort(9002) }),
    findings: ["error: step fails", "warning: spread blocks"],
  },
  {
    name: "recreate",
    weak: application({ spec: { strategy: { type: "Recreate" } } }),
    twin: sound,
    findings: ["error: rollout stops all replicas"],
  },
  {
    name: "one-zone",
    weak: application({
      pod: { nodeSelector: { [zoneLabel]: "zone-b" }, topologySpreadConstraints: [spreadOver(hostLabel)] },
    }),
    twin: sound,
    findings: ["error: replicas in one zone"],
  },
  {
    name: "one-replica",
    weak: application({ spec: { replicas: 1 } }),
    twin: sound,
    findings: ["error: single replica"],
  },
  {
    name: "no-probe",
    weak: application({ container: { readinessProbe: undefined } }),
    twin: sound,
    findings: ["error: no readiness probe"],
  },
  {
    name: "no-hook",
    weak: application({ container: { lifecycle: undefined } }),
    twin: sound,
    findings: ["warning: no preStop"],
  },
  {
    name: "two-budgets",
    weak: [...sound, budget({ minAvailable: 1 }, "other")],
    twin: sound,
    findings: ["error: budgets overlap"],
  },
  { name: "quota", weak: [...sound, quota(2)], twin: [...sound, quota(5)], findings: ["error: quota blocks"] },
  {
    name: "no-zone-spread",
    weak: application({ pod: { topologySpreadConstraints: [spreadOver(hostLabel)] } }),
    twin: sound,
    findings: ["error: replicas in one zone"],
  },
  { name: "no-budget", weak: [web(), service()], twin: sound, findings: ["error: no budget"] },
  {
    name: "budget-selects-nothing",
    weak: [web(), service(), budget({ maxUnavailable: 1, selector: { matchLabels: { app: "wbe" } } })],
    twin: sound,
    findings: ["error: budget selects nothing"],
  },
  {
    name: "budget-of-all",
    weak: [web(), service(), budget({ maxUnavailable: "100%" })],
    twin: sound,
    findings: ["error: budget allows too much"],
  },
  {
    name: "budget-allows-two-of-three",
    weak: [members(), service(), budget({ minAvailable: 1 })],
    twin: [members(), service(), budget({ minAvailable: 2 })],
    findings: ["warning: budget allows too much"],
  },
  {
    name: "majority-in-one-zone",
    weak: [
      members({ ...twoZones, topologySpreadConstraints: [spreadOver(zoneLabel), spreadOver(hostLabel)] }),
      service(),
      budget({ minAvailable: 2 }),
    ],
    twin: [members(), service(), budget({ minAvailable: 2 })],
    findings: ["error: quorum lost"],
  },
  {
    name: "no-room",
    weak: application(requesting("3")),
    twin: application(requesting("2")),
    findings: ["error: no room"],
    dump: ["a", "b", "c"].map((zone) => node(`node-${zone}`, zone, "4")),
  },
  {
    name: "do-not-schedule",
    weak: application(strictSpread({})),
    twin: application(strictSpread({ nodeTaintsPolicy: "Honor" })),
    findings: ["warning: spread blocks"],
  },
  {
    name: "shared-disk",
    weak: application(mounting, claim("ReadWriteOnce")),
    twin: application(mounting, claim("ReadWriteMany")),
    findings: ["error: volume blocks"],
  },
  {
    name: "surge-shares-disk",
    weak: application({ ...mounting, spec: { replicas: 1 } }, claim("ReadWriteOnce")),
    twin: sound,
    findings: ["error: single replica", "error: volume blocks"],
  },
  {
    name: "slow-sidecar",
    weak: application({
      pod: { initContainers: [{ name: "s", image: "a", restartPolicy: "Always", ...sleeping(40) }] },
    }),
    twin: application({
      pod: { initContainers: [{ name: "s", image: "a", restartPolicy: "Always", ...sleeping(4) }] },
    }),
    findings: ["error: grace period too short"],
  },
  {
    name: "short-grace",
    weak: application({ pod: { terminationGracePeriodSeconds: 5 }, container: sleeping(15) }),
    twin: application({ container: sleeping(15) }),
    findings: ["error: grace period too short"],
  },
  {
    name: "slow-start",
    weak: application({ annotations: slow, container: liveness }),
    twin: application({
      annotations: slow,
      container: { ...liveness, startupProbe: { ...liveness.livenessProbe, failureThreshold: 12 } },
    }),
    findings: ["error: slow start"],
  },
  {
    name: "own-webhook",
    weak: [...sound, webhook()],
    twin: [
      ...sound,
      webhook({ objectSelector: { matchExpressions: [{ key: "app", operator: "NotIn", values: ["web"] }] } }),
    ],
    findings: ["error: webhook blocks its own pods"],
  },
  {
    name: "internal-local",
    weak: [web(), service({ internalTrafficPolicy: "Local" }), budget()],
    twin: [web(), service({ trafficDistribution: "PreferSameZone" }), budget()],
    findings: ["error: local traffic policy"],
  },
  {
    name: "external-local",
    weak: [web(), balanced, budget()],
    twin: [web({ container: sleeping(15) }), balanced, budget()],
    findings: ["warning: local traffic policy"],
  },
  {
    name: "publishes-unready",
    weak: [web(), service({ publishNotReadyAddresses: true }), budget()],
    twin: sound,
    findings: ["error: unready pods published"],
  },
  {
    name: "probe-port",
    weak: application({ container: { readinessProbe: { httpGet: { port: "htpp" } } } }),
    twin: sound,
    findings: ["error: probe port matches nothing"],
  },
  {
    name: "target-port",
    weak: [web(), service({ ports: [{ port: 80, targetPort: "web" }] }), budget()],
    twin: [web(), service({ ports: [{ port: 80, targetPort: "http" }] }), budget()],
    findings: ["error: port matches nothing"],
  },
  {
    name: "selector",
    weak: [web(), service({ selector: { app: "wbe" } }), budget()],
    twin: sound,
    findings: ["error: selector matches nothing"],
  },
  {
    name: "single-consumer",
    weak: [web({ spec: { replicas: 1 } })],
    twin: [web(), budget()],
    findings: ["error: single replica"],
  },
  {
    name: "no-spread",
    weak: application({ pod: { topologySpreadConstraints: undefined } }),
    twin: sound,
    findings: ["error: replicas on one node", "error: replicas in one zone"],
  },
  {
    name: "misspelt-key",
    weak: application({ pod: { topologySpreadConstraints: [spreadOver(`${zoneLabel}s`), spreadOver(hostLabel)] } }),
    twin: sound,
    findings: ["error: replicas on one node", "error: replicas in one zone"],
  },
  {
    name: "other-namespace",
    weak: application(avoiding({ namespaces: ["staging"] })),
    twin: application(avoiding({})),
    findings: ["error: replicas on one node", "error: replicas in one zone"],
  },
  {
    name: "only-sidecar-probed",
    weak: application({ pod: { containers: [server, exporter] } }),
    twin: application({
      pod: { containers: [{ ...server, readinessProbe: { tcpSocket: { port: 8080 } } }, exporter] },
    }),
    findings: ["warning: no readiness probe"],
  },
  {
    name: "blue-and-green",
    weak: [...["blue", "green"].map((name) => single(name, undefined)), service()],
    twin: [...["blue", "green"].map((name) => single(name, [spreadOver(zoneLabel)])), service()],
    findings: ["one node", "one node", "one zone", "one zone"].map((place) =>
      `error: replicas ${place === "one node" ? "on" : "in"} ${place}`
    ),
  },
  {
    name: "apart-only-by-node",
    weak: application({
      spec: { replicas: 3 },
      pod: { topologySpreadConstraints: undefined, affinity: apartBy(hostLabel) },
    }),
    twin: application({ spec: { replicas: 3 }, pod: { affinity: apartBy(hostLabel) } }),
    findings: ["warning: replicas in one zone"],
  },
  {
    name: "numbered-ports",
    weak: [
      web({ container: { image: "a", readinessProbe: { httpGet: { port: 8081 } } } }),
      service({ ports: [{ port: 80 }] }),
      budget(),
    ],
    twin: [
      web({ container: { args: ["--admin=:8081"], readinessProbe: { httpGet: { port: 8081 } } } }),
      service(),
      budget(),
    ],
    findings: ["warning: probe port matches nothing", "warning: port matches nothing"],
  },
  {
    name: "autoscaler-minimum",
    weak: [...sound, autoscaler(1, 4)],
    twin: [...sound, autoscaler(2, 4)],
    findings: ["error: single replica"],
  },
  {
    name: "autoscaler-maximum",
    weak: [...sound, quota(5), autoscaler(2, 8)],
    twin: [...sound, quota(5), autoscaler(2, 4)],
    findings: ["error: quota blocks"],
  },
  {
    name: "ingress-port",
    weak: [...sound, ingress(80)],
    twin: [...sound, ingress(8080)],
    findings: ["error: route matches nothing"],
  },
  {
    name: "route-port",
    weak: [...sound, httpRoute(80)],
    twin: [...sound, httpRoute(8080)],
    findings: ["error: route matches nothing"],
  },
  {
    name: "udp-without-probe",
    weak: [web({ container: { ...udp, readinessProbe: undefined } }), udpService, budget()],
    twin: [web({ container: udp }), udpService, budget()],
    findings: ["error: no readiness probe"],
  },
  {
    name: "tolerates-lost-node",
    weak: application({ pod: { tolerations: [{ operator: "Exists", effect: "NoExecute" }] } }),
    twin: sound,
    findings: ["warning: never replaced"],
  },
];
