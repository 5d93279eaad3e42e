/** Records what was assumed about an object, which every report lists. */
import type { KubeObject } from "../../api/meta.ts";
import { nameOf } from "./objects.ts";

/** `report/doubt_rows/input.ts` has the row of each. */
export type AssumptionCode =
  | "webhook-left-out"
  | "extension-left-out"
  | "network-policy-ignored"
  | "gates-opened"
  | "scheduler-replaced"
  | "object-refused"
  | "dump-incomplete"
  | "input-as-read"
  | "stand-in"
  | "dump-adapted"
  | "pods-simulated";

/** A stand-in, an omission, or a field that the model ignores. It never holds the value of a Secret or a variable. */
export interface Assumption {
  readonly code: AssumptionCode;
  /** Such as `deployment/web`, or `secret/shop/tls` outside the default namespace. */
  readonly object: string;
  /** The path of a field, or "" for the whole object. */
  readonly field: string;
  /** A sentence about the object or the field. */
  readonly assumed: string;
}

export function assumption(code: AssumptionCode, object: KubeObject, field: string, assumed: string): Assumption {
  return { code, object: nameOf(object), field, assumed };
}
