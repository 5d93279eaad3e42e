/** The advice and the patch for each cause. A report offers a patch only after the survey has tried it. */
import type { Container, Deployment, Service, ServicePort, StatefulSet } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { omitUndefined } from "../../base/objects.ts";
import { zoneLabel } from "../../cluster/model/mod.ts";
import { portOwner, unknownPortOf } from "../../kubelet/portable.ts";
import { isCommonPath } from "../engine/common/placeholders.ts";
import {
  type Budget,
  type Fields,
  type Named,
  quorumAnnotation,
  type SurveyedService,
  type Workload,
} from "./application.ts";
import type { Suggestion } from "./weakness.ts";

const hostLabel = "kubernetes.io/hostname";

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

function podPatch(workload: Workload, pod: Fields, spec: Fields = {}): KubeObject {
  return patchOf(workload, { spec: { ...spec, template: { spec: pod } } });
}

function containerPatch(workload: Workload, { name }: Container, fields: Fields, pod: Fields = {}): KubeObject {
  const list = workload.template.spec?.containers.some((each) => each.name === name) ? "containers" : "initContainers";
  return podPatch(workload, { ...pod, [list]: [{ name, ...fields }] });
}

/** Returns why a workload's pods may have state of their own, or undefined if nothing suggests that. */
function whyStateful({ object, template }: Workload): string | undefined {
  const { volumes = [], containers = [] } = template.spec ?? {};
  // The cast is safe, because the other kinds lack the field.
  if (
    (object as StatefulSet).spec?.volumeClaimTemplates?.length || volumes.some((each) => each.persistentVolumeClaim)
  ) {
    return "It has a persistent volume";
  }
  if (containers.some(({ image = "" }) => databaseImages.test(image) && !/exporter|operator|client/i.test(image))) {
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
function isSingleton({ object, replicas }: Workload): boolean {
  // The cast is safe, because the other kinds lack the field.
  return replicas === 1 && (object as Deployment).spec?.strategy?.type === "Recreate";
}

function spreadFields({ object, template }: Workload): Fields {
  const { nodeSelector = {}, nodeName, topologySpreadConstraints: present = [] } = template.spec ?? {};
  const pins = [zoneLabel, hostLabel].filter((key) => key in nodeSelector);
  const topologySpreadConstraints = [zoneLabel, hostLabel].map((topologyKey) => ({
    topologyKey,
    maxSkew: 1,
    whenUnsatisfiable: present.find((each) => each.topologyKey === topologyKey)?.whenUnsatisfiable ?? "ScheduleAnyway",
    labelSelector: object.spec?.selector,
    // Otherwise the old pods count during a rollout, which can leave the new ones together.
    ...object.kind === "Deployment" && { matchLabelKeys: ["pod-template-hash"] },
  }));
  return {
    ...nodeName && { nodeName: null },
    ...pins.length > 0 && { nodeSelector: Object.fromEntries(pins.map((key) => [key, null])) },
    topologySpreadConstraints,
  };
}

/** Returns the words that name the fields which restrict where a workload runs, if it has any. */
function restrictionsText(workload: Workload): string {
  const { nodeName, nodeSelector = {}, affinity } = workload.template.spec ?? {};
  const limits = [
    ...nodeName ? ["nodeName"] : [],
    ...zoneLabel in nodeSelector || hostLabel in nodeSelector ? ["nodeSelector"] : [],
    ...(["nodeAffinity", "podAffinity"] as const)
      .filter((name) => affinity?.[name]?.requiredDuringSchedulingIgnoredDuringExecution),
  ];
  return limits.length > 0 ? `, and let its ${limits.join(" and ")} allow several` : "";
}

export function spread(workload: Workload): Suggestion {
  const text = workload.template.spec?.topologySpreadConstraints?.length
    ? "Let its topologySpreadConstraints cover zones and nodes, with maxSkew 1 and a selector of its own pods"
    : "Add topologySpreadConstraints over zones and nodes";
  return {
    advice: `${text}${restrictionsText(workload)}.`,
    patches: [podPatch(workload, spreadFields(workload))],
  };
}

export function spreadQuorum(workload: Workload): Suggestion {
  return {
    advice: `Spread it over three zones with topologySpreadConstraints${restrictionsText(workload)}. If it needs no ` +
      `majority, annotate it with ${quorumAnnotation}: "false".`,
    patches: spread(workload).patches,
  };
}

function newBudget(workload: Workload): KubeObject {
  const spec = { maxUnavailable: 1, selector: workload.object.spec?.selector };
  return { ...patchOf(workload, { spec }), apiVersion: "policy/v1", kind: "PodDisruptionBudget" };
}

export function addBudget(workload: Workload): Suggestion {
  return { advice: "Give it a PodDisruptionBudget with maxUnavailable 1.", patches: [newBudget(workload)] };
}

export function allowOneEviction(budget: Budget): Suggestion {
  const spec = { ...budget.object.spec?.minAvailable !== undefined && { minAvailable: null }, maxUnavailable: 1 };
  return { advice: "Set its maxUnavailable to 1.", patches: [patchOf(budget, { spec })] };
}

export function deleteBudget(budget: Budget): Suggestion {
  return {
    advice: "Delete it, or narrow the selectors until each pod has one budget.",
    patches: [patchOf(budget, { $patch: "delete" })],
  };
}

export function addReplica(workload: Workload): Suggestion {
  const { autoscaler, budgets } = workload;
  if (keepsData(workload)) {
    return advice(
      `${whyStateful(workload)}, so a second replica may be no copy of the first. Use the program's own replication, ` +
        "or list it in --accept if this outage is tolerable.",
    );
  }
  if (isSingleton(workload)) {
    return advice(
      "Its strategy Recreate suggests that two pods must not run at once. Give it leader election and a second " +
        "replica, or list it in --accept if this outage is tolerable.",
    );
  }
  if (workload.scaledObject !== undefined) {
    return advice(`Set the minReplicaCount of ${workload.scaledObject.name} to 2, and spread the pods over zones.`);
  }
  const maxReplicas = Math.max(2, autoscaler?.object.spec?.maxReplicas ?? 2);
  return {
    advice:
      `If two of its pods can run at once, ${autoscaler ? "set its autoscaler's minReplicas to 2" : "run two"}, ` +
      "spread them over zones, and give them a PodDisruptionBudget.",
    patches: [
      // With replicas in its manifest, each apply would undo what an autoscaler has done.
      podPatch(workload, spreadFields(workload), autoscaler ? {} : { replicas: 2 }),
      ...autoscaler ? [patchOf(autoscaler, { spec: { minReplicas: 2, maxReplicas } })] : [],
      ...budgets.length === 0 ? [newBudget(workload)] : [],
    ],
    responses: [patchOf(workload, { spec: { replicas: 2 } })],
  };
}

function strategyPatch(workload: Workload, rollingUpdate: Fields): KubeObject {
  const field = workload.object.kind === "Deployment" ? "strategy" : "updateStrategy";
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

export function recreate(workload: Workload): Suggestion {
  return {
    advice: "Use the strategy Recreate, so that the old pod releases the volume first.",
    patches: [patchOf(workload, { spec: { strategy: { type: "Recreate", rollingUpdate: null } } })],
  };
}

export function honorTaints(workload: Workload): Suggestion {
  const hard = workload.template.spec?.topologySpreadConstraints?.filter((each) =>
    each.whenUnsatisfiable === "DoNotSchedule"
  );
  const topologySpreadConstraints = hard?.map((each) => ({ ...each, nodeTaintsPolicy: "Honor" }));
  return {
    advice: "Set nodeTaintsPolicy to Honor, so that lost nodes do not count, or whenUnsatisfiable to ScheduleAnyway.",
    patches: [podPatch(workload, { topologySpreadConstraints })],
  };
}

/** Returns the container that a Service's requests reach. */
export function servingContainer(workload: Workload, port: ServicePort): Container | undefined {
  return portOwner(workload.template, port.targetPort || port.port, port.protocol)?.container;
}

export function addProbe(workload: Workload, { port }: SurveyedService): Suggestion {
  const container = servingContainer(workload, port);
  const readinessProbe = { tcpSocket: { port: port.targetPort ?? port.port }, periodSeconds: 5 };
  return {
    advice: "Give the container a readinessProbe.",
    patches: container && port.protocol !== "UDP" ? [containerPatch(workload, container, { readinessProbe })] : [],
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

export function lengthenGrace(workload: Workload, seconds: number): Suggestion {
  return {
    advice: `Set terminationGracePeriodSeconds to ${seconds}.`,
    patches: [podPatch(workload, { terminationGracePeriodSeconds: seconds })],
  };
}

export function waitForStart(workload: Workload, container: Container, startMs: number): Suggestion {
  const text = `Give the container a startupProbe that allows ${Math.ceil(startMs / 500)} s.`;
  const { httpGet, tcpSocket, grpc, exec } = container.startupProbe === undefined ? container.livenessProbe ?? {} : {};
  // A command, a header or a path may hold a password, which no report may copy, so such a probe is delayed instead.
  if (exec !== undefined || httpGet?.httpHeaders !== undefined || !isCommonPath(httpGet?.path ?? "/")) {
    const livenessProbe = { initialDelaySeconds: Math.ceil(startMs / 500) };
    return {
      advice: text.replace(/\.$/, ", or delay its livenessProbe by as much."),
      patches: [containerPatch(workload, container, { livenessProbe })],
    };
  }
  const pace = { periodSeconds: 5, failureThreshold: Math.ceil(startMs / 2_500) };
  const startupProbe = omitUndefined({ httpGet, tcpSocket, grpc, ...pace });
  return { advice: text, patches: [containerPatch(workload, container, { startupProbe })] };
}

export function probeDeclaredPort(workload: Workload, container: Container, fields: readonly ProbeField[]): Suggestion {
  const [only, ...others] = container.ports ?? [];
  // A program may listen on a number that it does not declare, and no simulated run could tell that a patch breaks it.
  const isCertain = others.length === 0 && fields.every((field) => unknownPortOf(container, container[field]));
  const probes = fields.map((field) => {
    const handler = (["httpGet", "tcpSocket", "grpc"] as const).find((name) => container[field]?.[name]) ?? "httpGet";
    return [field, { [handler]: { port: only?.containerPort } }];
  });
  return {
    advice: "Probe the port that the container serves on, or declare this one.",
    patches: only === undefined || !isCertain ? [] : [containerPatch(workload, container, Object.fromEntries(probes))],
  };
}

export type ProbeField = "startupProbe" | "readinessProbe" | "livenessProbe";

export function changeService(service: Named<Service>, text: string, spec: Fields): Suggestion {
  return { advice: text, patches: [patchOf(service, { spec })] };
}

export function preferSameNode(service: Named<Service>): Suggestion {
  return changeService(
    service,
    "Set it to Cluster. With trafficDistribution PreferSameNode, a local pod is still preferred.",
    {
      internalTrafficPolicy: "Cluster",
      trafficDistribution: "PreferSameNode",
    },
  );
}
