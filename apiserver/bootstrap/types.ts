import type { KubeObject } from "../../api/meta.ts";
import type { ResourceInfo } from "../../api/resources.ts";

/** An object that every cluster has, and how to reconcile the stored one with it. */
export interface DefaultObject {
  readonly info: ResourceInfo;
  readonly namespace: string;
  readonly name: string;
  /** Returns the object to write, or null if `present` is up to date. `present` is null if none is stored. */
  wanted(present: KubeObject | null): KubeObject | null;
}
