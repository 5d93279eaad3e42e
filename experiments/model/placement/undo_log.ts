/** The record from which a simulation takes back what a trial has done. */
import type { Pod } from "../../../api/gen/types.ts";
import type { PodInfo } from "../../../scheduler/core/node_info.ts";
import { hostLabel } from "../../objects/shapes.ts";

export interface UndoRecord<State> {
  /** The pod as it was before the trial, and as the scheduler knew it then. */
  readonly before: Readonly<State>;
  readonly scheduled: PodInfo | undefined;
  readonly wasReady: boolean;
}

/** A pod that could choose among more nodes than this is taken to find one in any order. */
const ampleNodes = 8;

export class UndoLog<State> {
  readonly changes = new Map<State, UndoRecord<State>>();
  /** These take back the changes of everything but the pods, and run in reverse. */
  readonly undos: (() => void)[] = [];
  /** The scheduler breaks ties differently for each number. */
  readonly tieBreak: number;
  #attempts = 0;
  #fewestNodes = Infinity;

  constructor(tieBreak: number) {
    this.tieBreak = tieBreak;
  }

  /** Whether the pods have competed for nodes, so that another order might end differently. */
  get isContended(): boolean {
    return this.#attempts > 1 && this.#fewestNodes <= Math.min(this.#attempts, ampleNodes);
  }

  /** Whether some pod had so few nodes to choose from that a small change of the cluster might leave it none. */
  get isScarce(): boolean {
    return this.#fewestNodes <= 2 * ampleNodes;
  }

  /** @param feasible the number of nodes that could take the pod */
  noteAttempt(pod: Readonly<Pod>, feasible: number): void {
    this.#attempts++;
    this.#fewestNodes = Math.min(this.#fewestNodes, hasFarReachingRule(pod) ? 0 : feasible);
  }
}

/** With such a rule, a single other pod can close any number of nodes. */
function hasFarReachingRule({ spec }: Readonly<Pod>): boolean {
  const { podAffinity, podAntiAffinity } = spec?.affinity ?? {};
  return Boolean(
    podAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.length ||
      podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.some((each) => each.topologyKey !== hostLabel),
  );
}
