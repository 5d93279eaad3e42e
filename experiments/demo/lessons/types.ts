/** A lesson after its file has been read (docs/lessons.md). */
import type { Statement } from "../../../addons/dashboard/core/account.ts";
import type { ApplyComponent, PartView } from "../../../addons/dashboard/lesson_types.ts";
import type { ManifestObject } from "../../../cluster/model/mod.ts";
import type { ObjectName } from "../../engine/experiment_file/types.ts";

export interface Lesson {
  /** Whether the demo's application runs beside the lesson's objects. */
  readonly hasApplication: boolean;
  /** The objects of the manifests that the reader gets, but that are not applied. */
  readonly offered: readonly ManifestObject[];
  /** The name and the published text of each of its manifests. The export fills them in. */
  readonly files: readonly (readonly [name: string, text: string])[];
  readonly parts: readonly LessonPart[];
}

export interface LessonPart extends PartView {
  readonly checks: readonly LessonCheck[];
  /** How long all checks must hold without a break. */
  readonly holdMs: number;
}

/** The events for which a part can wait, each with the sentences of the account that tell of it. */
export const awaitedEvents = {
  "pod-ready": ["podReady", "podReadyMany"],
  "pod-unschedulable": ["unschedulable", "unschedulableMany"],
  "pod-evicted": ["evicted", "evictedMany"],
  "container-failed": ["stuck"],
  "node-not-ready": ["notReady", "notReadyAfter"],
  "requests-failed": ["failing"],
  "requests-recovered": ["recovered"],
  "leader-elected": ["storeLeader"],
} as const satisfies Record<string, readonly Statement["sentence"][]>;

export interface ReadyCheck {
  readonly ready: ObjectName;
  readonly replicas?: number | undefined;
  /** False lets the workload have further pods that are not ready. */
  readonly all?: boolean;
  /** Whether each pod must have a readiness probe, without which any running pod is ready. */
  readonly probed?: boolean;
  /** The least number of zones with a ready pod. */
  readonly zones?: number;
}

export interface AnswersCheck {
  readonly answers: ObjectName;
  readonly service?: string;
  readonly port: number;
  readonly path?: string;
  readonly contains?: string;
}

export type LessonCheck =
  | ReadyCheck
  | AnswersCheck
  | { readonly event: keyof typeof awaitedEvents }
  | { readonly reached: ApplyComponent };

/** Whether a check can cease to hold. */
export function isOfState(check: LessonCheck): boolean {
  return "ready" in check || "answers" in check;
}
