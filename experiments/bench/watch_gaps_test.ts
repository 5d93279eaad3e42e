import { deepStrictEqual as equal, rejects } from "node:assert/strict";
import { pods } from "../../api/resources.ts";
import { expired, forbidden, internalServerError } from "../../api/status.ts";
import { ApiError, type RestClient } from "../../client/mod.ts";
import { VirtualTime } from "../../client/testing.ts";
import { observeWatches } from "./watch_gaps.ts";

const refused = new ApiError(forbidden(pods, "", "no right").status);
const broken = new ApiError(internalServerError(new Error("broken")).status);
const tooOld = new ApiError(expired("too old").status);

/** Each call takes 100 ms. It then throws the outcome if that is an error, and otherwise delivers it. */
function setUp() {
  const time = new VirtualTime();
  const refusals: unknown[] = [];
  let outcome: unknown;
  async function respond(): Promise<unknown> {
    await time.advance(100);
    if (outcome instanceof Error) throw outcome;
    return outcome;
  }
  const fake = {
    list: respond,
    async *watch() {
      yield await respond();
    },
  };
  const { client, gap } = observeWatches(fake as unknown as RestClient, time, (error) => refusals.push(error));
  function list(next: unknown): Promise<unknown> {
    outcome = next;
    return client.list(pods);
  }
  function watch(next: unknown, signal = new AbortController().signal): Promise<unknown> {
    outcome = next;
    return Array.fromAsync(client.watch(pods, { signal }));
  }
  return { time, refusals, gap, list, watch };
}

Deno.test("a gap begins with a refused request, or with the end of a watch that was open", async () => {
  const cases: [unknown, number | undefined][] = [
    [{ type: "ADDED", object: {} }, undefined],
    [{ type: "ERROR", object: tooOld.status }, undefined],
    [tooOld, undefined],
    [{ type: "ERROR", object: broken.status }, 10],
    [new Error("reset"), 10],
    [broken, 110],
  ];
  for (const [outcome, ms] of cases) {
    const { time, gap, watch } = setUp();
    await watch(outcome).catch(() => {});
    await time.advance(10);
    equal(gap()?.ms, ms);
  }
  const { gap, watch } = setUp();
  await rejects(watch(broken, AbortSignal.abort()));
  equal(gap(), null);
});

Deno.test("gaps add up, each until the start of a watch that is not refused, and keep the last reason", async () => {
  const { time, gap, list, watch } = setUp();
  await time.advance(1_000);
  await rejects(list(broken));
  await rejects(watch(broken));
  await watch({ type: "ADDED" });
  equal(gap()?.ms, 200);
  await rejects(list(new Error("last")));
  equal(gap(), { ms: 300, reason: "last" });
});

Deno.test("only a 403 for the first watch is reported as a lacking right", async () => {
  for (const [errors, expected] of [[[refused, refused], [refused]], [[broken, refused], []]] as const) {
    const { refusals, watch } = setUp();
    for (const error of errors) await rejects(watch(error));
    equal(refusals, expected);
  }
});
