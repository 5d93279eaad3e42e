import { createDenoPlatform } from "../../platform/deno/mod.ts";
import { startMember } from "../../store/mod.ts";
import { profileDirectory, profileOnSignal } from "../../cluster/entry/_profile.ts";
import { timersOf } from "../../cluster/model/timers.ts";
import { memberSocketAddresses } from "./ours.ts";

/** Runs one store member as `cluster up` does, but without a supervisor. Usage: `member.ts INDEX DIRECTORY`. */
const members = memberSocketAddresses(Deno.args[1] ?? "");
const own = members[Number(Deno.args[0])];
if (own === undefined) throw new RangeError(`No member ${Deno.args[0]}`);
const member = await startMember({
  clusterId: "bench",
  id: own.id,
  members,
  dataDirectory: `${Deno.args[1]}/${own.id}`,
  timers: timersOf("fast").store,
}, createDenoPlatform({ component: own.id, logLevel: "warn" }));
if (profileDirectory !== undefined) await profileOnSignal(profileDirectory, own.id);
member.failed.then((error) => {
  console.error(error);
  Deno.exit(1);
});
