/** Makes, writes and reads recordings. Each is a dump, which `chaos survey --cluster` reads, and an outcome beside it. */
import { batchesOf } from "../../kit/seeds.ts";
import { randomDisruption } from "./random_disruption.ts";
import { disrupt, type Recording } from "./real_disruption.ts";

/** This many clusters share a control plane. */
const batchSize = 50;

/** A list such as `stuckRollout,sharedDisk` makes only those features take turns. */
const features = Deno.env.get("SURVEY_FEATURES")?.split(",");

/** @param directory where to keep the recordings */
export async function record(seeds: readonly number[], directory?: string): Promise<Recording[]> {
  const recordings: Recording[] = [];
  for (const batch of batchesOf(seeds, batchSize)) {
    for (
      const recording of await disrupt(batch.map((seed) => randomDisruption(seed, features)))
    ) {
      recordings.push(recording);
      if (directory !== undefined) await write(recording, directory);
    }
  }
  return recordings;
}

async function write({ dump, outcome }: Recording, directory: string): Promise<void> {
  const path = `${directory}/case-${outcome.seed}`;
  await Deno.mkdir(directory, { recursive: true });
  await Deno.writeTextFile(`${path}.json`, JSON.stringify({ apiVersion: "v1", kind: "List", items: dump }, null, 1));
  await Deno.writeTextFile(`${path}.outcome.json`, JSON.stringify(outcome, null, 1));
}

export function readRecording(seed: number, directory: string): Recording {
  const read = (suffix: string) => JSON.parse(Deno.readTextFileSync(`${directory}/case-${seed}${suffix}`));
  return { dump: read(".json").items, outcome: read(".outcome.json") };
}
