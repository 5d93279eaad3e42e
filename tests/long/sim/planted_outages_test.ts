import assert from "node:assert/strict";
import { drawOf, judgeSeed, runPlanted } from "../../sim/planted_outages/judge.ts";

Deno.test("the report finds each planted outage within its resolution, and invents none", async () => {
  const seeds = [1, 2, 3, 4, 6, 25, 269];
  const plants = seeds.flatMap((seed) => drawOf(seed).plants);
  assert.ok(plants.some(({ share }) => share === 1) && plants.some(({ share }) => share < 1));
  for (const seed of seeds) assert.deepEqual(await judgeSeed(seed), []);
});

Deno.test("the gap of a slow load is no longer than its slowest write, while nothing fails", async () => {
  const { traffic: [api, probe] } = await runPlanted({ timers: "fast", load: 1, plants: [], released: "bind" }, 1);
  assert.ok(api !== undefined && api.requests > 1 && api.gapMs <= 2, `${api?.gapMs} ms`);
  assert.deepEqual([probe?.name, probe?.failed], ["api/bind", 0]);
});

Deno.test("a control plane that does not recover makes its run red, and its outage has no end", async () => {
  const plants = [{ service: "schedule", fromMs: 100, toMs: Infinity, mode: "status", share: 1 }] as const;
  const { problems, availability } = await runPlanted({ timers: "upstream", load: 1, plants }, 1);
  assert.match(problems.join(), /the control plane is not back: .*500 InternalError \(control-plane\/schedule\)/);
  assert.deepEqual([availability?.schedule.hasRecovered, availability?.write.hasRecovered], [false, true]);
});

Deno.test("an outage that no fault has caused gets no reason, and a caveat says how long it was", async () => {
  const plants = [{ service: "read", fromMs: 100, toMs: 1_300, mode: "status", share: 1 }] as const;
  const { availability, caveats } = await runPlanted({ timers: "upstream", load: 1, plants }, 1);
  assert.deepEqual(availability?.read.outages.map(({ reason, unexplainedMs }) => [reason, unexplainedMs]), [[
    null,
    1_200,
  ]]);
  assert.match(caveats.map(({ text }) => text).join(), /Up to 1\.2s of the time in which read failed has no cause/);
});
