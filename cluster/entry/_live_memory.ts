import { loadLiveMemoryMeter } from "../../platform/deno/mod.ts";
import { layout } from "../directory/home.ts";

/**
 * If SOAK_LIVE_MEMORY is set (by `soak:broken`), SIGWINCH makes this process collect garbage and write its live memory
 * to `run/NAME.memory`.
 */
export async function reportLiveMemoryOnSignal(name: string): Promise<void> {
  if (!Deno.env.has("SOAK_LIVE_MEMORY")) return;
  const measure = await loadLiveMemoryMeter();
  Deno.addSignalListener("SIGWINCH", () => {
    Deno.writeTextFileSync(`${layout.run}/${name}.memory`, JSON.stringify(measure()));
  });
}
