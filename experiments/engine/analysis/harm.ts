/** Judges what happened to the bystanders of a run with the probes of a control plane. */
import type { Bystanders, RunRecording } from "../recording/rows.ts";
import type { Caveat } from "./caveats.ts";

export function isHarmed({ nodesNotReady, podsUnready, podsEvicted }: Bystanders): boolean {
  return nodesNotReady + podsUnready + podsEvicted > 0;
}

/** Returns a text such as `2 nodes NotReady, 1 pod evicted`, which is empty without harm. */
export function harmText({ nodesNotReady, podsUnready, podsEvicted }: Bystanders): string {
  const counts = [
    [nodesNotReady, "node", "NotReady"],
    [podsUnready, "pod", "unready"],
    [podsEvicted, "pod", "evicted"],
  ];
  return counts.filter(([count]) => count !== 0)
    .map(([count, noun, state]) => `${count} ${noun}${count === 1 ? "" : "s"} ${state}`).join(", ");
}

/** Returns whether all harm began during a loss of the quorum, or as long after one as its consequences can take. */
function isHarmExcused({ harmedAtMs = [], controlPlane, setup: { system, timersMs } }: RunRecording): boolean {
  // The run cannot know what the user's commands were aimed at, so `bystanderCaveats` leaves that to the user.
  if (system === "context") return true;
  const afterMs = timersMs.leaseDuration + timersMs.nodeMonitorGrace + timersMs.podEviction;
  return harmedAtMs.every((atMs) =>
    controlPlane?.withoutQuorum.some(({ fromMs, toMs }) => fromMs <= atMs && atMs <= toMs + afterMs)
  );
}

/** Harm is a problem unless faults took the quorum away, without which no node can send a heartbeat. */
export function bystanderProblems(recording: RunRecording): string[] {
  const { bystanders } = recording;
  if (bystanders === undefined || !isHarmed(bystanders) || isHarmExcused(recording)) return [];
  return [`a fault that left a quorum harmed bystanders: ${harmText(bystanders)}`];
}

export function lostQuorum({ controlPlane }: RunRecording): boolean {
  return (controlPlane?.withoutQuorum.length ?? 0) > 0;
}

export function bystanderCaveats(recording: RunRecording): Caveat[] {
  const { bystanders } = recording;
  if (bystanders === undefined || !isHarmed(bystanders) || !isHarmExcused(recording)) return [];
  if (recording.setup.system === "context") {
    const text = `The cluster was harmed, and only you know whether your commands meant that: ${harmText(bystanders)}.`;
    return [{ code: "harm-unjudged", text, inconclusive: [], coversChecks: true }];
  }
  const text = `Bystanders were harmed, which is not judged after a loss of the quorum: ${harmText(bystanders)}.`;
  return [{ code: "harm-without-quorum", text, inconclusive: [] }];
}
