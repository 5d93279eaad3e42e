/** Says what a survey has judged, and what it has not. */
import type { Service } from "../../api/gen/types.ts";
import { controllerOf } from "../../api/pods.ts";
import { groupOf, nameOf } from "../engine/input/objects.ts";
import { grants } from "../engine/input/rights.ts";
import { counted } from "../engine/report/tables.ts";
import { hasRollout, mayBringPods, namedOfKind, whyQuorum, type Workload } from "./application.ts";
import type { Examination } from "./examination.ts";
import type { SurveyInput } from "./input.ts";
import { losesControlPlane, type Loss, scaleMax } from "./losses.ts";
import { zonesOf } from "./nodes.ts";
import { mayBunchInRollout, prefersSpread } from "./preferences.ts";
import { routesOf, webhooksOf } from "./routes.ts";
import type { Trial } from "./trials.ts";
import type { Cause } from "./weakness.ts";
import { upgradedMax, upgradeWidth } from "./worst_cases.ts";

export interface CoveredWorkload {
  readonly name: string;
  readonly namespace: string;
  /** It is null for a DaemonSet. */
  readonly replicas: number | null;
  readonly isQuorum: boolean;
  /** The Services, routes and webhooks that depend on it. */
  readonly serves: readonly string[];
  /** The kinds of losses that it was followed through. */
  readonly losses: readonly Loss["kind"][];
}

export interface Coverage {
  readonly workloads: readonly CoveredWorkload[];
  /** The Services that got requests. */
  readonly services: readonly string[];
  /** A sentence for each thing that the verdict says nothing about. */
  readonly notCovered: readonly string[];
}

export interface Check {
  readonly object: string;
  readonly cause: Cause;
}

const namesMax = 5;

export function namesText(names: readonly string[]): string {
  const own = [...new Set(names)];
  return own.slice(0, namesMax).join(", ") + (own.length > namesMax ? ` and ${own.length - namesMax} more` : "");
}

/** @param only the words of `--only` @param missing the selected workloads that the dump lacks */
export function coverageOf(
  input: SurveyInput,
  examination: Examination,
  only: readonly string[],
  missing: readonly string[],
): Coverage {
  const { application, given } = input;
  const { trials } = examination;
  const kinds = new Map<string, Set<Loss["kind"]>>();
  for (const { loss, replicas } of trials) {
    for (const { workload } of replicas) kinds.getOrInsert(workload, new Set()).add(loss.kind);
  }
  const users = Map.groupBy([...routesOf(given), ...webhooksOf(given)], ({ service }) => service);
  const serves = new Map<Workload, string[]>();
  for (const { name, workloads } of application.services) {
    const names = [name, ...users.get(name)?.map(({ from }) => from.name) ?? []];
    for (const workload of workloads) serves.getOrInsert(workload, []).push(...names);
  }
  const followed = application.workloads.filter(({ name }) => kinds.has(name));
  const services = [...new Set(trials.flatMap(({ traffic }) => traffic.map(({ name }) => name)))];
  return {
    workloads: followed.map((each) => ({
      name: each.name,
      namespace: each.namespace,
      replicas: each.replicas,
      isQuorum: whyQuorum(each) !== undefined,
      serves: [...new Set(serves.get(each))],
      losses: [...kinds.get(each.name) ?? []],
    })),
    services,
    notCovered: [
      ...input.gaps.filter(({ isForbidden }) => !isForbidden).map(({ text }) => text),
      ...about(
        missing,
        (text) => `The input has pods of these workloads, but no usable definition, so they were not judged: ${text}.`,
      ),
      ...about(
        input.gaps.flatMap(({ resource, isForbidden }) => isForbidden && resource ? [resource] : []),
        (text) => `The kubeconfig's user may not list these, so none were read: ${text}.`,
      ),
      ...about(
        input.isRunning
          ? []
          : application.workloads.filter((each) => each.replicas !== 0 && !hasRollout(each)).map(({ name }) => name),
        (text) => `These got no rollout, because they do not finish one by themselves: ${text}.`,
      ),
      ...only.length > 0
        ? [
          `Everything that --only ${only.join(",")} leaves out${
            examination.losses.length === 0 ? ", which is every loss" : ""
          }.`,
        ]
        : [],
      ...trials.filter(({ problem }) => problem !== undefined).map(({ loss, problem }) =>
        `The ${loss.name} did not run to its end: ${problem}`
      ),
      ...only.length > 0 ? [] : unfollowedObjects(input, examination, new Set([...kinds.keys(), ...services])),
      ...about(
        trials.flatMap((trial) => unexplainedShortfallsOf(trial, input)),
        (text) =>
          `These did not get all their pods back after a loss, for a reason that the survey did not find: ${text}.`,
      ),
      ...limitsOfLosses(input, examination, followed),
    ],
  };
}

/** A StatefulSet's pod and a DaemonSet's are meant to wait for their node, so only other workloads count. */
function unexplainedShortfallsOf({ loss, replicas, weaknesses }: Trial, input: SurveyInput): string[] {
  const followsRecovery = !loss.isInRollout && !loss.isWorstPlacement && !losesControlPlane(loss, input);
  return replicas.filter(({ workload, before, after, obstacle }) =>
    followsRecovery && after < before && obstacle === "" && /^(deployment|replicaset)\//.test(workload) &&
    !weaknesses.some((each) => each.workload === workload)
  ).map(({ workload }) => workload);
}

/** Returns the sentence if there are any names for it. */
function about(names: readonly string[], sentence: (names: string) => string): string[] {
  return names.length === 0 ? [] : [sentence(namesText(names))];
}

function unfollowedObjects(input: SurveyInput, { state }: Examination, followed: ReadonlySet<string>): string[] {
  const { application: { objects, workloads }, isRunning } = input;
  const missed = workloads.filter(({ name }) => !followed.has(name));
  const stopped = missed.filter((each) => state.readyPodsOf(each).length === 0);
  const running = missed.filter((each) => !stopped.includes(each));
  const owners = [...isRunning ? state.foreignPods : []].flatMap(({ metadata }) => controllerOf(metadata)?.kind ?? []);
  const jobs = ["Job", "CronJob", "ReplicationController"].flatMap((kind) => namedOfKind(objects, kind));
  const services = namedOfKind<Service>(objects, "Service").filter(({ name }) => !followed.has(name));
  const names = (list: readonly { readonly name: string }[]) => list.map(({ name }) => name);
  return [
    ...about(
      names(stopped),
      (text) => `Workloads that did not start, or have no ready pod, went through no loss: ${text}.`,
    ),
    ...about(
      names(running.filter(({ replicas }) => replicas === null)),
      (text) => `DaemonSets lose only the pods of the lost nodes, and were not followed: ${text}.`,
    ),
    ...about(
      names(running.filter(({ replicas }) => replicas !== null)),
      (text) => `No run has followed these: ${text}.`,
    ),
    ...about(names(jobs), (text) => `Jobs and ReplicationControllers are not judged: ${text}.`),
    ...about(
      owners,
      (text) =>
        `${
          counted(owners.length, "pod")
        } whose controllers do not run here (${text}) kept their room, and were neither judged nor moved.`,
    ),
    ...about(
      input.given.filter(({ object }) => mayBringPods(object)).map(({ object }) => object.kind ?? ""),
      (text) => `No operator runs, so the pods that these kinds may bring are unknown: ${text}.`,
    ),
    ...about(
      names(services),
      (text) =>
        `These Services got no requests, because they lead to no port of all the pods of a followed workload: ${text}.`,
    ),
  ];
}

function limitsOfLosses(
  input: SurveyInput,
  { state, notTriedInRollouts }: Examination,
  followed: readonly Workload[],
): string[] {
  const { nodes } = state;
  const replicated = followed.filter(({ replicas }) => (replicas ?? 0) > 1);
  const namesOf = (test: (workload: Workload) => boolean) => replicated.filter(test).map(({ name }) => name);
  const given = input.given.map(({ object }) => object);
  const elects = grants(given, "update", "leases") || given.some(({ kind }) => kind === "Lease");
  const hasBudgetsOnly = (each: Workload) =>
    each.object.kind === "StatefulSet" && whyQuorum(each) === undefined && (each.replicas ?? 0) > 2;
  const autoscaled = followed.filter(({ autoscaler }) => autoscaler !== undefined);
  return [
    ...zonesOf(nodes).length > 1 ? [] : ["No zone was lost, because the cluster does not have two."],
    ...nodes.length > upgradeWidth ? [] : [`No upgrade was tried, because it drains ${upgradeWidth} nodes at a time.`],
    ...nodes.length > upgradedMax
      ? [
        `An upgrade was followed through at most ${upgradedMax} nodes, beginning with those that hold most of a workload's pods.`,
      ]
      : [],
    ...input.hasRealNodes
      ? ["The cluster's control plane was never lost, and no autoscaler added nodes."]
      : ["Whether your nodes have room after a loss is unknown, because these are stand-ins. --cluster gives yours."],
    ...input.isRunning
      ? ["No rollout was tried, and no workload was scaled down to its autoscaler's minimum. -f tries both."]
      : [],
    ...input.isRunning && !given.some((each) => groupOf(each) === "gateway.networking.k8s.io")
      ? ["The input has no Gateway routes, so none was judged."]
      : [],
    ...input.isRunning && webhooksOf(input.given).length === 0
      ? ["The input has no admission webhooks, so none was judged."]
      : [],
    ...about(
      namesOf((each) => prefersSpread(each, "node", nodes)),
      (text) => `Preferences for spreading were taken to hold, although full or cordoned nodes override them: ${text}.`,
    ),
    ...about(
      namesOf((each) => mayBunchInRollout(each, nodes)),
      (text) =>
        "The placement after a rollout was not judged. A rollout can leave these less evenly spread than they " +
        `ask for, because their constraints lack matchLabelKeys: [pod-template-hash]: ${text}.`,
    ),
    ...about(
      namesOf(hasBudgetsOnly),
      (text) => `These were not taken for quorums, which the annotation sauropod.dev/quorum: "true" changes: ${text}.`,
    ),
    ...about(
      autoscaled.filter((each) => (each.autoscaler?.object.spec?.maxReplicas ?? 0) > scaleMax).map(({ name }) => name),
      (text) => `These were scaled to at most ${scaleMax} replicas: ${text}.`,
    ),
    ...elects
      ? [
        "A workload that elects a leader through a Lease was judged by its ready pods. A standby takes over only when the Lease expires, which the figures leave out.",
      ]
      : [],
    ...about(
      notTriedInRollouts,
      (text) => `A single loss takes these down, so they went through no loss in a rollout: ${text}.`,
    ),
  ];
}

/** The causes that each kind of loss can show in a workload, in one of its Services, and in one of its budgets. */
const causesByLoss: Readonly<
  Record<Loss["kind"], Partial<Record<"workload" | "served" | "service" | "budget", readonly Cause[]>>>
> = {
  "installation": {
    workload: ["slow start", "probe port matches nothing"],
    service: ["selector matches nothing", "port matches nothing", "local traffic policy"],
    budget: ["budget selects nothing"],
  },
  "rollout": {
    workload: ["rollout stops all replicas", "step fails", "quota blocks", "grace period too short", "no replica left"],
    served: ["no readiness probe", "no preStop"],
  },
  "node": {
    workload: [
      "single replica",
      "replicas on one node",
      "quorum lost",
      "below budget",
      "volume blocks",
      "no room",
      "spread blocks",
      "never replaced",
    ],
    service: ["unready pods published"],
  },
  "zone": { workload: ["replicas in one zone"] },
  "control-plane": {},
  "drain": { served: ["no readiness probe", "no preStop"], budget: ["budget blocks", "budgets overlap"] },
  "upgrade": { workload: ["no budget"], budget: ["budget allows too much"] },
  "scale": { workload: ["cannot scale"] },
  "webhook": { workload: ["webhook blocks its own pods"] },
};

/** Returns each object and cause that the losses of the survey could have shown. */
export function checksOf(
  { application }: SurveyInput,
  { workloads }: Coverage,
  isInstallationJudged: boolean,
): Check[] {
  const byName = new Map(application.workloads.map((each) => [each.name, each]));
  const checks = workloads.flatMap(({ name, serves, losses }) =>
    [...isInstallationJudged ? ["installation" as const] : [], ...losses].flatMap((kind) => {
      const { workload = [], served = [], service = [], budget = [] } = causesByLoss[kind];
      const services = serves.filter((each) => each.startsWith("service/"));
      const pairs = (objects: readonly string[], causes: readonly Cause[]) =>
        objects.flatMap((object) => causes.map((cause) => ({ object, cause })));
      return [
        ...pairs([name], [...workload, ...services.length > 0 ? served : []]),
        ...pairs(services, service),
        ...pairs(byName.get(name)?.budgets.map((each) => nameOf(each.object)) ?? [], budget),
      ];
    })
  );
  return uniqueChecks(checks);
}

export function uniqueChecks(checks: readonly Check[]): Check[] {
  return [...new Map(checks.map(({ object, cause }) => [`${object} ${cause}`, { object, cause }])).values()];
}
