import assert from "node:assert/strict";
import type { ContainerStatus } from "../../../api/gen/types.ts";
import { fromUtf8, utf8 } from "../../../base/bytes.ts";
import { prng } from "../../../base/prng.ts";
import type { Transport } from "../../../client/mod.ts";
import { settle, silentLog, VirtualTime } from "../../../client/testing.ts";
import { ContainerLog, containerLogMetadata } from "../core/container_log.ts";
import { entriesOf as forwarded } from "../core/forward.ts";
import { protocols } from "../core/outputs.ts";
import * as limits from "../limits.ts";
import { testStore } from "../testing.ts";
import { ContainerLogFollower } from "./follower.ts";
import type { Position } from "./positions.ts";
import { Shipper } from "./shipper.ts";

const pod = { metadata: { namespace: "web", name: "a" }, spec: { nodeName: "n", containers: [] } };
const bodyOf = ({ body }: Parameters<Transport>[1]) => fromUtf8(body ?? new Uint8Array());
const entriesOf = (...texts: string[]) =>
  new ContainerLog("k", containerLogMetadata(pod, { name: "c" })).push(
    texts.map((text) => `2026-03-28T00:00:00Z ${text}\n`).join(""),
  );

function world(transport: Transport, protocol = protocols.elasticsearch) {
  const time = new VirtualTime();
  const life = new AbortController();
  const deps = { clock: time, timers: time, log: silentLog };
  return {
    ...deps,
    time,
    life,
    stopped: life.signal,
    shipper: new Shipper({ protocol, transport }, life.signal, deps),
  };
}

Deno.test("the log collector stores each line of a restarted container once and in order, despite rotation, crashes and lost responses", async () => {
  const lines = Array.from({ length: 60 }, (_, n) => ({ atMs: 1e12 + (n >> 2) * 400, text: `line ${n >> 1}` }));
  const status: ContainerStatus = {
    name: "c",
    image: "",
    imageID: "",
    ready: false,
    restartCount: 1,
    state: { terminated: { exitCode: 0 } },
  };
  for (let seed = 0; seed < 15; seed++) {
    const random = prng(seed);
    const stored = new Map<string, string>();
    const positions = new Map<string, Position>();
    let isCalm = false;
    const breaks = (oneIn: number) => !isCalm && random.int(oneIn) === 0;
    const transport: Transport = async (path) => {
      const query = new URL(path, "http://test").searchParams;
      const run = query.has("previous") ? lines.slice(0, 32) : lines.slice(query.has("rotated") ? 32 : 40);
      const text = run.filter(({ atMs }) => atMs >= Date.parse(query.get("sinceTime") ?? "1970"))
        .map(({ atMs, text }) => `${new Date(atMs).toISOString()} ${text}\n`).join("");
      const pieces = (text.match(/.{1,190}/gs) ?? []).values().map((piece) =>
        breaks(4) ? assert.fail("cut") : utf8(piece)
      );
      return new Response(ReadableStream.from(pieces));
    };
    const output: Transport = async (_, init) => {
      if (breaks(2)) return new Response("away", { status: 503 });
      const items = [...bodyOf(init).matchAll(/(.*)\n(.*)\n/g)].map(([, action = "", source = ""]) => {
        const status = stored.has(action) ? 409 : 201;
        stored.set(action, JSON.parse(source).message);
        return { create: { status } };
      });
      return breaks(3) ? assert.fail("lost") : Response.json({ items });
    };
    for (let lives = 4; lives > 0; lives--) {
      isCalm = lives === 1;
      const deps = world(output);
      const follower = new ContainerLogFollower("k", { ...deps, transport, positions });
      follower.update({ pod, status });
      for (let turns = isCalm ? 6 : random.int(3); turns >= 0; turns--) {
        await settle();
        await deps.time.advance(500);
      }
      deps.life.abort();
      await Promise.all([follower.end(), deps.shipper.idle()]);
    }
    assert.deepEqual([...stored.values()], lines.map(({ text }) => text), `seed ${seed}`);
  }
});

Deno.test("a JSON log line that conflicts with the index's field mapping is stored as plain text instead of dropped", async () => {
  await using test = await testStore();
  await test.ask("PUT /_template/t", { index_patterns: "*", mappings: { properties: { "json.a": { type: "long" } } } });
  const { shipper } = world((path, init) => test.fetch(path, { method: "POST", body: bodyOf(init) }));
  await shipper.ship(entriesOf('{"a":1}', '{"a":"word"}'), () => {});
  await shipper.idle();
  for (const query of ["json.a:>0", "message:word+AND+ns:web"]) {
    assert.equal((await test.ask(`GET /_count?q=${query}`)).count, 1);
  }
});

Deno.test("forwarded log records are all stored despite conflicting field types or a reused chunk ID", async () => {
  await using test = await testStore();
  const { shipper } = world((path, init) => test.fetch(path, { method: "POST", body: bodyOf(init) }));
  for (const [id, message] of [["a", 5], ["b", "text"], ["a", 6], ["a", 6], ["/".repeat(256), 7]] as const) {
    await shipper.ship(forwarded([[1, { message }]], { tag: "t", id, isTrusted: false, nowMs: 0 }), () => {});
  }
  await shipper.idle();
  assert.equal((await test.ask("GET /_count")).count, 4);
});

Deno.test("while the log output is down nothing is acknowledged, and reading pauses once the queue is full", async () => {
  const { shipper, life } = world(async () => new Response("", { status: 429 }));
  const many = entriesOf(...Array(Math.ceil(1.5 * limits.queueLengthMax / 60_000)).fill("x".repeat(60_000)));
  const shipping = shipper.ship(many, () => assert.fail("acknowledged"));
  assert.equal(await Promise.race([shipping, settle().then(() => "waits")]), "waits");
  life.abort();
  await shipper.idle();
});

Deno.test("equal log lines with one timestamp reach Loki a nanosecond apart, and a batch that is too large is split in half", async () => {
  const pushed: unknown[] = [];
  const { shipper } = world(async (path, init) => {
    const [stream] = JSON.parse(bodyOf(init)).streams;
    if (stream.values.length === 1) pushed.push([path, stream]);
    return new Response(null, { status: stream.values.length === 1 ? 204 : 413 });
  }, protocols.loki);
  await shipper.ship(entriesOf("same", "same"), () => {});
  await shipper.idle();
  const stream = { namespace: "web", pod: "a", container: "c", node: "n" };
  assert.deepEqual(
    pushed,
    [0, 1].map((n) => ["/loki/api/v1/push", { stream, values: [[`177465600000000000${n}`, "same"]] }]),
  );
});

Deno.test("a coloured log line is found by its level, its words and its phrases", async () => {
  await using test = await testStore();
  const { shipper } = world((path, init) => test.fetch(path, { method: "POST", body: bodyOf(init) }));
  await shipper.ship(entriesOf("\x1b[31mERROR\x1b(B\x1b[m timed \x1b[38;5;9mout\x1b[0m"), () => {});
  await shipper.idle();
  for (const query of ["level:error", "message:out", '"error+timed+out"', "message:*rror"]) {
    assert.equal((await test.ask(`GET /_count?q=${query}`)).count, 1, query);
  }
});

Deno.test("the collector asks the node for the log of a pod that was deleted before it could be read, and for no other", async () => {
  const status = {
    name: "c",
    image: "",
    imageID: "",
    ready: false,
    restartCount: 0,
    state: { terminated: { exitCode: 0 } },
  };
  const cases = [[0, 1, 1], [1, 2, 1], [3, 4, 1], [Infinity, 1 + limits.deletedPodAttemptsMax, 0]] as const;
  for (const [refusals, requests, lines] of cases) {
    const asked: string[] = [];
    let stored = 0;
    const deps = world(async () => (stored++, Response.json({ items: [{ create: { status: 201 } }] })));
    const transport: Transport = async (path) =>
      asked.push(path) > refusals ? new Response("2026-03-28T00:00:00Z done\n") : new Response("", { status: 404 });
    const follower = new ContainerLogFollower("k", { ...deps, transport, positions: new Map() });
    follower.update({ pod: { ...pod, metadata: { ...pod.metadata, uid: "u" } }, status });
    const ended = follower.end();
    for (let turn = 0; turn < 20; turn++) {
      await settle();
      await deps.time.advance(1_000);
    }
    await Promise.all([ended, deps.shipper.idle()]);
    assert.deepEqual([asked.length, stored], [requests, lines]);
    assert.ok(asked.slice(1).every((path) => path.includes("deletedUid=u&node=n")));
  }
});
