import assert from "node:assert/strict";
import {
  addition,
  applyFaultChange,
  type Fault,
  type FaultChange,
  noFaults,
} from "../../../cluster/host/faults/mod.ts";
import { OutsideFaults } from "./outside_faults.ts";

const own = "experiment-own";

function pause(owner: string, target: string, fields: Partial<Fault> = {}): Fault {
  return { owner, verb: "pause", targets: [target], lines: [], intent: { targets: ["a,b"], options: {} }, ...fields };
}

async function watching(...standing: Fault[]) {
  const time = { ms: 0 };
  let table = applyFaultChange(noFaults, addition(standing), 0);
  const outside = (change: FaultChange | null) => {
    if (change !== null) table = applyFaultChange(table, change, time.ms);
    return Promise.resolve({ table, silent: [] });
  };
  const watch = new OutsideFaults(outside, { now: () => time.ms, monotonic: () => time.ms });
  await watch.changeFaults(null);
  const codes = async () => (await watch.changeFaults(null), watch.caveats().map(({ code }) => code));
  return { time, outside, watch, codes };
}

Deno.test("a run's own changes, the expiry of its faults, its commands and the user's standing faults are no doubt", async () => {
  const { time, outside, watch, codes } = await watching(pause("user", "c"));
  await watch.changeFaults(addition([pause(own, "a", { forMs: 5_000 }), pause(own, "b", { forMs: 5_000 })]));
  await watch.changeFaults({ kind: "heal", owner: own, target: "a" });
  await watch.during(() => outside(addition([pause("user", "d", { verb: "kill" })])));
  time.ms = 5_000;
  await outside({ kind: "heal", owner: own });
  assert.deepEqual(await codes(), []);
});

Deno.test("a fault that another command ends, wholly or in part, is a doubt and ends then in the timeline", async () => {
  for (const heal of [{}, { target: "a" }]) {
    for (const isReadInTime of [true, false]) {
      const { time, outside, watch, codes } = await watching();
      await watch.changeFaults(addition([pause(own, "a", { forMs: 5_000 }), pause(own, "b", { forMs: 5_000 })]));
      time.ms = 1_000;
      await outside({ kind: "heal", owner: null, ...heal });
      if (!isReadInTime) await watch.changeFaults(addition([pause(own, "c", { verb: "kill" })]));
      assert.deepEqual(await codes(), ["fault-ended-outside"]);
      const events = watch.withEndings([{ atMs: 5_000, event: "healed", object: "a", cause: "for 5s" }]);
      assert.deepEqual(events.filter(({ object }) => object === "a").map(({ atMs }) => atMs), [1_000]);
    }
  }
});

Deno.test("a fault of another command or experiment is a doubt, even if it is over at once", async () => {
  assert.deepEqual(await (await watching(pause("experiment-other", "a"))).codes(), ["fault-from-outside"]);
  for (const isOver of [false, true]) {
    const { outside, codes } = await watching();
    await outside(addition([pause("user", "a")]));
    if (isOver) await outside({ kind: "heal", owner: "user" });
    assert.deepEqual(await codes(), ["fault-from-outside"]);
  }
  const { outside, codes } = await watching(pause("user", "a"));
  await outside({ kind: "heal", owner: null });
  assert.deepEqual(await codes(), ["fault-ended-outside"]);
});
