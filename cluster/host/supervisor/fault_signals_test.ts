import assert from "node:assert/strict";
import { VirtualTime } from "../../../client/testing.ts";
import { componentOf } from "../../operations/testing.ts";
import { identifyProcess } from "../../system/mod.ts";
import { confinedTest, FakeProcesses, ScratchHome } from "../../testing.ts";
import { type FaultTable, noFaults, starvationPeriodMs } from "../faults/mod.ts";
import type { FaultEffects } from "../faults/table.ts";
import { type NodeControl, ProcessFaultEnforcer } from "./fault_enforcer.ts";
import { isPaused } from "./process_state.ts";

interface Scene {
  readonly enforcer: ProcessFaultEnforcer;
  readonly time: VirtualTime;
  readonly directory: string;
  /** The PIDs of the one pod. Its node also runs the PID 30. */
  readonly podPids: number[];
  /** The number of rules in each write to the kernel. */
  readonly ruleWrites: number[];
  signals(): string[];
  apply(table: FaultTable): Promise<string[]>;
}

function tableOf(effects: Partial<FaultEffects>): FaultTable {
  return { ...noFaults, faults: [{ verb: "test", owner: "user", targets: [], lines: [], ...effects }] };
}

function enforcerTest(name: string, body: (scene: Scene) => Promise<void>): void {
  confinedTest(name, async () => {
    using processes = new FakeProcesses();
    using home = new ScratchHome({ "run/.keep": "" });
    const time = new VirtualTime();
    const podPids = [20];
    const ruleWrites: number[] = [];
    const control: NodeControl = {
      containerProcesses: async (_, podUid) =>
        [...podPids, ...podUid ? [] : [30]].flatMap((pid) => identifyProcess(pid) ?? []),
      powerOff: async () => {},
      breakPackets: async (faults) => void ruleWrites.push(faults.length),
      delayLapse: () => undefined,
    };
    const pool = {
      statuses: () => [componentOf("store-0", { pid: 10 }), componentOf("proxy", { pid: 11 })],
      hold: async () => {},
      exitedNames: () => [],
    };
    const enforcer = new ProcessFaultEnforcer({ pool, directory: home.path, nodes: async () => control }, {
      timers: time,
    });
    const signals = () => processes.takeSignals();
    const apply = (table: FaultTable) => enforcer.prepare(table).then(() => enforcer.enforce(table)).then(signals);
    await body({ enforcer, time, directory: home.path, podPids, ruleWrites, signals, apply });
  });
}

const pausedPod = { scope: "pod", name: "uid", node: "w", state: "paused" } as const;

enforcerTest(
  "a component pauses before the table is broadcast and a proxy after it, each with a marker for the watchdog",
  async ({ enforcer, signals, apply, directory }) => {
    const table = tableOf({
      outages: ["store-0", "proxy"].map((name) => ({ scope: "component", name, state: "paused" })),
    });
    const isMarked = () => isPaused({ directory, name: "store-0", pid: 10 });
    assert.deepEqual([await enforcer.prepare(table), signals()], [new Set(["store-0"]), ["SIGSTOP 10"]]);
    assert.deepEqual([await apply(table), isMarked()], [["SIGSTOP 11"], true]);
    assert.deepEqual([await apply(noFaults), isMarked()], [["SIGCONT 10", "SIGCONT 11"], false]);
  },
);

enforcerTest("a kill acts once", async ({ apply }) => {
  const table = tableOf({
    outages: [{ scope: "component", name: "store-0", state: "killed" }, { ...pausedPod, state: "killed" }],
  });
  assert.deepEqual([await apply(table), await apply(table)], [["SIGKILL 10", "SIGKILL 20"], []]);
});

enforcerTest(
  "a pause extends to a pod's new processes, and ends for good when the enforcer closes",
  async ({ enforcer, apply, signals, podPids }) => {
    const table = tableOf({ outages: [pausedPod] });
    assert.deepEqual(await apply(table), ["SIGSTOP 20", "SIGSTOP 20"], "a second search finds what forked meanwhile");
    podPids.push(21);
    await enforcer.refresh();
    await enforcer.refresh();
    assert.deepEqual(signals(), ["SIGSTOP 20", "SIGSTOP 21"]);
    enforcer.close();
    assert.deepEqual(await apply(table), ["SIGCONT 20", "SIGCONT 21"]);
  },
);

enforcerTest(
  "a starved node runs for its share of each period, without its paused pod",
  async ({ apply, signals, time }) => {
    await apply(tableOf({ outages: [pausedPod, { scope: "node", name: "w", state: "starved", share: 0.25 }] }));
    for (const expected of [[], [], ["SIGCONT 30"], ["SIGSTOP 20", "SIGSTOP 30"]]) {
      await time.advance(starvationPeriodMs / 4);
      assert.deepEqual(signals(), expected);
    }
    assert.deepEqual(await apply(tableOf({ outages: [pausedPod] })), ["SIGCONT 30"]);
    await time.advance(starvationPeriodMs);
    assert.deepEqual(signals(), []);
  },
);

enforcerTest(
  "packet rules are written when they change, and at every fifth refresh while there are any",
  async ({ enforcer, apply, ruleWrites }) => {
    const cut = tableOf({
      packets: [{ from: ["10.64.1.0/24"], to: null, cut: true, delayMs: 0, jitterMs: 0, lossRate: 0 }],
    });
    for (const [table, expected] of [[cut, [1, 1]], [cut, [1]], [noFaults, [0]]] as const) {
      await apply(table);
      for (let i = 0; i < 5; i++) await enforcer.refresh();
      assert.deepEqual(ruleWrites.splice(0), expected);
    }
  },
);
