import type { KubeObject } from "../../../../api/meta.ts";
import type { ResourceInfo } from "../../../../api/resources.ts";

export interface Found<T extends KubeObject = KubeObject> {
  readonly info: ResourceInfo;
  readonly object: T;
}
