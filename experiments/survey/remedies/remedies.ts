/** The advice and the patches that several causes share. A report offers a patch only after the survey has tried it. */
import type { Container, Deployment, Service, ServicePort, StatefulSet } from "../../../api/gen/types.ts";
import { asRecord, getPath } from "../../../api/json_value.ts";
import { matchesLabelSelector } from "../../../api/labels.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { objectText } from "../../objects/objects.ts";
import { hostLabel, zoneLabel } from "../../objects/shapes.ts";
import type { Budget, Fields, Named, Workload } from "../input/application.ts";
import { factsOfLabel } from "../input/nodes.ts";
import { podNameLabels, servingContainer, takesRequests } from "../input/workloads.ts";
import { mayBunchInRollout } from "../preferences.ts";
import type { Scene } from "../scene.ts";
import type { Suggestion } from "../weakness.ts";
import { onlyVolumeZoneOf } from "./volume_zones.ts";

const legacyZoneLabel = "failure-domain.beta.kubernetes.io/zone";

/** A second replica of these programs would be a second database with other data. */
const databaseImages =
  /(^|[/-])(postgres|postgis|timescale|mysql|mariadb|percona|mongo|redis|valkey|etcd|zookeeper|kafka|rabbitmq|nats|cassandra|elasticsearch|opensearch|clickhouse|influx|minio|couch|neo4j|mssql|prometheus:|jaeger|grafana:|db\b)[^/]*$/i;

export function advice(text: string): Suggestion {
  return { advice: text, patches: [] };
}

export function patchOf({ object: { apiVersion, kind, metadata } }: Named, fields: Fields): KubeObject {
  const { name = "", namespace = "default" } = metadata ?? {};
  return {
    apiVersion: apiVersion ?? "",
    kind: kind ?? "",
    metadata: { name, ...namespace !== "default" && { namespace } },
    ...fields,
  };
}

export function podPatch(workload: Workload, pod: Fields, spec: Fields = {}): KubeObject {
  return patchOf(workload, { spec: { ...spec, template: { spec: pod } } });
}

export function containerPatch(workload: Workload, { name }: Container, fields: Fields, pod: Fields = {}): KubeObject {
  const list = workload.template.spec?.containers.some((each) => each.name === name) ? "containers" : "initContainers";
  return podPatch(workload, { ...pod, [list]: [{ name, ...fields }] });
}

/** Returns why a workload's pods may have state of their own, or undefined if nothing suggests that. */
export function whyStateful({ object, template }: Workload): string | undefined {
  const { volumes = [], containers = [] } = template.spec ?? {};
  // The cast is safe, because the other kinds lack the field.
  if (
    (object as StatefulSet).spec?.volumeClaimTemplates?.length || volumes.some((each) => each.persistentVolumeClaim)
  ) {
    return "It has a persistent volume";
  }
  if (
    containers.some(({ image = "" }) =>
      databaseImages.test(image) && !/exporter|operator|client|dashboard/i.test(image)
    )
  ) {
    return "Its image suggests that it keeps data";
  }
  const mounts = containers.flatMap(({ volumeMounts = [] }) => volumeMounts);
  const isWritten = (name: string) => mounts.some((each) => each.name === name && !each.readOnly);
  if (volumes.some(({ name, hostPath }) => hostPath && isWritten(name))) return "It may write to its node's disk";
  return object.kind === "StatefulSet" ? "It is a StatefulSet" : undefined;
}

/** Whether a workload may keep data, so that more replicas are no remedy by themselves. */
export function keepsData(workload: Workload): boolean {
  return whyStateful(workload) !== undefined;
}

/** Whether the author has said that a workload's one pod must stop before its successor starts. */
export function isSingleton({ object, replicas }: Workload): boolean {
  // The cast is safe, because the other kinds lack the field.
  return replicas === 1 && (object as Deployment).spec?.strategy?.type === "Recreate";
}

/** A single pod that keeps data, or that nobody calls, is meant to stop before its successor starts. */
export function couldOverlap(workload: Workload): boolean {
  return workload.object.kind === "Deployment" && !keepsData(workload) && takesRequests(workload);
}

/** The scheduler gives no score to a node that lacks the key of any preference, so a zone counts only if all have one. */
function zoneKeysOf({ nodes }: Scene): string[] {
  return [zoneLabel, legacyZoneLabel].filter((key) => factsOfLabel(key, nodes).isOnAll).slice(0, 1);
}

export function spreadFields({ object, template }: Workload, scene: Scene): Fields {
  const { nodeSelector = {}, nodeName, topologySpreadConstraints: present = [] } = template.spec ?? {};
  const pins = [zoneLabel, hostLabel].filter((key) => key in nodeSelector);
  const topologySpreadConstraints = [...zoneKeysOf(scene), hostLabel].map((topologyKey) => ({
    topologyKey,
    maxSkew: 1,
    whenUnsatisfiable: present.find((each) => each.topologyKey === topologyKey)?.whenUnsatisfiable ?? "ScheduleAnyway",
    labelSelector: object.spec?.selector,
    ...present.some((each) => each.topologyKey === topologyKey && each.matchLabelKeys) && { matchLabelKeys: null },
    // Otherwise the old pods count during a rollout, which can leave the new ones together.
    ...object.kind === "Deployment" && { matchLabelKeys: ["pod-template-hash"] },
  }));
  return {
    ...nodeName && { nodeName: null },
    ...pins.length > 0 && { nodeSelector: Object.fromEntries(pins.map((key) => [key, null])) },
    topologySpreadConstraints,
  };
}

/** Returns the words that name the fields which restrict where a workload runs. A preference restricts nothing. */
export function restrictionsText(workload: Workload): string {
  const { nodeName, nodeSelector = {}, affinity } = workload.template.spec ?? {};
  const limits = [
    ...nodeName ? ["nodeName"] : [],
    ...zoneLabel in nodeSelector || hostLabel in nodeSelector ? ["nodeSelector"] : [],
    ...affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution ? ["nodeAffinity"] : [],
    ...affinity?.podAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.length ? ["podAffinity"] : [],
  ];
  return limits.length > 0 ? `, and let its ${limits.join(" and ")} allow several` : "";
}

export function spread(workload: Workload, scene: Scene): Suggestion {
  if (workload.replicas === null) return advice("Let it run on nodes in other zones.");
  if (scene.nodes.length === 1) return advice("Add a second node.");
  if (workload.disks.length > 0 && workload.object.kind === "Deployment") {
    return advice(
      "Its pods share a ReadWriteOnce claim. Give them a ReadWriteMany volume or one each, and then spread them.",
    );
  }
  const zone = onlyVolumeZoneOf(workload, scene);
  const volumes = zone === undefined ? "" : ` Its volumes are all in ${zone}, so no replacement can leave that zone. ` +
    "Move the data of some replicas to new volumes in other zones.";
  return {
    advice: spreadAdvice(workload, scene) + volumes,
    patches: [podPatch(workload, spreadFields(workload, scene))],
  };
}

/** Asks only for what the workload's constraints lack. */
function spreadAdvice(workload: Workload, scene: Scene): string {
  const { metadata, spec: { topologySpreadConstraints: present = [] } = {} } = workload.template;
  const zoneKeys = zoneKeysOf(scene);
  const domains = zoneKeys.length > 0 ? "zones and nodes" : "nodes";
  const restrictions = restrictionsText(workload);
  if (present.length === 0) return `Add topologySpreadConstraints over ${domains}${restrictions}.`;
  const uniqueKey = present.flatMap(({ matchLabelKeys = [] }) => matchLabelKeys).find((key) =>
    podNameLabels.includes(key)
  );
  if (uniqueKey !== undefined) {
    return `Remove ${uniqueKey} from its matchLabelKeys, because no two pods share its value${restrictions}.`;
  }
  const effective = present.filter((each) =>
    each.maxSkew === 1 && matchesLabelSelector(each.labelSelector, metadata?.labels)
  );
  if (![...zoneKeys, hostLabel].every((key) => effective.some(({ topologyKey }) => topologyKey === key))) {
    return `Let its topologySpreadConstraints cover ${domains}, with maxSkew 1 and a selector of its own pods${restrictions}.`;
  }
  if (restrictions !== "" || onlyVolumeZoneOf(workload, scene) !== undefined) {
    return `Keep its topologySpreadConstraints${restrictions}.`;
  }
  if (scene.subject.updates?.has(workload.name) && mayBunchInRollout(workload, scene.nodes)) {
    return "Add matchLabelKeys: [pod-template-hash] to its topologySpreadConstraints, so that old pods do not count in a rollout.";
  }
  const isSoft = effective.some(({ whenUnsatisfiable }) => whenUnsatisfiable === "ScheduleAnyway");
  return `Keep its topologySpreadConstraints, and replace its pods while other ${domains} have room.` +
    (isSoft ? " With DoNotSchedule, the scheduler could not override them." : "");
}

/** The budget gets a name that no other has, since applying it would otherwise replace that one. */
export function newBudget(workload: Workload, { names }: Scene): KubeObject {
  const { namespace, object: { kind = "", metadata, spec } } = workload;
  let name = metadata?.name ?? "";
  const isTaken = (by: string) => names.has(objectText(by, { namespace, name }));
  // A Deployment and a StatefulSet of one name may each get a budget.
  if (kind !== "Deployment" && isTaken("deployment")) name += `-${kind.toLowerCase()}`;
  while (isTaken("poddisruptionbudget")) name += "-pods";
  const object = { apiVersion: "policy/v1", kind: "PodDisruptionBudget", metadata: { namespace, name } };
  return patchOf({ ...workload, object }, { spec: { maxUnavailable: 1, selector: spec?.selector } });
}

export function addBudget(workload: Workload, scene: Scene): Suggestion {
  return { advice: "Give it a PodDisruptionBudget with maxUnavailable 1.", patches: [newBudget(workload, scene)] };
}

/** Kustomize keeps the quotes of a value that it patches, and the API refuses "1", so a percentage stays one. */
export function allowOneEviction(budget: Budget): Suggestion {
  const { minAvailable, maxUnavailable } = budget.object.spec ?? {};
  const isPercentage = typeof maxUnavailable === "string";
  const spec = { ...minAvailable !== undefined && { minAvailable: null }, maxUnavailable: isPercentage ? "1%" : 1 };
  return {
    advice: `Set its maxUnavailable to 1${isPercentage ? ", or to 1%, which rounds up to one pod in a hundred" : ""}.`,
    patches: [patchOf(budget, { spec })],
  };
}

/** Limits with a percentage are replaced as a whole, because Kustomize would put its quotes around the new number. */
function strategyPatch(workload: Workload, limits: Fields): KubeObject {
  const field = workload.object.kind === "Deployment" ? "strategy" : "updateStrategy";
  const present = asRecord(getPath(workload.object, "spec", field, "rollingUpdate") ?? {});
  const hasPercentage = Object.keys(limits).some((key) => typeof present[key] === "string");
  const others = Object.fromEntries(Object.entries(present).filter(([key]) => !(key in limits)));
  const rollingUpdate = hasPercentage ? { ...limits, ...others, $patch: "replace" } : limits;
  return patchOf(workload, { spec: { [field]: { type: "RollingUpdate", rollingUpdate } } });
}

export function rollOneByOne(workload: Workload): Suggestion {
  if (isSingleton(workload)) return advice("If two of its pods can run at once, use a RollingUpdate.");
  const canSurge = workload.object.kind === "Deployment" && !keepsData(workload);
  return {
    advice: "Use a RollingUpdate whose maxUnavailable is below the number of replicas.",
    patches: [strategyPatch(workload, canSurge ? { maxUnavailable: 0, maxSurge: 1 } : { maxUnavailable: 1 })],
  };
}

export function rollWithoutSurge(workload: Workload, alternative: string): Suggestion {
  return {
    advice: `${alternative}, or set maxSurge to 0 and maxUnavailable to 1.`,
    patches: [strategyPatch(workload, { maxSurge: 0, maxUnavailable: 1 })],
  };
}

export function addPreStop(workload: Workload, port: ServicePort, seconds: number): Suggestion {
  const container = servingContainer(workload, port);
  const hook = container?.lifecycle?.preStop;
  const grace = workload.template.spec?.terminationGracePeriodSeconds ?? 30;
  const pod = grace < 2 * seconds ? { terminationGracePeriodSeconds: grace + seconds } : {};
  // A hook that runs a command or sends a request does work, which a patch must not replace.
  const patches = container === undefined || hook !== undefined && hook.sleep === undefined
    ? []
    : [containerPatch(workload, container, { lifecycle: { preStop: { sleep: { seconds } } } }, pod)];
  const text = hook === undefined
    ? `Add a preStop hook that sleeps ${seconds} s. If the program keeps serving after SIGTERM, say for how long in ` +
      "the pod's annotation sauropod.dev/stop-time."
    : `Let its preStop hook last ${seconds} s.`;
  return { advice: text, patches };
}

export function changeService(service: Named<Service>, text: string, spec: Fields): Suggestion {
  return { advice: text, patches: [patchOf(service, { spec })] };
}
