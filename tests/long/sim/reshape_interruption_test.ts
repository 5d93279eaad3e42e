/** Kills each change of a simulated cluster's shape before each of its effects, and then repeats the command. */
import assert from "node:assert/strict";
import type { Node } from "../../../api/gen/types.ts";
import { nodes } from "../../../api/resources.ts";
import { featuresOf } from "../../../api/versions/mod.ts";
import { storeMemberName, storeMembers } from "../../../cluster/model/mod.ts";
import { writeProgressRecord } from "../../../cluster/operations/control/mod.ts";
import { scaleControlPlanes } from "../../../cluster/operations/reshape/control_planes.ts";
import { checkVersionStep, upgradeKubernetes } from "../../../cluster/operations/reshape/kubernetes_upgrade.ts";
import {
  addingRecord,
  addMember,
  listMembers,
  removeMember,
  replaceMember,
} from "../../../cluster/operations/reshape/members.ts";
import { scaleWorkers } from "../../../cluster/operations/reshape/nodes.ts";
import type { ReconfigureContext } from "../../../cluster/operations/reshape/reshaping.ts";
import { SimMachineSet } from "../../../cluster/sim/fleet.ts";
import { defaultCapacity } from "../../../cluster/sim/limits.ts";
import { createWorld } from "../../../platform/sim/mod.ts";
import { MachineSetChanges } from "../../../cluster/sim/fleet_changes.ts";

type Change = (context: ReconfigureContext) => Promise<unknown>;

/** Runs a change whose effect number `step` never returns. @returns false if it has fewer effects, and finished */
function runUntilKilled(context: ReconfigureContext, change: Change, step: number): Promise<boolean> {
  const killed = Promise.withResolvers<boolean>();
  const guarded = <T extends object>(target: T, ...methods: (keyof T)[]): T =>
    new Proxy(target, {
      get(_, key) {
        const value = Reflect.get(target, key);
        if (typeof value !== "function") return value;
        return (...args: unknown[]) =>
          methods.some((each) => each === key) && --step <= 0
            ? new Promise(() => killed.resolve(true))
            : value.apply(target, args);
      },
    });
  const platform = { ...context.platform, disk: guarded(context.platform.disk, "writeFileAtomic", "remove") };
  const client = guarded(context.client, "delete", "patch");
  const doomed = guarded({ ...context, platform, client }, "changeSpec", "issueCertificates", "reload", "replace");
  return Promise.race([killed.promise, change(doomed).then(() => false)]);
}

/** Asserts the numbers of voters and workers, and that the store, the spec, the processes and the Nodes agree. */
async function assertShape(context: ReconfigureContext, voters: number, workers: number): Promise<void> {
  const members = await listMembers(context);
  const ids = members.map(({ id }) => id).sort();
  assert.deepEqual(members.map(({ isLearner }) => isLearner), Array(voters).fill(false));
  assert.deepEqual(storeMembers(await context.readSpec()).map(storeMemberName).sort(), ids);
  const { components } = await context.status();
  const running = (kind: string) => components.filter((each) => each.kind === kind).map(({ name }) => name).sort();
  assert.deepEqual(running("store"), ids);
  assert.equal(running("apiserver").length, (await context.readSpec()).controlPlanes);
  assert.equal(running("kubelet").length, workers);
  const { gitVersion } = featuresOf(await context.readSpec());
  const { items } = await context.client.list<Node>(nodes);
  assert.deepEqual(items.map(({ status }) => status?.nodeInfo?.kubeletVersion), Array(workers).fill(gitVersion));
  assert.equal((await (await context.client.raw("/version")).json()).gitVersion, gitVersion);
}

/** @param changes each with the numbers of voters and workers that it leaves, starting from one and one */
async function killAtEachStep(...changes: readonly (readonly [Change, number, number])[]): Promise<void> {
  for (let step = 1, wasKilled = true; wasKilled; step++) {
    wasKilled = false;
    const world = createWorld({ seed: step });
    const fleet = new SimMachineSet(world, { controlPlanes: 1, workers: 1, timers: "fast", capacity: defaultCapacity });
    const run = (change: Change) =>
      world.complete(new MachineSetChanges(fleet).reshape(async (context) => void await change(context)));
    try {
      fleet.first.startAll();
      await world.runUntil(() => fleet.ready, 60_000);
      for (const [change, voters, workers] of changes) {
        let needsRepeat = false;
        await run(async (context) => needsRepeat = await runUntilKilled(context, change, step));
        if (needsRepeat) await run(change);
        await run((context) => assertShape(context, voters, workers));
        wasKilled ||= needsRepeat;
      }
    } catch (cause) {
      throw new Error(`killed at step ${step}`, { cause });
    } finally {
      fleet.end();
    }
  }
}

/** Runs one change in a new cluster with one control plane. */
async function inCluster(workers: number, change: Change): Promise<void> {
  const world = createWorld({ seed: 1 });
  const fleet = new SimMachineSet(world, { controlPlanes: 1, workers, timers: "fast", capacity: defaultCapacity });
  try {
    fleet.first.startAll();
    await world.runUntil(() => fleet.ready, 60_000);
    await world.complete(new MachineSetChanges(fleet).reshape(async (context) => void await change(context)));
  } finally {
    fleet.end();
  }
}

const add: Change = (context) => addMember(context, { learner: false, waitMs: context.waitMs });

Deno.test("adding or removing a worker, killed at any step, completes when the command is repeated", () =>
  killAtEachStep(
    [(context) => scaleWorkers(context, 2, { force: false }), 1, 2],
    [(context) => scaleWorkers(context, 1, { force: false }), 1, 1],
  ));

Deno.test("removing a worker keeps the manifests of its static pods in the cluster's directory", () =>
  inCluster(2, async (context) => {
    const { directory, platform: { disk } } = context;
    const manifests = `${directory}/data/kubelet-worker-2/manifests`;
    await disk.mkdir(manifests);
    await disk.writeFileAtomic(`${manifests}/web.yaml`, new Uint8Array());
    await scaleWorkers(context, 1, { force: false });
    const saved = (await disk.directories(directory)).filter((name) => name.startsWith("manifests-worker-2-"));
    assert.deepEqual(await Promise.all(saved.map((name) => disk.list(`${directory}/${name}`))), [["web.yaml"]]);
  }));

Deno.test("scaling the control planes, killed at any step, completes when repeated, and a later member add adds one member", () =>
  killAtEachStep(
    [(context) => scaleControlPlanes(context, 3), 3, 1],
    [add, 4, 1],
    [(context) => scaleControlPlanes(context, 1), 1, 1],
  ));

Deno.test("adding or removing a store member, killed at any step, completes when the command is repeated", () => {
  // If the spec no longer has the member, the command finishes the change first, and then reports the unknown name.
  const remove: Change = (context) =>
    removeMember(context, "store-0").catch((error) => assert.equal(error.cause?.code, "MemberNotFound"));
  return killAtEachStep([add, 2, 1], [remove, 1, 1]);
});

Deno.test("a new store member does not reuse the name of one that was removed after an interrupted `member add`", () =>
  inCluster(0, async (context) => {
    await add(context);
    await writeProgressRecord(context, addingRecord, 1); // An add that is killed before its last step leaves this.
    await removeMember(context, "store-1");
    await add(context);
    assert.deepEqual((await listMembers(context)).map(({ id }) => id).sort(), ["store-0", "store-2"]);
  }));

Deno.test("replacing a store member, killed at any step, completes when the command is repeated", () =>
  killAtEachStep([(context) => replaceMember(context, "store-0", context.waitMs), 1, 1]));

Deno.test("a killed upgrade of the Kubernetes version is finished by repeating it", () =>
  killAtEachStep([
    async (context) => {
      checkVersionStep(context.spec, "1.37");
      if (context.spec.kubernetesVersion === "1.37") {
        assert.equal(context.spec.upgradingFrom, "1.36");
        // No version follows 1.37, so the refusal of a further upgrade is checked one version earlier.
        assert.throws(() => checkVersionStep({ ...context.spec, kubernetesVersion: "1.36" }, "1.37"), /not finished/);
      }
      await upgradeKubernetes(context, "1.37");
      const { kubernetesVersion, upgradingFrom } = await context.readSpec();
      assert.deepEqual([kubernetesVersion, upgradingFrom], ["1.37", undefined]);
    },
    1,
    1,
  ]));

Deno.test("removing a worker leaves no Node, even if its kubelet registers just before it is stopped", () =>
  inCluster(2, async (context) => {
    async function changeSpec(...args: Parameters<typeof context.changeSpec>): ReturnType<typeof context.changeSpec> {
      await context.client.create(nodes, { metadata: { name: "worker-2" } });
      return await context.changeSpec(...args);
    }
    await scaleWorkers({ ...context, changeSpec }, 1, { force: false });
    await assertShape(context, 1, 1);
  }));
