/** The supervisor's subprocess that delays the pods' packets. */
import { utf8 } from "../../base/bytes.ts";
import { runDelayRelay } from "../../containers/packet_faults/mod.ts";
import { openBlockingNetfilter } from "../../platform/deno/mod.ts";

const buffer = new Uint8Array(16 << 10);
runDelayRelay({
  socket: await openBlockingNetfilter(),
  readInput() {
    const count = Deno.stdin.readSync(buffer);
    return count === null ? null : buffer.subarray(0, count);
  },
  respond: (response) => void Deno.stdout.writeSync(utf8(`${JSON.stringify(response)}\n`)),
  monotonicMs: () => performance.now(),
  random: Math.random,
});
