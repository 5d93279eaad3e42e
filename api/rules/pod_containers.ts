import type { Container, PodSpec } from "../gen/types.ts";

export interface ContainerWithPath {
  readonly container: Container;
  readonly path: string;
}

/** Lists init, regular and ephemeral containers, in that order, with their paths. @param path the spec's path */
export function containersWithPaths(spec: PodSpec, path: string): ContainerWithPath[] {
  const all: ContainerWithPath[] = [];
  for (const list of ["initContainers", "containers", "ephemeralContainers"] as const) {
    spec[list]?.forEach((container, i) => all.push({ container, path: `${path}.${list}[${i}]` }));
  }
  return all;
}
