import assert from "node:assert/strict";
import { utf8 } from "../../../base/bytes.ts";
import { prng } from "../../../base/prng.ts";
import type { Transport } from "../../../client/mod.ts";
import { cliPlatform } from "../../../cluster/host/access/mod.ts";
import { ScriptedCluster } from "../run/testing.ts";
import { LogFollower } from "./log_follower.ts";

/** Three lines share each timestamp, and have the same text. */
const lines = Array.from({ length: 60 }, (_, i) => ({ atMs: 1e12 + 300 * Math.floor(i / 3), text: `é ${i >> 2}` }));

/** Returns what a follower reads if its first response breaks off after some bytes, and the log then lacks its first lines. */
async function readBroken(bytesMax: number, rotated: number): Promise<{ texts: string[]; hasGap: boolean }> {
  const broken = Promise.withResolvers<void>();
  const transport: Transport = async (path) => {
    const query = new URL(path, "https://api").searchParams;
    const sinceMs = Date.parse(query.get("sinceTime") ?? "2000-01-01");
    const isFirst = query.has("follow");
    const bytes = utf8(
      lines.slice(isFirst ? 0 : rotated).filter(({ atMs }) => atMs >= sinceMs)
        .map(({ atMs, text }) => `${new Date(atMs).toISOString().replace("Z", "000000Z")} ${text}\n`).join(""),
    );
    async function* breakingOff(): AsyncGenerator<Uint8Array> {
      yield bytes.subarray(0, bytesMax);
      broken.resolve();
      throw new Error("connection reset");
    }
    return new Response(isFirst ? ReadableStream.from(breakingOff()) : bytes);
  };
  const texts: string[] = [];
  const follower = new LogFollower({ transport, platform: cliPlatform() }, {}, "main", ({ text }) => texts.push(text));
  await broken.promise;
  assert.ok(await follower.readRest());
  return { texts, hasGap: follower.hasGap };
}

Deno.test("a LogFollower delivers each line once, wherever its connection breaks", async () => {
  const random = prng(1);
  for (let i = 0; i < 40; i++) {
    assert.deepEqual(await readBroken(random.int(2_200), 0), { texts: lines.map(({ text }) => text), hasGap: false });
  }
});

Deno.test("a LogFollower notices lines that were rotated away while it could not read", async () => {
  assert.equal((await readBroken(500, 40)).hasGap, true);
});

/** Follows the log of an exited container, of which a new request would get only the last line. */
async function readBurst(chunks: number): Promise<{ count: number; follower: LogFollower }> {
  const platform = cliPlatform();
  const lineAt = (atMs: number) => `${new Date(atMs).toISOString()} ${"x".repeat(2 ** 19)}\n`;
  async function* burst(signal: AbortSignal | undefined): AsyncGenerator<Uint8Array> {
    for (let i = 0; i < chunks; i++) {
      await platform.timers.sleep(0, signal);
      yield utf8(lineAt(1e12 + i));
    }
  }
  const transport: Transport = async (path, { signal }) =>
    new Response(path.includes("follow") ? ReadableStream.from(burst(signal)) : lineAt(1e12 + chunks - 1));
  let count = 0;
  const follower = new LogFollower({ transport, platform }, {}, "main", () => count++);
  await follower.catchUp(new AbortController().signal);
  assert.ok(await follower.readRest());
  return { count, follower };
}

Deno.test("a LogFollower reads a burst across rotations, and notices when it was further behind than a kubelet keeps", async () => {
  const { count, follower } = await readBurst(40);
  assert.deepEqual([count, follower.hasGap, follower.wasOverrun], [40, false, false]);
  assert.ok((await readBurst(70)).follower.wasOverrun);
});

Deno.test("a followed log may stay silent, but the read of its rest is given up after five seconds", async () => {
  using cluster = await ScriptedCluster.start();
  let requests = 0;
  const transport: Transport = (_, { signal }) => {
    requests++;
    return new Promise((_, reject) => signal?.addEventListener("abort", () => reject(signal.reason)));
  };
  const follower = new LogFollower({ ...cluster.subject, transport }, {}, "main", () => {});
  assert.deepEqual(await cluster.outcomeOf(follower.catchUp(new AbortController().signal), 20_000), "5000 ms: ok");
  assert.deepEqual(requests, 1);
  const rest = follower.readRest();
  assert.deepEqual(await cluster.outcomeOf(rest, 20_000), "5000 ms: ok");
  assert.deepEqual(await rest, false);
});
