/** Decides whether `bench` is asked about a cluster as it is, or is to run a benchmark. */
import { isDump } from "../../objects/owners.ts";
import { needsVirtualArrivals } from "../policy_names.ts";
import type { InputFile } from "./files.ts";
import { type InputOptions, withoutUnsetSwitches } from "./options.ts";

/** These flags describe pods that are drawn and arrive over time. */
export const drawingFlags = [
  "pods",
  "requests",
  "rate",
  "arrivals",
  "lifetime",
  "inflate",
  "speed",
  "loadFactor",
  "columns",
  "format",
  "header",
  "skipBadRows",
] as const;

/** Returns the flag of the first question that is asked, if any. */
export function questionFlagOf({ add, withoutNodes, fewestNodes }: InputOptions): string | undefined {
  return add?.length ? "--add" : withoutNodes?.length ? "--without-nodes" : fewestNodes ? "--fewest-nodes" : undefined;
}

export function arrivalPolicyOf({ policy = [] }: InputOptions): string | undefined {
  return policy.find(needsVirtualArrivals);
}

/** Returns whether the input is a dump that no flag asks to draw from or to change. */
function isReplay(input: InputFile | null, options: InputOptions): boolean {
  const flags = [...drawingFlags, "nodes", "nodesFile", "nodeShape", "zones"] as const;
  return options.virtual === true && input?.format === "manifests" && arrivalPolicyOf(options) === undefined &&
    flags.every((name) => options[name] === undefined) && isDump(input.cluster.objects.map(({ object }) => object));
}

export function isQuestion(input: InputFile | null, options: InputOptions): boolean {
  return questionFlagOf(options) !== undefined || isReplay(input, withoutUnsetSwitches(options));
}
