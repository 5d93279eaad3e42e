import { defaultKubernetesVersion, featuresOf } from "../../../api/versions/mod.ts";
import { ownVersion } from "../../directory/mod.ts";

export interface Versions {
  readonly sauropod: string;
  readonly kubernetes: string;
  readonly deno: string;
}

export const ownVersions: Versions = {
  get sauropod() {
    return ownVersion();
  },
  kubernetes: featuresOf({ kubernetesVersion: defaultKubernetesVersion }).gitVersion,
  deno: Deno.version.deno,
};
