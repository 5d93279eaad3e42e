import { must } from "../../base/assert.ts";
import { type Prng, prng } from "../../base/prng.ts";
import * as limits from "../limits.ts";
import { type Decision, selectNode } from "./cycle.ts";
import type { PodInfo } from "./node_info.ts";
import type { ReleaseReservation } from "./plugin.ts";
import type { Evaluator } from "./profile.ts";
import type { Snapshot } from "./snapshot.ts";

/** If the attempt found a node, the pod is assumed there and has its reservations until `release`. */
export interface Placement {
  /** The pod, with its volume requirements resolved. */
  readonly pod: PodInfo;
  readonly decision: Decision;
  readonly release: ReleaseReservation;
}

/** Replaces the UID and the scheduler's seed in breaking ties, so that two clusters can make the same choices. */
export const tieBreakAnnotation = "sauropod.dev/tie-break";

const noopRelease: ReleaseReservation = () => {};

/** Picks a node, reserves it and assumes the pod. The result depends only on the seed, the pod and the snapshot. */
export function placePod(
  snapshot: Snapshot,
  waiting: PodInfo,
  evaluator: Evaluator,
  seed: number,
  explain = limits.maxDecisionNodes,
): Placement {
  const pod = evaluator.profile.complete(waiting, snapshot);
  const key = pod.pod.metadata?.annotations?.[tieBreakAnnotation];
  const random = key === undefined ? prngForPod(seed, pod.uid) : prngForPod(0, key);
  const decision = selectNode(snapshot, pod, { evaluator, random }, { explain });
  if (!decision.ok) return { pod, decision, release: noopRelease };
  const release = evaluator.profile.reserve(pod, must(snapshot.node(decision.node), "it was chosen"), snapshot);
  if (typeof release !== "function") return rejectedPlacement({ pod, decision }, release.plugin, release.message);
  snapshot.assume(pod, decision.node);
  return { pod, decision, release };
}

export function undoPlacement(snapshot: Snapshot, { pod, decision, release }: Placement): void {
  release(false);
  if (decision.ok) snapshot.forget(pod.uid);
}

export function rejectedPlacement({ pod, decision }: Omit<Placement, "release">, plugin: string, message: string) {
  const { evaluated, feasible, nodes } = decision;
  return {
    pod,
    decision: { ok: false, evaluated, feasible, nodes, message, plugins: [plugin] },
    release: noopRelease,
  } satisfies Placement;
}

function prngForPod(seed: number, uid: string): Prng {
  let hash = seed;
  for (let i = 0; i < uid.length; i++) hash = Math.imul(hash ^ uid.charCodeAt(i), 0x01000193); // FNV-1a
  return prng(hash >>> 0);
}
