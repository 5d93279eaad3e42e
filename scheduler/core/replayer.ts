import type { Pod } from "../../api/gen/types.ts";
import { isPodTerminal } from "../../api/pods.ts";
import { missingGangPodCount, placeGang } from "./gang.ts";
import { podGroupOf, type PodInfo, podInfo } from "./node_info.ts";
import { placePod } from "./placement.ts";
import type { Evaluator } from "./profile.ts";
import type { Snapshot } from "./snapshot.ts";

/** A pod's actual node (`was`) and the node that the replay chose (`would`). Null means none. */
export interface ReplayedPlacement {
  /** `namespace/name`. */
  readonly pod: string;
  was: string | null;
  would: string | null;
  /** Why the replay chose no node. */
  reason: string;
}

/**
 * Replays a history of pods, rescheduling each at the moment when it was originally bound. The pod then occupies the
 * node that the replay chose for its actual lifetime.
 */
export class Replayer {
  /** The outcome for each pod, by UID, in the order of the decisions. */
  readonly outcomes: Map<string, ReplayedPlacement> = new Map();
  readonly #snapshot: Snapshot;
  readonly #evaluators: ReadonlyMap<string, Evaluator>;
  readonly #seed: number;
  readonly #waiting = new Map<string, PodInfo>();
  #hasEnded = false;

  constructor(snapshot: Snapshot, evaluators: readonly Evaluator[], seed: number) {
    this.#snapshot = snapshot;
    this.#evaluators = new Map(evaluators.map((each) => [each.profile.name, each]));
    this.#seed = seed;
  }

  setPod(pod: Readonly<Pod>): void {
    if (isPodTerminal(pod)) return this.removePod(pod);
    const info = podInfo(pod);
    const { nodeName = "", schedulerName = "" } = pod.spec ?? {};
    if (info.group !== null) this.#snapshot.groups.join(info.group, info.uid);
    const waited = this.#waiting.get(info.uid);
    if (nodeName !== "" && waited !== undefined && !this.outcomes.get(info.uid)?.was) this.#decide(waited);
    const outcome = this.outcomes.get(info.uid);
    if (outcome !== undefined && nodeName !== "") outcome.was = nodeName;
    const where = outcome === undefined ? nodeName : outcome.would;
    if (where) this.#snapshot.setPod(info, where);
    else if (nodeName === "" && this.#evaluators.has(schedulerName)) this.#waiting.set(info.uid, info);
  }

  removePod(pod: Readonly<Pod>): void {
    const uid = pod.metadata?.uid ?? "";
    this.#waiting.delete(uid);
    this.#snapshot.groups.leave(podGroupOf(pod) ?? "", uid);
    this.#snapshot.removePod(uid);
  }

  /** Gives the pods that are still unscheduled a last attempt. */
  finish(): void {
    this.#hasEnded = true;
    const tried = new Set<PodInfo>();
    for (const pod of [...this.#waiting.values()].sort((a, b) => b.priority - a.priority)) {
      if (!tried.has(pod)) this.#decide(pod).forEach((each) => tried.add(each));
    }
  }

  /** Schedules a pod, together with its gang if it has one. @returns the pods that were tried */
  #decide(first: PodInfo): readonly PodInfo[] {
    const snapshot = this.#snapshot;
    const evaluator = this.#evaluators.get(first.pod.spec?.schedulerName ?? "");
    if (evaluator === undefined) return [];
    const gate = evaluator.profile.gate(first.pod, snapshot);
    if (gate !== null) {
      this.#recordOutcome(first, null, gate);
      return [first];
    }
    const placeOne = (pod: PodInfo) => placePod(snapshot, pod, evaluator, this.#seed);
    const needed = missingGangPodCount(snapshot, first);
    const gangMembers = needed === 0 ? [] : [...snapshot.groups.members(first.group ?? "")];
    const pods = [...new Set([first, ...gangMembers.flatMap((uid) => this.#waiting.get(uid) ?? [])])];
    for (
      const { pod, decision, release } of needed === 0
        ? pods.map(placeOne)
        : placeGang(snapshot, pods, needed, placeOne)
    ) {
      // During playback, the recorded history determines volume and device ownership, so drop the reservation.
      if (!this.#hasEnded) release(true);
      if (decision.ok) this.#recordOutcome(pod, decision.node, "");
      else {this.#recordOutcome(
          pod,
          null,
          decision.remedy?.kind === "preempt" ? `it would preempt on ${decision.remedy.node}` : decision.message,
        );}
    }
    return pods;
  }

  #recordOutcome({ uid, key }: PodInfo, would: string | null, reason: string): void {
    if (would !== null) this.#waiting.delete(uid);
    this.outcomes.set(uid, { pod: key, was: this.outcomes.get(uid)?.was ?? null, would, reason });
  }
}
