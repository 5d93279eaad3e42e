import { deepStrictEqual as equal } from "node:assert/strict";
import { nodes } from "../../../api/resources.ts";
import { noFaults } from "../../../cluster/host/faults/mod.ts";
import { faultWith, ScriptedCluster } from "../run/testing.ts";
import { CutOffClients } from "./cut_off_clients.ts";
import type { Backend } from "./service_model.ts";

const cidrOf = (node: number) => `10.64.${node}.0/24`;
/** Only the address of a backend matters. */
const backendsOn = (...numbers: number[]) => numbers.map((node) => ({ ip: `10.64.${node}.2` } as Backend));

async function setUp(cluster: ScriptedCluster) {
  for (const node of [0, 1, 2]) await cluster.put(nodes, `n${node}`, { spec: { podCIDR: cidrOf(node) } });
  await cluster.put(nodes, "without-pods", {});
  const clients = new CutOffClients(cluster.view, []);
  /** Cuts each of the nodes off from node 0, and with null cuts node 0 off from everything. */
  function partition(...others: (number | null)[]): void {
    const packets = others.map((node) => ({
      from: [cidrOf(0)],
      to: node === null ? null : [cidrOf(node)],
      cut: true,
      delayMs: 0,
      jitterMs: 0,
      lossRate: 0,
    }));
    const version = cluster.view.faults.version + 1;
    cluster.view.faults = { ...noFaults, version, faults: [faultWith({ verb: "partition", packets })] };
  }
  return { clients, partition };
}

Deno.test("a node is cut off while it reaches no backend, but requests from outside do", async () => {
  const cases: [others: (number | null)[], backends: number[], cutOff: string[] | undefined][] = [
    [[], [0], undefined],
    [[1], [0], ["n1"]],
    [[2, 1], [0], ["n1", "n2"]],
    [[1], [0, 2], undefined],
    [[null], [1], undefined],
    [[1, null], [0], undefined],
  ];
  for (const [others, backends, cutOff] of cases) {
    using cluster = await ScriptedCluster.start();
    const { clients, partition } = await setUp(cluster);
    partition(...others);
    clients.sample(backendsOn(...backends));
    equal(clients.result(10), cutOff && { nodes: cutOff, durationMs: 100 }, JSON.stringify([others, backends]));
  }
});

Deno.test("the time of a node adds up over changes of the faults and the backends, and the longest is reported", async () => {
  using cluster = await ScriptedCluster.start();
  const { clients, partition } = await setUp(cluster);
  const backends = backendsOn(0);
  partition(1, 2);
  clients.sample(backends);
  partition(1);
  clients.sample(backends);
  clients.sample(backends);
  clients.sample(backendsOn(1));
  equal(clients.result(10), { nodes: ["n1"], durationMs: 300 });
});
