import { loadLiveMemoryMeter } from "../../platform/deno/mod.ts";
import { layout } from "../directory/home.ts";

/**
 * Where `soak:broken` has set SOAK_LIVE_MEMORY, a SIGWINCH makes this process collect its garbage, and write what is
 * left to `run/NAME.memory`. Other processes ignore that signal.
 */
export async function reportLiveMemoryOnSignal(name: string): Promise<void> {
  if (!Deno.env.has("SOAK_LIVE_MEMORY")) return;
  const measure = await loadLiveMemoryMeter();
  Deno.addSignalListener("SIGWINCH", () => {
    Deno.writeTextFileSync(`${layout.run}/${name}.memory`, JSON.stringify(measure()));
  });
}
