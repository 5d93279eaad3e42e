/** Machines get new addresses or other times, and the key for encryption at rest is rotated. */
import assert from "node:assert/strict";
import type { Secret } from "../../api/gen/types.ts";
import { secrets } from "../../api/resources.ts";
import { type Machine, runShell, subnet } from "../../experiments/engine/subjects/machines.ts";
import { skipIf } from "../../platform/deno/test_tools.ts";
import { faketimeEnv, noFaketime } from "../long/faketime.ts";
import { eventually, makeNetwork } from "./network.ts";

const small = ["--control-planes", "1", "--workers", "1", "--addons", "none", "--wait", "3m"];

/** Waits until `from` routes pods by each of the others, and its `status` finds nothing wrong. */
export async function untilRoutes(from: Machine, others: readonly Machine[]): Promise<void> {
  await eventually(`${from.name} routes to the others' pods`, async () => {
    const gateways = [...(await runShell(`${from.enter} ip route`)).matchAll(/\/24 via (\S+)/g)].map(([, each]) =>
      each
    );
    return gateways.toSorted().join() === others.map(({ address }) => address).toSorted().join();
  });
  await eventually(`status on ${from.name} is 0`, async () => (await from.run(["status"])).code === 0);
}

/** Gives a machine a new address, and runs the command that its `status` then names. */
export async function move(machine: Machine, host: number): Promise<void> {
  await machine.setAddress(`${subnet}.${host}`);
  const { code, stdout } = await machine.run(["status"]);
  assert.equal(code, 3);
  assert.ok(stdout.includes(`cluster machine address ${machine.address} --name`), stdout);
  await machine.ok("machine", "address", machine.address, "--wait", "3m");
}

export async function writeSecret(machine: Machine, name: string): Promise<void> {
  using client = machine.client();
  await client.create<Secret>(secrets, { metadata: { name, namespace: "default" }, stringData: { key: name } });
}

export async function assertSecrets(machines: readonly Machine[], names: readonly string[]): Promise<void> {
  for (const machine of machines) {
    using client = machine.client();
    for (const name of names) {
      assert.equal((await client.get<Secret>(secrets, name, "default")).data?.["key"], btoa(name), machine.name);
    }
  }
}

export function defineChangeTests(): void {
  Deno.test("addresses: the cluster recovers when one of three control planes changes its IP, and when all do", async () => {
    await using network = await makeNetwork();
    const machines = await network.addCluster(...small);
    const [a, b, c] = machines;
    const untilWhole = async () => {
      for (const each of machines) await each.untilSurvivesAnyLoss();
      for (const each of machines) await untilRoutes(each, machines.filter((other) => other !== each));
    };
    await move(a, 11);
    await untilWhole();

    const names = (await c.untilSurvivesAnyLoss()).map(({ name }) => name);
    for (const [i, each] of machines.entries()) await each.setAddress(`${subnet}.${21 + i}`);
    const pairs = machines.map(({ address }, i) => `${names[i]}=${address}`);
    await Promise.all(machines.map((each) => each.ok("machine", "address", ...pairs, "--wait", "3m")));
    await untilWhole();
    // The store's log has the new addresses too.
    for (const each of [b, a]) await each.ok("stop").then(() => each.ok("start", "--wait", "3m"));
    await untilWhole();
  });

  Deno.test("addresses: the cluster recovers when a worker changes its IP, and when the only control plane does", async () => {
    await using network = await makeNetwork();
    const a = await network.add("a");
    const w = await network.add("w");
    await a.up(...small);
    await w.join(await a.invite());
    await move(w, 12);
    await untilRoutes(a, [w]);
    await move(a, 11);
    assert.match((await w.run(["status"])).stdout, /machine address control-plane=ADDRESS/);
    await w.ok("machine", "address", `control-plane=${a.address}`, "--wait", "3m");
    await untilRoutes(w, [a]);
    await untilRoutes(a, [w]);
    await (await network.add("x")).join(await a.invite());
  });

  Deno.test(skipIf(noFaketime, "clocks: status names a machine whose clock differs, on both sides"), async () => {
    await using network = await makeNetwork();
    const a = await network.add("a");
    const w = await network.add("w");
    await a.up(...small);
    await w.join(await a.invite());
    await w.ok("stop");
    const behind = { ...faketimeEnv, FAKETIME: "-90d" };
    assert.equal((await w.run(["start", "--wait", "3m"], behind)).code, 0);
    await eventually("status names the worker", async () => {
      const { code, stdout } = await a.run(["status"]);
      return code === 3 && /The clock of node w is 90 days behind/.test(stdout);
    });
    assert.match((await w.run(["status"], behind)).stdout, /The clock of the control plane is 90 days ahead/);
  });

  Deno.test("keys: a rotation reaches every machine, also one that joins later with an earlier token", async () => {
    await using network = await makeNetwork();
    const a = await network.add("a");
    const b = await network.add("b");
    const c = await network.add("c");
    await a.up(...small, "--encrypt-secrets");
    const command = await a.invite("--control-plane");
    await b.join(command);
    await writeSecret(a, "before");
    await b.ok("encryption", "rotate", "--drop-old-keys", "--wait", "3m");
    await c.join(command);
    await writeSecret(c, "after");
    await assertSecrets([a, b, c], ["before", "after"]);
    assert.doesNotMatch(await Deno.readTextFile(`${a.directory}/config/encryption.yaml`), /key1/);

    await c.untilSurvivesAnyLoss();
    await c.powerOff();
    assert.match((await a.run(["encryption", "rotate"])).stderr, /while machine c does not respond/);
  });
}
