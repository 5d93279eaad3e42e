import { must } from "../../base/assert.ts";
import { experimentFormat } from "../engine/file/fields.ts";
import { readExperiment } from "../engine/file/read.ts";
import type { Variant } from "../engine/file/types.ts";
import * as limits from "../engine/limits.ts";
import type { Fields } from "./application.ts";

/** Reads the traffic and steps of a run. A large cluster has more of them than one file may, so they are read in parts. */
export async function variantOf(traffic: readonly Fields[], steps: readonly Fields[]): Promise<Variant> {
  const size = Math.min(limits.maxTraffic, limits.maxSteps - 1);
  const parts: Variant[] = [];
  for (let from = 0; from < Math.max(1, traffic.length, steps.length); from += size) {
    // A file needs a step, so each part gets a first one, which is dropped again.
    const fields = {
      traffic: traffic.slice(from, from + size),
      steps: [{ sleep: "1s" }, ...steps.slice(from, from + size)],
    };
    parts.push(...(await readExperiment(JSON.stringify({ ...experimentFormat, ...fields }), "the survey")).variants);
  }
  return {
    ...must(parts[0], "a file has a variant"),
    traffic: parts.flatMap((each) => each.traffic),
    steps: parts.flatMap((each) => each.steps.slice(1)),
  };
}
