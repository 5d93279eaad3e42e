/** The losses that a survey tries, and the steps of each. */
import type { Deployment } from "../../api/gen/types.ts";
import { zoneAt } from "../../cluster/model/mod.ts";
import { simulatedSidecarStartupMs, simulatedStartMs, unlessInvalid } from "../../kubelet/portable.ts";
import { nameOf } from "../objects/objects.ts";
import type { Fields, Workload } from "./input/application.ts";
import type { SurveySubject } from "./input/input.ts";
import { type SurveyNode, zonesOf } from "./input/nodes.ts";
import { hasRollout } from "./input/workloads.ts";

export const lossKinds = [
  "installation",
  "rollout",
  "node",
  "zone",
  "control-plane",
  "drain",
  "upgrade",
  "scale",
  "webhook",
] as const;

export interface Loss {
  readonly name: string;
  readonly kind: typeof lossKinds[number];
  /** The node, zone or control plane, or "". */
  readonly place: string;
  readonly isInRollout?: boolean;
  /** The names of the only workloads that it is tried on. */
  readonly workloads?: readonly string[];
  /** Whether those workloads first start on the place, as far as their constraints allow. */
  readonly isWorstPlacement?: boolean;
  /** For an upgrade, the nodes that each of its steps drains. */
  readonly waves?: readonly (readonly string[])[];
}

/** The findings that need no fault, because the installed application shows them, name this loss. */
export const installation: Loss = { name: "installation", kind: "installation", place: "" };

/** Whether machines with pods lose power. */
export function isOutage({ kind }: Loss): boolean {
  return kind === "node" || kind === "zone";
}

/** Whether the workloads are followed until they have their pods back, or cannot get them. */
export function followsRecovery(loss: Loss): boolean {
  return (isOutage(loss) || loss.kind === "drain" || loss.kind === "upgrade") && !loss.isInRollout &&
    !loss.isWorstPlacement;
}

/** An upgraded node stays away for this long. */
const nodeUpgradeTime = "60s";
/** A scaling is tried up to this many replicas. */
export const scaleMax = 200;

/** Returns the losses that do not depend on where the pods are. */
export function singleLossesOf(subject: SurveySubject, nodes: readonly SurveyNode[]): Loss[] {
  const { application, cluster, hasRealNodes, isRunning } = subject;
  const names = nodes.map(({ name }) => name);
  const zones = zonesOf(nodes);
  const controlPlanes = Array.from({ length: hasRealNodes ? 0 : cluster.request.controlPlanes }, (_, i) => i);
  const places = [
    ["node", names],
    ["zone", zones.length > 1 ? zones : []],
    ["control-plane", controlPlanes.map((i) => `control-plane-${i}`)],
    ["drain", names],
  ] as const;
  const simple = places.flatMap(([kind, own]) =>
    own.map((place): Loss => ({ name: `${kind === "drain" ? "drain" : "loss"} of ${place}`, kind, place }))
  );
  if (isRunning || !application.workloads.some(hasRollout)) return simple;
  return [
    { name: "rollout", kind: "rollout", place: "" },
    ...simple,
    ...simple.map((loss) => ({ ...loss, name: `${loss.name} in a rollout`, isInRollout: true })),
  ];
}

/** Returns a loss for each workload that an autoscaler can scale up, or that wants its maximum and has not reached it. */
export function scalingsOf(
  workloads: readonly Workload[],
  readyCountOf: (workload: Workload) => number = () => Infinity,
): Loss[] {
  return workloads.filter((each) =>
    each.replicas !== null && Math.min(each.replicas, readyCountOf(each)) < maximumOf(each)
  ).map((each) => ({
    name: `scaling of ${each.name} to ${maximumOf(each)}`,
    kind: "scale",
    place: "",
    workloads: [each.name],
  }));
}

/** A surge pod shares its predecessor's disk only if it happens to get the same node, so these rollouts deny it that. */
export function movingRolloutsOf(workloads: readonly Workload[]): Loss[] {
  // The cast is safe, because the other kinds lack the field.
  const surges = ({ object }: Workload) => (object as Deployment).spec?.strategy?.type === "RollingUpdate";
  return workloads.filter((each) => surges(each) && hasRollout(each) && each.disks.length > 0).map((
    { name },
  ) => ({ name: `rollout of ${name} while its node is full`, kind: "rollout", place: "", workloads: [name] }));
}

/** Returns the step after which the node of a workload takes no further pod. */
export function fillNodeStep({ object }: Workload): Fields {
  return { taint: `node-of/${nameOf(object)}`, with: "sauropod.dev/full=true:NoSchedule" };
}

export function maximumOf({ autoscaler }: Workload): number {
  return Math.min(scaleMax, autoscaler?.object.spec?.maxReplicas ?? 0);
}

/** Returns the words by which a step names a node. A real node's name could be that of a component. */
export function nodeTarget(name: string): string {
  return /^worker-\d+$/.test(name) ? name : `node/${name}`;
}

/** Returns the words by which a step names the place of a loss. */
export function targetOf({ kind, place }: Pick<Loss, "kind" | "place">): string {
  return kind === "zone" ? `zone=${place}` : kind === "control-plane" ? place : nodeTarget(place);
}

/** Returns the steps of a loss, with `target` for its place. */
export function lossSteps(loss: Loss, target: string, workloads: readonly Workload[]): Fields[] {
  const rolling = workloads.filter(hasRollout);
  const restarts = rolling.map(({ object }) => ({ restart: nameOf(object) }));
  const waitFor = (some: readonly Workload[]) =>
    some.map(({ object }) => ({ wait: nameOf(object), timeout: timeoutOf(workloads, Infinity) }));
  const drain = (nodes: string) => ({ drain: nodes, timeout: timeoutOf(workloads, 2) });
  switch (loss.kind) {
    case "installation":
      return [{ sleep: "10s" }];
    case "rollout":
      return [...loss.workloads === undefined ? [] : rolling.map(fillNodeStep), ...restarts, ...waitFor(rolling)];
    case "scale":
      return [
        ...workloads.map((each) => ({ scale: nameOf(each.object), replicas: maximumOf(each) })),
        ...waitFor(workloads),
      ];
    case "webhook":
      return [
        ...workloads.map(({ object }) => ({ scale: nameOf(object), replicas: 0 })),
        { sleep: `${Math.max(0, ...workloads.map(replacementSecondsOf))}s` },
        ...workloads.map(({ object, replicas }) => ({ scale: nameOf(object), replicas })),
        ...waitFor(workloads),
      ];
    case "upgrade":
      return (loss.waves ?? []).map((wave) => wave.map(nodeTarget).join(","))
        .flatMap((nodes) => [drain(nodes), { sleep: nodeUpgradeTime }, { uncordon: nodes }]);
  }
  const step = loss.kind === "drain" ? drain(target) : { kill: target };
  // After a second and a half the first new pods have started, and the last old ones have not left.
  return loss.isInRollout ? [...restarts, { sleep: "1500ms" }, step, { sleep: "30s" }] : [step];
}

/** Returns the longest time that a pod can need to stop, and its replacement to become available. */
export function replacementSecondsOf({ template, object }: Workload): number {
  const { containers = [], initContainers = [], terminationGracePeriodSeconds = 30 } = template.spec ?? {};
  const probes = containers.flatMap(({ startupProbe = {}, readinessProbe = {} }) => [startupProbe, readinessProbe]);
  const delays = probes.map(({ initialDelaySeconds = 0, periodSeconds = 10 }) => initialDelaySeconds + periodSeconds);
  const startMs = unlessInvalid(() => simulatedStartMs(template), 0) ?? 0;
  const timed = { ...template, metadata: { annotations: { "sauropod.dev/start-time": `${startMs}ms` } } };
  const sidecarsMs = initContainers.reduce((sum, { name }) => sum + simulatedSidecarStartupMs(timed, name), 0);
  // The cast is safe, because every kind of workload has the field.
  const { minReadySeconds = 0 } = (object as Deployment).spec ?? {};
  return Math.ceil(
    terminationGracePeriodSeconds + Math.max(0, ...delays) + (sidecarsMs + startMs) / 1_000 + minReadySeconds,
  );
}

/** Returns the time after which a step counts as stuck: enough to replace that many pods of a workload one by one. */
function timeoutOf(workloads: readonly Workload[], podsMax: number): string {
  const seconds = workloads.map((each) => replacementSecondsOf(each) * (1 + Math.min(podsMax, each.replicas ?? 6)));
  return `${Math.min(podsMax === Infinity ? 1_800 : 3_600, Math.max(90, ...seconds))}s`;
}

/** Whether a loss takes a majority of the stand-in control planes, so that nothing reacts to it. */
export function losesControlPlane(loss: Loss, subject: SurveySubject): boolean {
  return 2 * lostControlPlanesOf(loss, subject) >= subject.cluster.request.controlPlanes;
}

/** Returns how many stand-in control planes a loss takes. The zones of stand-in nodes hold them. */
export function lostControlPlanesOf(
  { kind, place }: Loss,
  { cluster: { request }, hasRealNodes }: SurveySubject,
): number {
  if (hasRealNodes) return 0;
  const { controlPlanes, zones = 0 } = request;
  const inZone = Array.from({ length: controlPlanes }, (_, i) => zoneAt({ zones }, i)).filter((zone) => zone === place);
  return kind === "control-plane" ? 1 : kind === "zone" ? inZone.length : 0;
}

export function drainsNodes({ kind }: Loss): boolean {
  return kind === "drain" || kind === "upgrade";
}
