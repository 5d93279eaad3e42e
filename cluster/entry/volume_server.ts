/**
 * The server of one crash-test volume on one node. It runs in the cluster's directory. argv: the node, the directory that
 * the kubelet keeps for the volume, and the volume's own directory.
 */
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
import { podsUsing, serverFiles } from "../host/volumes/records.ts";
import { powerLossSignal } from "../host/volumes/servers.ts";
import { tryRead } from "../system/files.ts";
import { identifyProcess, onSignals, recordProcess } from "../system/processes.ts";
import { listenForFaults } from "./_faults.ts";

const [node = "", directory = "", backingDirectory = ""] = Deno.args;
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
    mountPoint: `${directory}/${diskPaths.mount}`,
    scratchFile: `${directory}/${serverFiles.scratch}`,
  }, { ...platform, faults });
} catch (error) {
  // The kubelet shows the last line in an event.
  console.error(errorMessage(error));
  Deno.exit(1);
}
onSignals(() => {
  platform.log.info("lost power", { filesRolledBack: mount.losePower() });
  Deno.removeSync(processFile);
  Deno.exit(0);
}, [powerLossSignal]);
await feed.publish(decodeTable(tryRead(clusterPaths.faults)));
// Faults end with the supervisor, so that a stalled disk does not hold up the pods while the cluster stops.
listenForFaults(name, feed, { ...faultPlatform, onLost: () => void feed.publish(noFaults) });
await recordProcess(processFile, identifyProcess(Deno.pid));
await mount.unmounted;
Deno.exit(0);
