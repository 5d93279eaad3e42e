/** The form of a cause, and of the weakness that it reports. */
import type { KubeObject } from "../../api/meta.ts";
import type { ByDamage, Damage } from "./damage.ts";
import type { Named, Workload } from "./input/application.ts";
import type { Loss } from "./losses.ts";
import type { Scene } from "./scene.ts";

/** An error follows from the input alone. A warning also depends on the application's code, a stand-in or a coincidence. */
export type Severity = "error" | "warning";

/** An update may delete a claim with its data, or may fail because of a claim. */
export type Risk = "lost data" | "failed update";

export interface Suggestion {
  readonly advice: string;
  /** Strategic merge patches, and whole objects that the input lacks. It is empty if only a person can choose. */
  readonly patches: readonly KubeObject[];
  /** The changes with which a controller that does not run here would respond. Only the trial applies them. */
  readonly responses?: readonly KubeObject[];
}

export interface Diagnosis {
  readonly severity: Severity;
  readonly explanation: string;
  readonly remedy: Suggestion;
  /** The object to change. The default is the one that has suffered the damage. */
  readonly blamed?: Named;
  /** Whether it is a warning that offers nothing to do or only explains another finding. The text only counts it. */
  readonly isInformational?: boolean;
}

/** A weakness that no loss here can show, because it depends on the application's code or on a later day. */
export interface Suspicion extends Diagnosis {
  readonly blamed: Named;
  readonly workload?: Workload | undefined;
  /** This part concerns more than the blamed workload, so no selection of objects leaves it out. */
  readonly ofRelease?: Diagnosis | undefined;
  readonly risk?: Risk | undefined;
}

export interface Cause {
  readonly name: string;
  readonly meaning: string;
  /** The kinds of losses that can show it, each with the objects that then get a case in junit.xml. */
  readonly checks: Partial<Record<Loss["kind"], "workload" | "served workload" | "service" | "budget">>;
  /** Each function claims a damage by returning its diagnosis. */
  readonly explains?: ByDamage<Scene, Diagnosis | undefined>;
  readonly doubts?: (scene: Scene) => Suspicion[];
}

export interface Weakness extends Suspicion {
  readonly cause: string;
  /** It is undefined for a doubt. */
  readonly damage: Damage | undefined;
}
