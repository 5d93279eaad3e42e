import assert from "node:assert/strict";
import { applyFaultChange, type FaultRequest, noFaults } from "../../host/faults/mod.ts";
import { pauseProcess } from "../../host/supervisor/mod.ts";
import { FakeProcesses } from "../../testing.ts";
import { componentOf, FakeCluster, operationTest } from "../testing.ts";
import { healFaults, injectFaults, liveFaultableCluster } from "./faults.ts";

/** Starts a supervisor that keeps a table of faults. One of an earlier release responds without the list of faults. */
async function supervise(cluster: FakeCluster, { isEarlier }: { readonly isEarlier: boolean }) {
  const { spec, platform } = cluster;
  const changes: string[] = [];
  let table = noFaults;
  cluster.setComponents(
    componentOf("store-0", { pid: 10 }),
    componentOf("scheduler-0", { pid: 11 }),
    componentOf("apiserver-0"),
  );
  await cluster.startSupervisor((request) => {
    if (request?.op === "faults" && request.change !== null) {
      changes.push(request.change.kind);
      table = applyFaultChange(table, request.change, 0);
    }
    return { op: "faults", silent: [], table: isEarlier ? { ...table, faults: undefined } : table };
  });
  return {
    changes,
    inject: (verb: FaultRequest["verb"], target: string, options = {}) =>
      injectFaults({ verb, targets: [target], options }, "user", liveFaultableCluster(spec, platform), platform),
    heal: (selection: Parameters<typeof healFaults>[1]) => healFaults(spec, selection, platform),
  };
}

operationTest(
  "healing resumes the chosen components, but none that another fault still pauses",
  {},
  async (cluster) => {
    using processes = new FakeProcesses();
    const { inject, heal } = await supervise(cluster, { isEarlier: false });
    for (const [name, pid] of [["store-0", 10], ["scheduler-0", 11]] as const) {
      await inject("pause", name);
      pauseProcess({ directory: cluster.directory, name, pid });
    }
    assert.deepEqual(processes.takeSignals(), ["SIGSTOP 10", "SIGSTOP 11"]);
    assert.deepEqual((await heal({ verb: "kill" })).faults, []);
    assert.deepEqual(processes.takeSignals(), []);
    const { faults, remaining } = await heal({ target: "store-0" });
    assert.deepEqual([faults, remaining].map((all) => all.flatMap(({ targets }) => targets)), [["store-0"], [
      "scheduler-0",
    ]]);
    assert.deepEqual(processes.takeSignals(), ["SIGCONT 10"]);
    assert.deepEqual((await heal({ verb: "pause" })).remaining, []);
    assert.deepEqual(processes.takeSignals(), ["SIGCONT 11"]);
  },
);

operationTest(
  "with a supervisor of an earlier release the command sends the signals, and never heals more than it was asked to",
  {},
  async (cluster) => {
    using processes = new FakeProcesses();
    const { inject, heal, changes } = await supervise(cluster, { isEarlier: true });
    await assert.rejects(inject("pause", "store-0", { for: 5_000 }), /does not have this fault/);
    await assert.rejects(inject("kill", "apiserver-0"), /not running/);
    await inject("kill", "scheduler-0");
    await inject("pause", "store-0");
    await assert.rejects(heal({ target: "store-0" }), /only heal all faults at once/);
    await heal({ verb: "pause", target: "store-0" });
    assert.deepEqual(processes.takeSignals(), ["SIGKILL 11", "SIGSTOP 10", "SIGCONT 10"]);
    assert.deepEqual(changes, ["add", "add"]);
    await heal({});
    assert.equal(changes.at(-1), "heal");
  },
);
