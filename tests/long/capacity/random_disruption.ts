/**
 * Generates a sound cluster with one feature of real ones, or sometimes two. Each feature has harmless forms and
 * harmful ones, and only Kubernetes says which was drawn.
 */
import { mirrorAnnotation } from "../../../api/pods.ts";
import { must } from "../../../base/assert.ts";
import { apart, hostLabel, zoneLabel } from "../../kit/objects.ts";
import { pick } from "../../kit/random.ts";
import { dedicatedTaint, DisruptionDraft, type Feature, sidecarLabel } from "./disruption_draft.ts";
import { finishesLabel } from "./real_cluster.ts";
import { replacementFeatures } from "./replacement_features.ts";

const oneAtATime = { maxUnavailable: 1 };
/** A node has room for one pod of this size. */
const large = "2200m";

/** @param names the features from which the first one is taken, by default all */
export function randomDisruption(seed: number, names?: readonly string[]): DisruptionDraft {
  const selected = names?.map((name) => must(features.find((each) => each.name === name), `${name} is a feature`)) ??
    features;
  const draft = new DisruptionDraft(seed);
  const { random } = draft;
  // The features take turns, so that a few seeds cover many.
  const first = must(selected[seed % selected.length], "the index is in range");
  const chosen = [first, ...random.int(6) === 0 ? [pick(random, combinable)] : []];
  chosen.forEach((feature, i) => feature(draft, `app${i}`));
  draft.features.push(...chosen.map(({ name }) => name));
  const pod = { priorityClassName: "high", tolerations: [dedicatedTaint] };
  draft.addWorkload("DaemonSet", "agent", { pod: { ...pod, tolerations: [{ operator: "Exists" }] } });
  draft.addWorkload("Deployment", "web", { replicas: 3 + random.int(2), pod });
  draft.addService("web");
  draft.addBudget("web", draft.lastNode === "unready" ? [{ minAvailable: 1 }] : [oneAtATime, { minAvailable: 1 }]);
  return draft;
}

function coin({ random }: DisruptionDraft): boolean {
  return random.int(2) === 0;
}

function preferDrain(draft: DisruptionDraft): void {
  if (draft.random.int(4) > 0) draft.loss = "drain";
}

function fewReplicas(draft: DisruptionDraft, app: string): void {
  const kind = pick(draft.random, ["Deployment", "StatefulSet", "ReplicaSet"] as const);
  draft.addWorkload(kind, app, { replicas: 1 + draft.random.int(3), isEarly: draft.random.int(4) > 0 });
  draft.addBudget(app, [null, oneAtATime, { maxUnavailable: 2 }]);
  if (coin(draft)) draft.addService(app);
}

function strictBudget(draft: DisruptionDraft, app: string): void {
  preferDrain(draft);
  draft.addWorkload("Deployment", app, { replicas: 3 });
  const minimums = [2, 3, "60%", "70%"].map((minAvailable) => ({ minAvailable }));
  draft.addBudget(app, [...minimums, { maxUnavailable: 0 }, { maxUnavailable: "10%" }]);
}

function operatorPods(draft: DisruptionDraft, app: string): void {
  const shape = { isEarly: coin(draft), ownerReferences: draft.customOwner("BrokerSet", app) };
  for (let i = 0; i < 3; i++) draft.stageOf(shape).operated.push(draft.pod(`${app}-${i}`, app, shape));
  draft.addBudget(app, [null, null, { minAvailable: 2 }, { minAvailable: 2 }, oneAtATime]);
  if (coin(draft)) draft.addService(app);
}

function operatorWorkload(draft: DisruptionDraft, app: string): void {
  const [owner, kind] = pick(
    draft.random,
    [["Database", "StatefulSet"], ["Rollout", "ReplicaSet"], ["Gateway", "Deployment"]] as const,
  );
  const ownerReferences = draft.customOwner(owner, `${app}-owner`);
  draft.addWorkload(kind, app, { replicas: 1 + draft.random.int(3), isEarly: coin(draft), ownerReferences });
  draft.addBudget(app, [null, { minAvailable: 1 }]);
}

function finishedJob(draft: DisruptionDraft, app: string): void {
  preferDrain(draft);
  const labels = { part: app };
  draft.addWorkload("Deployment", app, { replicas: draft.nodes.length, labels });
  draft.addJob(`${app}-migration`, {
    labels: { ...labels, [finishesLabel]: "true" },
    isEarly: draft.random.int(4) === 0,
  });
  draft.addBudget(app, [oneAtATime, oneAtATime, { minAvailable: "50%" }, { minAvailable: 1 }], labels);
}

function runningJob(draft: DisruptionDraft, app: string): void {
  draft.addJob(app, { isEarly: true, spec: { backoffLimit: pick(draft.random, [0, 6]) } });
}

/** One Service and one budget select two Deployments, and the first one's selector also matches the second's pods. */
function overlappingSelectors(draft: DisruptionDraft, app: string): void {
  const labels = { app, track: "canary" };
  draft.addWorkload("Deployment", app, { replicas: 3 });
  draft.addWorkload("Deployment", `${app}-canary`, {
    replicas: 2,
    labels,
    isEarly: coin(draft),
    spec: { selector: { matchLabels: labels } },
  });
  draft.addBudget(app, [oneAtATime, { minAvailable: 1 }, { minAvailable: 4 }]);
  if (coin(draft)) draft.addService(app);
}

function overlappingBudgets(draft: DisruptionDraft, app: string): void {
  preferDrain(draft);
  const labels = { part: app };
  draft.addWorkload("Deployment", app, { replicas: 2 + draft.random.int(2), labels });
  draft.addBudget(app, [oneAtATime]);
  draft.addBudget(`${app}-part`, [oneAtATime, { minAvailable: 1 }], labels);
}

function tightRoom(draft: DisruptionDraft, app: string): void {
  draft.addWorkload("Deployment", app, { replicas: draft.nodes.length - draft.random.int(2), cpu: large });
  draft.addBudget(app, [null, oneAtATime]);
}

/** The first node holds the possible victims, and the second one is the target. */
function preemption(draft: DisruptionDraft, app: string): void {
  const { random, nodes } = draft;
  draft.target = draft.nodeName(1);
  draft.addWorkload("Deployment", `${app}-victim`, { replicas: 2, cpu: "1", isEarly: true });
  draft.addBudget(`${app}-victim`, [null, oneAtATime]);
  draft.addWorkload("Deployment", app, {
    replicas: Math.max(2, nodes.length - pick(random, [1, 1, 1, 2])),
    cpu: pick(random, [large, "3"]),
    pod: { priorityClassName: pick(random, ["high", "high", "high", "not-preempting"]) },
  });
}

function injectedSidecar(draft: DisruptionDraft, app: string): void {
  const labels = { [sidecarLabel]: pick(draft.random, ["100m", "1200m", "1200m"]) };
  draft.addWorkload("Deployment", app, { replicas: draft.nodes.length, cpu: "1", labels });
  draft.addBudget(app, [null, oneAtATime]);
}

function unreadyPod(draft: DisruptionDraft, app: string): void {
  const kind = pick(draft.random, ["Deployment", "Deployment", "StatefulSet"] as const);
  draft.addWorkload(kind, app, { replicas: 2 + draft.random.int(2) });
  draft.unreadyPods.push({ app, isOnTarget: draft.random.int(3) === 0 });
  const strict = { maxUnavailable: 0 };
  draft.addBudget(app, [null, null, oneAtATime, oneAtATime, strict, {
    ...strict,
    unhealthyPodEvictionPolicy: "AlwaysAllow",
  }]);
}

function unusableNode(draft: DisruptionDraft, app: string): void {
  draft.lastNode = pick(draft.random, ["unready", "unready", "cordoned"] as const);
  draft.addWorkload("Deployment", app, { replicas: draft.nodes.length - 1, cpu: pick(draft.random, ["100m", large]) });
  draft.addBudget(app, [null, oneAtATime]);
}

function spreadOver(topologyKey: string, app: string, fields: object = {}) {
  const labelSelector = { matchLabels: { app } };
  return {
    topologySpreadConstraints: [{
      topologyKey,
      labelSelector,
      maxSkew: 1,
      whenUnsatisfiable: "DoNotSchedule",
      ...fields,
    }],
  };
}

function requiredSpread(draft: DisruptionDraft, app: string): void {
  const { random, nodes } = draft;
  const key = pick(random, [hostLabel, zoneLabel]);
  const domains = new Set(nodes.map(({ metadata }) => metadata?.labels?.[key])).size;
  const pod = pick<object>(random, [
    apart(app, key),
    ...[{}, { nodeTaintsPolicy: "Honor" }, { minDomains: domains }].map((fields) => spreadOver(key, app, fields)),
  ]);
  draft.addWorkload("Deployment", app, { replicas: "affinity" in pod ? domains : domains * (1 + random.int(2)), pod });
  draft.addBudget(app, [null, oneAtATime]);
}

function missingZoneLabels(draft: DisruptionDraft, app: string): void {
  const { random, nodes } = draft;
  const labelled = random.int(3);
  draft.removeZoneLabels(nodes.length - labelled);
  const pod = pick<object>(
    random,
    labelled === 0
      ? [apart(app, zoneLabel), spreadOver(zoneLabel, app, { whenUnsatisfiable: "ScheduleAnyway" })]
      : [apart(app, zoneLabel), spreadOver(zoneLabel, app), { nodeSelector: { [zoneLabel]: "zone-a" } }],
  );
  draft.addWorkload("Deployment", app, { replicas: 2, pod });
  draft.addBudget(app, [null, oneAtATime]);
}

function barePod(draft: DisruptionDraft, app: string): void {
  const form = pick(draft.random, ["running", "running", "finished", "static"]);
  const pod = draft.pod(app, app, {
    ...form === "finished" && { labels: { [finishesLabel]: "true" }, pod: { restartPolicy: "Never" } },
    ...form === "static" && { pod: { nodeName: draft.target } },
  });
  if (form === "static") pod.metadata = { ...pod.metadata, annotations: { [mirrorAnnotation]: "hash" } };
  draft.early.objects.push(pod);
}

function zonalVolumes(draft: DisruptionDraft, app: string): void {
  const claim = {
    accessModes: ["ReadWriteOnce"],
    resources: { requests: { storage: "1Gi" } },
    storageClassName: "disk",
  };
  const spec = {
    podManagementPolicy: pick(draft.random, ["OrderedReady", "Parallel"]),
    volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claim }],
  };
  const isEarly = draft.random.int(3) === 0;
  draft.addWorkload("StatefulSet", app, { replicas: isEarly ? 2 : 3, spec, isEarly });
  draft.addBudget(app, [null, oneAtATime, oneAtATime]);
}

/** The quota comes after the pods, and may be below what they use. It counts only those of one priority class. */
function loweredQuota(draft: DisruptionDraft, app: string): void {
  const replicas = draft.nodes.length;
  draft.addWorkload("Deployment", app, { replicas, pod: { priorityClassName: "not-preempting" } });
  const matchExpressions = [{ scopeName: "PriorityClass", operator: "In", values: ["not-preempting"] }];
  const spec = { hard: { pods: `${replicas + pick(draft.random, [-1, 3])}` }, scopeSelector: { matchExpressions } };
  draft.rules.push(draft.object("v1 ResourceQuota", app, { spec }));
}

/** These features need little room and no zones, so they go with any other. */
const combinable: readonly Feature[] = [
  fewReplicas,
  strictBudget,
  operatorPods,
  operatorWorkload,
  finishedJob,
  overlappingSelectors,
  overlappingBudgets,
  unreadyPod,
  barePod,
];

/** Seed 0 has the running Job, which the default seeds leave out, because its controller waits ten seconds to replace a pod. */
const features: readonly Feature[] = [
  runningJob,
  ...combinable,
  tightRoom,
  preemption,
  injectedSidecar,
  unusableNode,
  requiredSpread,
  missingZoneLabels,
  zonalVolumes,
  loweredQuota,
  preemption,
  unreadyPod,
  ...replacementFeatures,
];
