/** Serves a volume for a test. argv: the backing directory, the mount point, the scratch file, and optionally "strict". */
import { DiskFaults } from "../../faults/mod.ts";
import { createDenoPlatform } from "../mod.ts";
import { mountCrashTestVolume } from "./mod.ts";

const [backingDirectory = "", mountPoint = "", scratchFile = "", kind] = Deno.args;
const platform = createDenoPlatform({ component: "volume" });
const faults = new DiskFaults(platform);
let nowMs = 0;
Deno.umask(0);
const mount = mountCrashTestVolume(
  { backingDirectory, mountPoint, scratchFile, isStrict: kind === "strict" },
  { ...platform, faults, clock: { monotonic: () => nowMs } },
);
console.log("mounted");
// Each line is "power SEED", "advance MS", or a condition of the disk in JSON.
for await (const line of Deno.stdin.readable.pipeThrough(new TextDecoderStream())) {
  const [command, argument = "1"] = line.trim().split(" ");
  if (command === "power") {
    console.log(JSON.stringify(mount.losePower(Number(argument))));
    break;
  }
  if (command === "advance") {
    nowMs += Number(argument);
    mount.writeBack("expired");
  } else faults.condition = JSON.parse(line);
  console.log("applied");
}
Deno.exit(0);
