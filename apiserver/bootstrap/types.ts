import type { KubeObject } from "../../api/meta.ts";
import type { ResourceInfo } from "../../api/resources.ts";

/** A default object and how to bring what is there up to it. */
export interface DefaultObject {
  readonly info: ResourceInfo;
  readonly namespace: string;
  readonly name: string;
  /** The object to be written, or null when `present` has all that it should. @param present null: there is none */
  wanted(present: KubeObject | null): KubeObject | null;
}
