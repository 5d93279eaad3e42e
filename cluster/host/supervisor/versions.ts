import { kubernetesVersion } from "../../../api/version.ts";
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
  kubernetes: kubernetesVersion,
  deno: Deno.version.deno,
};
