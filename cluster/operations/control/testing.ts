/** For tests: kills an operation at each of its steps on a simulated disk, with and without a power loss. */
import type { Disk, Platform } from "../../../platform/mod.ts";
import { createWorld } from "../../../platform/sim/mod.ts";
import { homeDirectory } from "../../directory/mod.ts";

interface Scenario {
  readonly prepare?: (platform: Platform) => Promise<void>;
  readonly act: (platform: Platform) => Promise<void>;
  /** Runs in a new process after the kill. */
  readonly check: (platform: Platform, hasFinished: boolean) => Promise<void>;
}

/** Seed 0 kills the process alone. The others cut the power, and decide which unsynced changes survive. */
export async function killAtEachStep({ prepare, act, check }: Scenario): Promise<void> {
  for (let seed = 0; seed < 12; seed++) {
    for (let steps = 1, hasFinished = false; !hasFinished; steps++) {
      const world = createWorld({ seed });
      const host = world.host("host");
      await world.complete(makeDurable(host.platform.disk, homeDirectory()));
      if (prepare !== undefined) await world.complete(prepare(host.platform));
      const last = world.executed + steps;
      const acting = act(host.platform).finally(() => hasFinished = true);
      await world.runUntil(() => hasFinished || world.executed >= last, Infinity);
      if (hasFinished) await acting;
      host.crash({ keepDisk: seed === 0 });
      await world.complete(check(host.restart(), hasFinished)).catch((cause) => {
        throw new Error(`seed ${seed}, killed after ${steps} steps`, { cause });
      });
    }
  }
}

export async function makeDurable(disk: Disk, directory: string): Promise<void> {
  await disk.mkdir(directory);
  for (let path = directory; path !== ""; path = path.replace(/\/[^/]*$/, "")) await disk.syncDirectory(path);
  await disk.syncDirectory("/");
}
