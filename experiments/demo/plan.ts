/** A demo after its files have been read. Everything is plain data, which an exported site keeps as JSON. */
import type { Script } from "../../addons/dashboard/demo_types.ts";
import type { Picture } from "../../addons/dashboard/lesson_types.ts";
import type { TourStepView } from "../../addons/dashboard/types.ts";
import type { AddOn, ManifestObject } from "../../cluster/model/mod.ts";
import type { UpRequest } from "../../cluster/operations/lifecycle/mod.ts";
import type { ContainerTimes, Step, Traffic } from "../engine/experiment_file/types.ts";
import type { surveyOfText } from "../survey/portable.ts";
import type { Lesson } from "./lessons/types.ts";

export interface DemoPlan {
  readonly request: UpRequest;
  readonly objects: readonly ManifestObject[];
  readonly traffic: readonly Traffic[];
  readonly containers: ContainerTimes;
  readonly steps: readonly TourStep[];
}

export interface TourStep extends TourStepView {
  readonly addOns: readonly AddOn[];
  /** The step creates those that the cluster lacks. */
  readonly objects: readonly ManifestObject[];
  readonly containers: ContainerTimes;
  readonly traffic: readonly Traffic[];
  readonly steps: readonly Step[];
  readonly picture?: Picture;
  /** The reader acts in a lesson, so it has no steps or traffic of its own. */
  readonly lesson?: Lesson;
}

export interface SitePlan extends DemoPlan {
  /** The built-in course. A site with its own application or tour has none. */
  readonly course: readonly TourStep[];
  /** The cluster on which a pasted manifest is surveyed, and the version that the report names. */
  readonly survey: Pick<Parameters<typeof surveyOfText>[1], "cluster" | "version">;
  /** The manifests that a visitor can edit and apply, each with its name. */
  readonly files: readonly (readonly [name: string, text: string])[];
}

export function stepsOf(plan: SitePlan, { isCourse }: Script): readonly TourStep[] {
  return isCourse ? plan.course : plan.steps;
}

export function stepOf(plan: SitePlan, script: Script): TourStep | undefined {
  return stepsOf(plan, script)[script.step];
}

/** A lesson names its picture, and that of an experiment follows from the targets of its faults. */
export function pictureOf(step: TourStep | undefined): Picture {
  if (step?.picture !== undefined) return step.picture;
  const targets = (step?.steps ?? []).flatMap((each) => each.kind === "fault" ? each.request.targets : []);
  if (targets.some((each) => /^(leader|follower|store)/.test(each))) return "raft";
  return targets.some((each) => each.startsWith("zone")) ? "zones" : "cluster";
}

/** The course without a lesson is an empty cluster, on which other people's tutorials can be followed. */
export function hasApplication(plan: SitePlan, script: Script): boolean {
  return stepOf(plan, script)?.lesson?.hasApplication ?? !script.isCourse;
}
