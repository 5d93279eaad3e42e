import assert from "node:assert/strict";
import { maxLowPriorityRequests } from "./limits.ts";
import { settle } from "./testing.ts";
import { createYieldingLanes } from "./yielding.ts";

const init = { method: "POST", headers: {} };

/** Over a server that answers when told. */
function lanes() {
  const calls: ({ readonly path: string } & PromiseWithResolvers<Response>)[] = [];
  const both = createYieldingLanes((path) => {
    const answer = Promise.withResolvers<Response>();
    calls.push({ path, ...answer });
    return answer.promise;
  });
  return { calls, ...both };
}

Deno.test("the API client limits low-priority requests while an urgent one is in flight, and keeps their order", async () => {
  const { calls, urgent, yielding } = lanes();
  void urgent("/first", init);
  const paths = Array.from({ length: 2 * maxLowPriorityRequests.alone }, (_, i) => `/${i}`);
  for (const path of paths) void yielding(path, init);
  void urgent("/second", init);
  assert.deepEqual(calls.map(({ path }) => path), [
    "/first",
    ...paths.slice(0, maxLowPriorityRequests.beside),
    "/second",
  ]);
  for (const call of [calls.at(0), calls.at(-1)]) call?.resolve(new Response());
  await settle();
  assert.deepEqual(
    calls.map(({ path }) => path).filter((path) => /\d/.test(path)),
    paths.slice(0, maxLowPriorityRequests.alone),
  );
});

Deno.test("a failed low-priority request rejects and frees its concurrency slot, even while an urgent request hangs", async () => {
  const { calls, urgent, yielding } = lanes();
  void urgent("/hangs", init);
  const answers = Array.from({ length: maxLowPriorityRequests.beside + 1 }, (_, i) => yielding(`/${i}`, init));
  calls[1]?.reject(new Error("refused"));
  await assert.rejects(Promise.race(answers), /refused/);
  assert.equal(calls.at(-1)?.path, `/${maxLowPriorityRequests.beside}`);
});
