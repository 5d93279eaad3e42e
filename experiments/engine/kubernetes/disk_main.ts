/** Serves the crash-test volume of one member of etcd, in the programs' mount namespace. argv: the mount point. */
import { runCommand } from "../../../cluster/system/mod.ts";
import { createFaultInjectablePlatform, loadCrashTestVolumes } from "../../../platform/deno/mod.ts";
import type { DiskRequest } from "./disks.ts";
import { serveRequests } from "./subprocess.ts";

const [mountPoint = ""] = Deno.args;
const backingDirectory = `${mountPoint}.disk`;
const options = { component: "etcd-disk", nameOf: () => null, isDiskDirect: false };
const { platform, disk: faults } = createFaultInjectablePlatform(options);
const { mountCrashTestVolume } = await loadCrashTestVolumes();
for (const path of [mountPoint, backingDirectory]) await Deno.mkdir(path, { recursive: true, mode: 0o700 });
// The kernel has applied the umask of the process that creates a file.
Deno.umask(0);
const config = { mountPoint, backingDirectory, scratchFile: `${mountPoint}.undo`, isStrict: false };
const mount = mountCrashTestVolume(config, { ...platform, faults });

await serveRequests<DiskRequest>(async (request) => {
  if (request.op === "break") return void (faults.condition = request.condition);
  mount.losePower(request.seed);
  // The mount answers no more, so umount must not look into it.
  const args = ["--lazy", "--no-canonicalize", "--internal-only", mountPoint];
  const { code, stderr } = await runCommand({ program: "umount", args }, platform);
  if (code !== 0) throw new Error(stderr.trim());
});
Deno.exit(0);
