import type {
  Scale,
  V2CrossVersionObjectReference,
  V2HorizontalPodAutoscaler,
  V2HorizontalPodAutoscalerSpec,
  V2MetricSpec,
} from "../api/gen/types.ts";
import { quote } from "../api/go_text.ts";
import { equalJson } from "../api/json_value.ts";
import { matchesSelector, parseSelector, type Selector } from "../api/labels.ts";
import { horizontalPodAutoscalers, pathOf, type ResourceInfo } from "../api/resources.ts";
import { hasCondition } from "../api/conditions.ts";
import { errorMessage } from "../base/errors.ts";
import { keyOf, type RestClient } from "../client/mod.ts";
import { eventsFor, makeDecision } from "./core/action.ts";
import {
  type AutoscalerView,
  failedGetScaleFindings,
  planScaling,
  recordRescaleResult,
  type ScalingFindings,
  statusAndEventActions,
} from "./core/autoscaler.ts";
import { type ScalingHistory, shiftHistory } from "./core/autoscaler_behavior.ts";
import type { Problem } from "./core/autoscaler_replicas.ts";
import { index, type Informers } from "./informers.ts";
import { apiGroupOf, readJson, refersToKind } from "./look_up.ts";
import { type MetricScope, type MetricsReader, readMetric } from "./metrics_client.ts";
import { selectPods } from "./owned.ts";
import type { Controller, ReconcileContext } from "./runner.ts";

interface Target {
  readonly info: ResourceInfo;
  readonly scale: Scale;
}

/** Scales the targets of HorizontalPodAutoscalers through `/scale`. @param periodMs each autoscaler's sync period */
export function autoscalerController(
  informers: Informers,
  client: RestClient,
  periodMs: number,
  readMetrics: MetricsReader = (path) => readJson(client, path),
): Controller {
  const { horizontalPodAutoscalers: autoscalers, pods } = informers;
  /** Both maps are keyed by autoscaler. History timestamps exclude wall clock steps. */
  const histories = new Map<string, ScalingHistory>();
  const selectors = new Map<string, Selector>();

  function resourceOf(reference: V2CrossVersionObjectReference): ResourceInfo {
    const found = informers.all.find(({ info }) => refersToKind(info, reference));
    if (found !== undefined) return found.info;
    throw new Error(
      `no matches for kind ${quote(reference.kind)} in group ${quote(apiGroupOf(reference.apiVersion ?? ""))}`,
    );
  }

  async function targetOf(reference: V2CrossVersionObjectReference, namespace: string): Promise<Target | Problem> {
    try {
      const info = resourceOf(reference);
      if (!info.namespaced) return { problem: `${info.kind} is not namespaced` };
      return { info, scale: await readJson(client, pathOf(info, namespace, reference.name, "scale")) as Scale };
    } catch (error) {
      return { problem: errorMessage(error) };
    }
  }

  async function measure(
    key: string,
    metrics: readonly V2MetricSpec[],
    scope: MetricScope,
  ): Promise<AutoscalerView["measured"]> {
    if (scope.selector === "") return { reason: "SelectorRequired", problem: "selector is required" };
    let selector: Selector;
    try {
      selector = parseSelector(scope.selector);
    } catch (error) {
      const problem = `couldn't convert selector into a corresponding internal selector object: ${errorMessage(error)}`;
      return { reason: "InvalidSelector", problem };
    }
    selectors.set(key, selector);
    const selectedPods = selectPods(pods, scope.namespace, selector);
    const conflictingAutoscalers = autoscalers.byIndex(index.namespace, scope.namespace).map(keyOf).filter((other) => {
      const otherSelector = selectors.get(other);
      return otherSelector !== undefined &&
        selectedPods.some(({ metadata }) => matchesSelector(otherSelector, metadata?.labels));
    });
    if (conflictingAutoscalers.length > 1) {
      const problem = `pods by selector ${scope.selector} are controlled by multiple HPAs: [${
        conflictingAutoscalers.sort().join(" ")
      }]`;
      return { reason: "AmbiguousSelector", problem };
    }
    return {
      pods: selectedPods,
      readings: await Promise.all(metrics.map((metric) => readMetric(readMetrics, metric, scope))),
    };
  }

  /** Returns an error message or null. The patch tests the old count, since status updates change resourceVersion. */
  async function rescale({ info, scale }: Target, replicas: number): Promise<string | null> {
    const { name = "", namespace = "" } = scale.metadata ?? {};
    // A Scale omits a count of zero, so the whole spec is tested and replaced.
    const patch = [
      { op: "test", path: "/spec", value: scale.spec ?? {} },
      { op: "replace", path: "/spec", value: { replicas } },
    ];
    return await client.patch(info, { name, namespace, subresource: "scale" }, "json", patch).then(
      () => null,
      errorMessage,
    );
  }

  async function runRound(
    autoscaler: Readonly<V2HorizontalPodAutoscaler>,
    spec: V2HorizontalPodAutoscalerSpec,
    context: ReconcileContext,
  ): Promise<ScalingFindings> {
    const key = keyOf(autoscaler);
    const namespace = autoscaler.metadata?.namespace ?? "";
    const { features } = context;
    const target = await targetOf(spec.scaleTargetRef, namespace);
    if ("problem" in target) {
      selectors.delete(key);
      return failedGetScaleFindings(target);
    }
    const { selector = "", replicas: presentReplicas = 0 } = target.scale.status ?? {};
    const replicas = target.scale.spec?.replicas ?? 0;
    const measured = await measure(key, spec.metrics ?? [], { namespace, selector, resourceOf });
    const steady = histories.get(key);
    let round = planScaling(
      {
        features,
        hasScaledToZero: hasCondition(autoscaler, "ScaledToZero"),
        spec,
        namespace,
        replicas,
        presentReplicas,
        measured,
        history: steady && shiftHistory(steady, context.steppedMs),
      },
      context.now,
    );
    if (round.rescale !== undefined && !context.signal.aborted) {
      const problem = await rescale(target, round.rescale.to);
      round = recordRescaleResult(round, problem, context.now, features);
    }
    histories.set(key, shiftHistory(round.history, -context.steppedMs));
    return round;
  }

  function forget(key: string): void {
    histories.delete(key);
    selectors.delete(key);
  }

  return {
    name: "horizontalpodautoscaler",
    objects: informers.horizontalPodAutoscalers,
    keys() {
      // Start afresh, because another leader may have made recommendations in the meantime.
      histories.clear();
      return autoscalers.list().map(keyOf);
    },
    subscribe(enqueue) {
      autoscalers.subscribe({
        added: (object) => enqueue(keyOf(object)),
        // Ignore status updates, or rounds would run faster than the metrics can reflect their effect.
        updated: (old, object) => !equalJson(old.spec, object.spec) && enqueue(keyOf(object)),
        deleted: (object) => forget(keyOf(object)),
      });
    },
    async sync(key, context) {
      const autoscaler = autoscalers.get(key);
      if (autoscaler?.spec === undefined) return forget(key);
      const findings = await runRound(autoscaler, autoscaler.spec, context);
      try {
        await context.execute(
          makeDecision(statusAndEventActions(autoscaler, findings, context.now, context.features), periodMs),
        );
      } catch (error) {
        // Do not retry early, which would start another round too soon. The next round writes the status.
        const event = eventsFor(horizontalPodAutoscalers, autoscaler)(
          "Warning",
          "FailedUpdateStatus",
          errorMessage(error),
        );
        await context.execute(makeDecision([{ kind: "announce", event }]));
      }
    },
  };
}
