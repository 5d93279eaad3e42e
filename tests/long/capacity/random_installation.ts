/** Generates an application, and a namespace with its own nodes, storage and rules, into which it may or may not go. */
import type { Node, PersistentVolumeClaimSpec, PodSpec, StorageClass } from "../../../api/gen/types.ts";
import { clone } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { type Prng, prng } from "../../../base/prng.ts";
import { ofKind } from "../../../experiments/objects/objects.ts";
import { hostLabel, zoneLabel } from "../../kit/objects.ts";
import { pick } from "../../kit/random.ts";
import { nodeOf } from "./random_cluster.ts";
import { diskDriver, hostDrivers } from "./real_storage.ts";

export interface Installation {
  readonly namespace: string;
  readonly nodes: readonly Node[];
  /** The objects that the cluster has before, in an order in which they can be created. */
  readonly present: readonly KubeObject[];
  /** The objects of an earlier version of the application, which is installed before the rules come. */
  readonly earlier: readonly KubeObject[];
  readonly rules: readonly KubeObject[];
  readonly isNamespaceDeleted: boolean;
  readonly application: readonly KubeObject[];
  /** If this is set, the question is whether the earlier version survives the loss of those nodes. */
  readonly loss: Loss | undefined;
}

export interface Loss {
  readonly selector: string;
  /** These objects are applied, and then those are deleted, before the dump is made. */
  readonly applied: readonly KubeObject[];
  readonly deleted: readonly KubeObject[];
}

/** The pod templates of the application have this annotation, and those of its earlier version do not. */
export const newVersion = "example.com/new";

/** The API refuses this node port, but no dump shows its range. */
const unusualPort = 8_080;

const kinds = ["Deployment", "Deployment", "StatefulSet", "StatefulSet", "DaemonSet", "Job", "Pod"];
const tenantLabel = "example.com/tenant";

/** The settings of a workload that may differ between two versions. */
interface Shape {
  readonly cpu: string;
  readonly replicas: number | undefined;
  readonly size: string;
  readonly app: string;
  /** The value of a variable. */
  readonly mode?: string;
}

export class Draft {
  readonly present: KubeObject[] = [];
  readonly rules: KubeObject[] = [];
  /** The objects of the application besides its workload and its claim. */
  readonly others: KubeObject[] = [];
  readonly random: Prng;
  readonly namespace: string;
  /** Each case has two node ports of its own. */
  readonly firstNodePort: number;
  readonly kind: string;
  readonly nodes: Node[];
  readonly annotations: Record<string, string> = {};
  readonly pod: Partial<PodSpec> = {};
  name = "app";
  claim: "own" | "template" | "ephemeral" | "named" | undefined;
  shape: Shape;
  earlierShape: Shape | undefined;
  isNamespaceDeleted = false;
  losesNodes = false;
  /** Otherwise a Deployment's old pods end first. */
  surges = false;
  /** Whether the earlier version has the annotation of the new one, so that their templates may be equal. */
  keepsAnnotation = false;

  constructor(seed: number, zones = ["zone-a", "zone-a", "zone-b"], kind?: string) {
    const random = this.random = prng(seed);
    this.namespace = `case-${seed}`;
    this.firstNodePort = 30_100 + seed % 1_000 * 2;
    this.kind = kind ?? pick(random, kinds);
    this.nodes = zones.map((zone, i) => {
      const node = nodeOf(`${this.namespace}-${i}`, "general", zone);
      const labels = { ...node.metadata?.labels, [tenantLabel]: this.namespace };
      return { ...node, metadata: { ...node.metadata, labels } };
    });
    const cpu = pick(random, ["500m", "1", "1500m"]);
    this.shape = {
      cpu,
      replicas: 1 + random.int(2 * zones.length - 1),
      size: pick(random, ["2Gi", "4Gi", "6Gi"]),
      app: "a",
    };
  }

  /** @param type such as `v1 Service` */
  object(type: string, name: string, fields: object = {}): KubeObject {
    const [apiVersion = "", kind = ""] = type.split(" ");
    return { apiVersion, kind, metadata: { namespace: this.namespace, name }, ...fields };
  }

  claimSpec(size: string): PersistentVolumeClaimSpec {
    return {
      accessModes: ["ReadWriteOnce"],
      resources: { requests: { storage: size } },
      storageClassName: this.namespace,
    };
  }

  objectsOf({ cpu, replicas, size, app, mode = "a" }: Shape, annotations: object): KubeObject[] {
    const spec = this.claimSpec(size);
    const source = this.claim === "ephemeral"
      ? { ephemeral: { volumeClaimTemplate: { spec } } }
      : { persistentVolumeClaim: { claimName: "data" } };
    const pod = {
      containers: [{ name: "c", image: "app", env: [{ name: "MODE", value: mode }], resources: { requests: { cpu } } }],
      nodeSelector: { [tenantLabel]: this.namespace },
      ...this.claim && this.claim !== "template" && { volumes: [{ name: "data", ...source }] },
      ...this.kind === "Job" && { restartPolicy: "Never" },
      ...this.pod,
    };
    const template = { metadata: { labels: { app }, annotations }, spec: pod };
    const selector = { matchLabels: { app } };
    const volumeClaimTemplates = this.claim === "template" ? [{ metadata: { name: "data" }, spec }] : undefined;
    const specs: Record<string, object> = {
      Deployment: {
        replicas,
        selector,
        template,
        strategy: this.surges ? { rollingUpdate: { maxUnavailable: 0 } } : { type: "Recreate" },
      },
      StatefulSet: {
        replicas,
        selector,
        template,
        volumeClaimTemplates,
        podManagementPolicy: "Parallel",
        ...this.losesNodes && { updateStrategy: { type: "OnDelete" } },
      },
      DaemonSet: { selector, template },
      // A Job with retries would wait ten seconds before it replaces a pod.
      Job: { parallelism: replicas, template, backoffLimit: 0 },
      Pod: pod,
    };
    const group = this.kind === "Pod" ? "" : this.kind === "Job" ? "batch/" : "apps/";
    const workload = this.object(`${group}v1 ${this.kind}`, this.name, { spec: specs[this.kind] });
    if (this.kind === "Pod") Object.assign(workload.metadata ?? {}, template.metadata);
    const claims = this.claim === "own" ? [this.object("v1 PersistentVolumeClaim", "data", { spec })] : [];
    return clone([...this.others, ...claims, workload]);
  }
}

function storage(draft: Draft): void {
  const { random, namespace: name, nodes } = draft;
  const provisioner = pick(random, [diskDriver, hostDrivers.unlimited, hostDrivers.limited, "static", "absent"]);
  const storageClass: StorageClass = {
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: { name },
    provisioner: provisioner === "static" ? "kubernetes.io/no-provisioner" : provisioner,
    volumeBindingMode: "WaitForFirstConsumer",
    allowVolumeExpansion: random.int(2) === 0,
  };
  const isInChart = provisioner !== hostDrivers.limited && random.int(4) === 0;
  if (provisioner !== "absent") (isInChart ? draft.others : draft.present).push(storageClass);
  for (const { metadata: { name: node = "" } = {} } of nodes) {
    const matchExpressions = [{ key: hostLabel, operator: "In", values: [node] }];
    if (provisioner === hostDrivers.limited) {
      const spec = { drivers: [{ name: provisioner, nodeID: node, topologyKeys: [hostLabel] }] };
      const capacity = { storageClassName: name, capacity: "7Gi", nodeTopology: { matchExpressions } };
      draft.present.push(
        Object.assign({ apiVersion: "storage.k8s.io/v1", kind: "CSINode", metadata: { name: node } }, { spec }),
        draft.object("storage.k8s.io/v1 CSIStorageCapacity", node, capacity),
      );
    } else if (provisioner === "static") {
      const spec = {
        accessModes: ["ReadWriteOnce"],
        capacity: { storage: "4Gi" },
        storageClassName: name,
        local: { path: "/disk" },
        nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
      };
      draft.present.push(
        Object.assign({ apiVersion: "v1", kind: "PersistentVolume", metadata: { name: node } }, { spec }),
      );
    }
  }
  draft.claim = draft.kind === "StatefulSet" ? "template" : pick(random, ["own", "own", "ephemeral", "named"] as const);
  if (draft.claim === "named" && random.int(3) > 0) {
    // Every LimitRange here allows this size. The scheduler would retry another for ever, and the cluster never be quiet.
    draft.present.push(draft.object("v1 PersistentVolumeClaim", "data", { spec: draft.claimSpec("4Gi") }));
  }
  // A zone with one node and a zone with two would make the outcome a matter of ties.
  if (provisioner === diskDriver) Object.assign(nodes[2]?.metadata?.labels ?? {}, { [zoneLabel]: "zone-a" });
}

function quota(draft: Draft): void {
  const { random } = draft;
  const few = `${random.int(4)}`;
  const onClaims = [
    { persistentvolumeclaims: few },
    { "requests.storage": pick(random, ["3Gi", "8Gi", "20Gi"]) },
    { [`${draft.namespace}.storageclass.storage.k8s.io/requests.storage`]: pick(random, ["3Gi", "12Gi"]) },
  ];
  const hard = pick<object>(
    random,
    draft.claim !== undefined && random.int(3) > 0 ? onClaims : [
      { pods: `${1 + random.int(5)}` },
      { "requests.cpu": `${1 + random.int(5)}` },
      { "limits.memory": "1Gi" },
      { secrets: few },
      { services: few, "services.nodeports": `${random.int(2)}` },
      { "count/deployments.apps": few, "count/statefulsets.apps": few, "count/jobs.batch": few },
      { "count/replicasets.apps": `${random.int(2)}` },
    ],
  );
  draft.rules.push(draft.object("v1 ResourceQuota", "quota", { spec: { hard } }));
  if (random.int(2) === 0) draft.present.push(draft.object("v1 Secret", "other"));
  draft.others.push(draft.object("v1 Secret", "own"));
  if ("services" in hard && !draft.others.some(({ kind }) => kind === "Service")) service(draft);
}

function limitRange(draft: Draft): void {
  const cpu = pick(draft.random, ["750m", "1", "2"]);
  const onClaims = { type: "PersistentVolumeClaim", [pick(draft.random, ["min", "max"])]: { storage: "4Gi" } };
  const limit = pick<object>(draft.random, [
    ...draft.claim === undefined ? [] : [onClaims, onClaims, onClaims],
    { type: "Container", default: { cpu } },
    { type: "Container", max: { cpu } },
    { type: "Container", defaultRequest: { memory: "6Gi" } },
  ]);
  draft.rules.push(draft.object("v1 LimitRange", "range", { spec: { limits: [limit] } }));
}

function service(draft: Draft): void {
  const first = draft.firstNodePort;
  const on = (nodePort: number) => ({ spec: { type: "NodePort", ports: [{ port: 80, nodePort }] } });
  draft.present.push(draft.object("v1 Service", "other", on(first)));
  draft.others.push(
    draft.object("v1 Service", "own", on(pick(draft.random, [first, first + 1, first + 1, first + 1, unusualPort]))),
  );
}

function serviceAccount(draft: Draft): void {
  draft.pod.serviceAccountName = "account";
  pick<KubeObject[]>(draft.random, [draft.present, draft.others, []]).push(
    draft.object("v1 ServiceAccount", "account"),
  );
}

/** The API accepts a projected token only in a pod with a ServiceAccount, which admission may have to give it. */
function projectedToken(draft: Draft): void {
  if (draft.claim !== undefined) return;
  draft.pod.volumes = [{ name: "token", projected: { sources: [{ serviceAccountToken: { path: "token" } }] } }];
}

function namespaceSelector(draft: Draft): void {
  const { random, namespace } = draft;
  const selectors = [`${hostLabel}=${namespace}-0`, `${tenantLabel}=other`, "kubernetes.io/os=linux"];
  draft.annotations["scheduler.alpha.kubernetes.io/node-selector"] = pick(random, selectors);
}

function upgrade(draft: Draft): void {
  const { random, shape } = draft;
  const changes = [{}, { cpu: "250m" }, { replicas: 1 }, { size: "1Gi" }, { size: "4Gi" }, { app: "b" }];
  draft.earlierShape = { ...shape, ...pick<Partial<Shape>>(random, changes) };
  if (random.int(3) > 0) return;
  // A chart leaves the number out for an autoscaler.
  draft.shape = { ...shape, replicas: undefined };
  draft.earlierShape = { ...draft.earlierShape, replicas: undefined };
}

function autoscaler(draft: Draft): void {
  const { random, kind, name } = draft;
  if (kind !== "Deployment" && kind !== "StatefulSet") return;
  const minReplicas = pick(random, [2, 4, 7]);
  const spec = { scaleTargetRef: { apiVersion: "apps/v1", kind, name }, minReplicas, maxReplicas: 9 };
  const isInCluster = draft.earlierShape !== undefined && random.int(2) === 0;
  (isInCluster ? draft.rules : draft.others).push(
    draft.object("autoscaling/v2 HorizontalPodAutoscaler", name, { spec }),
  );
}

function podSecurity(draft: Draft): void {
  const labels = { "pod-security.kubernetes.io/enforce": pick(draft.random, ["baseline", "restricted"]) };
  draft.rules.push({ apiVersion: "v1", kind: "Namespace", metadata: { name: draft.namespace, labels } });
}

function loss(draft: Draft): void {
  const isScaled = [...draft.rules, ...draft.others].some(({ kind }) => kind === "HorizontalPodAutoscaler");
  if (draft.kind === "DaemonSet" || draft.kind === "Pod" || draft.isNamespaceDeleted || isScaled) return;
  draft.losesNodes = true;
  draft.earlierShape = { ...draft.shape, cpu: "500m" };
}

function cordon({ kind, earlierShape, losesNodes, rules, nodes }: Draft): void {
  if (earlierShape === undefined || losesNodes || kind !== "Deployment" && kind !== "StatefulSet") return;
  rules.push(...nodes.slice(1).map(cordoned));
}

function cordoned({ metadata }: Node): Node {
  return { apiVersion: "v1", kind: "Node", metadata: { name: metadata?.name ?? "" }, spec: { unschedulable: true } };
}

/** The earlier version differs at most in a variable and in its number of pods, and no node takes a new pod. */
function smallChange(draft: Draft): void {
  const { random, kind, shape, rules, nodes } = draft;
  if (draft.earlierShape !== undefined || draft.isNamespaceDeleted || kind === "DaemonSet") return;
  const replicas = (shape.replicas ?? 1) + (kind === "Job" ? 0 : 1);
  draft.earlierShape = { ...shape, replicas, mode: pick(random, ["a", "b"]) };
  draft.keepsAnnotation = true;
  // The old pods of a StatefulSet would go on running, and be taken for new ones.
  if (kind === "StatefulSet") draft.keepsAnnotation = draft.earlierShape.mode === "a";
  rules.push(...nodes.map(cordoned));
}

function surge(draft: Draft): void {
  if (draft.kind !== "Deployment" || draft.earlierShape === undefined || draft.keepsAnnotation) return;
  draft.surges = !draft.losesNodes;
}

/** A feature has the percentage of the cases that have it. */
export type Feature = readonly [number, (draft: Draft) => void];

/** These features suit a cluster with one node too. */
export const namespaceFeatures: readonly Feature[] = [[15, quota], [8, limitRange], [50, upgrade], [20, smallChange]];

const features: readonly Feature[] = [
  // A StatefulSet's pods have labels that are longer than its name.
  [5, (draft) => draft.name = "a".repeat(58)],
  [55, storage],
  [10, service],
  [35, quota],
  [20, limitRange],
  [15, serviceAccount],
  [12, namespaceSelector],
  [35, upgrade],
  [25, autoscaler],
  [4, (draft) => draft.isNamespaceDeleted = draft.earlierShape === undefined],
  [12, podSecurity],
  [35, loss],
  [40, cordon],
  [40, projectedToken],
  [25, smallChange],
  [60, surge],
];

export function randomInstallation(seed: number): Installation {
  const draft = new Draft(seed);
  for (const [percent, feature] of features) if (draft.random.int(100) < percent) feature(draft);
  return installationOf(draft);
}

export function installationOf(draft: Draft): Installation {
  const { namespace, nodes, annotations, present, rules, earlierShape, isNamespaceDeleted } = draft;
  const annotated = { [newVersion]: "true" };
  const application = draft.objectsOf(draft.shape, annotated);
  const loss = {
    selector: `${hostLabel} in (${namespace}-0,${namespace}-1)`,
    applied: ofKind(application, "StatefulSet"),
    deleted: draft.random.int(2) === 0 ? ofKind([...present, ...application], "ServiceAccount") : [],
  };
  return {
    loss: draft.losesNodes ? loss : undefined,
    namespace,
    nodes,
    present: [{ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace, annotations } }, ...present],
    earlier: earlierShape === undefined ? [] : draft.objectsOf(earlierShape, draft.keepsAnnotation ? annotated : {}),
    rules,
    isNamespaceDeleted,
    application,
  };
}
