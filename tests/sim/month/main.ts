/** `deno task soak:month [SEED [DAYS]]`: 30 simulated days, with one episode each. */
import { checkNoGrowth, randomEpisodes, runMonth } from "./run.ts";

if (import.meta.main) {
  const seed = Number(Deno.args[0] ?? 1);
  if (!Number.isSafeInteger(seed)) throw new RangeError(`Cannot use the seed "${Deno.args[0]}"`);
  const days = Number(Deno.args[1] ?? 30);
  if (!Number.isSafeInteger(days) || days < 1) throw new RangeError(`Cannot run ${Deno.args[1]} days`);
  const { samples, ...report } = await runMonth({
    seed,
    episodes: randomEpisodes(seed, days),
    periodMs: 86_400_000,
    controlPlanes: 3,
    onSample: (sample) => console.log(JSON.stringify(sample)),
  });
  // The check compares the last third of the days with the second.
  if (days >= 3) checkNoGrowth(samples);
  console.log(`${days >= 3 ? "Nothing grew" : "Too short to show growth"}: ${JSON.stringify(report)}`);
}
