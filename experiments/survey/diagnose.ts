/** Finds the cause in the manifests of what a loss did to a Service. A weakness needs evidence from the run. */
import type { Deployment, PersistentVolumeClaim, PodDisruptionBudget, StatefulSet } from "../../api/gen/types.ts";
import { matchesLabelSelector } from "../../api/labels.ts";
import type { KubeObject } from "../../api/meta.ts";
import { namespaceOf } from "../engine/input/mod.ts";
import {
  type PodRow,
  requestErrors,
  type RequestRow,
  type RunRecording,
  type TrafficRecording,
} from "../engine/recording/rows.ts";
import { type Application, drainTimeoutOf, type Loss, type SurveyedService, type Workload } from "./losses.ts";

/** The causes that traffic to a workload can show. */
const trafficCauses = [
  "single replica",
  "replicas on one node",
  "replicas in one zone",
  "no readiness probe",
  "no preStop",
  "volume blocks",
  "rollout stops all replicas",
  "no replica left",
] as const;

export type Cause = typeof trafficCauses[number] | "unready pods published" | "budget blocks" | "step fails";

/** A workload with one of these loses all its pods to a single loss, so a loss in a rollout shows nothing new. */
export const simpleCauses: readonly Cause[] = [
  "single replica",
  "replicas on one node",
  "replicas in one zone",
  "rollout stops all replicas",
];

export type Check = Pick<Weakness, "object" | "cause">;

/** Endpoints have followed a node's change by then. */
const reactionMs = 5_000;
/** So many requests do not fail in a row by chance while even one pod of ten serves. */
const failuresOfNoPod = 200;

const allManifests = "the manifests";

export interface Weakness {
  readonly cause: Cause;
  /** The object to change, such as `deployment/shop`. */
  readonly object: string;
  readonly file: string;
  readonly explanation: string;
  readonly remedy: string;
  /** The traffic that shows it, or "" if none does. */
  readonly traffic: string;
  /** The workload whose node or zone a live run must lose. */
  readonly workload: string;
}

/** Returns every weakness that `diagnose` can find in an application. */
export function checksOf({ objects, workloads, services }: Application): Check[] {
  const served = workloads.filter((each) => services.some((service) => service.workloads.includes(each)));
  const budgets = objects.filter(({ object }) => object.kind === "PodDisruptionBudget");
  return [
    ...served.flatMap(({ name }) => trafficCauses.map((cause) => ({ object: name, cause }))),
    ...services.filter(({ publishesUnready }) => publishesUnready)
      .map(({ name }): Check => ({ object: name, cause: "unready pods published" })),
    ...[...new Set(budgets.map(({ object }) => budgetName(object)))]
      .map((object): Check => ({ object, cause: "budget blocks" })),
    ...[...workloads.map(({ name }) => name), allManifests].map((object): Check => ({ object, cause: "step fails" })),
  ];
}

function budgetName({ metadata }: KubeObject): string {
  return `poddisruptionbudget/${metadata?.name}`;
}

export function diagnose(application: Application, loss: Loss, run: RunRecording): Weakness[] {
  const ofServices = application.services.flatMap((service) => {
    const traffic = run.traffic.find(({ name }) => name === service.name);
    return traffic === undefined ? [] : service.workloads.flatMap((workload) =>
      [
        ...refusals({ application, loss, run, service, workload, traffic }),
        ...totalOutage({ application, loss, run, service, workload, traffic }),
      ]
        .map((each) => ({
          object: workload.name,
          file: workload.file,
          workload: workload.name,
          traffic: service.name,
          ...each,
        }))
    );
  });
  const published = application.services.flatMap((service) => publishedUnready(service, run));
  return [...ofServices, ...published, ...stuckStep(application, loss, run)];
}

type Diagnosis = Pick<Weakness, "cause" | "explanation" | "remedy">;

export function podsOf({ namespace, object }: Workload, pods: readonly PodRow[]): PodRow[] {
  return pods.filter((pod) => pod.namespace === namespace && matchesLabelSelector(object.spec?.selector, pod.labels));
}

/** Explains requests that reached a pod of the workload before it served, or after it had stopped. */
function refusals({ loss, run, service, workload, traffic: { requests } }: Evidence): Diagnosis[] {
  // A pod's name begins with that of its workload, and `web-canary-1` does not belong to `web`.
  const prefixes = service.workloads.map(({ object }) => `${object.metadata?.name}-`).toSorted((a, b) =>
    b.length - a.length
  );
  const isOwn = (pod: string) =>
    prefixes.find((prefix) => pod.startsWith(prefix)) === `${workload.object.metadata?.name}-`;
  const errors = new Set(requests.filter(({ error, pod }) => error !== "" && isOwn(pod)).map(({ error }) => error));
  const containers = workload.template.spec?.containers ?? [];
  const hasHook = containers.some(({ lifecycle }) => lifecycle?.preStop !== undefined);
  const wasTerminated = run.timeline.some(({ event }) => event === "terminating" || event === "evicted");
  const found: Diagnosis[] = [];
  // A Service that publishes unready pods defeats a probe or a hook that is there.
  if (errors.has(requestErrors.starting) && !(service.publishesUnready && hasProbe(workload))) {
    found.push({
      cause: "no readiness probe",
      explanation: "A new pod gets requests before its container serves.",
      remedy: "Give the container a readinessProbe.",
    });
  }
  // The last pod keeps its endpoint until it has stopped, which no hook can change.
  const wasLast = hasHook && requests.some(({ error }) => error === requestErrors.noEndpoints);
  // Endpoints do not change until a lost control plane has a successor, which takes longer than any usual hook.
  const wasUnattended = hasHook && (loss.kind === "control plane" || loss.kind === "zone");
  const wasPublished = hasHook && service.publishesUnready;
  if (errors.has(requestErrors.stopped) && wasTerminated && !wasLast && !wasUnattended && !wasPublished) {
    found.push({
      cause: "no preStop",
      explanation: service.isHeadless
        ? "A terminating pod stops while clients still have its address in their DNS caches."
        : "A terminating pod stops before the proxies have removed its endpoint.",
      remedy: hasHook
        ? "Lengthen its preStop hook, and terminationGracePeriodSeconds with it."
        : "Add lifecycle.preStop.sleep, or keep serving for a while after SIGTERM and say so in sauropod.dev/stop-time.",
    });
  }
  return found;
}

function hasProbe({ template }: Workload): boolean {
  return template.spec?.containers.some(({ readinessProbe, startupProbe }) => readinessProbe ?? startupProbe) ?? false;
}

/** Explains requests that a Service sent to a pod which was starting, or whose node was known to be lost. */
function publishedUnready(service: SurveyedService, run: RunRecording): Weakness[] {
  const requests = run.traffic.find(({ name }) => name === service.name)?.requests ?? [];
  const knownLostAtMs = run.timeline.findLast(({ event }) => event === "NotReady")?.atMs ?? Infinity;
  const reachedUnready = ({ error, pod, dueMs }: RequestRow) =>
    error === requestErrors.starting
      ? service.workloads.some(hasProbe)
      : error !== "" && pod !== "" && dueMs > knownLostAtMs + reactionMs;
  if (!service.publishesUnready || !requests.some(reachedUnready)) return [];
  return [{
    cause: "unready pods published",
    object: service.name,
    file: service.file,
    explanation: "With publishNotReadyAddresses, a pod gets its share of the requests while it starts, and for as " +
      "long as it exists on a lost node.",
    remedy: "Remove that field, or give clients a Service without it.",
    traffic: service.name,
    workload: service.workloads[0]?.name ?? "",
  }];
}

/** Whether the Service had no pod that served. One that publishes unready pods has endpoints even then. */
function wasDown({ publishesUnready }: SurveyedService, { requests }: TrafficRecording): boolean {
  let failuresInRow = 0;
  return requests.some(({ error }) => {
    failuresInRow = error === "" ? 0 : failuresInRow + 1;
    return error === requestErrors.noEndpoints || publishesUnready && failuresInRow >= failuresOfNoPod;
  });
}

interface Evidence {
  readonly application: Application;
  readonly loss: Loss;
  readonly run: RunRecording;
  readonly service: SurveyedService;
  readonly workload: Workload;
  readonly traffic: TrafficRecording;
}

/** Explains a time in which the Service had no endpoint at all. */
function totalOutage(evidence: Evidence): Diagnosis[] {
  const { loss, run, service, workload, traffic } = evidence;
  if (!wasDown(service, traffic)) return [];
  const { replicas = 1, strategy } = (workload.object as Deployment).spec ?? {};
  if (loss.kind === "rollout" && (replicas > 1 || strategy !== undefined)) {
    const setting = strategy?.type === "Recreate" ? "strategy Recreate" : "maxUnavailable";
    return [{
      cause: "rollout stops all replicas",
      explanation: `Its ${setting} lets a rollout stop every pod before a new one is ready.`,
      remedy: "Use a RollingUpdate whose maxUnavailable is below the number of replicas.",
    }];
  }
  const pods = service.workloads.flatMap((each) => podsOf(each, run.podsBefore)).filter(({ isReady, isTerminating }) =>
    isReady && !isTerminating
  );
  const placement = placementOf(workload, pods, loss);
  return [placement, ...loss.kind === "rollout" ? [] : blockingVolume(evidence)];
}

function placementOf(workload: Workload, pods: readonly PodRow[], loss: Loss): Diagnosis {
  const nodes = new Set(pods.map(({ node }) => node));
  const zones = new Set(pods.map(({ zone }) => zone));
  const { spec } = workload.template;
  const constraints = [
    ...spec?.nodeName ? ["nodeName"] : [],
    ...spec?.nodeSelector ? ["nodeSelector"] : [],
    ...(["nodeAffinity", "podAffinity"] as const).filter((name) => spec?.affinity?.[name]),
  ];
  const spread = (key: string) =>
    `${
      constraints.length > 0 ? `Loosen its ${constraints.join(" and ")}, and add` : "Add"
    } topologySpreadConstraints over ${key}.`;
  if (workload.object.kind !== "DaemonSet" && ((workload.object as Deployment).spec?.replicas ?? 1) === 1) {
    return {
      cause: "single replica",
      explanation: "All its replicas are on one node, because it has only one.",
      remedy: "Run at least two replicas, in different zones.",
    };
  }
  if (nodes.size === 1 && !loss.isInRollout) {
    return {
      cause: "replicas on one node",
      explanation: `All its ${pods.length} replicas are on ${[...nodes].join()}.`,
      remedy: spread("kubernetes.io/hostname"),
    };
  }
  if (zones.size === 1 && loss.kind === "zone" && !loss.isInRollout) {
    return {
      cause: "replicas in one zone",
      explanation: `All its ${pods.length} replicas are in ${[...zones].join()}.`,
      remedy: spread("topology.kubernetes.io/zone"),
    };
  }
  return {
    cause: "no replica left",
    explanation: `The ${loss.name} leaves it without a ready pod.`,
    remedy: "Add a replica, or set maxUnavailable to 0 and give it a PodDisruptionBudget.",
  };
}

/** Explains why a pod with a claim that only one node can mount was not replaced. */
function blockingVolume({ application, loss, run, workload }: Evidence): Diagnosis[] {
  const names =
    workload.template.spec?.volumes?.flatMap(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? []) ??
      [];
  const claims: PersistentVolumeClaim[] = [
    ...(workload.object as StatefulSet).spec?.volumeClaimTemplates ?? [],
    ...application.objects.map(({ object }) => object).filter((object) =>
      object.kind === "PersistentVolumeClaim" && namespaceOf(object) === workload.namespace &&
      names.includes(object.metadata?.name ?? "")
    ),
  ];
  const pods = podsOf(workload, run.podsAfter);
  const pending = pods.find(({ unschedulable }) => /volume/i.test(unschedulable));
  if (pending !== undefined) {
    return [{
      cause: "volume blocks",
      explanation: `Its replacement finds no node: ${
        pending.unschedulable.replace(/ ?(no new claims|preemption:).*/, "")
      }`,
      remedy: "Use a volume that another node can mount, or replicas with a volume each.",
    }];
  }
  const claim = claims.find(({ spec }) => spec?.accessModes?.every((mode) => mode.startsWith("ReadWriteOnce")));
  if (claim === undefined || loss.kind === "drain" || !pods.some(({ isTerminating }) => isTerminating)) return [];
  return [{
    cause: "volume blocks",
    explanation: `Its pod stays Terminating on the lost node, and holds the ${
      claim.spec?.accessModes?.[0]
    } claim ${claim.metadata?.name}.`,
    remedy: "Run replicas with a volume each, or have lost nodes tainted node.kubernetes.io/out-of-service.",
  }];
}

/** Explains a drain or a rollout that did not finish. */
function stuckStep({ objects, workloads, services }: Application, loss: Loss, run: RunRecording): Weakness[] {
  const [problem] = run.problems;
  // In a rollout, a sound budget may hold up a drain for as long as the rollout takes.
  if (problem === undefined || loss.isInRollout && problem.includes("have not left")) return [];
  const remaining = run.podsAfter.filter(({ node, isTerminating }) => node === loss.place && !isTerminating);
  const trafficOf = (workload: Workload) => services.find((each) => each.workloads.includes(workload))?.name ?? "";
  const isEvictionRefused = loss.kind === "drain" && problem.includes("have not left");
  const blocking = objects.filter(({ object }) => isEvictionRefused && object.kind === "PodDisruptionBudget")
    .flatMap(({ object, file }) => {
      const { selector, minAvailable, maxUnavailable } = (object as PodDisruptionBudget).spec ?? {};
      const covered = remaining.filter((pod) =>
        pod.namespace === namespaceOf(object) && matchesLabelSelector(selector, pod.labels)
      );
      const workload = workloads.find((each) => each.object.kind !== "DaemonSet" && podsOf(each, covered).length > 0);
      const limit = minAvailable === undefined ? `maxUnavailable ${maxUnavailable}` : `minAvailable ${minAvailable}`;
      return workload === undefined ? [] : [{
        cause: "budget blocks" as const,
        object: budgetName(object),
        file,
        explanation: `Its ${limit} still keeps a pod of ${workload.name} on a draining node after ${
          drainTimeoutOf(workloads)
        }.`,
        remedy: "Let the budget allow one disruption, or add a replica that can run elsewhere.",
        traffic: trafficOf(workload),
        workload: workload.name,
      }];
    });
  if (blocking.length > 0) return blocking;
  const workload = workloads.find(({ name }) => problem.includes(`${name} is not ready`));
  return [{
    cause: "step fails",
    object: workload?.name ?? allManifests,
    file: workload?.file ?? objects[0]?.file ?? "",
    explanation: `The ${loss.kind} does not finish: ${problem.replace(/^line \d+: [^:]*: /, "")}`,
    remedy: loss.kind === "rollout"
      ? "Leave room for a surge pod, or set maxSurge to 0 and maxUnavailable to 1."
      : problem.includes("No controller")
      ? "Give each pod a controller."
      : "Its experiment's timeline shows where it stops.",
    traffic: workload === undefined ? "" : trafficOf(workload),
    workload: workload?.name ?? "",
  }];
}
