/** The probes of a control plane. A new one is a {@linkcode ProbeDefinition} and a line in this list. */
import { controllerProbe } from "./controller_probe.ts";
import { reconcileProbe, scheduleProbe } from "./pod_probes.ts";
import type { ProbeDefinition, ProbeRequest } from "./probe_definition.ts";
import { readProbe, watchProbe, writeProbe } from "./request_probes.ts";

const listed = [
  writeProbe,
  readProbe,
  watchProbe,
  scheduleProbe,
  reconcileProbe,
  controllerProbe,
] as const;

export type ProbeName = typeof listed[number]["name"];

type StandardProbeName = Exclude<typeof listed[number], { isAskedFor: unknown }>["name"];

/** They are in the order of the grid's columns. */
export const controlPlaneProbes: readonly (ProbeDefinition & { readonly name: ProbeName })[] = listed;

/** The probes that every run with the item `controlPlane` has. */
export const probeNames: readonly StandardProbeName[] = listed.flatMap((each) => "isAskedFor" in each ? [] : each.name);

export function probesFor(traffic: ProbeRequest): typeof controlPlaneProbes {
  return controlPlaneProbes.filter(({ isAskedFor }) => isAskedFor?.(traffic) ?? true);
}

export type ByProbe<T> = Readonly<Record<StandardProbeName, T> & Partial<Record<ProbeName, T>>>;

/** Returns the standard probes, and the others that one of the records has. */
export function probeNamesIn(records: readonly (ByProbe<unknown> | null | undefined)[]): ProbeName[] {
  return controlPlaneProbes.filter(({ name, isAskedFor }) => !isAskedFor || records.some((each) => each?.[name]))
    .map(({ name }) => name);
}

/** @param names include the standard ones */
export function byProbe<T>(valueOf: (name: ProbeName) => T, names: readonly ProbeName[] = probeNames): ByProbe<T> {
  // The cast is safe, because each standard name has an entry.
  return Object.fromEntries(names.map((name) => [name, valueOf(name)])) as ByProbe<T>;
}
