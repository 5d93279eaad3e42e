import assert from "node:assert/strict";
import { createDenoPlatform } from "../../../platform/deno/mod.ts";
import { until } from "../../../platform/deno/test_wait.ts";
import { identifyProcess } from "../../system/mod.ts";
import { type FaultTable, noFaults } from "../faults/mod.ts";
import { type NodeControl, ProcessFaultEnforcer } from "./fault_enforcer.ts";
import { isStopped } from "./process_state.ts";

const table: FaultTable = {
  ...noFaults,
  faults: ["worker-0", "worker-1"].map((name) => ({
    verb: "kill",
    owner: "user",
    targets: [name],
    lines: [],
    outages: [{ scope: "node", name, state: "off" }],
  })),
};

Deno.test("all nodes that lose power stop before the fault is published, and run again if it is withdrawn", async () => {
  const children = [0, 1, 2].map(() => new Deno.Command("sleep", { args: ["100"] }).spawn());
  const nodes: NodeControl = {
    containerProcesses: async (node) =>
      children.flatMap(({ pid }, i) => node === `worker-${i}` ? identifyProcess(pid) ?? [] : []),
    powerOff: () => assert.fail("no node is switched off yet"),
    breakPackets: () => assert.fail("no packet is cut yet"),
    delayLapse: () => undefined,
  };
  const enforcer = new ProcessFaultEnforcer(
    {
      pool: { statuses: () => [], hold: async () => {}, exitedNames: () => [] },
      directory: "",
      nodes: async () => nodes,
    },
    createDenoPlatform({ component: "test" }),
  );
  try {
    await enforcer.prepare(table);
    await until(() => children.every(({ pid }, i) => isStopped(pid) === (i < 2)));
    await enforcer.prepare(noFaults);
    await until(() => !children.some(({ pid }) => isStopped(pid)));
  } finally {
    for (const child of children) child.kill("SIGKILL");
    await Promise.all(children.map(({ status }) => status));
  }
});

Deno.test("no node waits for another to be switched off", async () => {
  const events: string[] = [];
  const nodes: NodeControl = {
    containerProcesses: async () => [],
    async powerOff() {
      events.push("begun");
      await new Promise((resolve) => setTimeout(resolve));
      events.push("ended");
    },
    breakPackets: async () => {},
    delayLapse: () => undefined,
  };
  await new ProcessFaultEnforcer(
    {
      pool: { statuses: () => [], hold: async () => {}, exitedNames: () => [] },
      directory: "",
      nodes: async () => nodes,
    },
    createDenoPlatform({ component: "test" }),
  ).enforce(table);
  assert.deepEqual(events, ["begun", "begun", "ended", "ended"]);
});
