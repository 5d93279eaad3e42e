/** The damage that is no finding, each kind with its reason and its bound. A report lists the excuses that it has used. */
import type { Service } from "../../api/gen/types.ts";
import { sortedJson } from "../../api/pods.ts";
import { applyTo, type ByDamage, type Damage } from "./damage.ts";
import { isMetricsPort, type Named, namedOfKind } from "./input/application.ts";
import type { SurveySubject } from "./input/input.ts";
import {
  declaredQuorumOf,
  hasPreStop,
  isJob,
  isPlaceholder,
  keptBy,
  majorityOf,
  podNameLabels,
  takesRequests,
} from "./input/workloads.ts";
import { isOutage, losesControlPlane, lostControlPlanesOf } from "./losses.ts";

interface Excuse extends ByDamage<SurveySubject, boolean> {
  readonly text: string;
}

/** Whether another replica has a Service of its own too, to which the clients of this one can turn. */
function isOneOfSeveral({ namespace, object }: Named<Service>, { application }: SurveySubject): boolean {
  const key = podNameLabels.find((each) => each in (object.spec?.selector ?? {}));
  if (key === undefined) return false;
  const replicaOf = ({ spec }: Service) => spec?.selector?.[key];
  const setOf = (each: Service) => sortedJson({ ...each.spec?.selector, [key]: replicaOf(each)?.replace(/\d+$/, "") });
  return namedOfKind<Service>(application.objects, "Service").some((other) =>
    other.namespace === namespace && replicaOf(other.object) !== replicaOf(object) &&
    setOf(other.object) === setOf(object)
  );
}

const excuses: readonly Excuse[] = [
  {
    text: "A pod on a lost node gets its share of the requests until the node is NotReady, which takes about a minute.",
    "failed requests": ({ failure, evidence }) =>
      failure === "lost pod" || failure === "no local endpoints" && isOutage(evidence.loss),
  },
  {
    text: "Requests fail while a workload has no ready pod, which is judged by itself.",
    "failed requests": ({ failure, service, evidence: { isServed, lowest, workload } }) => {
      const hasStandby = isServed && workload.standbys.some((each) => service.workloads.includes(each));
      return lowest === 0 && !hasStandby && !(failure === "late" && service.publishesUnready);
    },
  },
  {
    text: "Endpoints do not follow the pods until a lost control plane has a successor.",
    "failed requests": ({ failure, evidence }, subject) =>
      losesControlPlane(evidence.loss, subject) ||
      failure !== "late" && lostControlPlanesOf(evidence.loss, subject) > 0,
  },
  {
    text: "No pod is replaced until a lost majority of the control plane returns.",
    "short": ({ obstacle }) => obstacle?.kind === "control plane",
  },
  {
    text: "A port for metrics loses a sample while its pod stops.",
    "failed requests": ({ failure, service }) => failure === "stopped" && isMetricsPort(service.port),
  },
  {
    text: "Despite its preStop hook, a pod keeps its endpoint until it has stopped if it is the last one of a Local " +
      "policy on its node, or if unready pods are published.",
    "failed requests": ({ failure, service, workload }) => {
      const { internalTrafficPolicy, externalTrafficPolicy, type } = service.object.spec ?? {};
      const isLocal = internalTrafficPolicy === "Local" || externalTrafficPolicy === "Local" && type === "LoadBalancer";
      return failure === "stopped" && hasPreStop(workload, service.port) && (isLocal || service.publishesUnready);
    },
  },
  {
    text: "The pod of a DaemonSet, or another that belongs to its node, is missing for as long as that node is.",
    "short": ({ obstacle }) => obstacle?.kind === "own node",
    // A stand-in pool has any size, so only real nodes show that a Service depends on a few of them.
    "down": ({ workload, evidence: { loss, before, preemptedBy } }, { hasRealNodes }) =>
      workload.replicas === null && preemptedBy === undefined &&
      (loss.kind === "rollout" ? before === 1 : !hasRealNodes || !takesRequests(workload)),
  },
  {
    text:
      "The clients of a DaemonSet's Service with a Local policy are taken to call it only on the nodes that run it.",
    "no local endpoints": ({ workload }) => workload.replicas === null,
  },
  {
    text: "A workload may be down for as long as another with the same images serves its Services.",
    "down": ({ evidence }) => evidence.isServed,
  },
  {
    text: "A StatefulSet's replica waits until its node or its volume returns, while the others serve.",
    "short": ({ workload, after, obstacle, evidence }) =>
      workload.object.kind === "StatefulSet" && (after > 0 || evidence.isServed) && !obstacle?.isVolumeInReach &&
      (obstacle?.kind === "terminating" || obstacle?.kind === "volume" || obstacle?.kind === "attachment"),
  },
  {
    text: "A StatefulSet stays down until its lost Node is deleted, and that outage is judged by itself.",
    "short": ({ workload, obstacle, after }) =>
      obstacle?.kind === "terminating" && after === 0 && workload.disks.length === 0,
  },
  {
    text: "The Service of a single replica has no endpoint until that replica returns, while the others have theirs.",
    "endpoints lost": ({ service }, subject) => isOneOfSeveral(service, subject),
  },
  {
    text: "A Job makes no progress until its pod has started again. Whether it does is judged by itself.",
    "down": ({ workload }) => isJob(workload),
    "not ready": ({ workload }) => isJob(workload),
  },
  {
    text: "A pause container with a negative priority only reserves room, until another pod needs that.",
    ...Object.fromEntries(
      ["down", "short", "several evicted", "fills zone", "not ready", "displaced"].map((kind) => [
        kind,
        ({ workload }: Damage) => workload !== undefined && isPlaceholder(workload),
      ]),
    ),
  },
  {
    text:
      "An upgrade may take as many pods at once as their budget allows, while one stays ready and no majority is lost.",
    "several evicted": ({ workload, evidence: { lowest } }) => {
      const { object, replicas, budgets: [budget] } = workload;
      const mayBeQuorum = (declaredQuorumOf(workload) ?? `${object.kind === "StatefulSet"}`) === "true";
      return budget !== undefined && keptBy(budget, replicas ?? 0) > 0 &&
        lowest >= (mayBeQuorum ? majorityOf(replicas ?? 0) : 1);
    },
  },
  {
    text: "A loss during a rollout is two faults at once, and must only leave a ready pod until the rollout goes on.",
    "too few": ({ evidence }) => evidence.loss.isInRollout === true,
  },
  {
    text:
      "Stand-in nodes have an arbitrary size and number, so a pod may lack one until you give your own with --cluster.",
    "short": ({ obstacle }, { hasRealNodes }) => !hasRealNodes && obstacle?.kind === "no node",
    "not evicted": ({ refusal, evidence: { obstacle } }, { hasRealNodes }) =>
      !hasRealNodes && refusal.reason === "awaits replacement" && obstacle?.kind === "no node",
    "stuck": ({ evidence: { loss, obstacle } }, { hasRealNodes }) =>
      !hasRealNodes && loss.kind === "scale" && obstacle?.kind === "room",
  },
  {
    text: "A workload that can run only on its present node does not roll out for as long as that node is full.",
    "stuck": ({ evidence: { loss, obstacle } }) =>
      loss.kind === "rollout" && loss.workloads !== undefined &&
      ["room", "volume", "spread", "exclusion", "no node"].includes(obstacle?.kind ?? ""),
  },
];

export function excuseFor(damage: Damage, subject: SurveySubject): string | undefined {
  return excuses.find((each) => applyTo(each, damage, subject))?.text;
}
