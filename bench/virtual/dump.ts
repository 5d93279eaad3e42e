/** Generates a cluster's dump as `kubectl get -o yaml` prints it, with all that the API and the kubelets add to objects. */
import { dump } from "js-yaml";
import type { Node, ObjectMeta, PodSpec, VolumeMount } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";

const time = "2026-01-31T12:00:00Z";
const replicas = 14;
/** With the pods of two DaemonSets, each node has 30. */
const replicasPerNode = 28;
const daemonSets = ["logs", "proxy"];

export function digest(n: number): string {
  return (Math.imul(n + 1, 0x9e3779b1) >>> 0).toString(16).padStart(8, "0");
}

export function metadataOf(name: string, n: number, more: object): ObjectMeta {
  const uid = `${digest(n)}-0000-4000-8000-${String(n).padStart(12, "0")}`;
  return { creationTimestamp: time, name, resourceVersion: `${1_000 + n}`, uid, ...more };
}

function ownedBy(kind: string, name: string): object {
  const reference = {
    apiVersion: "apps/v1",
    blockOwnerDeletion: true,
    controller: true,
    kind,
    name,
    uid: `uid-${name}`,
  };
  return { ownerReferences: [reference] };
}

export function node(i: number): Node {
  const name = `node-${i}`;
  const labels = {
    "eks.amazonaws.com/nodegroup": `pool-${i % 4}`,
    "kubernetes.io/hostname": name,
    "kubernetes.io/os": "linux",
    "topology.kubernetes.io/zone": `zone-${"abc".charAt(i % 3)}`,
  };
  const resources = { cpu: "15890m", "ephemeral-storage": "76224326324", memory: "61000Mi", pods: "110" };
  const images = Array.from({ length: 20 }, (_, k) => ({
    names: [`example.com/app-${i + k}@sha256:${digest(i + k).repeat(8)}`, `example.com/app-${i + k}:1.0`],
    sizeBytes: 80_000_000 + k,
  }));
  const conditions = ["MemoryPressure", "DiskPressure", "PIDPressure", "Ready"].map((type) => (
    { lastHeartbeatTime: time, lastTransitionTime: time, status: type === "Ready" ? "True" : "False", type }
  ));
  const status = { allocatable: resources, capacity: resources, conditions, images };
  return { apiVersion: "v1", kind: "Node", metadata: metadataOf(name, i, { labels }), spec: {}, status };
}

/** Every third workload keeps its pods on different nodes. */
export function podSpec(app: string, n: number, volumeMounts: VolumeMount[] = []): PodSpec {
  const probe = { failureThreshold: 3, httpGet: { path: "/healthz", port: 8080, scheme: "HTTP" }, periodSeconds: 10 };
  const container = {
    args: ["--port=8080", `--name=${app}`],
    env: Array.from({ length: 6 }, (_, k) => ({ name: `SETTING_${k}`, value: `value-${n}-${k}` })),
    image: `example.com/${app}:1.0`,
    imagePullPolicy: "IfNotPresent",
    livenessProbe: probe,
    name: "server",
    ports: [{ containerPort: 8080, name: "http", protocol: "TCP" }],
    readinessProbe: probe,
    resources: { limits: { memory: "2Gi" }, requests: { cpu: `${100 + n % 6 * 100}m`, memory: `${1 + n % 2}Gi` } },
    terminationMessagePath: "/dev/termination-log",
    terminationMessagePolicy: "File",
    volumeMounts,
  };
  const term = { labelSelector: { matchLabels: { app } }, topologyKey: "kubernetes.io/hostname" };
  return {
    ...n % 3 === 2 && { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } } },
    containers: [container],
    dnsPolicy: "ClusterFirst",
    restartPolicy: "Always",
    schedulerName: "default-scheduler",
    securityContext: {},
    terminationGracePeriodSeconds: 30,
  };
}

interface Workload {
  readonly app: string;
  readonly number: number;
  readonly namespace: string;
  readonly labels: object;
  readonly owner: object;
  /** Returns the spec of a pod, given the usual one. */
  readonly vary?: (spec: PodSpec) => PodSpec;
}

export function pod(
  { app, number, namespace, labels, owner, vary }: Workload,
  n: number,
  nodeName: string,
  podName = `${app}-${digest(n)}`,
): KubeObject {
  const name = `kube-api-access-${digest(n).slice(0, 5)}`;
  const mounts = [{ mountPath: "/var/run/secrets/kubernetes.io/serviceaccount", name, readOnly: true }];
  const fieldRef = { apiVersion: "v1", fieldPath: "metadata.namespace" };
  const sources = [
    { serviceAccountToken: { expirationSeconds: 3607, path: "token" } },
    { configMap: { items: [{ key: "ca.crt", path: "ca.crt" }], name: "kube-root-ca.crt" } },
    { downwardAPI: { items: [{ fieldRef, path: "namespace" }] } },
  ];
  const spec = {
    ...podSpec(app, number, mounts),
    enableServiceLinks: true,
    nodeName,
    preemptionPolicy: "PreemptLowerPriority",
    priority: 0,
    serviceAccount: "default",
    serviceAccountName: "default",
    tolerations: ["not-ready", "unreachable"].map((key) => (
      { effect: "NoExecute", key: `node.kubernetes.io/${key}`, operator: "Exists", tolerationSeconds: 300 }
    )),
    volumes: [{ name, projected: { defaultMode: 420, sources } }],
  };
  const ip = `10.${n >> 16}.${n >> 8 & 255}.${n & 255}`;
  const status = {
    conditions: ["PodReadyToStartContainers", "Initialized", "Ready", "ContainersReady", "PodScheduled"]
      .map((type) => ({ lastProbeTime: null, lastTransitionTime: time, status: "True", type })),
    containerStatuses: [{
      containerID: `containerd://${digest(n).repeat(8)}`,
      image: `example.com/${app}:1.0`,
      imageID: `example.com/${app}@sha256:${digest(number).repeat(8)}`,
      lastState: {},
      name: "server",
      ready: true,
      restartCount: 0,
      started: true,
      state: { running: { startedAt: time } },
      volumeMounts: mounts,
    }],
    hostIP: "10.255.0.1",
    phase: "Running",
    podIP: ip,
    podIPs: [{ ip }],
    qosClass: "Burstable",
    startTime: time,
  };
  const metadata = metadataOf(podName, n, { generateName: `${app}-`, labels, namespace, ...owner });
  const object = { apiVersion: "v1", kind: "Pod", metadata, spec: vary?.(spec) ?? spec, status };
  return object;
}

function* objectsOf(nodes: number): Generator<object> {
  let n = nodes;
  const controller = (kind: string, name: string, { app, number, namespace, labels }: Workload, more = {}) => {
    const template = { metadata: { labels }, spec: podSpec(app, number) };
    const spec = { ...kind !== "DaemonSet" && { replicas }, selector: { matchLabels: labels }, template };
    const metadata = metadataOf(name, n++, { namespace, ...more });
    return { apiVersion: "apps/v1", kind, metadata, spec, status: { observedGeneration: 1 } };
  };
  for (let i = 0; i < nodes; i++) yield node(i);
  for (const app of daemonSets) {
    const workload = { app, number: 0, namespace: "kube-system", labels: { app }, owner: ownedBy("DaemonSet", app) };
    yield controller("DaemonSet", app, workload);
    for (let i = 0; i < nodes; i++) yield pod(workload, n++, `node-${i}`);
  }
  for (let number = 0; number < nodes * replicasPerNode / replicas; number++) {
    const app = `app-${number}`;
    const namespace = `team-${Math.floor(number / 20)}`;
    const set = `${app}-${digest(number)}`;
    const labels = { app, "pod-template-hash": digest(number) };
    const workload = { app, number, namespace, labels, owner: ownedBy("ReplicaSet", set) };
    yield controller("Deployment", app, { ...workload, labels: { app } });
    yield controller("ReplicaSet", set, workload, ownedBy("Deployment", app));
    const spec = { ports: [{ port: 80, protocol: "TCP", targetPort: 8080 }], selector: { app } };
    yield { apiVersion: "v1", kind: "Service", metadata: metadataOf(app, n++, { namespace }), spec };
    for (let i = 0; i < replicas; i++) yield pod(workload, n++, `node-${(number * replicas + i) % nodes}`);
  }
}

export function dumpLines(nodes: number): string[] {
  const items = objectsOf(nodes).map((object) =>
    dump([object], { seqNoIndent: true, sortKeys: true, noRefs: true, lineWidth: -1, quoteStyle: "double" }).trimEnd()
  );
  return ["apiVersion: v1", "items:", ...items, "kind: List", "metadata:", '  resourceVersion: ""', ""];
}
