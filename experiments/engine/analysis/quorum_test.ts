import assert from "node:assert/strict";
import { leavesQuorum } from "./quorum.ts";

const cluster = { members: ["s0", "s1", "s2"], apiServers: ["a0", "a1"] };

function isLeft(stopped: string[], ...links: string[]): boolean {
  const cuts = links.map((link) => ({ from: link.split(">")[0] ?? "", to: link.split(">")[1] ?? "" }));
  return leavesQuorum([{ stopped, cuts }], cluster);
}

Deno.test("leavesQuorum() needs a majority that is connected, and an apiserver between it and the clients", () => {
  assert.deepEqual([isLeft([]), isLeft(["s0", "a0"]), isLeft([], "s0>s1", "s0>s2")], [true, true, true]);
  assert.deepEqual([isLeft(["s0", "s1"]), isLeft(["s0"], "s1>s2"), isLeft(["a0", "a1"])], [false, false, false]);
  assert.deepEqual([isLeft(["a0"], "balancer>a1"), isLeft(["a0", "s0"], "a1>s1", "a1>s2")], [false, false]);
});

Deno.test("half of the members are no quorum, and a cluster on etcd needs only an apiserver", () => {
  const without = (name: string, members: string[]) =>
    leavesQuorum([{ stopped: [name], cuts: [] }], { members, apiServers: ["a0"] });
  assert.deepEqual([without("s0", ["s0", "s1"]), without("a0", []), without("other", [])], [false, false, true]);
  assert.ok(isLeft(["a0"], "a1>s0"));
});
