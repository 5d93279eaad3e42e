import type { Features } from "./versions/mod.ts";

export const kubernetesVersion = "v1.36.0";

const [major = "", minor = ""] = kubernetesVersion.slice(1).split(".");

/** The kubernetes_build_info labels that apply here. Labels about the build and Go are omitted. */
export const buildLabels = { git_version: kubernetesVersion, major, minor } as const;

/** Returns the kubernetes_build_info labels that apply here. Labels about the build and Go are omitted. */
export function buildLabelsOf(
  { version, gitVersion }: Features,
): { git_version: string; major: string; minor: string } {
  const [major = "", minor = ""] = version.split(".");
  return { git_version: gitVersion, major, minor };
}
