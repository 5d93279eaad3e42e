import assert from "node:assert/strict";
import { StatusLongPolls } from "./held_statuses.ts";

Deno.test("a status long poll responds once, when the number of ready components changes or it times out", () => {
  const pending = new Set<() => void>();
  const sent: string[] = [];
  let ready = 1;
  const held = new StatusLongPolls(() => ready, {
    schedule(_delayMs, fire) {
      pending.add(fire);
      return { cancel: () => void pending.delete(fire) };
    },
  });
  held.hold(0, () => sent.push("outdated"));
  held.hold(1, () => sent.push("changed"));
  held.checkAll();
  assert.deepEqual(sent, ["outdated"]);
  ready = 2;
  held.checkAll();
  held.hold(2, () => sent.push("expired"));
  for (const fire of pending) fire();
  ready = 3;
  held.checkAll();
  assert.deepEqual(sent, ["outdated", "changed", "expired"]);
  assert.equal(pending.size, 0);
});
