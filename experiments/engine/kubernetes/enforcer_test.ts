import assert from "node:assert/strict";
import { settle, VirtualTime } from "../../../client/testing.ts";
import { FaultFeed, type FaultTable, noFaults } from "../../../cluster/host/faults/mod.ts";
import { componentOf } from "../../../cluster/operations/testing.ts";
import { confinedTest, FakeProcesses, ScratchHome } from "../../../cluster/testing.ts";
import { ProgramFaultEnforcer } from "./enforcer.ts";

confinedTest("a pause reaches the program that is started while it lasts", async () => {
  using processes = new FakeProcesses();
  using home = new ScratchHome({ "run/.keep": "" });
  const time = new VirtualTime();
  let pid: number | null = null;
  const nothing = async () => {};
  await using enforcer = new ProgramFaultEnforcer({
    kubernetes: {
      pool: { statuses: () => [componentOf("scheduler-0", { pid })], hold: nothing, exitedNames: () => [] },
      termOf: () => undefined,
    },
    directory: home.path,
    network: { enforce: nothing, delayLapse: async () => undefined },
    disks: { enforce: nothing, dropUnsyncedWrites: nothing },
    feed: new FaultFeed(),
  }, { timers: time });
  const outages = [{ scope: "component", name: "scheduler-0", state: "paused" }] as const;
  const table: FaultTable = { ...noFaults, faults: [{ verb: "pause", owner: "", targets: [], lines: [], outages }] };
  await enforcer.prepare(table);
  await enforcer.enforce(table);
  pid = 10;
  await time.advance(500);
  await settle();
  assert.deepEqual(processes.takeSignals(), ["SIGSTOP 10"]);
});
