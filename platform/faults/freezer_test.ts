import assert from "node:assert/strict";
import { fromUtf8, utf8 } from "../../base/bytes.ts";
import { createWorld } from "../sim/mod.ts";
import { Freezer } from "./mod.ts";

function scene() {
  const world = createWorld({ seed: 1 });
  const { platform } = world.host("a");
  const freezer = new Freezer(platform);
  const pass = (ms: number) => world.complete(platform.timers.sleep(ms));
  return { world, freezer, frozen: freezer.wrap(platform), neighbour: platform, pass };
}

Deno.test("a frozen component's timers fire when it thaws, unless they were cancelled, and never once it has ended", async () => {
  const { freezer, frozen, neighbour, pass } = scene();
  const fired: string[] = [];
  frozen.timers.schedule(10, () => fired.push("held"));
  const cancelled = frozen.timers.schedule(10, () => fired.push("cancelled"));
  frozen.timers.schedule(500, () => fired.push("after the end"));
  neighbour.timers.schedule(10, () => fired.push("neighbour"));
  freezer.freeze();
  await pass(100);
  assert.deepEqual(fired, ["neighbour"]);
  cancelled.cancel();
  freezer.thaw();
  await pass(1);
  freezer.close();
  await pass(1_000);
  assert.deepEqual(fired, ["neighbour", "held"]);
});

Deno.test("a frozen component hears nothing on the connections that it has accepted or dialed, and loses nothing", async () => {
  const { world, freezer, frozen, pass } = scene();
  const peer = world.host("b").platform.network;
  const heard: string[] = [];
  await world.complete(frozen.network.streams.listen("tcp:a:1", {}, (connection) => {
    const buffer = new Uint8Array(16);
    void connection.read(buffer).then((count) => heard.push(fromUtf8(buffer.subarray(0, count ?? 0))));
  }));
  await world.complete(peer.frames.listen("tcp:b:1", {}, (connection) => {
    world.host("b").platform.timers.schedule(100, () => connection.send(utf8("frame")));
  }));
  const stream = await world.complete(peer.streams.dial("tcp:a:1"));
  (await world.complete(frozen.network.frames.dial("tcp:b:1", {}))).onFrame = (frame) => heard.push(fromUtf8(frame));
  freezer.freeze();
  await world.complete(stream.write(utf8("bytes")));
  await pass(1_000);
  assert.equal(heard.length, 0);
  freezer.thaw();
  await pass(100);
  assert.deepEqual(heard.toSorted(), ["bytes", "frame"]);
});
