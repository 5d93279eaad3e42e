import assert from "node:assert/strict";
import type { LinkCondition } from "../../../platform/faults/mod.ts";
import { createWorld } from "../../../platform/sim/mod.ts";
import { cutLink, describeLinks } from "./links.ts";
import { createFaultPublisher, decodeTable, encodeTable, type FaultEnforcer } from "./publisher.ts";
import { connectionConditionOf } from "./reachability.ts";
import { addition, applyFaultChange, asFaultChange, describeFaults, type Fault, isEmpty, noFaults } from "./table.ts";

function linkFault(verb: string, condition: Partial<LinkCondition>, owner = "user"): Fault {
  const links = [{ from: "a", to: "b", ...cutLink, cut: false, ...condition }];
  return { owner, verb, targets: ["a", "b"], lines: describeLinks(links), links };
}

function tableOf(...faults: Fault[]) {
  return faults.reduce((table, fault) => applyFaultChange(table, addition([fault]), 0), noFaults);
}

Deno.test("faults on one link combine, and a repeated fault replaces the earlier one", () => {
  const table = tableOf(
    linkFault("partition", { cut: true }),
    linkFault("delay", { delayMs: 75 }),
    linkFault("delay", { delayMs: 5 }),
    linkFault("delay", { delayMs: 10 }, "run-1"),
    linkFault("drop", { lossRate: 0.5 }),
  );
  assert.deepEqual(describeLinks(table.links), ["a -> b cut, +15 ms, 50 % lost"]);
  const withoutRun = applyFaultChange(table, { kind: "heal", owner: "run-1" }, 0);
  assert.deepEqual(describeFaults(withoutRun), ["a -> b cut", "a -> b +5 ms", "a -> b 50 % lost"]);
  const healed = applyFaultChange(withoutRun, { kind: "heal", owner: null }, 0);
  assert.deepEqual([isEmpty(healed), healed.links, healed.version, encodeTable(healed)], [true, [], 7, ""]);
});

Deno.test("the list of injected faults round-trips through its file, reads an older format, and is empty if malformed", () => {
  const table = tableOf(linkFault("partition", { cut: true }));
  assert.deepEqual(decodeTable(encodeTable(table)), table);
  const earlier = { version: 3, links: table.links, disks: [{ component: "a", full: true, owner: "user" }] };
  assert.deepEqual(describeFaults(decodeTable(JSON.stringify(earlier))), ["a -> b cut", "a disk full"]);
  for (const text of [null, "", "{", '{"version":1,"links":[{}],"disks":[]}']) {
    assert.equal(decodeTable(text), noFaults);
  }
  assert.equal(asFaultChange(addition([linkFault("delay", { delayMs: -1 })])), null);
  assert.equal(asFaultChange({ kind: "heal" }), null);
});

Deno.test("an isolated CIDR reaches only itself, and a two-sided partition cuts only the traffic between its sides", () => {
  const between = (from: string[] | null, to: string[] | null) =>
    connectionConditionOf(tableOf({ ...linkFault("partition", {}), packets: [{ ...cutLink, from, to }] }));
  const pairs = [["10.0.1.2", "10.0.1.3"], ["10.0.1.2", "10.0.2.2"], ["10.0.3.2", "10.0.1.2"], [
    null,
    "10.0.1.2",
  ]] as const;
  const cuts = (condition: ReturnType<typeof between>) =>
    pairs.map(([client, server]) => condition(client, server) !== null);
  assert.deepEqual(cuts(between(["10.0.1.0/24"], null)), [false, true, true, true]);
  assert.deepEqual(cuts(between(["10.0.1.0/24"], ["10.0.2.0/24"])), [false, true, false, false]);
});

function publisherWith(enforce: FaultEnforcer["enforce"]) {
  const world = createWorld({ seed: 1 });
  const enforcer = { prepare: async () => new Set<string>(), enforce };
  const deps = { ...world.host("supervisor").platform, encode: () => new Uint8Array() };
  return { world, publisher: createFaultPublisher({ save: async () => {}, enforcer }, deps) };
}

Deno.test("an injected fault is removed when its duration ends, and injecting it again restarts the duration", async () => {
  const { world, publisher } = publisherWith(async () => {});
  await world.complete(publisher.change(addition([{ ...linkFault("partition", { cut: true }), forMs: 1_000 }])));
  await world.complete(publisher.change(addition([{ ...linkFault("delay", { delayMs: 1 }), forMs: 1_000 }])));
  await world.run(900);
  await world.complete(publisher.change(addition([{ ...linkFault("delay", { delayMs: 2 }), forMs: 1_000 }])));
  await world.run(1_500);
  assert.deepEqual(describeFaults(publisher.table), ["a -> b +2 ms"]);
  await world.run(2_000);
  assert.ok(isEmpty(publisher.table));
});

Deno.test("a fault that fails to apply is removed from the fault table, and earlier faults stay", async () => {
  const { world, publisher } = publisherWith(async ({ links }) => assert.ok(links.every(({ cut }) => !cut), "refused"));
  await world.complete(publisher.change(addition([linkFault("delay", { delayMs: 1 })])));
  await assert.rejects(world.complete(publisher.change(addition([linkFault("partition", { cut: true })]))), /refused/);
  assert.deepEqual(describeFaults(publisher.table), ["a -> b +1 ms"]);
});
