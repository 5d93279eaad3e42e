/** Records what was assumed about an object, which every report lists. */
import type { KubeObject } from "../../api/meta.ts";
import { nameOf } from "./objects.ts";

/** A stand-in, an omission, or a field that the model ignores. It never holds the value of a Secret or a variable. */
export interface Assumption {
  /** Such as `deployment/web`, or `secret/shop/tls` outside the default namespace. */
  readonly object: string;
  /** The path of a field, or "" for the whole object. */
  readonly field: string;
  /** A sentence about the object or the field. */
  readonly assumed: string;
}

export function assumption(object: KubeObject, field: string, assumed: string): Assumption {
  return { object: nameOf(object), field, assumed };
}
