/** Serves a volume for a test. argv: the backing directory, the mount point and the scratch file. */
import { DiskFaults } from "../../faults/mod.ts";
import { createDenoPlatform } from "../mod.ts";
import { mountCrashTestVolume } from "./mod.ts";

const [backingDirectory = "", mountPoint = "", scratchFile = ""] = Deno.args;
const platform = createDenoPlatform({ component: "volume" });
const faults = new DiskFaults(platform);
Deno.umask(0);
const mount = mountCrashTestVolume({ backingDirectory, mountPoint, scratchFile }, { ...platform, faults });
console.log("mounted");
// Each line is "power", or a condition of the disk in JSON.
for await (const line of Deno.stdin.readable.pipeThrough(new TextDecoderStream())) {
  if (line.trim() === "power") {
    mount.losePower();
    break;
  }
  faults.condition = JSON.parse(line);
  console.log("applied");
}
Deno.exit(0);
