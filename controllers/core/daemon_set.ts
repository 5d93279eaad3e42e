import { equalJson } from "../../api/json_value.ts";
import type { ControllerRevision, DaemonSet, DaemonSetStatus, Node, Pod } from "../../api/gen/types.ts";
import { isPodAvailable, isPodReady, isPodTerminal } from "../../api/pods.ts";
import { controllerRevisions, daemonSets, pods } from "../../api/resources.ts";
import {
  type Action,
  compareByCreation,
  type Decision,
  independent,
  makeDecision,
  minDelay,
  omitZeroFields,
} from "./action.ts";
import { claimChildren, workloadSelector } from "./claim.ts";
import {
  claimRevisions,
  revisionHash,
  type RevisionHistory,
  syncRevisionHistory,
  templatePatch,
  truncateHistory,
} from "./controller_revision.ts";
import {
  daemonPod,
  eligibilityOf,
  isUpdated,
  nodeConstraintsOf,
  revisionLabel,
  targetNode,
  templateGeneration,
} from "./daemon_pods.ts";
import { type FailedPodBackoff, planDaemonPods } from "./daemon_nodes.ts";
import { type DaemonPodChanges, type DaemonState, rollingUpdateChanges } from "./daemon_rolling.ts";
import { createPodsAction, deletePodsAction, msUntilNextAvailable } from "./replica_pods.ts";
import type { Features } from "../../api/versions/mod.ts";

export interface DaemonSetView {
  readonly features?: Features | undefined;
  readonly daemonSet: Readonly<DaemonSet>;
  readonly nodes: readonly Readonly<Node>[];
  /** The namespace's pods that the DaemonSet controls or that have no controller. */
  readonly pods: readonly Readonly<Pod>[];
  /** The namespace's ControllerRevisions that the DaemonSet controls or that have no controller. */
  readonly revisions: readonly Readonly<ControllerRevision>[];
  readonly revisionNamed: (name: string) => Readonly<ControllerRevision> | undefined;
  /** The back-off of each node whose pod failed recently. */
  readonly failed: ReadonlyMap<string, FailedPodBackoff>;
  /** The maximum number of pods to create, and to delete, per sync. */
  readonly burst: number;
}

export interface DaemonSetDecision extends Decision {
  /** The nodes whose failed pod is being deleted, and whose back-off must therefore increase. */
  readonly failedOn: readonly string[];
}

/** A rollout advances only when no other pods need to be created or deleted. @param now ms since the epoch */
export function reconcileDaemonSet(view: DaemonSetView, now: number): DaemonSetDecision {
  const { daemonSet } = view;
  const { spec, metadata, status } = daemonSet;
  const selector = workloadSelector(spec);
  if (spec === undefined || selector === undefined) return step([]);
  if (metadata?.deletionTimestamp !== undefined) return step([]);
  const owner = { info: daemonSets, object: daemonSet };
  const claimed = claimChildren(owner, selector, pods, view.pods);
  const revisions = claimRevisions(owner, selector, view.revisions);
  // Adopt first, because adoption changes the input of the following steps.
  const adoptions = [...revisions.actions, ...claimed.actions];
  if (adoptions.length > 0) return step(adoptions);

  const history = syncRevisionHistory(
    {
      ...owner,
      data: templatePatch(spec.template, view.features),
      labels: spec.template.metadata?.labels,
      hashLabel: revisionLabel,
      collisionCount: status?.collisionCount,
    },
    revisions.owned,
    view.revisionNamed,
  );
  if (history.duplicates.length > 0) return step([...history.actions, ...withoutDuplicates(history, claimed.owned)]);
  const state = stateOf(view, claimed.owned, history, now);
  const managed = planDaemonPods(state, view.failed);
  const isRollingUpdate = spec.updateStrategy?.type !== "OnDelete";
  const changes = isIdle(managed) && isRollingUpdate ? rollingUpdateChanges(state) : managed;
  const used = new Set(claimed.owned.map((pod) => pod.metadata?.labels?.[revisionLabel]));
  const actions = [
    ...history.actions,
    // Write the status before creating pods, so that a failed creation does not block the update.
    ...statusUpdate(state, history),
    ...managed.notes,
    ...podActions(state, changes, view.burst),
    ...truncateHistory(
      history.olds,
      spec.revisionHistoryLimit ?? 10,
      (each) => used.has(revisionHash(each, revisionLabel)),
    ),
  ];
  const wait = minDelay(managed.requeueAfterMs, msUntilNextAvailable(claimed.owned, spec.minReadySeconds ?? 0, now));
  return { ...makeDecision(actions, wait), failedOn: managed.failedOn };
}

function step(actions: readonly Action[]): DaemonSetDecision {
  return { ...makeDecision(actions), failedOn: [] };
}

function isIdle({ createOn, remove }: DaemonPodChanges): boolean {
  return createOn.length + remove.length === 0;
}

/** Relabels the pods of duplicate revisions with the current revision's hash, and deletes the duplicates. */
function withoutDuplicates({ current, duplicates }: RevisionHistory, owned: readonly Readonly<Pod>[]): Action[] {
  const hash = revisionHash(current, revisionLabel);
  const duplicateHashes = new Set(duplicates.map((each) => revisionHash(each, revisionLabel)));
  const relabelled = owned.filter(({ metadata }) => duplicateHashes.has(metadata?.labels?.[revisionLabel] ?? ""));
  return [
    ...relabelled.map((object): Action => ({
      kind: "patch",
      info: pods,
      object,
      patch: { metadata: { labels: { [revisionLabel]: hash } } },
    })),
    { kind: "delete", info: controllerRevisions, objects: duplicates },
  ];
}

function stateOf(
  view: DaemonSetView,
  owned: readonly Readonly<Pod>[],
  history: RevisionHistory,
  now: number,
): DaemonState {
  const { daemonSet } = view;
  const placement = nodeConstraintsOf(daemonSet);
  const byName = new Map<string, Readonly<Pod>[]>();
  for (const pod of owned) {
    // Ignore a finished pod that is already being deleted.
    if (isPodTerminal(pod) && pod.metadata?.deletionTimestamp !== undefined) continue;
    const name = targetNode(pod);
    if (name === undefined) continue;
    byName.getOrInsert(name, []).push(pod);
  }
  for (const nodePods of byName.values()) if (nodePods.length > 1) nodePods.sort(scheduledFirst);
  const verdicts = view.nodes.map((node) => [node.metadata?.name ?? "", eligibilityOf(node, placement)] as const);
  return {
    daemonSet,
    hash: revisionHash(history.current, revisionLabel),
    generation: templateGeneration(daemonSet),
    verdicts: new Map(verdicts),
    podsByNode: byName,
    now,
  };
}

/** Orders a node's pods by preference: scheduled ones first, then the oldest. */
function scheduledFirst(a: Readonly<Pod>, b: Readonly<Pod>): number {
  return Number(!a.spec?.nodeName) - Number(!b.spec?.nodeName) || compareByCreation(a, b);
}

function podActions({ daemonSet, hash }: DaemonState, { createOn, remove }: DaemonPodChanges, burst: number): Action[] {
  const newPods = createOn.slice(0, burst).map((node) => daemonPod(daemonSet, node, hash));
  return [
    // Require the same resourceVersion, because a pod that looked unavailable may have become ready.
    ...(remove.length === 0 ? [] : independent("deletion", [{
      ...deletePodsAction(daemonSets, daemonSet, remove.slice(0, burst)),
      sameVersion: true,
    }])),
    ...(newPods.length === 0 ? [] : independent("creation", [createPodsAction(daemonSets, daemonSet, newPods)])),
  ];
}

function statusUpdate(state: DaemonState, history: RevisionHistory): Action[] {
  const { daemonSet } = state;
  const status = statusOf(state, history.collisionCount);
  if (equalJson(status, daemonSet.status ?? {})) return [];
  return [{ kind: "updateStatus", info: daemonSets, object: { ...daemonSet, status } as DaemonSet }];
}

/** Computes the status. If a node has several pods, the first counts. */
function statusOf(state: DaemonState, collisionCount: number | undefined): DaemonSetStatus {
  const { daemonSet, verdicts, podsByNode, now } = state;
  const counts = {
    currentNumberScheduled: 0,
    desiredNumberScheduled: 0,
    numberMisscheduled: 0,
    numberReady: 0,
    updatedNumberScheduled: 0,
    numberAvailable: 0,
  };
  for (const [name, verdict] of verdicts) {
    const pod = podsByNode.get(name)?.[0];
    if (verdict !== "run") {
      if (pod !== undefined) counts.numberMisscheduled++;
      continue;
    }
    counts.desiredNumberScheduled++;
    if (pod === undefined) continue;
    counts.currentNumberScheduled++;
    if (isPodReady(pod)) counts.numberReady++;
    if (isPodAvailable(pod, daemonSet.spec?.minReadySeconds ?? 0, now)) counts.numberAvailable++;
    if (isUpdated(pod, state)) counts.updatedNumberScheduled++;
  }
  const status: DaemonSetStatus = {
    ...daemonSet.status,
    ...counts,
    numberUnavailable: counts.desiredNumberScheduled - counts.numberAvailable,
    observedGeneration: daemonSet.metadata?.generation ?? 0,
    ...(collisionCount === undefined ? {} : { collisionCount }),
  };
  return omitZeroFields(status, [
    "observedGeneration",
    "updatedNumberScheduled",
    "numberAvailable",
    "numberUnavailable",
  ]);
}
