import { loadLiveMemoryMeter } from "../../platform/deno/mod.ts";
import { clusterPaths } from "../directory/paths.ts";

/** With SOAK_LIVE_MEMORY (`soak:broken`), SIGWINCH collects garbage and writes the live memory to `run/NAME.memory`. */
export async function reportLiveMemoryOnSignal(name: string): Promise<void> {
  if (!Deno.env.has("SOAK_LIVE_MEMORY")) return;
  const measure = await loadLiveMemoryMeter();
  Deno.addSignalListener("SIGWINCH", () => {
    Deno.writeTextFileSync(`${clusterPaths.run}/${name}.memory`, JSON.stringify(measure()));
  });
}
