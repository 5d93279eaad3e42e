import { pods } from "../api/resources.ts";
import { formatTime } from "../api/time.ts";
import { type EventRecorder, isConflict, isNotFound, referenceTo, type RestClient } from "../client/mod.ts";
import type { Clock } from "../platform/mod.ts";
import type { PodInfo } from "./core/node_info.ts";
import { type PostFilterResult, preemptionReason } from "./core/plugin.ts";

/** Sets DisruptionTarget on each victim and deletes it with its own grace period. Rejects if any deletion fails. */
export async function evictVictims(
  preemptor: PodInfo,
  { node, victims }: PostFilterResult & { kind: "preempt" },
  { client, recorder, clock }: { readonly client: RestClient; readonly recorder: EventRecorder; readonly clock: Clock },
): Promise<void> {
  const condition = {
    type: "DisruptionTarget",
    status: "True",
    reason: preemptionReason,
    message: `${preemptor.pod.spec?.schedulerName}: preempting to accommodate a higher priority pod`,
    lastTransitionTime: formatTime(clock.now()),
  };
  await Promise.all(
    victims.filter(({ isTerminating }) => !isTerminating).map(async ({ name, namespace, uid, pod }) => {
      try {
        const conditions = [{ ...condition, observedGeneration: pod.metadata?.generation }];
        const body = { metadata: { uid }, status: { conditions } };
        await client.patch(pods, { name, namespace, subresource: "status" }, "strategic", body);
        await client.delete(pods, name, namespace, { preconditions: { uid } });
        recorder.event(
          referenceTo(pods, pod),
          "Normal",
          "Preempted",
          `Preempted by pod ${preemptor.uid} on node ${node}`,
          { action: "Preempting", related: referenceTo(pods, preemptor.pod) },
        );
      } catch (error) {
        // Ignore victims that were already deleted or recreated.
        if (!isNotFound(error) && !isConflict(error)) throw error;
      }
    }),
  );
}
