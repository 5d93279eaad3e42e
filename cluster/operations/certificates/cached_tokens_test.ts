import assert from "node:assert/strict";
import type { Pod, Volume } from "../../../api/gen/types.ts";
import { formatTime } from "../../../api/time.ts";
import type { RestClient } from "../../../client/mod.ts";
import { createWorld } from "../../../platform/sim/mod.ts";
import { waitForCachedTokens } from "./cached_tokens.ts";

const projected: Volume = { name: "a", projected: { sources: [{ serviceAccountToken: { path: "token" } }] } };

interface Case {
  readonly volume?: Volume;
  readonly nodeName?: string;
  readonly podAgeS?: number;
  /** Null stands for the journal of an earlier release. */
  readonly switchAgeS?: number | null;
  readonly podEndsAfterS?: number;
}

async function wait(given: Case): Promise<{ seconds: number; notes: string[] }> {
  const { volume = projected, nodeName = "real", podAgeS = 600, switchAgeS = 0, podEndsAfterS = Infinity } = given;
  const world = createWorld({ seed: 1 });
  const { platform } = world.host("cli");
  const startMs = platform.clock.now();
  const seconds = () => Math.round((platform.clock.now() - startMs) / 1000);
  const pod: Pod = {
    metadata: { namespace: "ns", name: "operator", creationTimestamp: formatTime(startMs - podAgeS * 1000) },
    spec: { nodeName, containers: [], volumes: [volume] },
  };
  const itemsOf = (resource: string) =>
    ({
      nodes: [{ metadata: { name: "real" } }],
      secrets: [{ metadata: { namespace: "ns", name: "token" } }],
      pods: seconds() < podEndsAfterS ? [pod] : [],
    })[resource];
  const client = { list: async ({ resource }) => ({ items: itemsOf(resource) }) } as Pick<RestClient, "list">;
  const notes: string[] = [];
  const switchedAtMs = switchAgeS === null ? undefined : startMs - switchAgeS * 1000;
  await world.complete(waitForCachedTokens({ client, platform }, switchedAtMs, (line) => notes.push(line)), 600_000);
  return { seconds: seconds(), notes };
}

Deno.test("waitForCachedTokens() outlasts client-go's cache of a running pod's token, and says so once", async () => {
  const { seconds, notes } = await wait({});
  assert.equal(seconds, 70);
  assert.equal(notes.length, 1);
  assert.match(notes[0] ?? "", /^waiting up to 70 s .* pod ns\/operator may still send a cached token/);
  assert.equal((await wait({ volume: { name: "a", secret: { secretName: "token" } } })).seconds, 140);
});

Deno.test("waitForCachedTokens() waits only for the rest of the time in a rerun, and never longer than in the first", async () => {
  const cases: Case[] = [{ switchAgeS: 30 }, { switchAgeS: null }, { switchAgeS: -7_200 }, { podEndsAfterS: 10 }];
  const seconds: number[] = [];
  for (const each of cases) seconds.push((await wait(each)).seconds);
  assert.deepEqual(seconds, [40, 70, 70, 10]);
});

Deno.test("waitForCachedTokens() does not wait if no real pod can hold a former token", async () => {
  const cases: Case[] = [
    { switchAgeS: 70 },
    { switchAgeS: 10, podAgeS: 5 },
    { nodeName: "simulated" },
    { volume: { name: "a", secret: { secretName: "other" } } },
  ];
  for (const each of cases) assert.deepEqual(await wait(each), { seconds: 0, notes: [] });
});
