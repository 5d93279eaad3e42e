import { createDenoPlatform } from "../../platform/deno/mod.ts";
import { doorsOf, passOn } from "../enclosed/doors.ts";
import { answerOutlet, isNeverOutside } from "../enclosed/outlet.ts";
import { answerPulls } from "../enclosed/pulls.ts";
import { layout, writeTextAtomic } from "../home.ts";
import { openImageStore } from "../images.ts";
import { clusterCidr } from "../plan.ts";
import { mappingDoors } from "../port_mappings.ts";
import { identify } from "../processes.ts";
import { readOwnSpec } from "../spec.ts";

// argv: the data directory. The one process of an enclosed cluster that has the machine's network: it lets kubectl in,
// pulls images, and goes on with what pods send outside. Started detached before the supervisor, and ended after it; who started it does so again when it dies.
Deno.chdir(Deno.args[0] ?? "");
const spec = readOwnSpec();
const platform = createDenoPlatform({ component: "gate" });
const { network } = platform;
for (const socket of [layout.pulls, layout.outlet]) await Deno.remove(socket).catch(() => {}); // a killed one's
await answerPulls(`unix:${layout.pulls}`, await openImageStore(platform), network.frames);
await answerOutlet(`unix:${layout.outlet}`, (host) => isNeverOutside(host, clusterCidr(spec)), network);
for (const { outside, inside } of [...doorsOf(spec), ...mappingDoors(spec)]) {
  await passOn({ from: outside, to: inside }, network);
}
// Last: who reads it finds every door open.
await writeTextAtomic(layout.gatePid, JSON.stringify(identify(Deno.pid)) + "\n");
