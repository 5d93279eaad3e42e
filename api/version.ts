import type { Features } from "./versions/mod.ts";

/** Returns the kubernetes_build_info labels that apply here. Labels about the build and Go are omitted. */
export function buildLabelsOf(
  { version, gitVersion }: Features,
): { git_version: string; major: string; minor: string } {
  const [major = "", minor = ""] = version.split(".");
  return { git_version: gitVersion, major, minor };
}
