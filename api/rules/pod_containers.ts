import type { Container, PodSpec } from "../gen/types.ts";

export interface ContainerWithPath {
  readonly container: Container;
  readonly path: string;
}

/** Init containers first, ephemeral ones last. @param path of the spec */
export function containersWithPaths(spec: PodSpec, path: string): ContainerWithPath[] {
  const all: ContainerWithPath[] = [];
  for (const list of ["initContainers", "containers", "ephemeralContainers"] as const) {
    spec[list]?.forEach((container, i) => all.push({ container, path: `${path}.${list}[${i}]` }));
  }
  return all;
}
