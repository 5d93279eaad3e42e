import type { ManifestObject } from "../../../cluster/model/mod.ts";

/** A stand-in, an omission, or a field that the model ignores. It never holds the value of a Secret or a variable. */
export interface Assumption {
  /** Such as `deployment/web`, or `secret/shop/tls` outside the default namespace. */
  readonly object: string;
  /** The path of a field, or "" for the whole object. */
  readonly field: string;
  /** A sentence about the object or the field. */
  readonly assumed: string;
}

export interface Input {
  readonly objects: readonly ManifestObject[];
  readonly assumptions: readonly Assumption[];
}

export interface SourceObjects {
  /** They are parsed while they are iterated, which may throw a CliError. */
  readonly objects: Iterable<ManifestObject>;
  readonly assumptions: readonly Assumption[];
}
