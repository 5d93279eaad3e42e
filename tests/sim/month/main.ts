/** `deno task soak:month [SEED]`: 30 simulated days, with one episode each. */
import { checkNoGrowth, randomEpisodes, runMonth } from "./run.ts";

const days = 30;

if (import.meta.main) {
  const seed = Number(Deno.args[0] ?? 1);
  if (!Number.isSafeInteger(seed)) throw new RangeError(`Cannot use the seed "${Deno.args[0]}"`);
  const { samples, ...report } = await runMonth({
    seed,
    episodes: randomEpisodes(seed, days),
    periodMs: 86_400_000,
    controlPlanes: 3,
    onSample: (sample) => console.log(JSON.stringify(sample)),
  });
  checkNoGrowth(samples);
  console.log(`Nothing grew: ${JSON.stringify(report)}`);
}
