/** Each feature makes an upgrade difficult in one way. It gets a draft that has an earlier version. */
import type { ContainerPort, PodSpec } from "../../../api/gen/types.ts";
import { asRecord, getPath, items } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { must } from "../../../base/assert.ts";
import { podPartOf } from "../../../experiments/objects/objects.ts";
import { hostLabel } from "../../kit/objects.ts";
import { pick } from "../../kit/random.ts";
import { newVersion } from "./random_installation.ts";
import { type ReleaseDraft, use } from "./release_draft.ts";

/** All cases of a cluster share its default class. */
export const defaultClassName = "usual";

function podSpecOf(workload: KubeObject): PodSpec {
  return must(podPartOf(workload)?.pod.spec, "it is a workload");
}

/** The upgrade deletes a claim and needs another, under a full quota. Helm creates first, but a controller tries again. */
function droppedClaim(draft: ReleaseDraft): void {
  if (draft.earlierShape === undefined || draft.kind === "DaemonSet") return;
  const isCreatedByHelm = draft.random.int(3) === 0;
  draft.claim = draft.kind === "StatefulSet" ? "template" : "ephemeral";
  draft.earlierShape = { ...draft.earlierShape, replicas: 1 };
  draft.shape = { ...draft.shape, replicas: isCreatedByHelm ? 1 : 2 };
  draft.dropped.push(draft.needed("PersistentVolumeClaim", "old"));
  if (isCreatedByHelm) draft.added.push(draft.needed("PersistentVolumeClaim", "new"));
  draft.rules.push(draft.object("v1 ResourceQuota", "quota", { spec: { hard: { persistentvolumeclaims: "2" } } }));
  draft.isNeverPiped = true;
}

function reusedValues(draft: ReleaseDraft): void {
  draft.reusesValues = true;
}

/** The new version leaves out a field that cannot be cleared, or that the API keeps and that does not go with the rest. */
function droppedField(draft: ReleaseDraft): void {
  const ports = [{ port: 80 }];
  const balanced = { ports, type: "LoadBalancer" };
  const { storageClassName, ...claim } = draft.claimSpec("1Gi");
  const ofNoClass = { ...claim, storageClassName: "" };
  const [type, before, after] = pick<[string, object, object]>(draft.random, [
    ["v1 Service", { ...balanced, loadBalancerClass: "example.com/a" }, balanced],
    ["v1 Service", { ports, clusterIP: "None" }, balanced],
    ["v1 Service", { ports, clusterIP: "None" }, { ports }],
    ["v1 PersistentVolumeClaim", { ...claim, storageClassName }, claim],
    ["v1 PersistentVolumeClaim", { ...ofNoClass, volumeName: draft.namespace }, ofNoClass],
  ]);
  if ("volumeName" in before) {
    const spec = { accessModes: claim.accessModes, capacity: { storage: "1Gi" }, hostPath: { path: "/kept" } };
    draft.present.push({ ...draft.object("v1 PersistentVolume", "", { spec }), metadata: { name: draft.namespace } });
  }
  draft.dropped.push(draft.object(type, "kept", { spec: before }));
  draft.added.push(draft.object(type, "kept", { spec: after }));
}

/** The new version's claim names no class, and the earlier one's got the default by its name or from admission. */
function defaultClass(draft: ReleaseDraft): void {
  const { storageClassName: _own, ...spec } = draft.claimSpec("1Gi");
  const isStated = draft.random.int(2) === 0;
  const earlier = isStated ? { ...spec, storageClassName: defaultClassName } : spec;
  draft.dropped.push(draft.object("v1 PersistentVolumeClaim", "kept", { spec: earlier }));
  draft.added.push(draft.object("v1 PersistentVolumeClaim", "kept", { spec }));
}

/** The new version neither has nor names the account of the earlier one. */
function droppedAccount(draft: ReleaseDraft): void {
  const account = draft.needed("ServiceAccount", "own");
  draft.dropped.push(account);
  draft.isNeverPiped = true;
  draft.edit = (earlier) => use(podSpecOf(earlier), account);
}

/** Only the earlier version states its replicas, and the node has room for one of the new pods at most. */
function droppedReplicas(draft: ReleaseDraft): void {
  if (draft.kind === "DaemonSet") return;
  draft.earlierShape = { ...draft.shape, cpu: "250m", replicas: pick(draft.random, [0, 3]) };
  draft.shape = { ...draft.shape, cpu: pick(draft.random, ["3", "5"]), replicas: undefined };
}

/** The earlier version leaves the strategy to the API, and the new one turns rolling updates off. */
function changedStrategy(draft: ReleaseDraft): void {
  if (draft.kind === "DaemonSet") return;
  draft.isNeverPiped = true;
  draft.edit = (earlier, later) => {
    delete asRecord(getPath(earlier, "spec"))["strategy"];
    if (draft.kind === "StatefulSet") asRecord(getPath(later, "spec"))["updateStrategy"] = { type: "OnDelete" };
  };
}

/** An annotation of a claim template goes or changes. A redacted dump keeps only the first of the two names. */
function annotatedClaimTemplate(draft: ReleaseDraft): void {
  if (draft.kind !== "StatefulSet") return;
  draft.claim = "template";
  const name = pick(draft.random, ["helm.sh/resource-policy", "example.com/backup", "example.com/backup"]);
  const annotate = (set: KubeObject, value: string) => {
    const [claim] = items(getPath(set, "spec", "volumeClaimTemplates"));
    asRecord(getPath(claim, "metadata"))["annotations"] = { [name]: value };
  };
  draft.edit = (earlier, later) => {
    annotate(earlier, "keep");
    if (draft.random.int(2) === 0) annotate(later, "other");
  };
}

/** The earlier version's pod is too large, and an ordered StatefulSet waits for it even after an update. */
function pendingPod(draft: ReleaseDraft): void {
  draft.earlierShape = { ...draft.shape, cpu: "5" };
  draft.edit = (...versions) => {
    for (const each of versions) delete asRecord(getPath(each, "spec"))["podManagementPolicy"];
  };
}

type PodPart = (isFree: boolean) => Partial<PodSpec>;

const listening = (port: ContainerPort) => ({ name: "port", image: "app", ports: [port] });
const onHost = { containerPort: 80, hostPort: 80 };

/** Each part makes a pod need something of its node. Unless that is free, two such pods exclude each other. */
const exclusiveParts: readonly PodPart[] = [
  (isFree) => ({ hostNetwork: true, containers: [listening({ containerPort: isFree ? 81 : 80 })] }),
  (isFree) => ({ containers: [listening({ ...onHost, protocol: isFree ? "UDP" : "TCP" })] }),
  (isFree) => ({ containers: [listening({ ...onHost, hostIP: isFree ? "192.0.2.1" : "192.0.2.2" })] }),
  (isFree) => ({ initContainers: [{ ...listening(onHost), ...!isFree && { restartPolicy: "Always" } }] }),
  (isFree) => ({
    initContainers: [{ name: "init", image: "app", resources: { limits: { cpu: isFree ? "1m" : "2200m" } } }],
  }),
  (isFree) => ({
    volumes: [{ name: "disk", iscsi: { targetPortal: "192.0.2.1", lun: 0, iqn: `iqn.2020-01.com.example:${isFree}` } }],
  }),
];

function addPart(workload: KubeObject, { containers = [], ...fields }: Partial<PodSpec>): void {
  Object.assign(podSpecOf(workload), fields).containers.push(...containers);
}

/** Nothing but one such part changes, and another pod may hold what the new version needs. */
function changedNeed(draft: ReleaseDraft): void {
  const { random } = draft;
  const part = pick(random, exclusiveParts);
  const spec = { nodeName: draft.nodes[0]?.metadata?.name, containers: [{ name: "c", image: "app" }] };
  const neighbour = draft.object("v1 Pod", "neighbour", { spec });
  addPart(neighbour, part(false));
  if (random.int(4) > 0) draft.rules.push(neighbour);
  draft.earlierShape = draft.shape;
  draft.edit = (earlier, later) => {
    addPart(earlier, part(true));
    addPart(later, part(false));
  };
}

/** A pod has been put on the earlier version's node, although one of the two avoids the other. */
function brokenAffinity(draft: ReleaseDraft): void {
  const avoiding = (app: string) => {
    const term = { topologyKey: hostLabel, labelSelector: { matchLabels: { app } } };
    return { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } };
  };
  const avoider = pick(draft.random, ["workload", "neighbour", "neither"]);
  draft.pod.affinity = avoiding(avoider === "workload" ? "neighbour" : "absent");
  draft.earlierShape = draft.shape;
  const affinity = avoiding(avoider === "neighbour" ? draft.shape.app : "absent");
  const spec = { nodeName: draft.nodes[0]?.metadata?.name, affinity, containers: [{ name: "c", image: "app" }] };
  const metadata = { namespace: draft.namespace, name: "neighbour", labels: { app: "neighbour" } };
  draft.rules.push(draft.object("v1 Pod", "", { metadata, spec }));
}

/** The new pods fit the node and the quota, but perhaps not beside the old ones that the strategy keeps meanwhile. */
function tightRollout(draft: ReleaseDraft): void {
  const { random, kind, shape } = draft;
  const filling = (replicas: number) => ({
    ...shape,
    replicas,
    cpu: `${Math.floor(pick(random, [1_200, 2_400, 3_600]) / replicas)}m`,
  });
  const [before = 1, after = 1] = kind === "DaemonSet" ? [] : [1 + random.int(3), 1 + random.int(3)];
  draft.earlierShape = filling(before);
  draft.shape = filling(after);
  if (random.int(3) === 0) {
    draft.rules.push(draft.object("v1 ResourceQuota", "quota", { spec: { hard: { cpu: "3" } } }));
  }
  const maxUnavailable = pick(random, [0, 0, 1]);
  const rollingUpdate = { maxUnavailable, maxSurge: kind === "DaemonSet" ? 1 - maxUnavailable : 1 + random.int(2) };
  draft.edit = (...versions) => {
    for (const each of kind === "StatefulSet" ? [] : versions) {
      asRecord(getPath(each, "spec"))[kind === "Deployment" ? "strategy" : "updateStrategy"] = { rollingUpdate };
    }
  };
}

/** Somebody scales the earlier version with kubectl, which then owns a field that Helm 4 does not overwrite. */
function scaledByHand(draft: ReleaseDraft): void {
  if (draft.kind === "DaemonSet") return;
  const [workload] = draft.objectsOf({ ...draft.shape, cpu: "250m", replicas: 2 }, {});
  draft.rules.push(must(workload, "it is the only object"));
  draft.shape = { ...draft.shape, replicas: pick(draft.random, [1, 2]) };
  draft.isNeverPiped = true;
}

/** Somebody changes a field outside a spec, which conflicts with Helm 4 unless the new version has the same value. */
function editedAccount(draft: ReleaseDraft): void {
  const accountWith = (automountServiceAccountToken: boolean) =>
    draft.object("v1 ServiceAccount", "own", { automountServiceAccountToken });
  draft.dropped.push(accountWith(true));
  draft.rules.push(accountWith(false));
  draft.added.push(accountWith(draft.random.int(2) === 0));
  draft.isNeverPiped = true;
}

/** Somebody gives the earlier version a field that no manifest has, and that keeps its pods from being replaced. */
function heldByHand(draft: ReleaseDraft): void {
  const workload = must(draft.objectsOf({ ...draft.shape, cpu: "250m" }, {})[0], "it is the only object");
  if (draft.kind === "Deployment" && draft.random.int(2) === 0) asRecord(getPath(workload, "spec"))["paused"] = true;
  else {Object.assign(
      podSpecOf(workload),
      pick<Partial<PodSpec>>(draft.random, [{ priorityClassName: "absent" }, { runtimeClassName: "absent" }]),
    );}
  draft.rules.push(workload);
  draft.isNeverPiped = true;
}

/** Somebody makes the earlier version's strategy stricter than the default, which neither manifest overrides. */
function patchedStrategy(draft: ReleaseDraft): void {
  if (draft.kind !== "Deployment") return;
  draft.earlierShape = draft.shape = { ...draft.shape, replicas: 4, cpu: "900m" };
  const patched = must(draft.objectsOf(draft.shape, {})[0], "it is the only object");
  asRecord(getPath(patched, "spec"))["strategy"] = { rollingUpdate: { maxUnavailable: 0 } };
  draft.rules.push(patched);
  draft.edit = (...versions) => {
    for (const each of versions) delete asRecord(getPath(each, "spec"))["strategy"];
  };
}

/** The pods stay alike, but a quota may have no room for the object that stands for their new revision. */
function countedRevisions(draft: ReleaseDraft): void {
  const count = pick(draft.random, ["1", "2"]);
  const hard = { "count/replicasets.apps": count, "count/controllerrevisions.apps": count };
  draft.present.push(draft.object("v1 ResourceQuota", "quota", { spec: { hard } }));
  // The same update may have been tried before, so that the cluster has its template already.
  if (draft.random.int(2) === 0) draft.rules.push(...draft.objectsOf(draft.shape, { [newVersion]: "true" }));
  const isIdle = draft.kind !== "DaemonSet" && draft.random.int(3) === 0;
  if (draft.kind === "StatefulSet" && draft.random.int(3) === 0) {
    draft.claim = "ephemeral";
  }
  draft.earlierShape = isIdle ? { ...draft.shape, replicas: 0 } : draft.shape;
}

/** The workload grows while a partition or a pause keeps its earlier template, whose pods are too large for that. */
function grownWithEarlierTemplate(draft: ReleaseDraft): void {
  if (draft.kind === "DaemonSet") return;
  draft.earlierShape = { ...draft.shape, cpu: "2500m", replicas: draft.random.int(2) };
  draft.shape = { ...draft.shape, cpu: "250m", replicas: 2 };
  const hold = draft.kind === "Deployment" ? { paused: true } : { updateStrategy: { rollingUpdate: { partition: 2 } } };
  draft.edit = (_earlier, later) => Object.assign(asRecord(getPath(later, "spec")), hold);
}

/** An ordered StatefulSet gets another first ordinal, and creates that pod while the old one still has its room. */
function shiftedOrdinals(draft: ReleaseDraft): void {
  if (draft.kind !== "StatefulSet") return;
  draft.earlierShape = draft.shape = { ...draft.shape, cpu: "2500m", replicas: 1 };
  draft.edit = (earlier, later) => {
    for (const each of [earlier, later]) delete asRecord(getPath(each, "spec"))["podManagementPolicy"];
    asRecord(getPath(later, "spec"))["ordinals"] = { start: 1 };
  };
}

/** Two Services exchange their node ports, or one takes the port that the other no longer states and so keeps. */
function movedNodePort(draft: ReleaseDraft): void {
  const port = draft.firstNodePort;
  const on = (name: string, nodePort?: number) =>
    draft.object("v1 Service", name, { spec: { type: "NodePort", ports: [{ port: 80, nodePort }] } });
  draft.dropped.push(on("a", port), on("b", port + 1));
  draft.added.push(on("a", draft.random.int(2) === 0 ? port + 1 : undefined), on("b", port));
}

export const upgradeFeatures: readonly ((draft: ReleaseDraft) => void)[] = [
  reusedValues,
  changedStrategy,
  pendingPod,
  droppedClaim,
  droppedField,
  defaultClass,
  droppedAccount,
  droppedReplicas,
  annotatedClaimTemplate,
  annotatedClaimTemplate,
  changedNeed,
  changedNeed,
  changedNeed,
  brokenAffinity,
  movedNodePort,
  scaledByHand,
  editedAccount,
  heldByHand,
  countedRevisions,
  shiftedOrdinals,
  grownWithEarlierTemplate,
  ...Array.from({ length: 5 }, () => tightRollout),
  patchedStrategy,
];
