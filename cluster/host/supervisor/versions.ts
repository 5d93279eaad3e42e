import { kubernetesVersion } from "../../../api/version.ts";
import { programFile } from "../../../platform/program/mod.ts";

export interface Versions {
  readonly sauropod: string;
  readonly kubernetes: string;
  readonly deno: string;
}

const manifest: { version: string } = JSON.parse(Deno.readTextFileSync(programFile("deno.json")));

export const ownVersions: Versions = {
  sauropod: manifest.version,
  kubernetes: kubernetesVersion,
  deno: Deno.version.deno,
};
