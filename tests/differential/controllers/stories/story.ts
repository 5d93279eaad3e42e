/** A story is a generated scenario. It states no expectations, because Kubernetes is the judge of how it ends. */
import { createHash } from "node:crypto";
import type { Taint } from "../../../../api/gen/types.ts";
import type { Json } from "../../../../api/json_value.ts";
import type { NodeState } from "../kubelet.ts";
import type { Step } from "../scenario.ts";

/** The settings that the stories of one batch share, since they share a cluster. */
export interface Setting {
  readonly nodeGraceMs: number;
  readonly heartbeatMs: number;
  readonly quotaResyncMs: number;
  /** Whether every node has the label `node.kubernetes.io/exclude-disruption`. */
  readonly excludesNodes: boolean;
}

export interface Story {
  readonly seed: number;
  readonly setting: Setting;
  readonly moves: readonly Move[];
}

/** The unit that the shrinker removes. Any move may be taken without the others. */
export interface Move {
  readonly name: string;
  readonly steps: readonly StoryStep[];
}

/** Each story has these two nodes. Pods are scheduled on `b` only if `a` does not take them. */
export type NodeName = "a" | "b";

export type StoryStep =
  | Step
  | { readonly verb: "node"; readonly node: NodeName; readonly state: NodeState }
  /** Replaces the node's taints of the domain `example.com`, and adds the others. */
  | { readonly verb: "taint"; readonly node: NodeName; readonly taints: readonly Taint[] }
  /** Changes an annotation of the objects that match `key`, so that their controller looks at them again. */
  | { readonly verb: "touch"; readonly key: string }
  /** Waits until the object contains `until`, or is gone if that is null. A `time` also measures that. */
  | { readonly verb: "await" | "time"; readonly key: string; readonly until: Json | null }
  /** A `wait` takes exactly `ms`. A `rest` then goes on until the story's objects have stopped changing. */
  | { readonly verb: "wait" | "rest"; readonly ms: number };

export function rest(ms = 0): StoryStep {
  return { verb: "rest", ms };
}

export function wait(ms: number): StoryStep {
  return { verb: "wait", ms };
}

export function isTimed({ moves }: Story): boolean {
  return moves.some(({ steps }) => steps.some(({ verb }) => verb === "time"));
}

/** Identifies a story by its content, so that a recorded answer is never taken for that of another story. */
export function digestOf({ setting, moves }: Story): string {
  return createHash("sha256").update(JSON.stringify([setting, moves])).digest("hex").slice(0, 16);
}

export function titleOf({ seed, moves }: Story): string {
  return `story ${seed}: ${moves.map(({ name }) => name).join("; ")}`;
}
