/** A demo after its files have been read. Everything is plain data, which an exported site keeps as JSON. */
import type { TourStepView } from "../../addons/dashboard/types.ts";
import type { AddOn, ManifestObject } from "../../cluster/model/mod.ts";
import type { UpRequest } from "../../cluster/operations/lifecycle/mod.ts";
import type { ContainerTimes, Step, Traffic } from "../engine/file/types.ts";
import type { surveyOfText } from "../survey/of_text.ts";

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
}

export interface SitePlan extends DemoPlan {
  /** The cluster on which a pasted manifest is surveyed, and the version that the report names. */
  readonly survey: Pick<Parameters<typeof surveyOfText>[1], "cluster" | "version">;
  /** The manifests that a visitor can edit and apply, each with its name. */
  readonly files: readonly (readonly [name: string, text: string])[];
}
