import type { LabelSelector } from "../api/gen/types.ts";
import { equalJson, getPath, text } from "../api/json_value.ts";
import {
  formatSelector,
  type Labels,
  parseSelector,
  type Selector,
  selectorFromLabels,
  selectorFromObject,
} from "../api/labels.ts";
import { cronJobs, daemonSets, jobs, pathOf, type ResourceInfo } from "../api/resources.ts";
import {
  recommenderRole,
  usageCheckpoints,
  type VerticalAutoscaler,
  verticalAutoscalers,
} from "../api/vertical_autoscalers.ts";
import { errorMessage } from "../base/errors.ts";
import { keyOf, type RestClient } from "../client/mod.ts";
import { type Action, makeDecision } from "./core/action.ts";
import {
  type History,
  recommendationStatus,
  recordUsage,
  restoreHistory,
  saveCheckpoints,
  type UsageMeasurement,
} from "./core/recommender.ts";
import { index, type Informers } from "./informers.ts";
import * as limits from "./limits.ts";
import { readJson, refersToKind, type WatchedResource } from "./look_up.ts";
import { readUsage } from "./metrics_client.ts";
import { selectPods } from "./owned.ts";
import type { Controller } from "./runner.ts";

/**
 * Writes VerticalPodAutoscaler recommendations, but only while the add-on is enabled, because a CRD installed
 * separately may have its own recommender.
 * @param periodMs the interval between rounds for an autoscaler without history
 */
export function recommenderController(informers: Informers, client: RestClient, periodMs: number): Controller {
  /** The history of each autoscaler, by its UID. */
  const histories = new Map<string, History>();

  function ours({ group, resource }: ResourceInfo): WatchedResource | undefined {
    if (informers.clusterRoles.get(recommenderRole) === undefined) return undefined;
    return informers.all.find(({ info }) => info.group === group && info.resource === resource);
  }

  /** @throws if the target cannot be read */
  async function selectorOf({ metadata, spec }: Readonly<VerticalAutoscaler>): Promise<Selector | undefined> {
    const target = spec?.targetRef ?? { kind: "", name: "" };
    const { info, informer } = informers.all.find(({ info }) => info.namespaced && refersToKind(info, target)) ?? {};
    const object = informer?.get(`${metadata?.namespace}/${target.name}`);
    if (info === undefined || object === undefined) {
      throw new Error(`${target.kind} ${metadata?.namespace}/${target.name} does not exist`);
    }
    // These three kinds have no /scale. The casts are safe because the API has validated the fields.
    if (info === daemonSets || info === jobs) {
      return selectorFromObject(getPath(object, "spec", "selector") as LabelSelector);
    }
    if (info === cronJobs) {
      return selectorFromLabels(
        getPath(object, "spec", "jobTemplate", "spec", "template", "metadata", "labels") as Labels,
      );
    }
    const scale = await readJson(client, pathOf(info, metadata?.namespace, target.name, "scale"));
    return parseSelector(text(getPath(scale, "status", "selector")));
  }

  async function measure(autoscaler: Readonly<VerticalAutoscaler>): Promise<UsageMeasurement> {
    const namespace = autoscaler.metadata?.namespace ?? "";
    try {
      const selector = await selectorOf(autoscaler) ?? [];
      if (selector.length === 0) return { problem: "it has an empty selector" };
      const samples = await readUsage(client, namespace, formatSelector(selector));
      return { pods: selectPods(informers.pods, namespace, selector), samples };
    } catch (error) {
      return { problem: errorMessage(error) };
    }
  }

  const keys = () => ours(verticalAutoscalers)?.informer.list().map(keyOf) ?? [];
  return {
    name: "vpa-recommender",
    keys() {
      // Reload from the checkpoints, which include what another leader measured.
      histories.clear();
      return keys();
    },
    subscribe(enqueue) {
      informers.clusterRoles.subscribe({
        added: (role) => keyOf(role) === recommenderRole && keys().forEach((key) => enqueue(key)),
      });
      informers.onUndefined(({ info }) => info.group === verticalAutoscalers.group && histories.clear());
      informers.onWatched(({ info, informer }) => {
        if (info.group !== verticalAutoscalers.group || info.kind !== verticalAutoscalers.kind) return;
        informer.subscribe({
          added: (object) => enqueue(keyOf(object)),
          updated: (old, object) => old.metadata?.generation !== object.metadata?.generation && enqueue(keyOf(object)),
          deleted: ({ metadata }) => histories.delete(metadata?.uid ?? ""),
        });
      });
    },
    async sync(key, context) {
      const [watched, checkpoints] = [verticalAutoscalers, usageCheckpoints].map(ours);
      const autoscaler: Readonly<VerticalAutoscaler> | undefined = watched?.informer.get(key);
      if (watched === undefined || autoscaler === undefined || autoscaler.metadata?.deletionTimestamp) return;
      if (autoscaler.spec?.recommenders?.some(({ name }) => name !== "default")) return;
      if (checkpoints?.informer.hasSynced !== true) throw new Error("Cannot recommend yet: no checkpoints are listed");
      const { uid = "", namespace } = autoscaler.metadata ?? {};
      const saved = checkpoints.informer.byIndex(index.owner, uid).filter((it) => it.metadata?.namespace === namespace);
      const history = histories.getOrInsertComputed(uid, () => restoreHistory(saved, context.now));
      const measured = await measure(autoscaler);
      recordUsage(history, measured, context.now);
      const object = { ...autoscaler, status: recommendationStatus(autoscaler, history, measured, context.now) };
      // Save the history first, so that a published recommendation survives a restart.
      const actions: Action[] = saveCheckpoints(autoscaler, history, checkpoints.info, saved);
      if (!equalJson(object.status, autoscaler.status)) {
        actions.push({ kind: "updateStatus", info: watched.info, object });
      }
      await context.execute(
        makeDecision(actions, history.size === 0 ? periodMs : limits.hpaSyncsPerVpaSync * periodMs),
      );
    },
  };
}
