/** These tests give the player a session without a cluster, whereas player_test.ts runs a simulated one. */
import assert from "node:assert/strict";
import { scriptLimits } from "../../../addons/dashboard/demo_types.ts";
import type { WorkerMessage } from "../../../addons/dashboard/mod.ts";
import { VirtualTime } from "../../../client/testing.ts";
import { stubProperties } from "../../../cluster/testing.ts";
import type { SitePlan } from "../plan.ts";
import { Player } from "./player.ts";
import { DemoSession } from "./session.ts";

type Request = Parameters<Player["request"]>[0];

const script = { seed: 1, step: 0, actions: [] };
const open = { kind: "open", script, atMs: 0, isPaused: true } as const;

interface Scenario {
  /** The real time that 100 virtual milliseconds take. */
  readonly costMs?: number;
  readonly heldUntilMs?: number;
  readonly eventSeconds?: readonly number[];
}

/** Returns a session without a cluster, in which only time passes. */
function emptySession(spend: () => void, { heldUntilMs = 0, eventSeconds = [] }: Scenario): DemoSession {
  const narrator = { lines: eventSeconds.map((atSeconds) => ({ atSeconds })), lineCount: 0 };
  const session = {
    atMs: 0,
    script,
    files: new Map(),
    story: { isHeld: heldUntilMs > 0, narrator },
    view: () => ({}),
    async advance(untilMs: number, isOver = () => false): Promise<void> {
      while (session.atMs < untilMs && !isOver()) {
        session.atMs = Math.min(untilMs, session.atMs + 100);
        session.story.isHeld = session.atMs < heldUntilMs;
        narrator.lineCount = eventSeconds.filter((each) => each * 1_000 <= session.atMs).length;
        spend();
      }
    },
  };
  // The cast is safe, because the player needs no other member for these requests.
  return session as unknown as DemoSession;
}

/** Queues the requests, and plays until the player waits or has rested four times. */
async function play(requests: readonly Request[], scenario: Scenario = {}) {
  let realMs = 0;
  const rests: number[] = [];
  const messages: WorkerMessage[] = [];
  const stop = new AbortController();
  let starts = 0;
  using _stub = stubProperties(DemoSession, {
    async start(): Promise<DemoSession> {
      starts++;
      return emptySession(() => realMs += scenario.costMs ?? 0, scenario);
    },
  });
  // The cast is safe, because only the stubbed method gets the plan.
  const player = new Player({} as SitePlan, {
    now: () => realMs,
    async sleep(ms) {
      realMs += ms;
      if (rests.push(ms) === 4) stop.abort();
    },
    post(message) {
      if (messages.push(message) === 100) stop.abort();
    },
  });
  for (const request of requests) player.request(request);
  // The player uses no real timer here, so it is waiting for a request once the pending promises have settled.
  await Promise.all([player.run(stop.signal), new VirtualTime().advance(0).then(() => stop.abort())]);
  assert.deepEqual(messages.filter(({ kind }) => kind === "error"), []);
  const views = messages.flatMap((each) => each.kind === "view" ? [each.player] : []);
  const shares = messages.flatMap((each) => each.kind === "progress" ? [each.share] : []);
  return { times: views.map(({ atMs }) => atMs), last: views.at(-1), rests, shares, starts };
}

const playAt = (speed: number, scenario: Scenario) =>
  play([{ kind: "speed", speed }, { ...open, isPaused: false }], scenario);

Deno.test("opening a run drops the waiting requests, except the speed", async () => {
  assert.partialDeepStrictEqual(await play([open, { kind: "speed", speed: 4 }, { kind: "seek", atMs: 500 }, open]), {
    starts: 1,
    last: { speed: 4, atMs: 0 },
  });
});

Deno.test("the player rests for what is left of 250 ms, unless its work has taken 100 ms", async () => {
  // The first frame has one step of the session, and the others have three.
  const { times, rests } = await playAt(1, { costMs: 10 });
  assert.deepEqual([times, rests], [[0, 1, 251, 501, 751], [240, 220, 220, 220]]);
  const slow = await playAt(100, { costMs: 100 });
  assert.deepEqual([slow.times.slice(0, 4), slow.rests], [[0, 1, 201, 401], []]);
});

Deno.test("a step pauses at its conclusion only if it is played fast", async () => {
  assert.partialDeepStrictEqual((await playAt(4, { heldUntilMs: 301 })).last, { atMs: 301, isPaused: true });
  assert.partialDeepStrictEqual((await playAt(1, { heldUntilMs: 301 })).last, { atMs: 751, isPaused: false });
  assert.partialDeepStrictEqual((await playAt(4, {})).last, { atMs: 3_001, isPaused: false });
});

Deno.test("a run pauses at its time limit", async () => {
  const { last } = await play([{ ...open, atMs: scriptLimits.atMs - 1, isPaused: false }]);
  assert.partialDeepStrictEqual(last, { atMs: scriptLimits.atMs, isPaused: true });
});

Deno.test("only a seek into the past starts the run again", async () => {
  for (const [atMs, starts] of [[499, 2], [500, 1], [501, 1]] as const) {
    assert.partialDeepStrictEqual(await play([{ ...open, atMs: 500 }, { kind: "seek", atMs }]), {
      starts,
      last: { atMs },
    });
  }
});

Deno.test("a long seek reports its progress, and yields to another seek but not to a pause", async () => {
  const sharesWith = async (...later: Request[]) =>
    (await play([open, { kind: "seek", atMs: 800 }, ...later], { costMs: 100 })).shares;
  assert.deepEqual(await sharesWith({ kind: "pause", isPaused: true }), [null, 0.25, 0.5, 0.75, 1]);
  assert.deepEqual(await sharesWith({ kind: "speed", speed: 2 }, { kind: "seek", atMs: 400 }), [null, 1]);
});

Deno.test("a skip ends half a second after the next event, or after the frame in which the reader pauses", async () => {
  const endWith = async (later: Request) =>
    (await play([open, { kind: "skip", to: "next" }, later], { costMs: 100, eventSeconds: [2] })).last?.atMs;
  assert.deepEqual(await endWith({ kind: "speed", speed: 2 }), 2_500);
  assert.deepEqual(await endWith({ kind: "pause", isPaused: true }), 700);
});

Deno.test("a skip back passes over an event whose second has ended within the last second", async () => {
  for (const [atMs, expected] of [[7_001, 6_000], [7_000, 2_000], [2_000, 0]] as const) {
    const { last } = await play([{ ...open, atMs }, { kind: "skip", to: "previous" }], { eventSeconds: [1, 5] });
    assert.deepEqual(last?.atMs, expected);
  }
});
