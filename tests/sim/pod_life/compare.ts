import { generateStory } from "./generate.ts";
import { judge } from "./judge.ts";
import { playInVirtualTime } from "./play.ts";

/** The kubelet holds back the status of a starting pod for 150 ms. */
const virtualSlackMs = 190;

/** Returns the first difference between the model and the life of a seed's pod in virtual time, or null. */
export async function comparePodLife(seed: number): Promise<string | null> {
  const story = generateStory(seed, false);
  return judge(story, await playInVirtualTime(story), virtualSlackMs);
}

/** Returns a line for each seed that differs from its model. */
export async function differencesOf(
  compare: (seed: number) => Promise<string | null>,
  seeds: readonly number[],
): Promise<string[]> {
  const differences: string[] = [];
  for (const seed of seeds) {
    const difference = await compare(seed);
    if (difference !== null) differences.push(`seed ${seed}: ${difference}`);
  }
  return differences;
}
