/** Faults of machines, store members and federation members. */
import assert from "node:assert/strict";
import { apiPort, type Machine } from "../../experiments/engine/subjects/machines.ts";
import { readySince } from "../machines/network.ts";
import { assertNoWrites, type Broken, localCluster, localMachine, type Setting, writeThrough } from "./setting.ts";

function threeMachines({ network, prefix }: Setting): Promise<[Machine, Machine, Machine]> {
  return network.addPrefixedCluster(prefix, ["--control-planes", "1", "--wait", "180s"]);
}

async function assertReadyNodes(machine: Machine, count: number): Promise<void> {
  using client = machine.client();
  assert.equal(Object.values(await readySince(client)).filter((since) => since !== null).length, count);
}

async function assertWhole(machine: Machine): Promise<void> {
  await assertReadyNodes(machine, 3);
  await machine.untilSurvivesAnyLoss();
}

export async function healthy(setting: Setting): Promise<Broken> {
  const [, , c] = await threeMachines(setting);
  return {
    assertBroken: () => assertReadyNodes(c, 3),
    heal: async () => {},
    write: () => writeThrough(c),
    assertRecovered: () => assertWhole(c),
  };
}

export async function cutOff(setting: Setting): Promise<Broken> {
  const [a, , c] = await threeMachines(setting);
  await c.setLink("down");
  return {
    assertBroken: () => assertReadyNodes(a, 2),
    heal: () => c.setLink("up"),
    write: () => writeThrough(c),
    assertRecovered: () => assertWhole(c),
  };
}

export async function machineOff(setting: Setting): Promise<Broken> {
  const [a, , c] = await threeMachines(setting);
  await c.powerOff();
  return {
    assertBroken: () => assertReadyNodes(a, 2),
    // The time of its start counts towards the recovery.
    heal: async () => void c.powerOn("--wait", "180s").catch(() => {}),
    write: () => writeThrough(a),
    assertRecovered: () => assertWhole(c),
  };
}

export async function noQuorum(setting: Setting): Promise<Broken> {
  const [machine] = await localCluster(setting, 3);
  for (const member of ["store-1", "store-2"]) await machine.ok("chaos", "pause", member);
  return {
    assertBroken: () => assertNoWrites(machine),
    heal: () => machine.ok("chaos", "resume"),
    write: () => writeThrough(machine),
    assertRecovered: () => assertReadyNodes(machine, 1),
  };
}

const workload = `
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: web, image: "sauropod.dev/echo:1"}]}
---
apiVersion: policy.karmada.io/v1alpha1
kind: PropagationPolicy
metadata: {name: web}
spec:
  resourceSelectors: [{apiVersion: apps/v1, kind: Deployment, name: web}]
  placement: {clusterAffinity: {}}
`;

export async function silentMember(setting: Setting): Promise<Broken> {
  const hub = await localMachine(setting);
  await hub.ok("federation", "up", "--members", "2", "--runtime", "hollow", "--port", `${apiPort}`, "--wait", "180s");
  await Deno.writeTextFile(`${hub.home}/workload.yaml`, workload);
  await hub.ok("kubectl", "--", "apply", "-f", "workload.yaml");
  const member = hub.withCluster(`${hub.name}-member2`);
  await member.ok("chaos", "pause", "all-in-one");
  return {
    assertBroken: async () => assert.equal((await hub.run(["federation", "status"])).code, 3),
    heal: () => member.ok("chaos", "resume"),
    write: () => writeThrough(hub),
    assertRecovered: () => hub.ok("federation", "status"),
  };
}
