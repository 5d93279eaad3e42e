import { findCondition, transitionTime } from "../api/conditions.ts";
import { podCondition } from "../api/pods.ts";
import { podGroups, pods, type ResourceInfo } from "../api/resources.ts";
import type { KubeObject } from "../api/meta.ts";
import { formatTime } from "../api/time.ts";
import type { PodCondition, V1alpha2PodGroup } from "../api/gen/types.ts";
import type { Features } from "../api/versions/mod.ts";
import { servedResource } from "../api/versions/apis.ts";
import { backoffMs } from "../base/backoff.ts";
import { truncateUtf8 } from "../base/bytes.ts";
import { type EventRecorder, isConflict, isNotFound, referenceTo, type RestClient } from "../client/mod.ts";
import type { Platform } from "../platform/mod.ts";
import type { PodInfo } from "./core/node_info.ts";
import * as limits from "./limits.ts";

/** Reports scheduling results through Events and the PodScheduled condition. */
export interface Reporter {
  scheduled(info: PodInfo, nodeName: string): void;
  /**
   * @param reason `Unschedulable`: it fits nowhere; `SchedulerError`: it could not be bound
   * @param nominated the node on which pods are being preempted for it
   */
  failed(info: PodInfo, reason: "Unschedulable" | "SchedulerError", message: string, nominated?: string): void;
  /** Updates a PodGroup's scheduled condition. Once it is true, it stays true. */
  group(group: Readonly<V1alpha2PodGroup>, isScheduled: boolean): void;
  /** Cancels a pod's queued failure report, which must not follow its bind. @returns the patch in flight, if any */
  withdraw(uid: string): Promise<unknown> | undefined;
  /** Resolves when no patch is in flight. */
  idle(): Promise<void>;
}

export interface ReporterDeps extends Pick<Platform, "clock" | "timers" | "log"> {
  readonly features: Features;
  readonly client: RestClient;
  readonly recorderOf: (info: PodInfo) => EventRecorder;
  readonly stop: AbortSignal;
  /** Returns the signal of this process's term as leader, or null if it has none. */
  readonly term: () => AbortSignal | null;
}

export function createReporter(deps: ReporterDeps): Reporter {
  const patching = new Map<string, Promise<unknown>>();
  const waiting = new Map<string, () => Promise<unknown>>();
  /** The last verdict that was written about each version of a pod. */
  const sent = new WeakMap<object, string>();

  /**
   * @param isStale whether the status must no longer be sent
   * @returns whether it was written
   */
  async function patch(
    info: ResourceInfo,
    { metadata }: Readonly<KubeObject>,
    status: object,
    isStale = () => false,
  ): Promise<boolean> {
    const { name = "", namespace = "", uid } = metadata ?? {};
    const target = { name, namespace, subresource: "status" };
    const body = { metadata: { uid }, status };
    for (let tries = 1;; tries++) {
      if (isStale()) return false;
      try {
        await deps.client.patch(info, target, "strategic", body);
        return true;
      } catch (error) {
        // The object was deleted or recreated, or the scheduler is stopping, so give up.
        if (isNotFound(error) || isConflict(error) || deps.stop.aborted) return false;
        if (tries === limits.maxConditionTries) {
          deps.log.warn(`Cannot write the condition of a ${info.kind}`, { namespace, name, error: String(error) });
          return false;
        }
      }
      try {
        await deps.timers.sleep(backoffMs({ initialMs: 200, maxMs: Infinity }, tries - 1), deps.stop);
      } catch {
        return false;
      }
    }
  }

  function setCondition(info: PodInfo, reason: string, message: string, nominated: string): void {
    const before = podCondition(info.pod, "PodScheduled");
    const unchanged = before?.status === "False" && before.reason === reason && before.message === message &&
      (info.pod.status?.nominatedNodeName ?? "") === nominated;
    if (unchanged && !patching.has(info.uid) && !sent.has(info.pod)) return void waiting.delete(info.uid);
    // Skip a repeat of a write that the informer has not seen yet.
    const verdict = [reason, message, nominated].join();
    if (sent.get(info.pod) === verdict) return;
    sent.set(info.pod, verdict);
    const generation = deps.features.has("PodObservedGenerationTracking") ? info.pod.metadata?.generation : undefined;
    const condition: PodCondition = {
      type: "PodScheduled",
      status: "False",
      reason,
      message,
      lastTransitionTime: transitionTime(before, "False", deps.clock.now()),
      ...(generation === undefined ? {} : { observedGeneration: generation }),
    };
    // The next leader may bind the pod, and a late report would then mark it as not scheduled.
    const term = deps.term();
    const isStale = () => term === null || term.aborted;
    waiting.set(info.uid, async () => {
      const status = { conditions: [condition], nominatedNodeName: nominated || null };
      if (!await patch(pods, info.pod, status, isStale)) sent.delete(info.pod);
    });
    send();
  }

  function send(): void {
    for (const [uid, write] of waiting) {
      if (patching.size >= limits.maxConcurrentPatches || deps.stop.aborted) return;
      if (patching.has(uid)) continue;
      waiting.delete(uid);
      patching.set(
        uid,
        write().finally(() => {
          patching.delete(uid);
          send();
        }),
      );
    }
  }

  return {
    scheduled(info, nodeName) {
      const message = `Successfully assigned ${info.namespace}/${info.name} to ${nodeName}`;
      deps.recorderOf(info).event(referenceTo(pods, info.pod), "Normal", "Scheduled", message, { action: "Binding" });
    },
    failed(info, reason, message, nominated = "") {
      deps.recorderOf(info).event(
        referenceTo(pods, info.pod),
        "Warning",
        "FailedScheduling",
        truncateMessage(message),
        { action: "Scheduling" },
      );
      setCondition(info, reason, message, nominated);
    },
    group(group, isScheduled) {
      const type = deps.features.has("podGroupConditionSaysInitially")
        ? "PodGroupInitiallyScheduled"
        : "PodGroupScheduled";
      const status = isScheduled ? "True" : "False";
      const before = findCondition(group, type)?.status;
      if (before === "True" || before === status) return;
      const [reason, message] = isScheduled ? ["Scheduled", ""] : ["Unschedulable", "pod group is unschedulable"];
      const conditions = [{ type, status, reason, message, lastTransitionTime: formatTime(deps.clock.now()) }];
      const info = servedResource(deps.features, podGroups) ?? podGroups;
      waiting.set(group.metadata?.uid ?? "", () => patch(info, group, { conditions }));
      send();
    },
    withdraw(uid) {
      waiting.delete(uid);
      return patching.get(uid);
    },
    async idle() {
      await Promise.all(patching.values());
    },
  };
}

function truncateMessage(message: string): string {
  const suffix = " ...";
  if (truncateUtf8(message, limits.maxEventMessageLength) === message) return message;
  return truncateUtf8(message, limits.maxEventMessageLength - suffix.length) + suffix;
}
