import assert from "node:assert/strict";
import { prng } from "../../../base/prng.ts";
import { cutLink, noFaults } from "../../../cluster/host/faults/mod.ts";
import { type AddressedProgram, packetRulesOf, talk } from "./packet_rules.ts";

const kinds = ["store", "apiserver", "scheduler"] as const;
const programs: AddressedProgram[] = [
  ...[0, 1, 2].flatMap((number) => kinds.map((kind) => ({ kind, number }))),
  { kind: "balancer" as const, number: 0 },
].map((each, i) => ({ ...each, name: `${each.kind}-${each.number}`, address: `192.0.2.${i}` }));

Deno.test("packetRulesOf() gives each link that carries packets its own fault, once, for 300 random tables", () => {
  const delay = (delayMs: number) => ({ ...cutLink, cut: false, delayMs });
  for (let seed = 0; seed < 300; seed++) {
    const random = prng(seed);
    const conditions = [cutLink, delay(10), delay(20), ...new Array<null>(random.int(8)).fill(null)];
    const pairs = programs.flatMap((from) =>
      programs.map((to) => ({ from, to, condition: conditions[random.int(conditions.length)] }))
    );
    const links = pairs.flatMap(({ from, to, condition }) =>
      condition ? [{ from: from.name, to: to.name, owner: "", ...condition }] : []
    );
    const { losses, delays } = packetRulesOf({ ...noFaults, links }, programs);
    for (const { from, to, condition } of pairs.filter(({ from, to }) => talk(from, to))) {
      const hits = (path: { from: readonly string[] | null; to: readonly string[] | null }) =>
        path.from?.includes(`${from.address}/32`) && path.to?.includes(`${to.address}/32`);
      const found = [...losses.filter(hits).map(() => "cut"), ...delays.filter(hits).map(({ delayMs }) => delayMs)];
      assert.deepEqual(found, condition ? [condition.cut ? "cut" : condition.delayMs] : [], `seed ${seed}`);
    }
  }
});
