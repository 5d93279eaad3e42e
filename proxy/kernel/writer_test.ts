import assert from "node:assert/strict";
import { createWorld } from "../../platform/sim/mod.ts";
import { kernelCheckMs } from "../limits.ts";
import { NftablesWriter } from "./writer.ts";

const ranges = {
  clusterCidr: "10.64.0.0/16",
  serviceCidr: "10.64.240.0/20",
  balancerCidr: "10.64.0.0/24",
  hasRelay: false,
};

/** Simulates a machine whose netlink port ID belongs to the first socket that claims it. */
function setUp() {
  const world = createWorld({ seed: 1 });
  const { platform } = world.host("node");
  const kernel = { holder: "", claims: 0 };
  function start(name: string, address = "unix:/writer.sock"): NftablesWriter {
    const socket = {
      maxBytes: 1 << 20,
      claim: () => (kernel.claims++, (kernel.holder ||= name) === name),
      exchange: () => new Uint8Array(0),
      close: () => void (kernel.holder === name && (kernel.holder = "")),
    };
    const events = { address, watchTables: () => ({ close() {} }) };
    const deps = { ...platform, socket, events, open: async () => socket, report() {} };
    const writer = new NftablesWriter(ranges, { hasServices: false }, deps);
    writer.write({ nodes: [], others: [] }, null);
    return writer;
  }
  const run = <T>(work: Promise<T>) => world.complete(work, 600_000);
  return { kernel, start, run, pass: (ms: number) => run(platform.timers.sleep(ms)) };
}

Deno.test("a standby proxy sleeps while the writer lives, and takes over in time when it yields or stops", async () => {
  const { kernel, start, run, pass } = setUp();
  const first = start("first");
  const second = start("second");
  await pass(3_000);
  kernel.claims = 0;
  await pass(60_000);
  assert.deepEqual(kernel, { holder: "first", claims: 6 });
  await run(first.setYielding(true));
  await pass(kernelCheckMs);
  assert.equal(kernel.holder, "second");
  await run(first.setYielding(false));
  await pass(3_000);
  await run(second.stop());
  await pass(kernelCheckMs);
  assert.equal(kernel.holder, "first");
});

Deno.test("a standby proxy polls for the role of a writer that has no socket, as one of an earlier release", async () => {
  const { kernel, start, run, pass } = setUp();
  const earlier = start("earlier", "unix:/elsewhere.sock");
  start("standby");
  await pass(3_200);
  await run(earlier.stop());
  await pass(kernelCheckMs);
  assert.equal(kernel.holder, "standby");
});
