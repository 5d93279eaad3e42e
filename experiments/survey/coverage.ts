/** Says what a survey has judged, and what it has not. */
import type { Service } from "../../api/gen/types.ts";
import { keyOf } from "../../client/cache.ts";
import { bindingsOnReplacements } from "../model/installation/unmodelled_admission.ts";
import { injectedBefore } from "../model/injection.ts";
import { injectedOwnersOf } from "../model/injection_doubts.ts";
import { groupOf } from "../objects/objects.ts";
import { ownerText } from "../objects/owners.ts";
import { grants } from "../objects/rights.ts";
import { causes } from "./causes/mod.ts";
import { unjudgeableOf } from "./causes/not_judged.ts";
import type { SurveyDoubt } from "./doubts.ts";
import { unjudgedDrainsOf } from "./eviction_policies.ts";
import type { Examination } from "./examination.ts";
import { namedOfKind, type Workload } from "./input/application.ts";
import type { Omission } from "./input/experiment_input.ts";
import type { SurveyInput } from "./input/input.ts";
import { zonesOf } from "./input/nodes.ts";
import { routesOf, webhooksOf } from "./input/routes.ts";
import { hasRollout, isJob, whyQuorum } from "./input/workloads.ts";
import { type Loss, maximumOf, scaleMax } from "./losses.ts";
import { pendingMax } from "./placement/model.ts";
import { upgradedMax, upgradeWidth } from "./placement/worst_cases.ts";
import { mayBunchInRollout, prefersSpread } from "./preferences.ts";
import { type Selection, selectionOf } from "./selection.ts";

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
  /** The names of the workloads that the verdict covers, and of the workloads and custom resources that it does not. */
  readonly judged: readonly string[];
  readonly unjudged: readonly string[];
  /** The workloads that some loss has touched. */
  readonly workloads: readonly CoveredWorkload[];
  /** The Services that got requests. */
  readonly services: readonly string[];
  /** A sentence for each thing that the verdict says nothing about. */
  readonly notCovered: readonly string[];
}

/** The further fields are no part of the JSON. */
export interface ExaminedCoverage extends Coverage {
  /** A few words for each sentence of `notCovered`. */
  readonly omissions: readonly string[];
  /** Whether a workload is judged, or would be but for the end of a slow rollout beside the losses that it got through. */
  readonly isAnyJudged: boolean;
  /** The omissions behind which an error may hide. The others are limits of the method, or of `--only`. */
  readonly doubts: readonly SurveyDoubt[];
}

export interface CoverageCheck {
  readonly object: string;
  readonly cause: string;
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
  selection: Selection = selectionOf([], input),
): ExaminedCoverage {
  const { application, given } = input;
  const evidence = examination.trials.flatMap((each) => each.evidence);
  const kinds = new Map<Workload, Set<Loss["kind"]>>();
  for (const { loss, workload } of evidence) kinds.getOrInsert(workload, new Set()).add(loss.kind);
  const users = Map.groupBy([...routesOf(given), ...webhooksOf(given)], ({ service }) => service);
  const followed = examination.model.workloads.filter((each) => kinds.has(each));
  const services = [
    ...new Set(evidence.flatMap(({ times }) => times?.requests.map(({ service }) => service.name) ?? [])),
  ];
  const unjudgeable = unjudgeableOf(input).map(({ blamed }) => blamed.name);
  const slow = Map.groupBy(examination.unfinished, ({ workload }) => workload.name);
  const drains = unjudgedDrainsOf(examination);
  const judgeable = new Set(examination.judged.map(({ name }) => name)).difference(
    new Set([...missing, ...unjudgeable, ...drains.map(({ workload }) => workload.name)]),
  );
  const inconclusive = evidence.filter(({ isInconclusive }) => isInconclusive).map(({ workload }) => workload.name);
  const judged = judgeable.difference(slow).difference(new Set(inconclusive));
  const hasFinishedLoss = evidence.some(({ loss, workload: { name }, isInconclusive }) =>
    judgeable.has(name) && !isInconclusive && !slow.get(name)?.some((each) => each.loss === loss)
  );
  // A workload that is meant to have no pod has nothing to lose, and neither has a Job that has yet to start.
  const stopped = examination.workloads.filter((each) =>
    examination.model.readyCountOf(each) === 0 && !isJob(each) &&
    (each.replicas ?? examination.model.podsOf(each).length) > 0
  );
  const running = examination.workloads.filter((each) => examination.model.readyCountOf(each) > 0);
  const unstarted = examination.standing.flatMap((each) => each.kind === "not started" ? each.workload : []);
  const all = [...[...running, ...stopped, ...unstarted].map(({ name }) => name), ...unjudgeable];
  const notJudged = (why: string) => (object: string): SurveyDoubt => (
    { code: "workload-not-judged", object, text: `${object}: ${why}` }
  );
  const ofLosses = limitsOfLosses(input, examination, followed);
  const doubts = [
    ...unjudgeableOf(input).filter(selection.hasObjectOf).map((each) => notJudged(each.explanation)(each.blamed.name)),
    ...[...stopped, ...unstarted].filter(selection.hasWorkload).map(({ name }) => name)
      .map(notJudged("It has no ready pod, and went through no loss.")),
    ...examination.unfinished.map(({ workload, sentence }) => notJudged(sentence)(workload.name)),
    ...inconclusive.map(notJudged("It lacks pods or is in a rollout, so its scaling was not judged.")),
    ...drains.map(({ workload }) => workload.name).map(notJudged("An admission policy may deny its eviction.")),
    ...examination.doubts.map(({ code, text }) => ({ code, object: "", text })),
    ...ofLosses.flatMap(({ code, sentence: text }) => code === undefined ? [] : { code, object: "", text }),
  ];
  const omitted: Omission[] = [
    ...input.gaps.filter(({ isForbidden }) => !isForbidden).map(({ text, resource }) => ({
      topic: resource ? `${resource} that the dump lacks` : "parts that the dump lacks",
      sentence: text,
    })),
    ...about(
      missing,
      "workloads without a definition",
      (text) => `The input has pods of these workloads, but no usable definition, so they were not judged: ${text}.`,
    ),
    ...about(
      input.gaps.flatMap(({ resource, isForbidden }) => isForbidden && resource ? [resource] : []),
      "resources that the user may not list",
      (text) => `The kubeconfig's user may not list these, so none were read: ${text}.`,
    ),
    ...about(
      input.isRunning
        ? []
        : application.workloads.filter((each) => each.replicas !== 0 && !hasRollout(each)).map(({ name }) => name),
      "rollouts that need a manual step",
      (text) => `These got no rollout, because they do not finish one by themselves: ${text}.`,
    ),
    ...when(
      only.length > 0,
      "what --only leaves out",
      `Everything that --only ${only.join(",")} leaves out${
        examination.trials.length === 0 ? ", which is every loss" : ""
      }.`,
    ),
    ...examination.problems.map((sentence) => ({
      topic: `losses that could not be tried (${examination.problems.length})`,
      sentence,
    })),
    ...[...new Set(examination.unfinished.map(({ sentence }) => sentence))].map((sentence) => ({
      topic: "the end of slow rollouts",
      sentence,
    })),
    ...about(
      inconclusive,
      "the scaling of workloads that lack pods or are in a rollout",
      (text) =>
        `These are in a rollout, or have fewer ready pods than they want for no known reason, so their scaling was not judged: ${text}.`,
    ),
    ...about(
      examination.trials.length > 0
        ? []
        : examination.judged.filter((each) =>
          each.autoscaler !== undefined && examination.model.readyCountOf(each) >= maximumOf(each)
        ).map(({ name }) => name),
      "the scaling of workloads at their maximum",
      (text) => `These have their autoscaler's maximum already, so they were not scaled: ${text}.`,
    ),
    ...about(
      drains.flatMap(({ bindings }) => bindings),
      "admission policies that may refuse a drain",
      (text) => `These bindings of admission policies may deny an eviction, and were not evaluated: ${text}.`,
    ),
    ...about(
      unjudgeable,
      "objects whose pods are unknown",
      (text) => `The survey cannot see or place the pods of these: ${text}.`,
    ),
    ...about(
      [...stopped, ...unstarted].map(({ name }) => name),
      "workloads without a ready pod",
      (text) => `Workloads that did not start, or have no ready pod, went through no loss: ${text}.`,
    ),
    ...only.length > 0 ? [] : unfollowedObjects(input, new Set(services)),
    ...ofLosses,
    ...input.unchecked ?? [],
    ...input.unreadPolicies === undefined
      ? []
      : [{ topic: "admission policies that the input lacks", sentence: input.unreadPolicies }],
  ];
  return {
    judged: [...judged],
    unjudged: [...new Set(all).difference(judged)],
    workloads: followed.map((each) => ({
      name: each.name,
      namespace: each.namespace,
      replicas: each.replicas,
      isQuorum: whyQuorum(each) !== undefined,
      serves: [
        ...new Set(each.services.flatMap(({ name }) => [name, ...users.get(name)?.map(({ from }) => from.name) ?? []])),
      ],
      losses: [...kinds.get(each) ?? []],
    })),
    services,
    notCovered: omitted.map(({ sentence }) => sentence),
    omissions: [...new Set(omitted.map(({ topic }) => topic))],
    isAnyJudged: judged.size > 0 || hasFinishedLoss,
    doubts,
  };
}

/** Returns the omission if there are any names for it. */
function about(names: readonly string[], topic: string, sentence: (names: string) => string): Omission[] {
  return names.length === 0
    ? []
    : [{ topic: `${topic} (${new Set(names).size})`, sentence: sentence(namesText(names)) }];
}

function when(condition: boolean, topic: string, sentence: string): Omission[] {
  return condition ? [{ topic, sentence }] : [];
}

function unfollowedObjects(
  { application: { objects, workloads }, isRunning }: SurveyInput,
  measured: ReadonlySet<string>,
): Omission[] {
  const names = (list: readonly { readonly name: string }[]) => list.map(({ name }) => name);
  return [
    ...about(
      names(workloads.filter(({ replicas }) => replicas === 0)),
      "workloads with 0 replicas",
      (text) => `These have 0 replicas: ${text}.`,
    ),
    ...about(
      names(isRunning ? [] : ["Job", "CronJob"].flatMap((kind) => namedOfKind(objects, kind))),
      "Jobs",
      (text) => `Jobs are judged only while they run in a cluster: ${text}.`,
    ),
    ...about(
      names(namedOfKind<Service>(objects, "Service")).filter((name) => !measured.has(name)),
      "Services that got no requests",
      (text) =>
        `These Services got no requests, because they select only some pods of a workload, no pod of a judged one, or no port that its pods have: ${text}.`,
    ),
  ];
}

function limitsOfLosses(
  input: SurveyInput,
  { model, notTriedInRollouts }: Examination,
  followed: readonly Workload[],
): (Omission & Partial<Pick<SurveyDoubt, "code">>)[] {
  const ofAdmission = (each: Omission) => ({ ...each, code: "admission-unchecked" as const });
  const { nodes } = model.scene;
  const replicated = followed.filter(({ replicas }) => (replicas ?? 0) > 1);
  const namesOf = (test: (workload: Workload) => boolean) => replicated.filter(test).map(({ name }) => name);
  const given = input.given.map(({ object }) => object);
  const elects = grants(given, "update", "leases") || given.some(({ kind }) => kind === "Lease");
  const hasBudgetsOnly = (each: Workload) =>
    each.object.kind === "StatefulSet" && whyQuorum(each) === undefined && (each.replicas ?? 0) > 2;
  const autoscaled = followed.filter(({ autoscaler }) => autoscaler !== undefined);
  const followedNames = new Set(followed.map(({ name }) => name));
  const replaceable = model.contents.pods.filter(({ owner }) => followedNames.has(ownerText(owner)));
  return [
    ...about(
      bindingsOnReplacements([...model.contents.objects, ...given], replaceable.map(({ pod }) => pod)).map(keyOf),
      "admission policies that may refuse replacement pods",
      (text) =>
        `These bindings of admission policies may refuse or change a replacement pod, and were not evaluated: ${text}.`,
    ).map(ofAdmission),
    ...about(
      injectedOwnersOf(input.contents?.pods ?? []).copied.map(({ owner }) => ownerText(owner)),
      "changes of injecting webhooks",
      (text) =>
        `No webhook is called, so the new pods of these workloads get the containers that were injected into their newest pod: ${text}.`,
    ),
    ...about(
      [...input.updates ?? []].filter(([, { pods, before }]) => injectedBefore(pods, before)).map((
        [name],
      ) => name),
      "injected containers",
      (text) =>
        `The new pods of these workloads lack the containers that were injected into the present ones: ${text}.`,
    ).map(ofAdmission),
    ...when(
      zonesOf(nodes).length <= 1,
      "the loss of a zone",
      "No zone was lost, because the cluster does not have two.",
    ),
    ...when(
      nodes.length <= upgradeWidth,
      "an upgrade of the nodes",
      `No upgrade was tried, because it drains ${upgradeWidth} nodes at a time.`,
    ),
    ...when(
      nodes.length > upgradedMax,
      `an upgrade beyond ${upgradedMax} nodes`,
      `An upgrade was followed through at most ${upgradedMax} nodes, beginning with those that hold most of a workload's pods.`,
    ),
    ...when(
      input.hasRealNodes,
      input.isRunning ? "node autoscalers; a control plane outside the dump" : "node autoscalers; the control plane",
      "No autoscaler added nodes. The control plane was judged only if the cluster's own workloads were, and its nodes are in the input.",
    ),
    ...when(
      !input.hasRealNodes,
      "room on your own nodes (give --cluster)",
      "Whether your nodes have room after a loss is unknown, because these are stand-ins. --cluster gives yours.",
    ),
    ...when(
      model.contents.pods.filter(({ from, isNew }) => from === null && !isNew).length > pendingMax,
      `pending pods beyond ${pendingMax}`,
      `Of the pods that are pending now, only ${pendingMax} competed with the replacements.`,
    ),
    ...when(
      input.isRunning,
      "rollouts and autoscalers' minimums (give -f)",
      "No rollout was tried, and no workload was scaled down to its autoscaler's minimum. -f tries both.",
    ),
    ...when(
      input.isRunning && !given.some((each) => groupOf(each) === "gateway.networking.k8s.io"),
      "Gateway routes",
      "The input has no Gateway routes, so none was judged.",
    ),
    ...when(
      input.isRunning && webhooksOf(input.given).length === 0,
      "webhooks",
      "The input has no admission webhooks, so none was judged.",
    ),
    ...about(
      namesOf((each) => prefersSpread(each, "node", nodes)),
      "spread preferences when nodes are full",
      (text) => `Preferences for spreading were taken to hold, although full or cordoned nodes override them: ${text}.`,
    ),
    ...about(
      namesOf((each) => mayBunchInRollout(each, nodes)),
      "spreads after a rollout",
      (text) =>
        "The placement after a rollout was not judged. A rollout can leave these less evenly spread than they " +
        `ask for, because their constraints lack matchLabelKeys: [pod-template-hash]: ${text}.`,
    ),
    ...about(
      namesOf(hasBudgetsOnly),
      "possible quorums",
      (text) =>
        `These were judged as needing no majority of their replicas: ${text}. If one does, annotate it with sauropod.dev/quorum: "true".`,
    ),
    ...about(
      autoscaled.filter((each) => (each.autoscaler?.object.spec?.maxReplicas ?? 0) > scaleMax).map(({ name }) => name),
      "large autoscalers at their maximum",
      (text) => `These were scaled to at most ${scaleMax} replicas: ${text}.`,
    ),
    ...when(
      model.workloads.filter(({ autoscaler, scaledObject }) => autoscaler ?? scaledObject).length > 1,
      "several autoscalers at once",
      "Autoscalers are tried one at a time. Workloads that share a quota or nodes may not reach their maximums together.",
    ),
    ...when(
      elects,
      "the time of leader elections",
      "A workload that elects a leader through a Lease was judged by its ready pods. A standby takes over only when the Lease expires, which the figures leave out.",
    ),
    ...about(
      notTriedInRollouts,
      "workloads without a loss during a rollout",
      (text) => `A loss during a rollout was not tried on these, because a loss alone takes them down: ${text}.`,
    ),
  ];
}

/** Returns each object and cause that the losses of the survey could have shown. */
export function checksOf(
  { application }: SurveyInput,
  { workloads }: Coverage,
  isInstallationJudged: boolean,
): CoverageCheck[] {
  const byName = new Map(application.workloads.map((each) => [each.name, each]));
  const checks = workloads.flatMap(({ name, losses }) => {
    const { services = [], budgets = [] } = byName.get(name) ?? {};
    const objects = {
      "workload": [name],
      "served workload": services.length > 0 ? [name] : [],
      "service": services.map((each) => each.name),
      "budget": budgets.map((each) => each.name),
    };
    const kinds = [...isInstallationJudged ? ["installation" as const] : [], ...losses];
    return kinds.flatMap((kind) =>
      causes.flatMap(({ name: cause, checks: { [kind]: role } }) =>
        role ? objects[role].map((object) => ({ object, cause })) : []
      )
    );
  });
  return uniqueChecks(checks);
}

export function uniqueChecks(checks: readonly CoverageCheck[]): CoverageCheck[] {
  return [...new Map(checks.map(({ object, cause }) => [`${object} ${cause}`, { object, cause }])).values()];
}
