import { must } from "../../base/assert.ts";
import { type Prng, prng } from "../../base/prng.ts";
import * as limits from "../limits.ts";
import { decide, type Decision } from "./cycle.ts";
import type { PodInfo } from "./node_info.ts";
import type { Release } from "./plugin.ts";
import type { Evaluator } from "./profile.ts";
import type { Snapshot } from "./snapshot.ts";

/**
 * The result of one scheduling attempt. If it found a node, the pod is assumed there and has its reservations until
 * `release`.
 */
export interface Placement {
  /** With what was looked up for it. */
  readonly pod: PodInfo;
  readonly decision: Decision;
  readonly release: Release;
}

const keepsNothing: Release = () => {};

/** Decides, assumes, reserves. The outcome follows from the seed, the pod and the cluster, whatever was decided before. */
export function place(snapshot: Snapshot, waiting: PodInfo, evaluator: Evaluator, seed: number): Placement {
  const pod = evaluator.profile.complete(waiting, snapshot);
  const decision = decide(snapshot, pod, { evaluator, random: lotOf(seed, pod.uid) }, {
    explain: limits.maxDecisionNodes,
  });
  if (!decision.ok) return { pod, decision, release: keepsNothing };
  const release = evaluator.profile.reserve(pod, must(snapshot.node(decision.node), "it was chosen"), snapshot);
  if (typeof release !== "function") return refused({ pod, decision }, release.plugin, release.message);
  snapshot.assume(pod, decision.node);
  return { pod, decision, release };
}

/** As if it had not been placed. */
export function takeBack(snapshot: Snapshot, { pod, decision, release }: Placement): void {
  release(false);
  if (decision.ok) snapshot.forget(pod.uid);
}

/** The pod would have had a node, but for this plugin. */
export function refused({ pod, decision }: Omit<Placement, "release">, plugin: string, message: string) {
  const { evaluated, feasible, nodes } = decision;
  return {
    pod,
    decision: { ok: false, evaluated, feasible, nodes, message, plugins: [plugin] },
    release: keepsNothing,
  } satisfies Placement;
}

function lotOf(seed: number, uid: string): Prng {
  let hash = seed;
  for (let i = 0; i < uid.length; i++) hash = Math.imul(hash ^ uid.charCodeAt(i), 0x01000193); // FNV-1a
  return prng(hash >>> 0);
}
