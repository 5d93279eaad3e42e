/** The probes of a control plane. A new one is a {@linkcode ProbeDefinition} and a line in this list. */
import { reconcileProbe, scheduleProbe } from "./pod_probes.ts";
import type { ProbeDefinition } from "./probe_definition.ts";
import { readProbe, watchProbe, writeProbe } from "./request_probes.ts";

const listed = [
  writeProbe,
  readProbe,
  watchProbe,
  scheduleProbe,
  reconcileProbe,
] as const;

export type ProbeName = typeof listed[number]["name"];

/** They are in the order of the grid's columns. */
export const controlPlaneProbes: readonly (ProbeDefinition & { readonly name: ProbeName })[] = listed;

export const probeNames: readonly ProbeName[] = controlPlaneProbes.map(({ name }) => name);

export type ByProbe<T> = Readonly<Record<ProbeName, T>>;

export function byProbe<T>(valueOf: (name: ProbeName) => T): ByProbe<T> {
  // The cast is safe, because each name has an entry.
  return Object.fromEntries(probeNames.map((name) => [name, valueOf(name)])) as ByProbe<T>;
}
