import { must } from "../../../base/assert.ts";
import { ConfigBuilder, type DocumentNode, readDocuments } from "../../../cluster/compat/config/portable.ts";
import { usageError } from "../../../cluster/system/portable.ts";
import { readSteps } from "../../engine/experiment_file/steps.ts";
import { readTraffic } from "../../engine/experiment_file/traffic.ts";
import type { Variant } from "../../engine/experiment_file/types.ts";
import * as limits from "../../engine/limits.ts";
import type { Fields } from "../input/application.ts";

/** Reads the traffic and steps of a run. A large cluster has more of them than one file may, so they are read in parts. */
export function variantOf(traffic: readonly Fields[], steps: readonly Fields[]): Variant {
  return {
    name: "",
    cluster: null,
    containers: limits.defaultContainerTimes,
    traffic: readInParts(traffic, limits.maxTraffic, readTraffic),
    steps: readInParts(steps, limits.maxSteps, readSteps),
    expect: {},
  };
}

/** @throws CliError */
function readInParts<T>(
  items: readonly Fields[],
  size: number,
  read: (builder: ConfigBuilder, tree: DocumentNode) => T[],
): T[] {
  const builder = new ConfigBuilder({});
  const all: T[] = [];
  for (let from = 0; from < items.length; from += size) {
    const [tree] = readDocuments(JSON.stringify(items.slice(from, from + size)));
    all.push(...read(builder, must(tree, "a list is a document")));
  }
  if (builder.problems.length > 0) throw usageError(`Cannot use the survey: ${builder.problems.join("; ")}`);
  return all;
}
