import assert from "node:assert/strict";
import { type MachineRoster, recoveredRoster, withMachine, withRetiredMembers } from "../../model/roster.ts";
import type { ClusterSpec } from "../../model/spec.ts";
import { machine, rosterOf } from "../../testing.ts";
import { withRoster } from "./follower.ts";
import { planMembership, removableMachines, removalBlocker } from "./membership_plan.ts";
import { decryptKeys, encryptKeys } from "./shared_keys.ts";

function viewOf(voters: number[], learners: number[] = [], down: number[] = []) {
  const names = (numbers: number[]) => new Set(numbers.map((number) => `store-${number}`));
  const up = names([0, 1, 2, 3, 4, 5].filter((number) => !down.includes(number)));
  return { voters: names(voters), learners: names(learners), up };
}

/** Takes the first step until there is none, and checks after each that a majority of the voters is up. */
function settle(roster: MachineRoster, view: ReturnType<typeof viewOf>): { steps: string[]; roster: MachineRoster } {
  const steps: string[] = [];
  for (let round = 0; round < 50; round++) {
    const [step] = planMembership(roster, view, 1_000 * round);
    if (step === undefined) continue;
    if (step.action === "write") roster = step.roster;
    else if (step.action === "forget") {
      roster = { ...roster, machines: roster.machines.filter((each) => each !== step.machine) };
      steps.push(`forget ${step.machine.name}`);
    } else {
      const id = step.action === "add" ? step.member.id : step.id;
      view.voters.delete(id);
      view.learners.delete(id);
      if (step.action !== "remove") view[step.action === "add" ? "learners" : "voters"].add(id);
      steps.push(`${step.action} ${id}`);
    }
    assert.ok(view.voters.intersection(view.up).size * 2 > view.voters.size, `No quorum after ${steps.join(", ")}`);
  }
  assert.deepEqual(planMembership(roster, view, 50_000), []);
  return { steps, roster };
}

const a = machine("a", [0, 1, 2]);
const b = machine("b", [3]);
const c = machine("c", [4]);
const three = rosterOf(machine("a", [0]), b, c);

Deno.test("planMembership() adds a Raft learner on a second machine, and spreads the voters one each over three machines", () => {
  assert.deepEqual(settle(rosterOf(a, b), viewOf([0, 1, 2])).steps, ["add store-3"]);
  const { steps, roster } = settle(rosterOf(a, b, c), viewOf([0, 1, 2], [3]));
  assert.deepEqual(steps, ["add store-4", "promote store-3", "promote store-4", "remove store-1", "remove store-2"]);
  assert.deepEqual(roster.machines.map(({ members }) => members.map(({ number }) => number)), [[0], [3], [4]]);
});

Deno.test("planMembership() promotes no Raft learner while one of three machines is down, and removes dead voters first", () => {
  assert.deepEqual(settle(rosterOf(a, b, c), viewOf([0, 1, 2], [3, 4], [3])).steps, []);
  assert.deepEqual(settle(rosterOf(a, b, c), viewOf([0, 1, 2, 3, 4], [], [0])).steps, [
    "remove store-0",
    "remove store-2",
  ]);
});

Deno.test("planMembership() never promotes the Raft learner of a machine still joining, and removes it when the join times out", () => {
  const { steps, roster } = settle(rosterOf(a, b, { ...c, state: "joining", deadline: 9_000 }), viewOf([0, 1, 2], [3]));
  assert.deepEqual(steps, ["add store-4", "remove store-4", "forget c"]);
  assert.deepEqual(roster.machines, [a, b]);
});

Deno.test("planMembership() promotes a Raft voter elsewhere before the only voting machine leaves, and waits if it is down", () => {
  const roster = rosterOf({ ...a, state: "leaving" }, b);
  assert.deepEqual(settle(roster, viewOf([0, 1, 2], [3], [3])).steps, []);
  const removals = [0, 1, 2].map((number) => `remove store-${number}`);
  assert.deepEqual(settle(roster, viewOf([0, 1, 2], [3])).steps, ["promote store-3", ...removals, "forget a"]);
});

Deno.test("planMembership() removes a dead Raft member before adding its replacement, and a healthy one afterwards", () => {
  const roster = withRetiredMembers(rosterOf(machine("a", [0]), b, machine("c", [4, 5])), [4]);
  assert.deepEqual(settle(roster, viewOf([0, 3, 4], [], [4])).steps, [
    "remove store-4",
    "add store-5",
    "promote store-5",
  ]);
  assert.deepEqual(settle(roster, viewOf([0, 3, 4])).steps, ["add store-5", "promote store-5", "remove store-4"]);
});

Deno.test("planMembership() removes a Raft learner that is not in the machine list, but never an unlisted voter", () => {
  assert.deepEqual(settle(rosterOf(a), viewOf([0, 1, 2, 4], [3])).steps, ["remove store-3"]);
});

Deno.test("removalBlocker() and removableMachines() allow removing a machine only if the live voters keep a Raft quorum", () => {
  assert.equal(removalBlocker(three, viewOf([0, 3, 4]), "a"), null);
  assert.equal(removalBlocker(three, viewOf([0, 3, 4], [], [4]), "c"), null);
  assert.match(removalBlocker(three, viewOf([0, 3, 4], [], [4]), "a") ?? "", /no quorum.* from c$/);
  assert.match(removalBlocker(rosterOf(a), viewOf([0, 1, 2]), "a") ?? "", /no other machine/);
  const names = (...args: Parameters<typeof removableMachines>) => removableMachines(...args).map(({ id }) => id);
  assert.deepEqual(names(three, viewOf([0, 3, 4])), ["a", "b", "c"]);
  assert.deepEqual(names(three, viewOf([0, 3, 4], [], [4])), ["c"]);
  assert.deepEqual(names(rosterOf(a, b), viewOf([0, 1, 2], [3])), ["b"]);
});

Deno.test("a machine accepts only a newer member list of its own cluster, and detects from it that it was removed", () => {
  const settings = { clusterId: "x", slice: 64, timers: "network" } as const;
  const own = {
    version: 2,
    name: "n",
    controlPlanes: 1,
    workers: 1,
    hollowNodes: 0,
    runtime: "container",
    port: 1,
  } as const;
  const spec: ClusterSpec = { ...settings, ...own, machineId: "b", roster: three };
  const next = { ...withMachine(three, "b", { state: "leaving" }), serial: 2 };
  assert.equal(withRoster(spec, { roster: three, settings }), spec);
  assert.equal(withRoster(spec, { roster: next, settings: { ...settings, clusterId: "y" } }), spec);
  const published = { roster: next, settings: { ...settings, evictionHard: "x", port: 2 } };
  assert.deepEqual(withRoster(spec, published), { ...spec, roster: next, evictionHard: "x" });
  assert.equal(withRoster({ ...spec, evictionHard: "x" }, { roster: next, settings }).evictionHard, undefined);
  for (const roster of [{ ...rosterOf(a, c), serial: 2 }, recoveredRoster(three, "a", 0)]) {
    assert.deepEqual(withRoster(spec, { roster, settings: { ...settings, storeId: "new" } }), {
      ...spec,
      isRemoved: true,
    });
  }
  const recovered = { ...spec, roster: recoveredRoster(three, "b", 0) };
  assert.equal(withRoster(recovered, { roster: { ...three, serial: 99 }, settings }), recovered);
});

Deno.test("the CA keys shared with joining control planes decrypt only with the --certificate-key that encrypted them", async () => {
  const keys = { files: { "pki/ca.key": "PRIVATE ü" } };
  const encrypted = await encryptKeys(keys, "ab".repeat(32));
  assert.doesNotMatch(atob(encrypted), /PRIVATE/);
  assert.deepEqual(await decryptKeys(encrypted, "ab".repeat(32)), keys);
  await assert.rejects(decryptKeys(encrypted, "ac".repeat(32)), /--certificate-key is not the one/);
});

Deno.test("with two voting machines, a retired member's successor is promoted before that one is removed", () => {
  const roster = withRetiredMembers(rosterOf(machine("a", [0, 2]), machine("b", [1])), [0]);
  assert.deepEqual(planMembership(roster, viewOf([0, 1], [2]), 0), [{ action: "promote", id: "store-2" }]);
});
