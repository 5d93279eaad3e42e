/**
 * The server of one crash-test volume on one node. It runs in the cluster's directory. argv: the node, the directory that
 * the kubelet keeps for the volume, the volume's own directory, and optionally "strict".
 */
import { rmSync } from "node:fs";
import { basename } from "node:path";
import { errorMessage } from "../../base/errors.ts";
import { diskPaths } from "../../kubelet/records/mod.ts";
import { type CrashTestMount, createFaultInjectablePlatform, loadCrashTestVolumes } from "../../platform/deno/mod.ts";
import { clusterPaths } from "../directory/paths.ts";
import { lockCurrentBundle } from "../directory/own_bundle.ts";
import { volumeConditionOf } from "../host/faults/disks.ts";
import { FaultFeed } from "../host/faults/feed.ts";
import { decodeTable } from "../host/faults/publisher.ts";
import { noFaults } from "../host/faults/table.ts";
import { writeBackSignal } from "../host/volumes/power_loss.ts";
import { podsUsing, serverFiles } from "../host/volumes/records.ts";
import { powerLossSignal } from "../host/volumes/servers.ts";
import { tryRead, writeTransientFile } from "../system/files.ts";
import { identifyProcess, onSignals } from "../system/processes.ts";
import { listenForFaults } from "./_faults.ts";

const [node = "", directory = "", backingDirectory = "", kind] = Deno.args;
const isStrict = kind === "strict";
const name = `volume-${basename(directory)}`;
const processFile = `${directory}/${serverFiles.process}`;
lockCurrentBundle();
const faultPlatform = createFaultInjectablePlatform({ component: name, nameOf: () => null, isDiskDirect: false });
const { platform, disk: faults } = faultPlatform;

const feed = new FaultFeed();
feed.follow(async (table) => {
  const podUids = await podsUsing(directory, platform.disk);
  if (table === feed.table) faults.condition = volumeConditionOf(table, { node, podUids });
});

const { mountCrashTestVolume } = await loadCrashTestVolumes();
// The kernel has applied the umask of the process that creates a file.
Deno.umask(0);
let mount: CrashTestMount;
try {
  mount = mountCrashTestVolume({
    backingDirectory,
    isStrict,
    mountPoint: `${directory}/${diskPaths.mount}`,
    scratchFile: `${directory}/${serverFiles.scratch}`,
  }, { ...platform, faults });
} catch (error) {
  // The kubelet shows the last line in an event.
  console.error(errorMessage(error));
  Deno.exit(1);
}
onSignals(() => {
  mount.writeBack("all");
  rmSync(`${directory}/${serverFiles.writeBackRequest}`, { force: true });
}, [writeBackSignal]);
onSignals(() => {
  const seedFile = `${directory}/${serverFiles.seed}`;
  const seed = Number(tryRead(seedFile) ?? platform.random.int(2 ** 31));
  const files = mount.losePower(seed);
  platform.log.info("lost power", { seed, filesRolledBack: files.length });
  Deno.writeTextFileSync(`${directory}/${serverFiles.losses}`, JSON.stringify({ files }) + "\n");
  rmSync(seedFile, { force: true });
  Deno.removeSync(processFile);
  Deno.exit(0);
}, [powerLossSignal]);
await feed.publish(decodeTable(tryRead(clusterPaths.faults)));
// Faults end with the supervisor, so that a stalled disk does not hold up the pods while the cluster stops.
listenForFaults(name, feed, { ...faultPlatform, onLost: () => void feed.publish(noFaults) });
await writeTransientFile(processFile, JSON.stringify({ ...identifyProcess(Deno.pid), writesBack: !isStrict }) + "\n");
await mount.unmounted;
Deno.exit(0);
